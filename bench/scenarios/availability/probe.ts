/** Runs a probe in a process of its own, so that the benchmark's other work cannot delay it. */
import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { CliError } from '../../../src/cli/cli-error.ts';
import { ROOT } from '../../../test/support/built-command.ts';
import { History } from './history.ts';

const POLL_MS = 250;

export function flotillaProbeCommand(urls: readonly string[]): string[] {
  const script = join(import.meta.dirname, 'flotilla-probe.ts');
  return [process.execPath, script, urls.join(',')];
}

export class Probe implements Disposable {
  readonly history = new History();
  private readonly child: ChildProcess;
  private errors = '';

  /** The probe exits when its standard input closes, so it cannot outlive this process. */
  constructor([program, ...args]: readonly string[]) {
    const child = spawn(program!, args, { cwd: ROOT });
    this.child = child;
    createInterface({ input: child.stdout }).on('line', (line) => this.history.add(line));
    child.stderr.on('data', (text) => (this.errors = `${this.errors}${text}`.slice(-2000)));
  }

  get pid(): number {
    return this.child.pid!;
  }

  /** Waits until every partition has caught up with the present. Returns false after a timeout. */
  async catchUp(timeoutMs: number): Promise<boolean> {
    const startMs = Date.now();
    while (!this.history.hasCaughtUp(startMs)) {
      if ((this.child.exitCode ?? this.child.signalCode) !== null)
        throw new CliError(`The probe exited.\n${this.errors}`);
      if (Date.now() - startMs > timeoutMs) return false;
      await sleep(POLL_MS);
    }
    return true;
  }

  [Symbol.dispose](): void {
    this.child.kill('SIGKILL');
  }
}
