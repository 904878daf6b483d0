/**
 * A broker's replication throttle, which applies to reassignments that do not set their own rate.
 * The rate comes from the setting `leader.replication.throttled.rate`. It can be overridden at run
 * time, for example by `kafka-reassign-partitions --throttle`. The override is stored in the
 * metadata, so it survives a restart.
 */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { EntriesChange } from '../../metadata/entries.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { CopyRate } from '../../model/replication-throttle-rate.ts';
import type { NodeId } from '../../model/ids.ts';

const KIND = 'copy-rate';

/**
 * Builds the metadata change that overrides a broker's replication throttle. `rate` has the same
 * meaning as `leader.replication.throttled.rate`. Undefined removes the override.
 */
export function copyRateChange(broker: NodeId, rate: number | undefined): EntriesChange {
  const id = { kind: KIND, key: String(broker) };
  if (rate === undefined) return { set: [], removed: [id] };
  return { set: [{ ...id, value: new TextEncoder().encode(String(rate)) }], removed: [] };
}

/** Returns the broker's replication throttle rate, if one was set at run time. */
export function copyRateSet(
  image: Pick<MetadataImage, 'entries'>,
  broker: NodeId,
): number | undefined {
  const value = image.entries(KIND).get(String(broker));
  return value === undefined ? undefined : Number(new TextDecoder().decode(value));
}

export function copyRateOf(
  image: Pick<MetadataImage, 'entries'>,
  broker: NodeId,
  config: Pick<BrokerConfig, 'leaderReplicationThrottledRate'>,
): CopyRate {
  return Math.max(0, copyRateSet(image, broker) ?? config.leaderReplicationThrottledRate);
}
