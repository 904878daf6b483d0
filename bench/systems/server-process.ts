/** A server of another system, with which a benchmark compares Flotilla. */
import { CliError } from '../../src/cli/cli-error.ts';
import { Program } from '../../test/support/program.ts';

export class ServerProcess extends Program {
  private readonly name: string;

  constructor(name: string, command: readonly string[], logPath: string) {
    super(command, logPath, { logsStdout: true });
    this.name = name;
  }

  /** Returns the process id, or an empty list once the process has exited. */
  pids(): number[] {
    return this.isRunning && this.pid !== undefined ? [this.pid] : [];
  }

  assertRuns(): void {
    if (this.isRunning || this.child.killed) return;
    const last = this.lastWords.trimEnd().split('\n').at(-1);
    throw new CliError(`${this.name} exited. Its log ends with: ${last}`);
  }
}
