/** Stores quotas as metadata entries. */
import type { EntriesChange } from '../../../metadata/entries.ts';
import {
  isQuotaLimit,
  type Quota,
  type QuotaChange,
  type QuotaEntity,
  type QuotaLimit,
} from '../../../model/quotas.ts';

export const QUOTA_KIND = 'quota';

type Entries = ReadonlyMap<string, Uint8Array>;
interface Source {
  entries(kind: string): Entries;
}

export function quotaKey({ user, clientId }: QuotaEntity): string {
  return JSON.stringify({ user, clientId });
}

export function readQuotas(source: Source): Quota[] {
  return Array.from(source.entries(QUOTA_KIND), ([key, value]) => ({
    ...(JSON.parse(key) as QuotaEntity),
    limits: limitsOf(value),
  }));
}

/** Limits that a change does not mention are kept. */
export function changeOfQuotas(source: Source, changes: readonly QuotaChange[]): EntriesChange {
  const entries = new Map(source.entries(QUOTA_KIND));
  for (const change of changes) {
    const key = quotaKey(change);
    const before = entries.get(key);
    const limits = { ...(before === undefined ? {} : limitsOf(before)), ...change.limits };
    const left = Object.entries(limits).filter(([, value]) => value !== null);
    entries.set(key, new TextEncoder().encode(JSON.stringify(Object.fromEntries(left))));
  }
  const changed = [...new Set(changes.map(quotaKey))].map((key) => {
    return { kind: QUOTA_KIND, key, value: entries.get(key)! };
  });
  const isEmpty = ({ value }: { value: Uint8Array }): boolean =>
    Object.keys(limitsOf(value)).length === 0;
  return { set: changed.filter((one) => !isEmpty(one)), removed: changed.filter(isEmpty) };
}

/**
 * Parses the stored limits of a quota. Unknown limits are ignored, because a newer broker version
 * might have written them.
 */
function limitsOf(value: Uint8Array): Partial<Record<QuotaLimit, number>> {
  const limits = JSON.parse(new TextDecoder().decode(value)) as Record<string, number>;
  return Object.fromEntries(Object.entries(limits).filter(([name]) => isQuotaLimit(name)));
}
