/** Bounds how long a read or a table waits for an open transaction. */
import {
  awaitTransactions,
  type ListOffset,
  openTransactionMessage,
  TRANSACTION_WAIT_MS,
} from '../../api/read-range.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { sleep } from '../../platform/timers.ts';
import type { ClientContext } from '../client-context.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { listerOf } from './offset-range.ts';

/** A read or a table has given up waiting for a transaction that holds back its records. */
export class FlotillaOpenTransaction extends KafkaJSNonRetriableError {
  override name = 'FlotillaOpenTransaction';
  readonly topic: string;
  readonly partition: number;
  /** The first offset of the transaction. */
  readonly offset: string;
  /** Undefined if the client may not describe it, or has no transactions, as in `client/light`. */
  readonly transactionalId: string | undefined;

  constructor(
    tp: { topic: string; partition: number },
    offset: number,
    transactionalId: string | undefined,
    advice = 'See it with: npx flotilla txn list',
  ) {
    super(`${openTransactionMessage(tp, offset, transactionalId)} ${advice}`);
    this.topic = tp.topic;
    this.partition = tp.partition;
    this.offset = String(offset);
    this.transactionalId = transactionalId;
  }
}

/** Most reads end sooner, and need no lookup. */
const FIRST_CHECK_MS = 1000;
/**
 * A read inside a transaction's callback fails after this long. The callback may commit without
 * awaiting the read, so it does not fail at once. Outside a callback, or in a browser, the caller's
 * transaction cannot be told from another handler's, and its timeout ends the wait.
 */
const OWN_WAIT_MS = 3000;
const OWN_ADVICE = 'The read is inside it; read before it writes to the topic, or after it.';
const DESCRIBED_MAX = 20;

/** `retries: Infinity` is clamped to this. Such a client asks never to give up. */
const ENDLESS_RETRIES = Number.MAX_SAFE_INTEGER;

/**
 * Rejects if a transaction keeps a reader from reaching the offset `end` for too long. The reader's
 * subscription does the waiting, so the reader need not await this.
 */
export async function watchTransactions(
  { platform: { clock, ownTransactions }, retry }: ClientContext,
  cluster: Cluster,
  { tp, end }: { readonly tp: TopicPartition; readonly end: number },
  signal: AbortSignal,
): Promise<void> {
  const startMs = clock.monotonic();
  await sleep(clock, FIRST_CHECK_MS, signal);
  // The subscription outlasts an outage, and reports any other error itself.
  const list = listerOf(cluster, tp, signal);
  const listOrWait: ListOffset = (...request) =>
    list(...request).catch(async () => {
      await sleep(clock, FIRST_CHECK_MS, signal);
      return listOrWait(...request);
    });
  await awaitTransactions(listOrWait, end, async (offset, delayMs) => {
    const waitedMs = clock.monotonic() - startMs;
    const own = ownTransactions
      ?.getStore()
      ?.find((one) => one.isActive() && one.topics.has(tp.topic));
    if (own && waitedMs >= OWN_WAIT_MS) {
      throw new FlotillaOpenTransaction(tp, offset, own.transactionalId, OWN_ADVICE);
    }
    if (waitedMs >= TRANSACTION_WAIT_MS && (retry.retries ?? 0) < ENDLESS_RETRIES) {
      const id = await findOldest(cluster, tp).catch(() => undefined);
      throw new FlotillaOpenTransaction(tp, offset, id);
    }
    return sleep(clock, delayMs, signal);
  });
}

/** Returns the id of the oldest transaction that is open in the partition. It tries only once. */
async function findOldest(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
): Promise<string | undefined> {
  const broker = cluster.currentConnection();
  if (broker === undefined) return undefined;
  const { transactions } = await broker.transaction<'list'>({
    kind: 'list',
    phases: ['Ongoing'],
    producerIds: [],
  });
  const oldest = [...transactions].sort((a, b) => (b.openMs ?? 0) - (a.openMs ?? 0));
  for (const { transactionalId } of oldest.slice(0, DESCRIBED_MAX)) {
    const { partitions } = await broker.transaction<'describe'>({
      kind: 'describe',
      transactionalId,
    });
    if (partitions.some((one) => one.topic === topic && one.partition === partition))
      return transactionalId;
  }
  return undefined;
}
