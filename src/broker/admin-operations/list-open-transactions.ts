/**
 * Lists the transactions that partition leaders report as open, and whether each is hanging (no
 * coordinator will end it). The broker makes that decision rather than the client, because a client
 * sees only the transactional ids that it may describe, and would mistake all other transactions
 * for hanging ones.
 */
import type { OpenInPartition } from '../../api/views/transactions.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import type { TransactionPhase } from '../../api/transaction/requests.ts';
import type { OperationContext, AdminQuery } from './operation-context.ts';
import {
  resultsFromWire,
  resultsToWire,
  successesIn,
  type BrokerResult,
} from '../../cluster/query-result.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn } from './codecs.ts';
import { readJson, textIn } from '../../cluster/broker-query.ts';

interface Scope {
  /** The topic whose open transactions are listed, or undefined for all topics. */
  readonly topic: string | undefined;
}

interface Query extends Scope {
  /**
   * If this list is empty, partition leaders report all open transactions. Otherwise the query is a
   * second check of transactions that appear to be hanging, and the list holds their producer ids.
   * Each leader then confirms that it is still the leader, and reports only these producers.
   */
  readonly suspects: readonly number[];
}

export const OPEN_PHASES: readonly TransactionPhase[] = [
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
];

/** Each broker reports at most this many transactions, oldest first. */
const SHOWN_MAX = 2000;
/**
 * The maximum number of transactions that the coordinators are asked to describe. The oldest
 * transactions are described first.
 */
const DESCRIBED_MAX = 100;
/**
 * The coordinator is asked to describe a transaction only after it has been open this long. Most
 * transactions end sooner, and are not worth a separate request.
 */
const DESCRIBED_AFTER_MS = 1000;

const ownOpen: AdminQuery<Query, readonly OpenInPartition[]> = {
  asked: {
    toWire: ({ topic = '', suspects }) => ({
      openTransactions: { topic, suspects: [...suspects] },
    }),
    fromWire: ({ openTransactions: requested }) =>
      requested == null
        ? undefined
        : { topic: requested.topic || undefined, suspects: requested.suspects ?? [] },
  },
  own: textIn('openTransactions', Array.isArray),
  answer: openHere,
};

export const openTransactions = operation({
  name: 'open-transactions',
  needs: 'describe',
  subjectOf: ({ topic: name }) =>
    name === undefined ? { kind: 'cluster' } : { kind: 'topic', name },
  request: requestIn(
    'openTransactions',
    ({ topic }): Scope => ({ topic: topic || undefined }),
    ({ topic = '' }) => ({ topic }),
  ),
  answer: responseIn(
    'openTransactions',
    ({ brokers }) =>
      resultsFromWire(brokers, ({ open }) =>
        readJson<readonly OpenInPartition[]>(open, Array.isArray),
      ),
    (responses) => ({
      brokers: resultsToWire(responses, (open) => ({ open: JSON.stringify(open) })),
    }),
  ),
  question: ownOpen,
  execute: markHanging,
});

/**
 * Finds hanging transactions, which are open in a partition but unknown to every coordinator. A
 * coordinator normally knows a transaction for the whole time that it is open in any partition.
 *
 * This function queries the partitions, then the coordinators, and then the partitions again. A
 * transaction counts as hanging only if it is open both times. That rules out transactions that
 * have just begun or ended.
 */
async function markHanging(
  broker: OperationContext,
  { topic }: Scope,
): Promise<readonly BrokerResult<readonly OpenInPartition[]>[]> {
  if (topic !== undefined) broker.locate({ topic, partition: 0 });
  const before = await broker.queryEach(ownOpen, { topic, suspects: [] });
  const denied = await deniedAmong(broker, openIn(before));
  if (denied.length === 0) return before;
  const suspects = [...new Set(denied.map(({ producerId }) => producerId))].slice(0, SHOWN_MAX);
  const leaders = successesIn(before).flatMap(({ nodeId, own }) => (own.length > 0 ? nodeId : []));
  const requested = broker.image().brokers.filter(({ nodeId }) => leaders.includes(nodeId));
  const after = await broker.queryEach(
    ownOpen,
    { topic, suspects },
    requested.map(({ nodeId }) => nodeId),
  );
  const stillOpen = new Set(openIn(after).map(nameOf));
  const hanging = new Set(denied.filter((one) => stillOpen.has(nameOf(one))));
  return before.map((response) => {
    if (!('own' in response)) return response;
    const own = response.own.map((one) => (hanging.has(one) ? { ...one, ...HANGING } : one));
    return { ...response, own };
  });
}

const HANGING = { isHanging: true } as const;

function openIn(responses: readonly BrokerResult<readonly OpenInPartition[]>[]): OpenInPartition[] {
  return successesIn(responses).flatMap(({ own }) => own);
}

function nameOf(one: OpenInPartition): string {
  return `${showTopicPartition(one)} ${one.producerId} ${one.firstOffset}`;
}

/**
 * Returns those transactions in `open` that no coordinator reports as open. Returns an empty list
 * if any coordinator does not respond.
 */
async function deniedAmong(
  { transaction }: OperationContext,
  open: readonly OpenInPartition[],
): Promise<OpenInPartition[]> {
  if (open.length === 0) return [];
  try {
    const { transactions } = await transaction({
      kind: 'list',
      phases: OPEN_PHASES,
      producerIds: [],
    });
    const ids = new Map(transactions.map((one) => [one.producerId, one.transactionalId]));
    const old = open.filter((one) => one.openMs >= DESCRIBED_AFTER_MS).toSorted(oldestFirst);
    const wanted = [...new Set(old.flatMap(({ producerId }) => ids.get(producerId) ?? []))];
    const described = await Promise.all(
      wanted
        .slice(0, DESCRIBED_MAX)
        .map((transactionalId) => transaction({ kind: 'describe', transactionalId })),
    );
    const partitionsOf = new Map(
      described.map((one) => [one.producerId, new Set(one.partitions.map(showTopicPartition))]),
    );
    // The coordinator may list an open transaction for the same producer, but it could be a newer
    // transaction. So also check that it includes this partition.
    return open.filter(
      (one) =>
        !ids.has(one.producerId) ||
        partitionsOf.get(one.producerId)?.has(showTopicPartition(one)) === false,
    );
  } catch (error) {
    if (error instanceof BrokerError) return [];
    throw error;
  }
}

async function openHere(
  { host, image, clock }: OperationContext,
  { topic: wanted, suspects }: Query,
): Promise<readonly OpenInPartition[]> {
  const producerIds = new Set(suspects);
  const openOf = (replica: Replica): OpenInPartition[] => {
    const table = replica.isServing ? replica.producers?.transactions.open : undefined;
    if (table === undefined || table.size === 0) return [];
    const { topicId, partition } = replica.options.id;
    const topic = image().topicById(topicId)?.name;
    if (topic === undefined || topic !== (wanted ?? topic)) return [];
    return [...table.values()]
      .filter(({ producerId }) => producerIds.size === 0 || producerIds.has(producerId))
      .map(({ producerId, producerEpoch, firstOffset, sinceMs }) => ({
        topic,
        partition,
        producerId,
        producerEpoch,
        firstOffset,
        openMs: Math.max(0, Math.floor(clock.now() - sinceMs)),
        waiting: replica.highWatermark - Math.max(firstOffset, replica.log.logStartOffset),
      }));
  };
  let replicas = [...host.allReplicas()];
  if (suspects.length > 0) replicas = await confirmed(replicas.filter((one) => openOf(one).length));
  return replicas.flatMap(openOf).toSorted(oldestFirst).slice(0, SHOWN_MAX);
}

/**
 * Returns the replicas that can confirm their leadership. A deposed leader would not know about the
 * transaction markers that the new leader has written.
 */
async function confirmed(replicas: readonly Replica[]): Promise<Replica[]> {
  const responses = await Promise.allSettled(replicas.map((one) => one.confirmLeadership()));
  return replicas.filter((_, at) => responses[at]!.status === 'fulfilled');
}

function oldestFirst(a: OpenInPartition, b: OpenInPartition): number {
  return b.openMs - a.openMs;
}
