/** Which rows a person asked for, and which of them can be measured here. */
import { CliError } from '../../src/cli/cli-error.ts';
import type { Chapter, Row } from './row.ts';

/** Without names, all. A name that ends with `*` stands for all that begin so. */
export function chooseRows(
  chapters: readonly Chapter[],
  names: readonly string[] | undefined,
): Chapter[] {
  const known = chapters.flat().map(({ name }) => name);
  const stranger = names?.find((wanted) => !known.some((name) => matches(wanted, name)));
  if (stranger !== undefined) {
    throw new CliError(
      `There is no row "${stranger}".`,
      'see the rows with: npm run bench -- --list',
    );
  }
  return keepRows(chapters, ({ name }) => names?.some((wanted) => matches(wanted, name)) ?? true);
}

function matches(wanted: string, name: string): boolean {
  return wanted.endsWith('*') ? name.startsWith(wanted.slice(0, -1)) : name === wanted;
}

export interface Possible {
  readonly chapters: readonly Chapter[];
  /** The systems that are missing, and why. */
  readonly skipped: Readonly<Record<string, string>>;
}

/** A row without its peer has no ratio, so it is not measured at all. */
export function withoutMissing(chapters: readonly Chapter[]): Possible {
  const skipped: Record<string, string> = {};
  for (const { ours, theirs } of chapters.flat()) {
    for (const { system } of [ours, theirs]) {
      const why = system.missing();
      if (why !== undefined) skipped[system.name] = why;
    }
  }
  const isThere = ({ ours, theirs }: Row): boolean =>
    [ours, theirs].every(({ system }) => skipped[system.name] === undefined);
  const possible = keepRows(chapters, isThere);
  if (possible.length > 0) return { chapters: possible, skipped };
  throw new CliError(
    `None of these rows can be measured here. ${Object.values(skipped).join(' ')}`,
  );
}

function keepRows(chapters: readonly Chapter[], isKept: (row: Row) => boolean): Chapter[] {
  return chapters.map((rows) => rows.filter(isKept)).filter((rows) => rows.length > 0);
}
