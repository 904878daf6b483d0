/** The result of one `flotilla doctor` check. */
import { countOf } from '../../base/format-units.ts';
import { oneLine, renderTable } from '../output/table.ts';
import { brokerSubject, type Problem } from '../../model/problem.ts';

export interface Check extends Problem {
  /** The name of the check. It never changes, so that scripts can match on it. */
  readonly name: string;
  readonly broker?: number;
  readonly isOk: boolean;
  /** Set if the check could not be made. `isOk` is then false. */
  readonly isUnknown?: true;
  /** The same as `text`, under the name that scripts know. */
  readonly finding: string;
  /**
   * Set if this problem is a consequence of another problem, whose check result contains the
   * suggested fix.
   */
  readonly isConsequence?: true;
}

/** The kind is the name, and the subject is the broker or the cluster, unless they are given. */
type Where = Pick<Check, 'name' | 'broker'> & Partial<Pick<Problem, 'kind' | 'subject'>>;

export function ok(where: Where, finding: string): Check {
  const { name, broker, kind = name } = where;
  const { subject = broker === undefined ? 'cluster' : brokerSubject(broker) } = where;
  return { ...where, isOk: true, finding, kind, subject, text: finding };
}

export function problem(where: Where, finding: string, next?: string): Check {
  return { ...ok(where, finding), isOk: false, ...(next === undefined ? {} : { next }) };
}

export function unknown(where: Where, finding: string, next?: string): Check {
  return { ...problem(where, finding, next), isUnknown: true };
}

export function renderChecks(checks: readonly Check[]): string {
  const table = renderTable(
    [
      { head: 'CHECK', cell: ({ name }) => name },
      { head: 'BROKER', cell: ({ broker }) => broker },
      {
        head: 'RESULT',
        cell: ({ isOk, isUnknown }) => (isOk ? 'ok' : isUnknown ? 'UNKNOWN' : 'PROBLEM'),
      },
      { head: 'FINDING', cell: ({ finding }) => finding },
    ],
    checks,
  );
  const problems = checks.filter(({ isOk, isConsequence }) => !isOk && isConsequence !== true);
  if (problems.length === 0) return `${table}\nNo problems found.\n`;
  const found = renderSteps(
    'problem',
    problems.filter(({ isUnknown }) => !isUnknown),
  );
  return `${table}${found}${renderSteps(
    'incomplete check',
    problems.filter(({ isUnknown }) => isUnknown),
  )}`;
}

function renderSteps(noun: string, checks: readonly Check[]): string {
  if (checks.length === 0) return '';
  const steps = checks.map(({ finding, next }) => `- ${withNext(finding, next)}`);
  return `\n${countOf(checks.length, noun)}:\n${steps.join('')}`;
}

/** Formats the finding on one line and the suggested fix, if any, on the next. */
export function withNext(finding: string, next: string | undefined): string {
  return next ? `${oneLine(finding)}\n  Next: ${oneLine(next)}\n` : `${oneLine(finding)}\n`;
}
