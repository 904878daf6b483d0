/**
 * Records finished seeds as JSON lines, one per seed, so that an interrupted range can be resumed.
 * Seeds that ran on other versions of the code stay in the file and are counted separately.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import type { SwarmSummary } from '../randomized-runs/run-statistics.ts';
import type { CodeIdentity } from './code-identity.ts';

export interface SeedResult {
  readonly seed: number;
  /**
   * The CPU time of the seed's first run. `repeatCpuMs` is the CPU time of its second run, if the
   * seed was run twice.
   */
  readonly cpuMs: number;
  readonly repeatCpuMs?: number;
  readonly hash: string;
  readonly outcome: { readonly summary: SwarmSummary } | { readonly failure: string };
}

export interface JournalLine extends CodeIdentity, SeedResult {}

export class ResultsFile {
  private readonly path: string | undefined;
  private readonly identity: CodeIdentity;

  /** Without a path, nothing is recorded. */
  constructor(path: string | undefined, identity: CodeIdentity) {
    this.path = path;
    this.identity = identity;
  }

  /**
   * Returns the recorded results, by seed. It includes only runs with the current source code and
   * Node version.
   */
  known(): ReadonlyMap<number, SeedResult> {
    const { code, node } = this.identity;
    const lines = this.path === undefined ? [] : readJournal(this.path);
    return new Map(
      lines
        .filter((line) => line.code === code && line.node === node)
        .map((line) => [line.seed, line]),
    );
  }

  add(result: SeedResult): void {
    if (this.path === undefined) return;
    const line: JournalLine = { ...this.identity, ...result };
    appendFileSync(this.path, `${JSON.stringify(line)}\n`);
  }
}

/**
 * Reads the results file. If the process was killed while writing a line, that incomplete line is
 * skipped, so its seed runs again.
 */
export function readJournal(path: string): readonly JournalLine[] {
  if (!existsSync(path)) return [];
  return readFileSync(path, 'utf8')
    .split('\n')
    .flatMap((line) => {
      try {
        return line === '' ? [] : [JSON.parse(line) as JournalLine];
      } catch {
        return [];
      }
    });
}
