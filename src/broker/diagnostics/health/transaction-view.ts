/** The open transactions of a cluster, through any door: what the coordinators know, joined with what the partitions have. */
import { BrokerError } from '../../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../../model/topic-partition.ts';
import type { TransactionListing, TransactionPhase } from '../../../transaction/requests.ts';
import type { BrokerApi } from '../../api.ts';
import { saidIn, silentIn, type SilentBroker } from '../../operations/broker-answer.ts';
import {
  OPEN_PHASES,
  openTransactions,
  type OpenInPartition,
} from '../../operations/open-transactions.ts';

export interface TransactionView {
  /** Undefined if only partitions have told of it. */
  readonly transactionalId: string | undefined;
  /** 'Hanging': no coordinator will end it. 'Unknown': its coordinator is away, or the client may not see its id. */
  readonly state: TransactionPhase | 'Hanging' | 'Unknown';
  readonly producerId: number;
  readonly producerEpoch: number | undefined;
  /** Undefined if it is not open. */
  readonly openMs: number | undefined;
  readonly timeoutMs: number | undefined;
  /** While it ends, only those that still lack their marker. */
  readonly partitions: readonly TopicPartition[];
  /** Where it has records, and so holds readers back. */
  readonly holds: readonly OpenInPartition[];
  /** It hangs, or has been open for so long that readers notice it. */
  readonly isOverdue: boolean;
}

export interface TransactionsView {
  /** Those that hang first, then the oldest. */
  readonly transactions: readonly TransactionView[];
  /** How many more there are. */
  readonly omitted: number;
  /** What these brokers lead is missing. */
  readonly notAsked: readonly SilentBroker[];
  /** Why the transactional ids are missing, if they are. */
  readonly coordinatorsProblem: string | undefined;
}

type Asking = Pick<BrokerApi, 'ask' | 'transaction'>;

/** As long as a consumer may stand still before its group's explanation says so. */
export const OVERDUE_MS = 15_000;
const SHOWN_MAX = 500;
/** Each asks a coordinator. */
const DESCRIBED_AT_ONCE = 50;
/** One that only a partition has told of, and that is younger, has most likely ended between the two questions. */
const UNKNOWN_AFTER_MS = 1000;

/** With `topic`, only those that have records in it. */
export async function viewTransactions(broker: Asking, topic?: string): Promise<TransactionsView> {
  const answers = await broker.ask(openTransactions, { topic });
  const open = saidIn(answers).flatMap(({ own }) => own);
  const notAsked = silentIn(answers);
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

/** The open or the last transaction of an id. `holds` is empty for a client that may not describe the cluster. */
export async function viewTransaction(
  broker: Asking,
  transactionalId: string,
): Promise<TransactionView> {
  const described = await broker.transaction({ kind: 'describe', transactionalId });
  const { producerId, producerEpoch, timeoutMs, partitions } = described;
  const answers =
    partitions.length === 0
      ? []
      : await broker.ask(openTransactions, { topic: undefined }).catch(orElse([]));
  const holds = saidIn(answers)
    .flatMap(({ own }) => own)
    .filter((one) => one.producerId === producerId && one.isHanging !== true);
  return { ...viewOf(described, holds), producerEpoch, timeoutMs, partitions };
}

interface Listed {
  readonly listed: readonly TransactionListing[];
  readonly coordinatorsProblem: string | undefined;
}

const NONE_LISTED: Listed = { listed: [], coordinatorsProblem: undefined };

/** Readers wait most of all while a coordinator is away, so that must not hide what the partitions say. */
async function listOpen(broker: Asking): Promise<Listed> {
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
    ...placesOf(holds),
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
    ...placesOf(holds),
    isOverdue: state === 'Hanging' || openMs >= OVERDUE_MS,
  };
}

function placesOf(open: readonly OpenInPartition[]): Pick<TransactionView, 'partitions' | 'holds'> {
  const holds = open.toSorted((a, b) =>
    showTopicPartition(a).localeCompare(showTopicPartition(b), 'en', { numeric: true }),
  );
  return { partitions: holds.map(({ topic, partition }) => ({ topic, partition })), holds };
}

async function withDetails(
  broker: Asking,
  views: readonly TransactionView[],
): Promise<TransactionView[]> {
  const detailed = async (view: TransactionView): Promise<TransactionView> => {
    const { transactionalId } = view;
    if (transactionalId === undefined) return view;
    const now = await broker
      .transaction({ kind: 'describe', transactionalId })
      .catch(orElse(undefined));
    if (now === undefined) return view;
    const { producerEpoch, timeoutMs, partitions } = now;
    // If it has gone on since the list, these are the partitions of another moment.
    const isSame = now.phase === view.state && (now.openMs ?? 0) >= (view.openMs ?? 0);
    return isSame ? { ...view, producerEpoch, timeoutMs, partitions } : { ...view, timeoutMs };
  };
  const all: TransactionView[] = [];
  for (let at = 0; at < views.length; at += DESCRIBED_AT_ONCE) {
    all.push(...(await Promise.all(views.slice(at, at + DESCRIBED_AT_ONCE).map(detailed))));
  }
  return all;
}

function orElse<T>(otherwise: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof BrokerError) return otherwise;
    throw error;
  };
}
