/**
 * Thrown by a command to exit with a one-sentence message and, optionally, a suggested next step.
 */
export class CliError extends Error {
  override readonly name = 'CliError';

  readonly next: string | undefined;
  readonly exitCode: number;

  constructor(sentence: string, next?: string, exitCode = 1) {
    super(sentence);
    this.next = next;
    this.exitCode = exitCode;
  }
}
