/**
 * Measures how long consumers stall during a rolling restart of a group with 50 members. It runs
 * once for each group protocol, with default settings.
 *
 * Each of the 100 partitions gets a record every 200 ms, so a much longer gap between two records
 * shows a stall.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Consumer, type ConsumerConfig, Kafka } from '../../../src/client/index.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { assertNone, median, showCount, showSeconds } from './figures.ts';
import { onSubscription } from '../../support/subscription-log.ts';

const MEMBERS = 50;
const PARTITIONS = 100;
const FEED_MS = 200;
/** How long each member stays down during its restart. */
const AWAY_MS = 500;
const QUIET_MS = 5000;
/** A member counts as stalled if it receives no record for longer than this. */
const STILL_MS = 1000;

type Protocol = NonNullable<ConsumerConfig['groupProtocol']>;

/** Statistics on the records that the group's members received, and the pauses between them. */
class Observations {
  /**
   * For each member, the total time that it was stalled. A gap between two of its records counts as
   * a stall if it is longer than `STILL_MS`.
   */
  readonly stillMs = Array.from({ length: MEMBERS }, () => 0);
  /**
   * The longest time between two consecutive records of a partition. `stayed` covers the cases in
   * which the same member received both records, and `moved` covers those in which the partition
   * changed owner.
   */
  gapMsMax = { stayed: 0, moved: 0 };
  readonly movedGapsMs: number[] = [];
  /**
   * `begun` counts the subscriptions of all members. `gained` counts how many times a member
   * was assigned a partition that it did not already own.
   */
  begun = 0;
  gained = 0;
  readonly faults: string[] = [];
  private readonly last = new Map<number, { by: Consumer; atMs: number; offset: number }>();

  saw(by: Consumer, partition: number, offset: number): void {
    const atMs = performance.now();
    const before = this.last.get(partition);
    this.last.set(partition, { by, atMs, offset });
    if (offset !== (before?.offset ?? -1) + 1) {
      this.faults.push(
        `partition ${partition} delivered offset ${offset} after offset ${before?.offset}`,
      );
    }
    if (before === undefined) return;
    const kind = before.by === by ? 'stayed' : 'moved';
    this.gapMsMax[kind] = Math.max(this.gapMsMax[kind], atMs - before.atMs);
    if (kind === 'moved') this.movedGapsMs.push(atMs - before.atMs);
  }

  /** Clears the measurements, so that they exclude the time when the group was starting up. */
  reset(): void {
    this.stillMs.fill(0);
    this.gapMsMax = { stayed: 0, moved: 0 };
    this.movedGapsMs.length = 0;
    this.begun = 0;
    this.gained = 0;
  }
}

export async function showRollingRestart(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ waitMsMax: 120_000 });
  const lines: string[] = [];
  for (const protocol of ['consumer', 'classic'] as const) {
    await cluster.createTopic(protocol, PARTITIONS);
    const line = await restartAll(cluster.urls, protocol);
    tell(line);
    lines.push(line);
  }
  return lines.join('; ');
}

async function restartAll(brokers: readonly string[], protocol: Protocol): Promise<string> {
  const seen = new Observations();
  const kafka = new Kafka({ ...onSubscription(() => (seen.begun += 1)), brokers });
  const ended = new AbortController();
  const feeding = feed(kafka, protocol, ended.signal);
  const places = Array.from({ length: MEMBERS }, (_, place) => place);
  const members = await Promise.all(places.map((place) => join(kafka, protocol, place, seen)));
  await sleep(2 * QUIET_MS);
  seen.reset();
  await sleep(QUIET_MS);
  const quietMs = seen.gapMsMax.stayed;
  const startMs = performance.now();
  for (const place of places) {
    await members[place]!.disconnect();
    await sleep(AWAY_MS);
    members[place] = await join(kafka, protocol, place, seen);
  }
  const tookMs = performance.now() - startMs;
  await sleep(QUIET_MS);
  const { stillMs, gapMsMax, movedGapsMs, begun, gained } = seen;
  const line =
    `${protocol}: ${MEMBERS} restarts in ${showSeconds(tookMs)}; ` +
    `each member was paused for ${showSeconds(median(stillMs))} in total (median; at most ${showSeconds(Math.max(...stillMs))}); ` +
    `partitions that kept their owner were paused ${showCount(begun - gained)} times, longest gap ${showSeconds(gapMsMax.stayed)} (${showSeconds(quietMs)} without restarts); ` +
    `${showCount(movedGapsMs.length)} moves with a gap of ${showSeconds(median(movedGapsMs))} (median; at most ${showSeconds(gapMsMax.moved)})`;
  ended.abort();
  await feeding;
  await Promise.all(members.map((member) => member.disconnect()));
  assertNone(seen.faults);
  if (protocol === 'consumer' && begun > gained) throw new Error(line);
  return `${line}; no record was skipped or repeated`;
}

async function join(
  kafka: Kafka,
  protocol: Protocol,
  place: number,
  seen: Observations,
): Promise<Consumer> {
  const consumer = kafka.consumer({ groupId: protocol, groupProtocol: protocol });
  let owned: readonly number[] = [];
  let lastMs: number | undefined;
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    const partitions = payload.memberAssignment[protocol] ?? [];
    seen.gained += partitions.filter((partition) => !owned.includes(partition)).length;
    owned = partitions;
  });
  await consumer.connect();
  await consumer.subscribe({ topics: [protocol], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ partition, message }) => {
      const gapMs = performance.now() - (lastMs ?? Infinity);
      if (gapMs > STILL_MS) seen.stillMs[place]! += gapMs;
      lastMs = performance.now();
      seen.saw(consumer, partition, Number(message.offset));
    },
  });
  return consumer;
}

async function feed(kafka: Kafka, topic: string, signal: AbortSignal): Promise<void> {
  await using producer = kafka.producer();
  await producer.connect();
  const messages = Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, value: '' }));
  while (!signal.aborted) await Promise.all([producer.send({ topic, messages }), sleep(FEED_MS)]);
}
