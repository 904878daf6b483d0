/**
 * Keeps compaction away from the newest records of a partition, if a restore may have to undo them.
 * A restore leaves out the transactions after its cut, and then needs the values that they replaced.
 * It also repeats a scheduled delivery that its target's archive lacks, and then needs the record.
 *
 * Other partitions are held only until the records are archived, and for no longer either. Compacting
 * a record before that makes the leader upload the whole log again.
 */
import { SCHEDULE_TOPIC } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import type { ArchiveContext } from './context.ts';

/** In a healthy archive, the cut that a restore uses is at most two upload intervals old. */
const HELD_INTERVALS = 3;
const SAMPLES_PER_INTERVAL = 2;

export class CompactionHold {
  private readonly replica: Replica;
  private readonly context: ArchiveContext;
  private readonly samples: { readonly atMs: number; readonly highWatermark: number }[] = [];
  private releasedTo = 0;

  constructor(replica: Replica, context: ArchiveContext) {
    this.replica = replica;
    this.context = context;
  }

  observe(archivedEnd: number): void {
    const { replica, context, samples } = this;
    const { topicId } = replica.options.id;
    const settings = context.settings.archive(topicId);
    replica.compaction.heldFrom = Infinity;
    if (settings?.isCompacted !== true || !settings.isCopied) return;
    const [nowMs, intervalMs] = [context.clock.monotonic(), context.config.remoteUploadIntervalMs];
    if (nowMs - (samples.at(-1)?.atMs ?? -Infinity) >= intervalMs / SAMPLES_PER_INTERVAL) {
      samples.push({ atMs: nowMs, highWatermark: replica.highWatermark });
    }
    while (nowMs - samples[0]!.atMs >= HELD_INTERVALS * intervalMs) {
      this.releasedTo = samples.shift()!.highWatermark;
    }
    const hasTransactions = replica.producers?.transactions.isEmpty === false;
    if (hasTransactions || context.image().topicById(topicId)?.name === SCHEDULE_TOPIC) {
      replica.compaction.heldFrom = this.releasedTo;
    } else {
      replica.compaction.heldFrom = Math.max(this.releasedTo, archivedEnd);
    }
  }
}
