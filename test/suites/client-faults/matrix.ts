/** Judges the problems of each fault and library, and sums them up in a table. */
import { unusedException } from '../skips.ts';
import { findLimit, limitsOf, type ClientLimit } from './client-limits.ts';
import { textOf, type Problem } from './problems.ts';

export class Matrix {
  failedCells = 0;
  private readonly libraries: readonly string[];
  private readonly tell: (line: string) => void;
  private readonly rows = new Map<string, string[]>();
  /** The limits that apply to a cell of this run, and whether each has excused anything. */
  private readonly isUsed = new Map<ClientLimit, boolean>();

  constructor(libraries: readonly string[], tell: (line: string) => void) {
    this.libraries = libraries;
    this.tell = tell;
  }

  /** Call it for the libraries in their order. `gapMs` is 0 if no gap was measured. */
  add(fault: string, library: string, problems: readonly Problem[], gapMs: number): void {
    for (const limit of limitsOf(fault, library))
      this.isUsed.set(limit, this.isUsed.get(limit) ?? false);
    let verdict = problems.length === 0 ? 'ok' : 'limit';
    for (const problem of problems) {
      const { clientId, history } = problem.client;
      const limit = findLimit(fault, problem);
      if (limit === undefined) {
        verdict = 'FAILED';
        this.tell([`FAIL ${clientId} ${textOf(problem)}`, ...history.log].join('\n    '));
      } else {
        this.isUsed.set(limit, true);
        this.tell(`limit ${clientId} ${textOf(problem)} (${limit.name})`);
      }
    }
    if (verdict === 'FAILED') this.failedCells += 1;
    const cell = gapMs === 0 ? verdict : `${verdict}, gap ${(gapMs / 1000).toFixed(1)} s`;
    this.rows.set(fault, [...(this.rows.get(fault) ?? []), cell]);
  }

  /**
   * Only a run of all faults can show that a limit is unused. That does not fail the run, because
   * most limits are races that one run can miss.
   */
  summary(hasAllFaults: boolean): string[] {
    const head = ['Fault', ...this.libraries];
    const rows = Array.from(this.rows, ([fault, cells]) => [fault, ...cells]);
    const unused = [...this.isUsed].filter(([, isUsed]) => hasAllFaults && !isUsed);
    return [
      '',
      ...[head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`),
      '',
      ...unused.map(([{ name }]) => unusedException(name)),
      `${this.failedCells} of ${this.rows.size * this.libraries.length} cells failed`,
    ];
  }
}
