/** What a change of a topic's configs would delete, for the CLI's and the console's confirmations. */
import { countOf, showBytes, showCompactDuration } from '../base/format-units.ts';
import { mapConcurrently } from '../base/map-concurrently.ts';
import type { BrokerApi } from './broker-api.ts';

type Configs = Readonly<Record<string, string>>;

interface Size {
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly sizeBytes: number;
}

export interface ConfigChange {
  readonly topic: string;
  /** The result of `cleanupConfigsIn`. */
  readonly before: Configs;
  readonly changes: Configs;
  /** Undefined unless every partition has reported. */
  readonly sizes: readonly Size[] | undefined;
  readonly nowMs: number;
}

/** Each limit applies only with its cleanup policy. */
const POLICIES = {
  'retention.ms': 'delete',
  'retention.bytes': 'delete',
  'min.compaction.lag.ms': 'compact',
  'delete.retention.ms': 'compact',
} as const;
type Limit = keyof typeof POLICIES;

const TIERED = 'remote.storage.enable';
const LOOKUPS_AT_ONCE = 32;
export const UNKNOWN_LOSS = 'may delete records, which could not be counted';

export function isAboutCleanup(name: string): boolean {
  return name === 'cleanup.policy' || Object.hasOwn(POLICIES, name);
}

/** The configs on which a loss depends. The request for the change names them as expected. */
export function cleanupConfigsIn(
  entries: readonly { readonly name: string; readonly value: string }[],
): Configs {
  const relevant = entries.filter(({ name }) => isAboutCleanup(name) || name === TIERED);
  return Object.fromEntries(relevant.map(({ name, value }) => [name, value]));
}

/** Such as `deletes up to 5 of 9 records`. Undefined if the change would delete nothing now. */
export async function describeLoss(
  broker: Pick<BrokerApi, 'listOffsets'>,
  { topic, before, changes, sizes, nowMs }: ConfigChange,
): Promise<string | undefined> {
  const after = { ...before, ...changes };
  const isLowered = (name: Limit): boolean => limitOf(after, name) < limitOf(before, name);
  if (!(Object.keys(POLICIES) as Limit[]).some(isLowered)) return undefined;
  if (sizes === undefined) return UNKNOWN_LOSS;
  if (recordsIn(sizes) === 0) return undefined;
  const all = countOf(recordsIn(sizes), 'record');
  const losses: string[] = [];
  if (isLowered('retention.ms')) {
    const ageMs = limitOf(after, 'retention.ms');
    const at = { kind: 'timestamp', timestampMs: Math.max(0, nowMs - ageMs) } as const;
    const older = await mapConcurrently(sizes, LOOKUPS_AT_ONCE, async (size) => {
      const { offset = Infinity } = await broker.listOffsets({
        topic,
        partition: size.partition,
        at,
      });
      return { ...size, endOffset: Math.min(offset, size.endOffset) };
    });
    const count = recordsIn(older);
    if (count > 0)
      losses.push(
        `deletes up to ${countOf(count, 'record')} older than ${showCompactDuration(ageMs)}, out of ${all}`,
      );
  }
  const bytesMax = limitOf(after, 'retention.bytes');
  // The sizes leave out what is only in the archive.
  if (
    isLowered('retention.bytes') &&
    (before[TIERED] === 'true' || sizes.some(({ sizeBytes }) => sizeBytes > bytesMax))
  )
    losses.push(`deletes the oldest of ${all}, down to ${showBytes(bytesMax)} per partition`);
  if (isLowered('min.compaction.lag.ms'))
    losses.push(
      `compacts ${all}, which deletes every record without a key and all but the newest of each key`,
    );
  else if (isLowered('delete.retention.ms'))
    losses.push(
      `deletes tombstones older than ${showCompactDuration(limitOf(after, 'delete.retention.ms'))}`,
    );
  return losses.join(', and ') || undefined;
}

/** An invalid value counts as no limit, because the broker will reject it. */
function limitOf(configs: Configs, name: Limit): number {
  const limit = Number(configs[name]?.trim() || undefined);
  return configs['cleanup.policy']?.includes(POLICIES[name]) && limit >= 0 ? limit : Infinity;
}

export function recordsIn(sizes: readonly Size[]): number {
  return sizes.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0);
}
