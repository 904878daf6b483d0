/**
 * Prints the result of each test case as it finishes, and counts the results for the final summary.
 */
import { Unsupported } from './client.ts';

/** Error messages are truncated to this length, because some of them include the brokers' logs. */
const SHOWN_CHARACTERS = 400;

export class Results {
  private readonly tell: (line: string) => void;
  private readonly failed: string[] = [];
  private readonly skipped: string[] = [];
  private passed = 0;
  private excluded = 0;

  constructor(tell: (line: string) => void) {
    this.tell = tell;
  }

  /**
   * Runs one test case, records its result, and returns true if it passed. If `run` returns a
   * string, that string is printed with the result.
   */
  async try(name: string, run: () => Promise<string | void>): Promise<boolean> {
    const beganMs = performance.now();
    try {
      const detail = await run();
      const tookMs = Math.round(performance.now() - beganMs);
      this.pass(`${name} (${tookMs} ms)${detail ? `: ${detail}` : ''}`);
      return true;
    } catch (error) {
      if (error instanceof Unsupported) this.exclude(`${name}: ${error.message}`);
      else this.fail(`${name}: ${said(error)}`);
      return false;
    }
  }

  pass(line: string): void {
    this.passed += 1;
    this.tell(`  ok    ${line}`);
  }

  /**
   * Counts a passed case without printing a line. Use this for results that are printed in a table.
   */
  passQuietly(): void {
    this.passed += 1;
  }

  fail(line: string): void {
    this.failed.push(line);
    this.tell(`  FAIL  ${line}`);
  }

  /** For a case that cannot run on any machine, because the client lacks the feature. */
  exclude(line: string): void {
    this.excluded += 1;
    this.tell(`  n/a   ${line}`);
  }

  /** For a case that needs something that this machine lacks. */
  skip(line: string): void {
    this.skipped.push(line);
    this.tell(`  skip  ${line}`);
  }

  get hasFailed(): boolean {
    return this.failed.length > 0;
  }

  summary(): string[] {
    return [
      ...this.skipped.map((line) => `skipped: ${line}`),
      ...this.failed.map((line) => `FAILED: ${line}`),
      `${this.passed} passed, ${this.failed.length} failed, ${this.skipped.length} skipped, ${this.excluded} not applicable`,
    ];
  }
}

export function said(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const words = error.message.replaceAll(/\s+/g, ' ').trim().slice(0, SHOWN_CHARACTERS);
  return error.cause === undefined ? words : `${said(error.cause)} (${words})`;
}

/** Formats the rows as lines of text. Each column is as wide as its longest cell. */
export function table(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  return rows.map((row) =>
    row
      .map((cell, at) => cell.padEnd(widths[at]!))
      .join('  ')
      .trimEnd(),
  );
}
