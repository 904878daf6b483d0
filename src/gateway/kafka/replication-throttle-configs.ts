/**
 * Replication throttles, the only broker settings that can change at runtime.
 * `kafka-reassign-partitions --throttle` sets them before a reassignment, and deletes them when it
 * verifies that the reassignment is complete.
 */
import type { LocalBroker } from '../../cluster/local-broker.ts';
import { SETTINGS } from '../../config/settings.ts';
import { BrokerError } from '../../model/errors.ts';
import { BROKER } from './configs.ts';

const RATE = 'leader.replication.throttled.rate';
const FOLLOWER_RATE = 'follower.replication.throttled.rate';
const DIRECTORY_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
const THROTTLES: ReadonlySet<string> = new Set([RATE, FOLLOWER_RATE, DIRECTORY_RATE]);

export function areThrottles(type: number, configs: readonly { readonly name: string }[]): boolean {
  return type === BROKER && configs.length > 0 && configs.every(({ name }) => THROTTLES.has(name));
}

/**
 * Applies changes to the replication throttle settings. A null value deletes a setting.
 *
 * Only leaders throttle replication, so the follower rate has no effect. A request that sets only
 * the follower rate is rejected. If a request sets both rates, the follower rate is ignored.
 */
export async function changeThrottles(
  changes: Readonly<Record<string, string | null>>,
  broker: Pick<LocalBroker, 'limitCopies'>,
  { validateOnly }: { readonly validateOnly: boolean },
): Promise<void> {
  const rate = changes[RATE];
  if (typeof changes[DIRECTORY_RATE] === 'string') {
    throw reject(
      'Replicas cannot move between the directories of a broker, so there is no throttle for that.',
    );
  }
  if (rate === undefined && typeof changes[FOLLOWER_RATE] === 'string') {
    throw reject(`Replication is throttled by the partition leader; set ${RATE} there.`);
  }
  if (rate === undefined) return;
  const value = rate === null ? undefined : rateOf(rate);
  if (!validateOnly) await broker.limitCopies(value);
}

function rateOf(text: string): number {
  const rate = text.trim() === '' ? Number.NaN : Number(text);
  if (SETTINGS[RATE].schema.safeParse(rate).success) return rate;
  throw reject(`${RATE} must be a number of bytes per second, or -1 for no limit.`);
}

function reject(message: string): BrokerError {
  return new BrokerError('INVALID_CONFIG', message);
}
