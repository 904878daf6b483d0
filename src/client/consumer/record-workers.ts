/** Creates a `RecordWorker` for each partition, and links it to that partition's previous one. */
import type { ConsumerContext } from './consumer-context.ts';
import { RetryLimit } from './key-scheduler.ts';
import type { PartitionStart } from './owned-partitions.ts';
import type { WorkerOptions } from './partition-worker.ts';
import { type Handover, type RecordHost, RecordWorker } from './record-worker.ts';
import type { SubscribedTopics } from './subscribed-topics.ts';
import { TopicPartitionMap } from './topic-partition-map.ts';
import { WaitingKeysReport } from './waiting-keys-report.ts';

export function createRecordWorkers(
  context: ConsumerContext,
  run: Omit<RecordHost, 'context' | 'copiesRecords' | 'retryLimit' | 'report'>,
  topics: Pick<SubscribedTopics, 'has'>,
): (options: WorkerOptions, partition: PartitionStart) => RecordWorker {
  const { platform, cluster } = context;
  const host: RecordHost = {
    ...run,
    context,
    copiesRecords: platform.embedded !== undefined,
    retryLimit: new RetryLimit(),
    report: new WaitingKeysReport(platform.clock, cluster.statusFeed),
  };
  const last = new TopicPartitionMap<Handover>();
  let pruneAt = 0;
  return (options, { start, note }) => {
    if (last.size >= pruneAt) {
      // Forget the workers of deleted topics.
      for (const tp of last.partitions()) if (!topics.has(tp.topic)) last.delete(tp);
      pruneAt = 2 * last.size;
    }
    // Handlers that the partition's previous worker started might still be running, so the new
    // worker needs to know their records. After a seek, it is told nothing, because the
    // records must be handled again anyway.
    //
    // An undefined `note` indicates a seek. Otherwise, `note` is the metadata of the committed
    // offset.
    const before = note === undefined ? undefined : last.get(options.tp);
    const begin = { start, before, ...(note !== undefined && { note }) };
    const worker = new RecordWorker(options, host, begin);
    last.set(options.tp, worker.handover);
    return worker;
  };
}
