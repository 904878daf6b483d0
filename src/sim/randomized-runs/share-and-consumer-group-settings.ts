/** The broker settings for a simulation run with share groups or KIP-848 consumer groups. */
import type { SimRandom } from '../sim-random.ts';

/**
 * Uses small segments, so that the coordinator's log is replaced by snapshots during a simulation.
 */
export function groupSettings(random: SimRandom): Readonly<Record<string, number>> {
  return {
    'offsets.topic.num.partitions': 1,
    'offsets.topic.segment.bytes': random.integer(1024, 8000),
    'group.share.min.partition.max.record.locks': 1,
  };
}
