/**
 * Converts quotas to and from form fields. Rates are in megabytes, and `*` stands for the default
 * entity.
 */
import { WILDCARD } from '../../model/acl.ts';
import {
  QUOTA_LIMITS,
  type Quota,
  type QuotaChange,
  type QuotaEntity,
  type QuotaLimit,
} from '../../model/quotas.ts';

interface LimitField {
  readonly label: string;
  readonly unit: number;
  readonly show: (value: number | undefined) => string;
}

const MB = 1_000_000;

export const limitFields: Readonly<Record<QuotaLimit, LimitField>> = {
  producer_byte_rate: field('Produce rate (MB/s)', MB),
  consumer_byte_rate: field('Consume rate (MB/s)', MB),
  request_percentage: field('Request time (%)', 1),
};

function field(label: string, unit: number): LimitField {
  return { label, unit, show: (value) => (value === undefined ? '' : String(value / unit)) };
}

/**
 * Builds a quota change from the form. The user and the client id each come from `entity` if it has
 * that field, and otherwise from the form. If the quota would have neither a user nor a client id,
 * this throws an Error whose message can be shown in the form.
 */
export function limitsFrom(
  text: (field: string) => string,
  entity: (QuotaEntity & Partial<Pick<Quota, 'limits'>>) | undefined,
): QuotaChange {
  const limits = QUOTA_LIMITS.flatMap((name) => {
    const value = text(name).trim();
    const { show, unit } = limitFields[name];
    // Someone else may have changed a limit that this user has left alone.
    if (value === show(entity?.limits?.[name])) return [];
    const limit = Number(value) * unit;
    return [[name, value === '' ? null : unit === 1 ? limit : Math.round(limit)] as const];
  });
  const { user = nameFrom(text('user')), clientId = nameFrom(text('clientId')) } = entity ?? {};
  if (user === undefined && clientId === undefined) {
    throw new Error('Enter a user, a client id, or both.');
  }
  if (limits.length === 0) throw new Error('No limit was changed.');
  return {
    ...(user === undefined ? {} : { user }),
    ...(clientId === undefined ? {} : { clientId }),
    limits: Object.fromEntries(limits),
  };
}

/**
 * Rejects a new quota for an entity that already has one. Otherwise, the form would overwrite
 * limits that it has not shown.
 */
export function rejectDuplicate(change: QuotaEntity, quotas: readonly QuotaEntity[]): void {
  if (!quotas.some((one) => entityKey(one) === entityKey(change))) return;
  throw new Error('This quota already exists. Edit it instead.');
}

/**
 * Returns a unique key for a quota entity. An absent `user` matches any user. A null `user` is the
 * default entity, which applies to each user that has no quota of its own.
 */
export function entityKey({ user, clientId }: QuotaEntity): string {
  return JSON.stringify({ user, clientId });
}

function nameFrom(text: string): string | null | undefined {
  const name = text.trim();
  if (name === '') return undefined;
  return name === WILDCARD ? null : name;
}

export function showEntityName(name: string | null | undefined, noun: string): string {
  if (name === undefined) return 'any';
  return name ?? `any other ${noun}`;
}
