/**
 * Measures the CPU time of V8's optimizing compilers by reading trace events.
 *
 * The per-thread CPU times in /proc cannot be used, because the compiler threads also collect
 * garbage. Garbage collection takes up to a third of a warmed-up broker's CPU time.
 */
import { createReadStream, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { CliError } from '../../src/cli/cli-error.ts';

const HOOK = fileURLToPath(new URL('compiler-hook.cjs', import.meta.url));
const FLUSH_MS_MAX = 30_000;
/**
 * Matches the trace events for compilation. These events are never nested, so their times can be
 * summed. `tdur` is the thread's CPU time in microseconds.
 */
const COMPILATION =
  /"name":"V8\.(?:Optimize(?:Background|ConcurrentPrepare|ConcurrentFinalize|NonConcurrent)|MaglevTask)","dur":\d+,"tdur":(\d+)/g;

export function parseV8CompilerMs(trace: string): number {
  return (
    [...trace.matchAll(COMPILATION)].reduce((sum, [, micros]) => sum + Number(micros), 0) / 1000
  );
}

export class V8CompilerClock {
  readonly wrapper: readonly string[];
  private readonly directory: string;
  private readonly bytesRead = new Map<string, number>();
  private totalMs = 0;

  constructor(parent: string) {
    this.directory = mkdtempSync(join(parent, 'trace-'));
    const pattern = join(this.directory, '${pid}-${rotation}.json');
    this.wrapper = [
      'env',
      `BENCH_TRACE_DIRECTORY=${this.directory}`,
      'sh',
      '-c',
      'NODE_OPTIONS="$NODE_OPTIONS $0" exec "$@"',
      `--require "${HOOK}" --trace-event-file-pattern "${pattern}"`,
    ];
  }

  /**
   * Returns the total CPU time, in milliseconds, that the optimizing compilers have used so far. Do
   * not call this again until the previous call has resolved.
   */
  async read(pids: readonly number[]): Promise<number> {
    await Promise.all(pids.map((pid) => this.flush(pid)));
    for (const name of readdirSync(this.directory).filter((one) => one.endsWith('.json'))) {
      const start = this.bytesRead.get(name) ?? 0;
      const added = await text(
        createReadStream(join(this.directory, name), { start, encoding: 'latin1' }),
      );
      const complete = added.slice(0, added.lastIndexOf('}') + 1);
      this.bytesRead.set(name, start + complete.length);
      this.totalMs += parseV8CompilerMs(complete);
    }
    return this.totalMs;
  }

  private async flush(pid: number): Promise<void> {
    const marker = join(this.directory, `${pid}.flushed`);
    rmSync(marker, { force: true });
    process.kill(pid, 'SIGURG');
    const deadlineMs = performance.now() + FLUSH_MS_MAX;
    while (!existsSync(marker)) {
      if (performance.now() > deadlineMs) throw new CliError('A broker did not flush its trace.');
      await sleep(5);
    }
  }
}
