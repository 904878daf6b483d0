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
 * A transaction of the same client that sends nothing for this long is taken to be waiting for the
 * read. It cannot be told from another handler's, so the read does not fail at once.
 */
const OWN_IDLE_MS_MAX = 3000;
const OWN_ADVICE =
  'It belongs to this client; read before it writes to the topic, or after it has ended.';
const DESCRIBED_MAX = 20;

/** `retries: Infinity` is clamped to this. Such a client asks never to give up. */
const ENDLESS_RETRIES = Number.MAX_SAFE_INTEGER;

/**
 * Rejects if a transaction keeps a reader from reaching the offset `end` for too long. The reader's
 * subscription does the waiting, so the reader need not await this.
 */
export async function watchTransactions(
  { platform: { clock }, members, retry }: ClientContext,
  cluster: Cluster,
  { tp, end }: { readonly tp: TopicPartition; readonly end: number },
  signal: AbortSignal,
): Promise<void> {
  const startMs = clock.monotonic();
  const own = [...members.transactions].filter(({ topics }) => topics.has(tp.topic));
  const busyMs = own.map(() => startMs);
  await sleep(clock, FIRST_CHECK_MS, signal);
  // The subscription outlasts an outage, and reports any other error itself.
  const list = listerOf(cluster, tp, signal);
  const listOrWait: ListOffset = (...request) =>
    list(...request).catch(async () => {
      await sleep(clock, FIRST_CHECK_MS, signal);
      return listOrWait(...request);
    });
  await awaitTransactions(listOrWait, end, async (offset, delayMs) => {
    const nowMs = clock.monotonic();
    own.forEach((one, at) => {
      if (one.isSending || !members.transactions.has(one)) busyMs[at] = nowMs;
      if (nowMs - busyMs[at]! < OWN_IDLE_MS_MAX) return;
      throw new FlotillaOpenTransaction(tp, offset, one.transactionalId, OWN_ADVICE);
    });
    if (nowMs - startMs >= TRANSACTION_WAIT_MS && (retry.retries ?? 0) < ENDLESS_RETRIES) {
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
