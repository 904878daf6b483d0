/**
 * Lists the open transactions of a cluster through the broker API, by joining the coordinators'
 * state with that of the partitions.
 */
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import type { SilentBroker } from '../../../api/views/brokers.ts';
import type { OpenInPartition, TransactionView } from '../../../api/views/transactions.ts';
import { BrokerError } from '../../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../../model/topic-partition.ts';
import type {
  TransactionDescription,
  TransactionListing,
} from '../../../api/transaction/requests.ts';
import type { BrokerApi } from '../../../api/broker-api.ts';
import { successesIn, failuresIn } from '../../../cluster/query-result.ts';
import { OPEN_PHASES, openTransactions } from '../../admin-operations/list-open-transactions.ts';

export interface TransactionsView {
  /** Hanging transactions first, then oldest first. */
  readonly transactions: readonly TransactionView[];
  /** The number of transactions left out. */
  readonly omitted: number;
  /** Brokers that could not be queried. The partitions that they lead are missing. */
  readonly notAsked: readonly SilentBroker[];
  /**
   * Why the coordinators could not be queried, in which case the transactional ids are missing.
   * Undefined if they responded.
   */
  readonly coordinatorsProblem: string | undefined;
}

type TransactionViewApi = Pick<BrokerApi, 'ask' | 'transaction'>;

/**
 * A transaction that is open for this long is reported as overdue. Consumer group diagnostics use
 * the same threshold for a consumer that makes no progress.
 */
export const OVERDUE_MS = 15_000;
const SHOWN_MAX = 500;
/** The number of concurrent requests to coordinators. */
const DESCRIBED_AT_ONCE = 50;
/**
 * The minimum age at which to show a transaction that no coordinator knows. The partitions are
 * queried before the coordinators, so a younger transaction has most likely ended between the two
 * queries.
 */
const UNKNOWN_AFTER_MS = 1000;

/** Names the transaction that is open at an offset, unless the caller may not see its id. */
export async function findTransactionalId(
  broker: TransactionViewApi,
  { topic, partition }: TopicPartition,
  offset: number,
): Promise<string | undefined> {
  const view = await viewTransactions(broker, topic).catch(orElse(undefined));
  return view?.transactions.find(({ holds }) =>
    holds.some((one) => one.partition === partition && one.firstOffset <= offset),
  )?.transactionalId;
}

/** If `topic` is set, returns only the transactions that have records in it. */
export async function viewTransactions(
  broker: TransactionViewApi,
  topic?: string,
): Promise<TransactionsView> {
  const answers = await broker.ask(openTransactions, { topic });
  const open = successesIn(answers).flatMap(({ own }) => own);
  const notAsked = failuresIn(answers);
  const { listed, coordinatorsProblem } =
    topic !== undefined && open.length === 0 ? NONE_LISTED : await listOpen(broker);
  const holdsOf = byProducer(open.filter(({ isHanging }) => isHanging !== true));
  const known = listed.flatMap((one) => {
    const holds = holdsOf.get(one.producerId) ?? [];
    holdsOf.delete(one.producerId);
    return topic !== undefined && holds.length === 0 ? [] : viewOf(one, holds);
  });
  const all = [
    ...open.filter(({ isHanging }) => isHanging).map((one) => withoutId('Hanging', [one])),
    ...[
      ...known,
      ...Array.from(holdsOf.values(), (holds) => withoutId('Unknown', holds)).filter(
        ({ openMs = 0 }) => openMs >= UNKNOWN_AFTER_MS,
      ),
    ].toSorted((a, b) => (b.openMs ?? 0) - (a.openMs ?? 0)),
  ];
  const transactions = await withDetails(broker, all.slice(0, SHOWN_MAX));
  return { transactions, omitted: all.length - transactions.length, notAsked, coordinatorsProblem };
}

/**
 * Returns the open or most recent transaction of a transactional id. `holds` (the partitions where
 * the transaction blocks consumers) is empty if the client lacks Describe permission on the
 * cluster.
 */
export async function viewTransaction(
  broker: TransactionViewApi,
  transactionalId: string,
): Promise<TransactionView> {
  const described = await broker.transaction({ kind: 'describe', transactionalId });
  const { producerId, partitions } = described;
  const answers =
    partitions.length === 0
      ? []
      : await broker.ask(openTransactions, { topic: undefined }).catch(orElse([]));
  const holds = successesIn(answers)
    .flatMap(({ own }) => own)
    .filter((one) => one.producerId === producerId && one.isHanging !== true);
  return { ...viewOf(described, holds), ...detailsOf(described) };
}

function detailsOf({ producerEpoch, timeoutMs, partitions, startedMs }: TransactionDescription) {
  return { producerEpoch, timeoutMs, partitions, ...(startedMs !== undefined && { startedMs }) };
}

interface Listed {
  readonly listed: readonly TransactionListing[];
  readonly coordinatorsProblem: string | undefined;
}

const NONE_LISTED: Listed = { listed: [], coordinatorsProblem: undefined };

/**
 * Asks the coordinators for their open transactions. A BrokerError is returned in the result and
 * not thrown, so that the caller can still show what the partitions report. That matters because
 * consumers are most likely to be blocked while a coordinator is down.
 */
async function listOpen(broker: TransactionViewApi): Promise<Listed> {
  try {
    const found = await broker.transaction({ kind: 'list', phases: OPEN_PHASES, producerIds: [] });
    return { listed: found.transactions, coordinatorsProblem: undefined };
  } catch (error) {
    if (error instanceof BrokerError) return { listed: [], coordinatorsProblem: error.message };
    throw error;
  }
}

function byProducer(open: readonly OpenInPartition[]): Map<number, OpenInPartition[]> {
  const found = new Map<number, OpenInPartition[]>();
  for (const one of open) {
    const own = found.get(one.producerId);
    if (own === undefined) found.set(one.producerId, [one]);
    else own.push(one);
  }
  return found;
}

export function viewOf(
  { transactionalId, phase, producerId, openMs }: TransactionListing,
  holds: readonly OpenInPartition[],
): TransactionView {
  return {
    transactionalId,
    state: phase,
    producerId,
    producerEpoch: holds[0]?.producerEpoch,
    openMs,
    timeoutMs: undefined,
    ...partitionsOf(holds),
    isOverdue: (openMs ?? 0) >= OVERDUE_MS,
  };
}

function withoutId(
  state: 'Hanging' | 'Unknown',
  holds: readonly OpenInPartition[],
): TransactionView {
  const { producerId, producerEpoch } = holds[0]!;
  const openMs = holds.reduce((most, one) => Math.max(most, one.openMs), 0);
  return {
    transactionalId: undefined,
    state,
    producerId,
    producerEpoch,
    openMs,
    timeoutMs: undefined,
    ...partitionsOf(holds),
    isOverdue: state === 'Hanging' || openMs >= OVERDUE_MS,
  };
}

function partitionsOf(
  open: readonly OpenInPartition[],
): Pick<TransactionView, 'partitions' | 'holds'> {
  const holds = open.toSorted((a, b) =>
    showTopicPartition(a).localeCompare(showTopicPartition(b), 'en', { numeric: true }),
  );
  return { partitions: holds.map(({ topic, partition }) => ({ topic, partition })), holds };
}

async function withDetails(
  broker: TransactionViewApi,
  views: readonly TransactionView[],
): Promise<TransactionView[]> {
  const detailed = async (view: TransactionView): Promise<TransactionView> => {
    const { transactionalId } = view;
    if (transactionalId === undefined) return view;
    const now = await broker
      .transaction({ kind: 'describe', transactionalId })
      .catch(orElse(undefined));
    if (now === undefined) return view;
    // The transaction may have changed state between the list request and the describe request. In
    // that case `partitions` belongs to the new state, and must not be combined with the listed
    // state.
    const isSame = now.phase === view.state && (now.openMs ?? 0) >= (view.openMs ?? 0);
    return isSame ? { ...view, ...detailsOf(now) } : { ...view, timeoutMs: now.timeoutMs };
  };
  return mapConcurrently(views, DESCRIBED_AT_ONCE, detailed);
}

function orElse<T>(otherwise: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof BrokerError) return otherwise;
    throw error;
  };
}
