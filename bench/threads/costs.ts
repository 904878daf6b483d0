/** Measures on this machine what a simulated thread does not really do: system calls, and Node's code around them. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median } from '../../src/cli/bench/result-line.ts';
import type { Connection } from '../../src/platform/network.ts';
import { fromBuild } from '../run/from-build.ts';
import { schedulerMs } from './thread-time.ts';

/** Microseconds of the thread that does it. Sender and receiver each pay this for sockets. */
export interface Costs {
  /** A write to a socket, or a read. */
  readonly socketUs: number;
  readonly frameUs: number;
  readonly kibUs: number;
  /** To hand an operation to the threads for files, and to hear of its end. */
  readonly fileUs: number;
}

const KIB = 1024;
const ROUNDS = 5;
const ROUND_MS = 100;
const FRAMES = 32;

export async function measureCosts(): Promise<Costs> {
  return { ...(await socketCosts()), fileUs: await fileCost() };
}

/** Microseconds of this thread for one call. */
async function timeOf(call: () => Promise<void>): Promise<number> {
  const rounds: number[] = [];
  while (rounds.length < ROUNDS) {
    const [startMs, { ran }] = [performance.now(), schedulerMs()];
    let calls = 0;
    for (; performance.now() - startMs < ROUND_MS; calls += 1) await call();
    rounds.push((1000 * (schedulerMs().ran - ran)) / calls);
  }
  return median(rounds);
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
    return (await timeOf(() => new Promise(send))) / 2;
  };
  const large = await eachSide(FRAMES, 16 * KIB);
  const many = await eachSide(FRAMES, 64);
  const one = await eachSide(1, 64);
  connection.close('measured');
  await listener.close();
  const frameUs = Math.max(0, many - one) / (FRAMES - 1);
  return { socketUs: one - frameUs, frameUs, kibUs: (large - many) / (FRAMES * 16) };
}

async function fileCost(): Promise<number> {
  const { NodeDisk } = await fromBuild<typeof import('../../src/nodejs/disk.ts')>('nodejs/disk.js');
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-costs-'));
  try {
    const file = await new NodeDisk().open(join(directory, 'file'), 'write');
    const chunks = [new Uint8Array(4 * KIB)];
    const us = await timeOf(() => file.write(0, chunks));
    await file.close();
    return us;
  } finally {
    rmSync(directory, { recursive: true });
  }
}
