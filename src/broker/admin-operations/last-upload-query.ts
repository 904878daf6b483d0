/** A partition leader's part in the deletion of an archived topic (topic-deletion.ts). */
import { readJson, textIn } from '../../cluster/broker-query.ts';
import { closureOf } from '../../metadata/deleted-topics.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import { sleep } from '../../platform/timers.ts';
import type { AdminQuery, OperationContext } from './operation-context.ts';
import { archivedReplica } from './reset-archive.ts';

export interface LastUploadRequest extends TopicPartition {
  /**
   * The closure of the topic that is being deleted. The partition can also be one of
   * `__flotilla_scheduled`, which stays open for the other topics. Without a closure, the leader
   * uploads what it can at once, which is everything before the first open transaction.
   */
  readonly closure?: { readonly topicId: Uuid; readonly token: string } | undefined;
  /** True once open transactions have had their time to end. */
  readonly abortsTransactions?: boolean;
}

export interface UploadedPartition {
  /** The archive has every record below this offset. */
  readonly end: number;
  /** By the archive's clock. */
  readonly atMs: number;
}

/** A longer upload goes on, and the query is repeated. A frozen leader has a successor by then. */
const QUERY_MS_MAX = 3000;
/** Short, so that the request to abort transactions is not late. */
const DRAIN_MS_MAX = 500;
const POLL_MS = 10;

export const lastUploadQuery: AdminQuery<LastUploadRequest, UploadedPartition> = {
  waitMsMax: QUERY_MS_MAX,
  asked: {
    toWire: (request) => ({ lastUpload: JSON.stringify(request) }),
    fromWire: ({ lastUpload: text }) => (text ? readJson(text) : undefined),
  },
  own: textIn('lastUpload'),
  answer: async (broker, { closure, abortsTransactions, ...tp }) => {
    if (closure !== undefined) await requireClosure(broker, closure);
    const { archive, replica } = archivedReplica(broker, tp);
    // A deposed leader does not know the last records, and neither does one that is not serving yet.
    await replica.confirmLeadership();
    if (abortsTransactions === true) await abortTransactions(broker, replica);
    const end = closure ? await drain(broker, replica, closure.topicId) : replica.lastStableOffset;
    return { end, atMs: await archive.flush(replica, end) };
  },
};

async function requireClosure(
  { image, caughtUp }: OperationContext,
  { topicId, token }: NonNullable<LastUploadRequest['closure']>,
): Promise<void> {
  const isKnown = (): boolean => closureOf(image(), topicId)?.token === token;
  if (!isKnown()) await caughtUp();
  if (!isKnown()) throw new BrokerError('UNKNOWN_TOPIC_ID', 'The topic is no longer closed.');
}

/** Waits for the writes and transactions that began before the closure. Returns their end. */
async function drain(broker: OperationContext, replica: Replica, topicId: Uuid): Promise<number> {
  const { clock } = broker;
  const [startedMs, endBefore] = [clock.monotonic(), replica.logEndOffset];
  // The markers of open transactions still move the end of a closed partition.
  const end = (): number =>
    replica.options.id.topicId === topicId ? replica.logEndOffset : endBefore;
  for (; replica.lastStableOffset < end(); await sleep(clock, POLL_MS)) {
    replica.refuseUnlessReadable();
    if (clock.monotonic() - startedMs < DRAIN_MS_MAX) continue;
    // Little time is left after an abort, so the records before the transaction go now.
    broker
      .archive()
      ?.flush(replica, replica.lastStableOffset)
      .catch(() => undefined);
    throw new BrokerError(
      'REQUEST_TIMED_OUT',
      `The last writes to ${replica.options.name} are not committed, or a transaction has not ended.`,
    );
  }
  return end();
}

/**
 * The coordinators abort them as a whole. A marker in this partition alone would let a transaction
 * commit without these records.
 */
async function abortTransactions(broker: OperationContext, replica: Replica): Promise<void> {
  const producerIds = Array.from(replica.producers?.transactions.open ?? [], ([id]) => id);
  if (producerIds.length === 0) return;
  const { topicId } = replica.options.id;
  const { transactions } = await broker.transaction({
    kind: 'list',
    phases: ['Ongoing'],
    producerIds,
  });
  await Promise.all(
    transactions.map(async ({ transactionalId }) => {
      const { wasOpen } = await broker.transaction({ kind: 'terminate', transactionalId, topicId });
      const reason = `it has records in ${replica.options.name}, which is being deleted`;
      if (wasOpen) broker.logger.warn('transaction-aborted', { transactionalId, reason });
    }),
  );
}
