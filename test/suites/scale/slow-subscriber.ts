import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { encodeRequest } from '../../../src/protocol/client-frame.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { openSocket } from '../../e2e/cluster/raw-sockets.ts';
import { fill, follow, readAll, RECORD_BYTES, RECORDS, TP } from './feed.ts';
import { median, showCount, showMegabytes, showSeconds } from './figures.ts';
import { residentBytes } from './memory.ts';

const FAST = 100;
const RUNS = 3;
/**
 * How long the broker waits before it disconnects a slow reader. This is longer than one
 * measurement run, so that the slow readers stay connected throughout each run.
 */
const STALL_MS = 20_000;
const SAMPLE_MS = 50;
const MOST_CREDIT = 2 ** 31 - 1;

/**
 * Measures whether slow subscribers affect fast ones. A hundred subscribers each read a whole
 * partition, first on their own and then alongside two slow subscribers. One slow subscriber never
 * grants more flow-control credit. The other grants the maximum credit, but never reads from its
 * socket.
 */
export async function showSlowSubscriber(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({
    settings: { 'websocket.slow.reader.timeout.ms': STALL_MS },
  });
  await cluster.createTopic(TP.topic);
  const { url, nodeId } = cluster.place(await cluster.leaderOf(TP));
  await fill(await cluster.client(nodeId));
  const fast = await Promise.all(Array.from({ length: FAST }, () => connect(url)));
  await readAll(fast);
  const memory = sampleMemory(cluster.pidOf(nodeId)!);
  const alone: number[] = [];
  const among: number[] = [];
  let mostAlone = 0;
  let mostAmong = 0;
  // Alternate between runs with and without the slow subscribers, so that other load on this
  // machine affects both measurements equally.
  for (let run = 0; run < RUNS; run += 1) {
    alone.push(await readAll(fast));
    mostAlone = Math.max(mostAlone, memory.takeMost());
    const slow = [await pausedReader(url), await stalledReader(url)];
    among.push(await readAll(fast));
    mostAmong = Math.max(mostAmong, memory.takeMost());
    for (const reader of slow) await reader.end();
    tell(
      `${showSeconds(alone.at(-1)!)} without slow subscribers, ${showSeconds(among.at(-1)!)} with them`,
    );
  }
  memory.stop();
  await Promise.all(fast.map((client) => client.close()));

  const paused = await pausedReader(url);
  const stalled = await stalledReader(url);
  const startedAtMs = performance.now();
  await untilClosed(url);
  const closedMs = performance.now() - startedAtMs;
  const pausedAt = paused.received;
  await paused.catchUp();
  await Promise.all([paused.end(), stalled.end()]);
  const rate = (times: readonly number[]): string =>
    `${showMegabytes((FAST * RECORDS * RECORD_BYTES * 1000) / median(times))}/s`;
  return [
    `${FAST} subscribers of one partition, each reading all ${showCount(RECORDS)} records: ${rate(alone)} in total without slow subscribers, and ${rate(among)} with two of them (median of ${RUNS});`,
    `broker memory at most ${showMegabytes(mostAlone)} without and ${showMegabytes(mostAmong)} with them;`,
    `the subscriber without credit was paused at ${showCount(pausedAt)} records, and then read to the end without a gap;`,
    `the subscriber that did not read its socket was disconnected after ${showSeconds(closedMs)} with close code 1013 (limit ${STALL_MS / 1000} s)`,
  ].join(' ');
}

interface SlowReader {
  readonly received: number;
  catchUp(): Promise<void>;
  end(): Promise<void>;
}

async function pausedReader(url: string): Promise<SlowReader> {
  const client = await connect(url);
  let received = 0;
  const subscription = client.subscribe({
    ...TP,
    start: 'earliest',
    creditBytes: 64 * 1024,
    creditRecords: 10_000,
    onRecords: (batches) => {
      received = follow(batches, received);
    },
    onEnded: (error) => {
      throw error;
    },
  });
  await subscription.started;
  return {
    get received() {
      return received;
    },
    catchUp: async () => {
      subscription.addCredit(MOST_CREDIT / 2, MOST_CREDIT / 2);
      const isAtEnd = (): boolean => received >= RECORDS;
      while (!isAtEnd()) await sleep(10);
    },
    end: async () => {
      await subscription.close();
      await client.close();
    },
  };
}

async function stalledReader(url: string): Promise<Pick<SlowReader, 'end'>> {
  const socket = await openSocket(url);
  const hello = { protocolVersionMin: 1, protocolVersionMax: 1 };
  const credit = { creditBytes: MOST_CREDIT, creditRecords: MOST_CREDIT };
  for (const frame of [
    encodeRequest(1, { hello }),
    encodeRequest(2, { subscribe: { ...TP, earliest: {}, ...credit } }),
  ]) {
    socket.send(Buffer.concat(frame));
  }
  socket.pause();
  return { end: async () => socket.terminate() };
}

/**
 * Waits until the broker's metrics show that it has disconnected a slow reader (WebSocket close
 * code 1013).
 */
async function untilClosed(url: string): Promise<void> {
  const metrics = url.replace('ws:', 'http:').concat('/metrics');
  for (;;) {
    const text = await (await fetch(metrics)).text();
    if (/^flotilla_websocket_closes_total\{code="1013"\} [1-9]/m.test(text)) return;
    await sleep(SAMPLE_MS);
  }
}

function sampleMemory(pid: number): { takeMost(): number; stop(): void } {
  let most = 0;
  const timer = setInterval(() => (most = Math.max(most, residentBytes(pid))), SAMPLE_MS);
  return {
    takeMost: () => {
      const taken = most;
      most = residentBytes(pid);
      return taken;
    },
    stop: () => clearInterval(timer),
  };
}
