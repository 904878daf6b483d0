import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { CompressionTypes, Kafka } from '../../../src/client/index.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { showMegabytes } from './figures.ts';
import { residentBytes } from './memory.ts';

/** Each member has its own group, so each one receives the whole topic. */
const MEMBERS = [
  { count: 1400, topic: 'light', habit: 'acknowledges' },
  { count: 250, topic: 'heavy', habit: 'never reads' },
  { count: 250, topic: 'heavy', habit: 'never acknowledges' },
  { count: 100, topic: 'compressed', habit: 'never acknowledges' },
] as const;
const LIGHT_RECORDS = 20;
const JOINING_AT_ONCE = 200;
/** Longer than the timeout for acknowledgements, so every faulty member has ended by then. */
const MEASURED_MS = 90_000;
const ALONE_MS = 5000;
const SAMPLE_MS = 50;
/** An idle broker, 2,000 idle members, half of `inflight.max.bytes`, and uncollected garbage. */
const MEMORY_MAX = 1200e6;

type Habit = (typeof MEMBERS)[number]['habit'];

/** Checks that JSON members that misbehave neither exhaust a broker's memory nor stall others. */
export async function showJsonMembers(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ brokers: 1 });
  for (const topic of ['light', 'heavy', 'compressed', 'other']) await cluster.createTopic(topic);
  await using kafka = new Kafka({ brokers: cluster.urls });
  await fill(kafka);
  const pid = cluster.pidOf(1)!;
  const before = residentBytes(pid);
  const alone = await latencies(kafka, sleep(ALONE_MS));

  let most = 0;
  const sampler = setInterval(() => (most = Math.max(most, residentBytes(pid))), SAMPLE_MS);
  const members: Member[] = [];
  const joinAll = async (): Promise<void> => {
    for (const { count, topic, habit } of MEMBERS) {
      for (let at = 1; at <= count; at += 1) {
        const url = `${cluster.urls[0]}/v1/topics/${topic}/records?group=g${members.length}`;
        const member = new Member(url, habit);
        members.push(member);
        if (at % JOINING_AT_ONCE === 0) await member.received;
      }
      tell(`${members.length} members: ${showMegabytes(residentBytes(pid))}`);
    }
  };
  const among = await latencies(
    kafka,
    joinAll().then(() => sleep(MEASURED_MS)),
  );
  clearInterval(sampler);

  const good = members.filter(({ habit }) => habit === 'acknowledges');
  const served = good.filter(({ error, records }) => !error && records === LIGHT_RECORDS).length;
  const ends = new Map<string, number>();
  for (const { error } of members) if (error) ends.set(error, (ends.get(error) ?? 0) + 1);
  for (const member of members) member.socket.terminate();
  const figures = [
    `${members.length} JSON members, of which ${members.length - good.length} never read or acknowledge:`,
    `the broker uses at most ${showMegabytes(most)} (${showMegabytes(before)} before);`,
    `${served} of the ${good.length} others have every record and are still connected;`,
    `errors received: ${[...ends].map(([name, count]) => `${count} ${name}`).join(', ')};`,
    `another client's sends take ${among} (${alone} on its own)`,
  ].join(' ');
  if (most > MEMORY_MAX) throw new Error(`more than ${showMegabytes(MEMORY_MAX)}: ${figures}`);
  if (served < good.length) throw new Error(figures);
  return figures;
}

async function fill(kafka: Kafka): Promise<void> {
  await using producer = kafka.producer();
  await producer.connect();
  const send = (
    topic: string,
    length: number,
    bytes: number,
    compression: CompressionTypes = CompressionTypes.None,
  ) =>
    producer.send({
      topic,
      compression,
      messages: Array.from({ length }, (_, at) => ({ key: `k${at}`, value: 'x'.repeat(bytes) })),
    });
  await send('light', LIGHT_RECORDS, 100);
  for (let batch = 0; batch < 50; batch += 1) await send('heavy', 9, 100_000);
  for (let batch = 0; batch < 10; batch += 1) {
    await send('compressed', 1, 15_000_000, CompressionTypes.GZIP);
  }
}

/** Sends one record at a time until `until` resolves. A failed send fails the check. */
async function latencies(kafka: Kafka, until: Promise<unknown>): Promise<string> {
  await using producer = kafka.producer();
  await producer.connect();
  const done = until.then(() => true);
  const tookMs: number[] = [];
  do {
    const startedMs = performance.now();
    await producer.send({ topic: 'other', messages: [{ value: 'x' }] });
    tookMs.push(performance.now() - startedMs);
  } while (!(await Promise.race([done, sleep(20, false)])));
  tookMs.sort((a, b) => a - b);
  const at = (share: number): string => tookMs[Math.floor((tookMs.length - 1) * share)]!.toFixed(0);
  return `${at(0.5)} ms at p50, ${at(0.99)} at p99 and ${at(1)} at most`;
}

class Member {
  readonly socket: WebSocket;
  readonly habit: Habit;
  /** Resolves when the member has joined, as far as it can tell. */
  readonly received: Promise<unknown>;
  records = 0;
  error: string | undefined;

  constructor(url: string, habit: Habit) {
    const socket = new WebSocket(url);
    this.socket = socket;
    this.habit = habit;
    this.received = once(socket, habit === 'never reads' ? 'open' : 'message').catch(
      () => undefined,
    );
    socket.on('error', () => undefined);
    socket.on('close', (code) => (this.error ??= `close code ${code}`));
    if (habit === 'never reads') socket.on('open', () => socket.pause());
    socket.on('message', (data: Buffer) => {
      if (data.length > 10_000) return;
      const { ack, error } = JSON.parse(data.toString()) as { ack: string; error?: Error };
      this.error ??= error?.name;
      if (error || habit !== 'acknowledges') return;
      this.records += 1;
      socket.send(JSON.stringify({ ack }));
    });
  }
}
