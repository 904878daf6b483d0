import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { CompressionTypes, Kafka } from '../../../src/client/index.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { showMegabytes } from './figures.ts';
import { residentBytes } from './memory.ts';

/** Each member has its own group, so each one receives a whole topic. */
interface Members {
  readonly count: number;
  readonly topics: readonly string[];
  readonly habit: Habit;
}

type Habit = 'is slow' | 'is fast' | 'never reads' | 'never acknowledges';

/** Together, their first batches are three times as large as the broker's cache of them. */
const BACKLOGS = Array.from({ length: 200 }, (_, at) => `backlog-${at}`);
const SCENARIOS: Record<string, readonly Members[]> = {
  backlog: [{ count: 2000, topics: BACKLOGS, habit: 'is slow' }],
  compressed: [{ count: 100, topics: ['compressed'], habit: 'is fast' }],
  faulty: [
    { count: 1400, topics: BACKLOGS.slice(0, 1), habit: 'is slow' },
    { count: 250, topics: ['heavy'], habit: 'never reads' },
    { count: 250, topics: ['heavy'], habit: 'never acknowledges' },
    { count: 100, topics: ['compressed'], habit: 'never acknowledges' },
  ],
};
/** What a slow member takes for each record of its window. */
const SLOW_MS = 5000;
const JOINING_AT_ONCE = 200;
/** Longer than the timeout for acknowledgements. */
const MEASURED_MS = 65_000;
const ALONE_MS = 3000;
const SAMPLE_MS = 50;
/** What the manual tells operators to allow. */
const MEMORY_MAX = 1200e6;

/**
 * Checks that JSON members neither exhaust a broker's memory nor stall others, and that those that
 * acknowledge are never closed. `JSON_MEMBERS` selects one scenario.
 */
export async function showJsonMembers(tell: (line: string) => void): Promise<string> {
  const names = process.env['JSON_MEMBERS']?.split(',') ?? Object.keys(SCENARIOS);
  for (const name of names) tell(`${name}: ${await run(SCENARIOS[name]!, tell)}`);
  return `no healthy member was closed (${names.join(', ')})`;
}

async function run(scenario: readonly Members[], tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ brokers: 1 });
  await using kafka = new Kafka({ brokers: cluster.urls });
  await cluster.createTopic('other');
  for (const topic of new Set(scenario.flatMap(({ topics }) => topics))) {
    await cluster.createTopic(topic);
    await fill(kafka, topic);
  }
  const pid = cluster.pidOf(1)!;
  const before = residentBytes(pid);
  const alone = await latencies(kafka, sleep(ALONE_MS));

  const startedMs = performance.now();
  let most = 0;
  const sampler = setInterval(() => (most = Math.max(most, residentBytes(pid))), SAMPLE_MS);
  const members: Member[] = [];
  const joinAll = async (): Promise<void> => {
    for (const { count, topics, habit } of scenario) {
      for (let at = 1; at <= count; at += 1) {
        const path = `/v1/topics/${topics[at % topics.length]}/records?group=g${members.length}`;
        const member = new Member(cluster.urls[0] + path, habit);
        members.push(member);
        if (at % JOINING_AT_ONCE !== 0 && at < count) continue;
        await member.joined;
        const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
        tell(`${members.length} members after ${seconds} s: ${showMegabytes(residentBytes(pid))}`);
      }
    }
    await sleep(MEASURED_MS);
    const healthy = members.filter(({ habit }) => habit.startsWith('is'));
    const served = Promise.all(healthy.map(({ received }) => received));
    await Promise.race([served, sleep(MEASURED_MS, undefined, { ref: false })]);
  };
  const among = await latencies(kafka, joinAll());
  clearInterval(sampler);

  const good = members.filter(({ habit }) => habit.startsWith('is'));
  const served = good.filter(({ error, records }) => !error && records > 0).length;
  const counts = good.map(({ records }) => records);
  const ends = new Map<string, number>();
  for (const { error } of members) if (error) ends.set(error, (ends.get(error) ?? 0) + 1);
  for (const member of members) member.socket.terminate();
  const figures = [
    `${members.length} JSON members, of which ${members.length - good.length} never read or acknowledge:`,
    `the broker uses at most ${showMegabytes(most)} (${showMegabytes(before)} before);`,
    `${served} of the ${good.length} others are still connected, with ${Math.min(...counts)} to ${Math.max(...counts)} records each;`,
    `errors received: ${[...ends].map(([name, count]) => `${count} ${name}`).join(', ') || 'none'};`,
    `another client's sends take ${among} (${alone} on its own)`,
  ].join(' ');
  if (most > MEMORY_MAX) throw new Error(`more than ${showMegabytes(MEMORY_MAX)}: ${figures}`);
  if (served < good.length) throw new Error(figures);
  return figures;
}

async function fill(kafka: Kafka, topic: string): Promise<void> {
  await using producer = kafka.producer();
  await producer.connect();
  const send = (length: number, bytes: number, compression: CompressionTypes) =>
    producer.send({
      topic,
      compression,
      messages: Array.from({ length }, (_, at) => ({ key: `k${at}`, value: 'x'.repeat(bytes) })),
    });
  const { None, GZIP } = CompressionTypes;
  if (topic === 'heavy') for (let at = 0; at < 50; at += 1) await send(9, 100_000, None);
  else if (topic !== 'compressed') await send(10_000, 100, None);
  else for (let at = 0; at < 10; at += 1) await send(1, 15_000_000, GZIP);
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
  readonly joined: Promise<unknown>;
  readonly received: Promise<unknown>;
  records = 0;
  error: string | undefined;

  constructor(url: string, habit: Habit) {
    // The sends are timed in this process, so it must not spend long on a large record.
    const socket = new WebSocket(url, { skipUTF8Validation: true });
    this.socket = socket;
    this.habit = habit;
    this.received = once(socket, 'message').catch(() => undefined);
    this.joined = habit === 'is slow' ? this.received : once(socket, 'open').catch(() => undefined);
    socket.on('error', () => undefined);
    socket.on('close', (code) => (this.error ??= `close code ${code}`));
    if (habit === 'never reads') socket.on('open', () => socket.pause());
    socket.on('message', (data: Buffer) => {
      const [ack] = /"ack":"[^"]*"\}$/.exec(data.subarray(-100).toString()) ?? [];
      if (ack === undefined) {
        this.error ??= (JSON.parse(data.toString()) as { error: Error }).error.name;
        return;
      }
      this.records += 1;
      if (habit === 'is fast') socket.send(`{${ack}`);
      if (habit === 'is slow') setTimeout(() => socket.send(`{${ack}`), SLOW_MS);
    });
  }
}
