/**
 * Distributes seeds over worker processes, each of which runs one seed at a time. A process that
 * dies or hangs fails its seed and is replaced.
 */
import { fork, type ChildProcess } from 'node:child_process';
import type { SeedResult } from './results-file.ts';
import { runSeed } from './run-one-seed.ts';

/**
 * The real-time limit for one seed. It stops a simulation that is stuck at one point in virtual
 * time. The limit is generous, because a seed can take minutes on a busy machine.
 */
const SEED_MS_MAX = 1_800_000;
const WORKER_ARGUMENT = '--worker';
/**
 * Workers get a large young generation, because most of what a run allocates is short-lived
 * garbage.
 */
const NODE_FLAGS = ['--max-semi-space-size=32', '--enable-source-maps'];

export interface SeedRange {
  readonly seeds: Iterator<number>;
  readonly jobs: number;
  readonly onResult: (result: SeedResult) => void;
}

export async function runSeeds(program: string, range: SeedRange): Promise<void> {
  await Promise.all(Array.from({ length: range.jobs }, () => new WorkerSlot(program, range).run()));
}

class WorkerSlot {
  private readonly program: string;
  private readonly range: SeedRange;
  private child: ChildProcess | undefined;

  constructor(program: string, range: SeedRange) {
    this.program = program;
    this.range = range;
  }

  async run(): Promise<void> {
    for (;;) {
      const { value, done } = this.range.seeds.next();
      if (done === true) break;
      this.range.onResult(await this.runOne(value));
    }
    this.child?.disconnect();
  }

  private runOne(seed: number): Promise<SeedResult> {
    const child = (this.child ??= fork(this.program, [WORKER_ARGUMENT], {
      execArgv: NODE_FLAGS,
      stdio: ['ignore', 'inherit', 'pipe', 'ipc'],
    }));
    return new Promise((resolve) => {
      let problem = '';
      const onStderr = (chunk: Buffer): void => void (problem += String(chunk));
      const end = (result: SeedResult): void => {
        clearTimeout(timeout);
        child.stderr!.off('data', onStderr);
        child.removeAllListeners();
        resolve(result);
      };
      const fail = (failure: string): void => {
        this.child = undefined;
        child.kill('SIGKILL');
        end({ seed, cpuMs: 0, hash: '', outcome: { failure } });
      };
      const timeout = setTimeout(() => fail(`not over after ${SEED_MS_MAX} ms`), SEED_MS_MAX);
      child.stderr!.on('data', onStderr);
      child.on('message', (message) => end(message as SeedResult));
      child.on('error', (error) => fail(error.message));
      child.on('close', (code, signal) =>
        fail(`the process ended (${signal ?? code}): ${problem.trim().split('\n').join(' | ')}`),
      );
      child.send(seed);
    });
  }
}

export function isWorker(): boolean {
  return process.argv[2] === WORKER_ARGUMENT;
}

/**
 * Runs each seed that the parent process sends, and sends back the result. An unhandled error
 * terminates this worker process, just as it would terminate a broker.
 */
export function serveSeeds(): void {
  process.on('message', (seed) => {
    void runSeed(seed as number).then(({ result }) => process.send!(result));
  });
}
