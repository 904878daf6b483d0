/** Worker threads for the shards of a broker. */
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { Worker, type MessagePort } from 'node:worker_threads';
import type { Channel, Thread, Threads } from '../platform/threads.ts';
import { givePulse, type Pulse } from './main-pulse.ts';
import { youngSpaceOfThreads } from './young-space.ts';

/** What a worker is started with. */
export interface ShardThreadData {
  readonly number: number;
  /** The main thread's monotonic time, less `systemMs`. */
  readonly clockOffsetMs: number;
  readonly pulse: Pulse;
}

/** A monotonic time that all threads share. */
export function systemMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

export class NodeThreads implements Threads {
  readonly fail: (reason: string) => void;

  constructor(fail: (reason: string) => void) {
    this.fail = fail;
  }

  start(number: number): Thread {
    const { pulse, end } = givePulse();
    const worker = startWorker({ number, pulse, clockOffsetMs: performance.now() - systemMs() });
    let isEnding = false;
    const failed = (what: string): void => {
      if (!isEnding) this.fail(`thread ${number} ${what}`);
    };
    worker.on('error', (error: unknown) => {
      failed(`has failed: ${(error instanceof Error && error.stack) || String(error)}`);
    });
    worker.on('exit', (code) => failed(`has ended with code ${code}`));
    return {
      channel: channelOf(worker),
      end: async () => {
        isEnding = true;
        end();
        await worker.terminate();
      },
    };
  }
}

export function channelOf(port: Worker | MessagePort): Channel {
  return {
    send: ({ buffer }) => port.postMessage(buffer, [buffer as ArrayBuffer]),
    handle: (receive) => {
      port.on('message', (buffer: ArrayBuffer) => receive(new Uint8Array(buffer)));
    },
    atEndOfTurn: (task) => void setImmediate(task),
  };
}

/** The script lies beside this one: in `dist/`, in the bundled command, and among the sources, where it needs tsx. */
function startWorker(workerData: ShardThreadData): Worker {
  const { url } = import.meta;
  const options = { workerData, resourceLimits: youngSpaceOfThreads() };
  if (!url.endsWith('.ts')) return new Worker(new URL('shard-thread.js', url), options);
  const [tsx, script] = [
    // `require` would resolve the name `tsx/esm/api` to a CommonJS file that does not work here.
    new URL('esm/api/index.mjs', pathToFileURL(createRequire(url).resolve('tsx'))),
    new URL('shard-thread.ts', url),
  ].map(({ href }) => JSON.stringify(href));
  const code = `import(${tsx}).then(({ register }) => (register(), import(${script})))`;
  return new Worker(code, { ...options, eval: true });
}
