/** The broker settings for a run with share groups or the new consumer protocol. */
import type { SimRandom } from '../sim-random.ts';

/** Segments are small, so that snapshots replace the log of the coordinator. */
export function groupSettings(random: SimRandom): Readonly<Record<string, number>> {
  return {
    'offsets.topic.num.partitions': 1,
    'offsets.topic.segment.bytes': random.integer(1024, 8000),
    'group.share.min.partition.max.record.locks': 1,
  };
}
