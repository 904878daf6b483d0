/** Takes V8 CPU profiles of Flotilla's brokers, one file per broker and measurement. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const HOOK = fileURLToPath(new URL('profile-hook.cjs', import.meta.url));

export class Profiler {
  readonly wrapper: readonly string[];
  private readonly output: string;
  private readonly targetPath: string;

  constructor(output: string, workDirectory: string) {
    mkdirSync(output, { recursive: true });
    this.output = output;
    this.targetPath = join(workDirectory, 'profile-target');
    const nodeOptions = `${process.env['NODE_OPTIONS'] ?? ''} --require "${HOOK}"`;
    this.wrapper = [
      'env',
      `NODE_OPTIONS=${nodeOptions}`,
      `BENCH_PROFILE_TARGET=${this.targetPath}`,
    ];
  }

  async profile<T>(name: string, pids: readonly number[], work: () => Promise<T>): Promise<T> {
    writeFileSync(this.targetPath, join(this.output, name));
    for (const pid of pids) process.kill(pid, 'SIGUSR2');
    try {
      return await work();
    } finally {
      for (const pid of pids) process.kill(pid, 'SIGUSR2');
    }
  }
}
