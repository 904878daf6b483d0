/** Archives a topic's newest records at once, so that `restore --at` can undo a `topic trim`. */
import { mapConcurrently } from '../../features/archive/format/concurrency-limiter.ts';
import { METADATA_TOPIC, type TopicPartition } from '../../model/topic-partition.ts';
import { sleep } from '../../platform/timers.ts';
import type { AdminQuery } from './operation-context.ts';
import { archivedReplica, noArchive } from './reset-archive.ts';
import { operation } from './define-admin-operation.ts';
import { requestIn, responseIn } from './codecs.ts';
import { partitionRequest } from '../../api/wire/requests.ts';
import { topicOf } from '../access-control/authorizer-types.ts';

interface FlushRequest {
  readonly topic: string;
  readonly partitions: readonly number[];
}

const PARTITIONS_AT_ONCE = 32;
/** The brokers' estimates of the archive's clock differ by less than this. */
const CLOCK_SLACK_MS = 100;

const flushOnLeader: AdminQuery<TopicPartition, number> = {
  waitMsMax: 20_000,
  olderVersion: 'cannot upload on request',
  asked: {
    toWire: (tp) => ({ flushArchive: partitionRequest.toWire(tp) }),
    fromWire: ({ flushArchive: wire }) =>
      wire == null ? undefined : partitionRequest.fromWire(wire),
  },
  own: {
    toWire: (flushedAtMs) => ({ flushedAtMs }),
    fromWire: ({ flushedAtMs }) => flushedAtMs ?? undefined,
  },
  answer: (broker, tp) => {
    const archive = broker.archive();
    if (archive === undefined) throw noArchive();
    const isMetadata = tp.topic === METADATA_TOPIC;
    return archive.flush(isMetadata ? broker.replicaOf(tp) : archivedReplica(broker, tp).replica);
  },
};

/** Returns a time after the uploads, and before any change that follows the response. */
export const flushArchive = operation({
  name: 'flush-archive',
  needs: 'delete',
  subjectOf: topicOf,
  request: requestIn(
    'flushArchive',
    ({ topic, partitions }): FlushRequest => ({ topic: topic ?? '', partitions: partitions ?? [] }),
    ({ topic, partitions }) => ({ topic, partitions: [...partitions] }),
  ),
  answer: responseIn(
    'flushedAtMs',
    (timeMs) => timeMs,
    (timeMs) => timeMs,
  ),
  question: flushOnLeader,
  execute: async (broker, { topic, partitions }) => {
    const flush = (tp: TopicPartition) => broker.queryLeader(tp, flushOnLeader, tp);
    const wanted = [...new Set(partitions)].map((partition) => ({ topic, partition }));
    for (const tp of wanted) broker.locate(tp);
    // The catalog comes first, so that the uploads reach its transaction cut.
    const catalogMs = await flush({ topic: METADATA_TOPIC, partition: 0 });
    const times = await mapConcurrently(wanted, PARTITIONS_AT_ONCE, flush);
    await sleep(broker.clock, CLOCK_SLACK_MS);
    return times.reduce((a, b) => Math.max(a, b), catalogMs) + 1;
  },
});
