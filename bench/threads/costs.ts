/** Measures on this machine what a simulated thread does not really do: system calls, and Node's code around them. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MessageChannel } from 'node:worker_threads';
import { median } from '../../src/cli/bench/result-line.ts';
import type { Connection } from '../../src/platform/network.ts';
import { fromBuild } from '../run/from-build.ts';
import { schedulerMs } from './thread-time.ts';

/** Microseconds of the thread that does it. Sender and receiver each pay this for sockets and hops. */
export interface Costs {
  /** A write to a socket, or a read. */
  readonly socketUs: number;
  readonly frameUs: number;
  readonly kibUs: number;
  /** A message between threads. */
  readonly hopUs: number;
  /** To hand an operation to the threads for files, and to hear of its end. */
  readonly fileUs: number;
  /** Not the thread's time: how long a small write takes with its sync. */
  readonly syncUs: number;
}

const KIB = 1024;
const ROUNDS = 5;
const ROUND_MS = 100;
const FRAMES = 32;

export async function measureCosts(): Promise<Costs> {
  return { ...(await socketCosts()), hopUs: await hopCost(), ...(await fileCosts()) };
}

/** Microseconds of one call: the time that passes, and the part in which this thread works. */
async function timeOf(call: () => Promise<void>): Promise<{ passes: number; works: number }> {
  const rounds: { passes: number; works: number }[] = [];
  while (rounds.length < ROUNDS) {
    const [startMs, before] = [performance.now(), schedulerMs()];
    let calls = 0;
    for (; performance.now() - startMs < ROUND_MS; calls += 1) await call();
    const { ran, waited } = schedulerMs();
    const passedMs = performance.now() - startMs - (waited - before.waited);
    rounds.push({ passes: (1000 * passedMs) / calls, works: (1000 * (ran - before.ran)) / calls });
  }
  return {
    // Other programs may use the disk.
    passes: Math.min(...rounds.map(({ passes }) => passes)),
    works: median(rounds.map(({ works }) => works)),
  };
}

async function socketCosts(): Promise<Pick<Costs, 'socketUs' | 'frameUs' | 'kibUs'>> {
  const { TcpNetwork } = await fromBuild<typeof import('../../src/transport/tcp-network.ts')>(
    'transport/tcp-network.js',
  );
  const network = new TcpNetwork();
  let [left, done] = [0, (): void => undefined];
  const handlers = { frame: () => (left -= 1) === 0 && done(), closed: () => undefined };
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (accepted: Connection) =>
    accepted.handle(handlers),
  );
  const connection = await network.connect(listener.address);
  connection.handle(handlers);
  const eachSide = async (frames: number, bytes: number): Promise<number> => {
    const frame = new Uint8Array(bytes);
    const send = (resolve: () => void): void => {
      [left, done] = [frames, resolve];
      for (let n = 0; n < frames; n += 1) connection.send([frame]);
    };
    return (await timeOf(() => new Promise(send))).works / 2;
  };
  const large = await eachSide(FRAMES, 16 * KIB);
  const many = await eachSide(FRAMES, 64);
  const one = await eachSide(1, 64);
  connection.close('measured');
  await listener.close();
  const frameUs = Math.max(0, many - one) / (FRAMES - 1);
  return { socketUs: one - frameUs, frameUs, kibUs: (large - many) / (FRAMES * 16) };
}

async function hopCost(): Promise<number> {
  const { port1, port2 } = new MessageChannel();
  let done = (): void => undefined;
  port2.on('message', () => setImmediate(done));
  const send = (resolve: () => void): void => {
    const buffer = new ArrayBuffer(64);
    done = resolve;
    port1.postMessage(buffer, [buffer]);
  };
  const { works } = await timeOf(() => new Promise(send));
  port1.close();
  return works / 2;
}

async function fileCosts(): Promise<Pick<Costs, 'fileUs' | 'syncUs'>> {
  const { NodeDisk } = await fromBuild<typeof import('../../src/nodejs/disk.ts')>('nodejs/disk.js');
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-costs-'));
  try {
    const file = await new NodeDisk().open(join(directory, 'file'), 'write-through');
    const chunks = [new Uint8Array(4 * KIB)];
    const { works, passes } = await timeOf(() => file.write(0, chunks));
    await file.close();
    return { fileUs: works, syncUs: passes };
  } finally {
    rmSync(directory, { recursive: true });
  }
}
