/**
 * Archives a topic's newest records at once, so that a restore can undo a trim or a shortened
 * retention. The broker does this before each of them. The CLI also asks for it in advance, and before
 * a deletion (topic-deletion.ts), to tell the user whether the undo will be complete.
 */
import { messageOf } from '../../base/error-message.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import {
  METADATA_TOPIC,
  SCHEDULE_TOPIC,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import { sleep, withTimeout } from '../../platform/timers.ts';
import { lastUploadQuery } from './last-upload-query.ts';
import type { AdminQuery, OperationContext } from './operation-context.ts';
import { archivedReplica, noArchive } from './reset-archive.ts';
import { operation } from './define-admin-operation.ts';
import { requestIn, responseIn } from './codecs.ts';
import { partitionRequest } from '../../api/wire/requests.ts';
import { topicOf } from '../access-control/authorizer-types.ts';

interface FlushRequest {
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly skipsOpenTransactions?: boolean;
}

const PARTITIONS_AT_ONCE = 32;
/** The brokers' estimates of the archive's clock differ by less than this. */
export const CLOCK_SLACK_MS = 100;
/** How long a change waits for the catalog, and then for the records. Clients wait 30 s. */
const STEP_MS_MAX = 5000;
export const CATALOG = { topic: METADATA_TOPIC, partition: 0 };

export const flushOnLeader: AdminQuery<TopicPartition, number> = {
  waitMsMax: 20_000,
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
    ({ topic, partitions, skipsOpenTransactions }): FlushRequest => ({
      topic: topic ?? '',
      partitions: partitions ?? [],
      ...(skipsOpenTransactions === true && { skipsOpenTransactions }),
    }),
    (request) => ({ ...request, partitions: [...request.partitions] }),
  ),
  answer: responseIn(
    'flushedAtMs',
    (timeMs) => timeMs,
    (timeMs) => timeMs,
  ),
  question: flushOnLeader,
  execute: async (broker, { topic, partitions, skipsOpenTransactions }) => {
    const wanted = [...new Set(partitions)].map((partition) => ({ topic, partition }));
    for (const tp of wanted) broker.locate(tp);
    // The catalog comes first, so that the uploads reach its transaction cut.
    const catalogMs = await flush(broker, [CATALOG]);
    const [uploadedMs] = await Promise.all([
      flush(broker, wanted, skipsOpenTransactions ? uploadStable : uploadCommitted),
      flushSchedule(broker),
    ]);
    await sleep(broker.clock, CLOCK_SLACK_MS);
    return Math.max(catalogMs, uploadedMs) + 1;
  },
});

/**
 * Call this before records of a remaining topic are dropped. It never rejects, and only warns if the upload
 * fails or is late, because dropping the records may be what frees a full disk. Only a trim names
 * `partitions`.
 */
export async function flushBeforeDrop(
  broker: OperationContext,
  name: string,
  partitions?: readonly number[],
): Promise<void> {
  const { clock, logger, image, settings } = broker;
  if (broker.archive() === undefined) return;
  const attempt = (step: Promise<unknown>): Promise<unknown> =>
    withTimeout(clock, STEP_MS_MAX, step, () => {
      throw new Error('the upload has not finished in time');
    }).catch((error: unknown) => {
      const consequence = 'a restore may lack the newest records or group offsets';
      logger.warn('archive-flush-failed', { topic: name, reason: messageOf(error), consequence });
    });
  if (image().topic(name) === undefined) await attempt(broker.caughtUp());
  const topic = image().topic(name);
  if (topic === undefined || isRestoring(image(), topic)) return;
  if (settings.archive(topic.topicId)?.isCopied !== true) return;
  const wanted = (partitions ?? [...topic.partitions.keys()])
    .filter((partition) => partition in topic.partitions)
    .map((partition) => ({ topic: name, partition }));
  // Some applications delete records all the time. An earlier catalog can undo that, if one exists.
  const ageMs = clock.now() - (topic.addedAtMs?.[0] ?? 0);
  const isListed = ageMs > 2 * broker.config.remoteUploadIntervalMs;
  const needsCatalog = partitions === undefined || !isListed;
  if (needsCatalog) await attempt(flush(broker, [CATALOG]));
  await Promise.all([attempt(flush(broker, wanted)), needsCatalog && flushSchedule(broker)]);
}

/** A restore takes the offsets of a catalog only if the archive has its scheduled records too. */
async function flushSchedule(broker: OperationContext): Promise<void> {
  const partitions = broker.image().topic(SCHEDULE_TOPIC)?.partitions ?? [];
  const wanted = partitions.map((_, partition) => ({ topic: SCHEDULE_TOPIC, partition }));
  const flushed = flush(broker, wanted).catch(() => undefined);
  await withTimeout(broker.clock, STEP_MS_MAX, flushed, () => undefined);
}

function uploadCommitted(broker: OperationContext, tp: TopicPartition): Promise<number> {
  return broker.queryLeader(tp, flushOnLeader, tp);
}

async function uploadStable(broker: OperationContext, tp: TopicPartition): Promise<number> {
  const query = { ...lastUploadQuery, waitMsMax: flushOnLeader.waitMsMax! };
  return (await broker.queryLeader(tp, query, tp)).atMs;
}

/** Returns the time of the last upload. One that fails does not keep the others from running. */
async function flush(
  broker: OperationContext,
  wanted: readonly TopicPartition[],
  upload = uploadCommitted,
): Promise<number> {
  const errors: unknown[] = [];
  const endMs = broker.clock.monotonic() + STEP_MS_MAX;
  const times = await mapConcurrently(wanted, PARTITIONS_AT_ONCE, async (tp) => {
    // With a bucket that is down, every further upload would take its full time limit too.
    if (errors.length > 0 && broker.clock.monotonic() > endMs) return undefined;
    return upload(broker, tp).catch((error: unknown) => void errors.push(error));
  });
  if (errors.length > 0) throw errors[0];
  return times.reduce((last: number, timeMs = 0) => Math.max(last, timeMs), 0);
}
