/** Tells the user why `flotilla consume` prints nothing: an outage or an open transaction. */
import {
  awaitTransactions,
  type ListOffset,
  openTransactionMessage,
  TRANSACTION_WAIT_MS,
} from '../../api/read-range.ts';
import { CliError } from '../cli-error.ts';
import {
  findTransactionalId,
  OVERDUE_MS,
} from '../../broker/diagnostics/health/list-open-transactions.ts';
import type { KafkaConfig } from '../../client/types/config.ts';
import { logLevel } from '../../client/kafkajs-enums.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { sleep } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import { NoBrokerReachable } from '../connect/no-broker-reachable.ts';
import { NOTICE_AGAIN_MS, NOTICE_MS } from '../stall-timeouts.ts';
import type { Outage } from './range-reader.ts';
import type { ReadRange } from './resolve-offset-range.ts';
import type { BrokerApi, TopicDescription } from '../../api/broker-api.ts';
import { unavailableIn } from '../find-topic.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import { problemOf } from '../../model/problem.ts';

const OUTAGE_CHECK_MS = 500;
const OUTAGE_MS_MAX = 120_000;
const TRANSACTION_CHECK_MS = OVERDUE_MS / 3;

export interface NoticeContext {
  readonly clock: Clock;
  readonly printNotice: (line: string) => void;
  /**
   * Aborting this signal stops `watchOutages` and `watchTransactions`, which then reject with the
   * abort reason.
   */
  readonly signal: AbortSignal;
}

/**
 * Reports outages with one rate-limited notice for all partitions, because the partitions are
 * usually waiting for the same broker. If an outage leaves nothing to read for too long, rejects
 * with its error.
 */
export async function watchOutages(
  currentOutage: () => Outage | undefined,
  urls: readonly string[],
  { clock, printNotice, signal }: NoticeContext,
): Promise<never> {
  for (let nextNoticeMs = -Infinity; ;) {
    await sleep(clock, OUTAGE_CHECK_MS, signal);
    const outage = currentOutage();
    if (outage === undefined) continue;
    const { tp, error = new NoBrokerReachable(urls), sinceMs } = outage;
    const nowMs = clock.monotonic();
    if (nowMs - sinceMs > OUTAGE_MS_MAX && !outage.isPartial) throw error;
    if (nowMs - sinceMs < NOTICE_MS || nowMs < nextNoticeMs) continue;
    nextNoticeMs = nowMs + NOTICE_AGAIN_MS;
    // The error for a limit has its own advice, and the cluster is healthy.
    const isAtLimit =
      error instanceof BrokerError && error.errorName === 'THROTTLING_QUOTA_EXCEEDED';
    const advice = isAtLimit ? '' : ' See which brokers are running: npx flotilla cluster health';
    printNotice(
      `${tp.topic}/${tp.partition} has been unreadable for ${Math.round((nowMs - sinceMs) / 1000)} s: ${problemOf(error).text}${advice}`,
    );
  }
}

/**
 * Repeats the first lookup of offsets, which backs off by itself, as long as a read would wait. A
 * command that ends by itself reports a partition without any leader instead.
 */
export async function awaitOffsets<T>(
  lookUp: () => Promise<T>,
  { topic, exitAtEnd }: { readonly topic: string; readonly exitAtEnd: boolean },
  { clock, printNotice, signal }: NoticeContext,
): Promise<T> {
  const final = ['UNKNOWN_TOPIC_OR_PARTITION', ...(exitAtEnd ? ['LEADER_NOT_AVAILABLE'] : [])];
  const sinceMs = clock.monotonic();
  for (let nextNoticeMs = sinceMs; ;) {
    try {
      return await lookUp();
    } catch (error) {
      const nowMs = clock.monotonic();
      if (!isBrokerError(error) || !error.retriable || final.includes(error.errorName)) throw error;
      if (signal.aborted || nowMs - sinceMs > OUTAGE_MS_MAX) throw error;
      if (nowMs < nextNoticeMs) continue;
      nextNoticeMs = nowMs + NOTICE_AGAIN_MS;
      printNotice(
        `Waiting for the offsets of ${topic}: ${problemOf(error).text} See which brokers are running: npx flotilla cluster health`,
      );
    }
  }
}

/**
 * Prints one notice for each transaction that stays open for a long time. This function has to
 * poll, because the broker pushes nothing to a subscription that waits at the last stable offset.
 */
export async function watchTransactions(
  topic: string,
  currentRanges: () => Promise<ReadonlyMap<number, ReadRange>>,
  { clock, printNotice, signal }: NoticeContext,
): Promise<never> {
  const blocked = new Map<number, { readonly offset: number; noticeAtMs: number }>();
  for (let nextNoticeMs = -Infinity; ; await sleep(clock, TRANSACTION_CHECK_MS, signal)) {
    // Errors are ignored here, because `watchOutages` reports them.
    const ranges = await currentRanges().catch(() => new Map<number, ReadRange>());
    signal.throwIfAborted();
    const nowMs = clock.monotonic();
    for (const [partition, { blockedAt: offset }] of ranges) {
      if (offset === undefined) continue;
      if (blocked.get(partition)?.offset !== offset) {
        blocked.set(partition, { offset, noticeAtMs: nowMs + OVERDUE_MS });
      }
      const wait = blocked.get(partition)!;
      if (nowMs < wait.noticeAtMs) continue;
      wait.noticeAtMs = Infinity;
      // A transaction usually spans several partitions, and one notice is enough.
      if (nowMs < nextNoticeMs) continue;
      nextNoticeMs = nowMs + NOTICE_AGAIN_MS;
      printNotice(openTransactionNotice({ topic, partition }, offset));
    }
  }
}

/**
 * Rejects if a transaction holds back a part of the range for longer than a crashed producer's
 * would. The reader's subscription does the waiting.
 */
export async function limitTransactionWait(
  use: <T>(call: (broker: BrokerApi) => Promise<T>) => Promise<T>,
  tp: TopicPartition,
  end: number,
  { clock, printNotice, signal }: NoticeContext,
): Promise<void> {
  const startMs = clock.monotonic();
  let hasTold = false;
  const list: ListOffset = (at, readCommitted) =>
    use((broker) => broker.listOffsets({ ...tp, at, readCommitted })).catch(async () => {
      // `watchOutages` reports the error.
      await sleep(clock, OUTAGE_CHECK_MS, signal);
      return list(at, readCommitted);
    });
  await awaitTransactions(list, end, async (offset, delayMs) => {
    const waitedMs = clock.monotonic() - startMs;
    if (waitedMs >= TRANSACTION_WAIT_MS) {
      const id = await use((broker) => findTransactionalId(broker, tp, offset));
      throw new CliError(
        openTransactionMessage(tp, offset, id),
        'try again when it has ended; see it with: npx flotilla txn list',
      );
    }
    if (waitedMs >= NOTICE_MS && !hasTold) {
      hasTold = true;
      printNotice(openTransactionNotice(tp, offset));
    }
    await sleep(clock, delayMs, signal);
  });
}

function openTransactionNotice({ topic, partition }: TopicPartition, offset: number): string {
  return `${topic}/${partition}: an open transaction blocks the records from offset ${offset} on. Print them with --uncommitted, or see which it is: npx flotilla txn list`;
}

/** Names the partitions that a member of a group cannot read when it starts. */
export function leaderlessNotices(topic: TopicDescription): string[] {
  const names = unavailableIn(topic).map(showTopicPartition);
  return names.length === 0 ? [] : [`Waiting for a leader of ${showPartitions(names)}.`];
}

/** Client options that print the client's warning about a broker's limit, and no other log entry. */
export function limitNotices(
  printNotice: (line: string) => void,
): Pick<KafkaConfig, 'logLevel' | 'logCreator'> {
  return {
    logLevel: logLevel.WARN,
    logCreator:
      () =>
      ({ log }) => {
        if (log['type'] !== 'THROTTLING_QUOTA_EXCEEDED') return;
        printNotice(`Waiting to read ${String(log['partition'])}: ${String(log['error'])}`);
      },
  };
}
