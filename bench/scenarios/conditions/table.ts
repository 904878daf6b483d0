/**
 * `table.md` holds the figures that CI expects, and its rows are the cells that CI runs. A row's last
 * column says why one of its figures had to become worse.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { FIGURES, type Figures } from './figures.ts';

const FILE = new URL('table.md', import.meta.url);

export interface Row {
  readonly figures: Figures;
  readonly why: string;
}

export function readTable(): Map<string, Row> {
  const lines = readFileSync(FILE, 'utf8').trim().split('\n').slice(2);
  return new Map(
    lines.map((line) => {
      const [name, ...columns] = line
        .split('|')
        .slice(1, -1)
        .map((text) => text.trim());
      const entries = FIGURES.map((figure, at) => [figure, Number(columns[at])]);
      return [name!, { figures: Object.fromEntries(entries) as Figures, why: columns.at(-1)! }];
    }),
  );
}

export function writeTable(table: ReadonlyMap<string, Row>): void {
  const rows = [
    ['cell', ...FIGURES, 'why'],
    ['---', ...FIGURES.map(() => '--:'), '---'],
    ...[...table].map(([name, { figures, why }]) => [
      name,
      ...FIGURES.map((figure) => figures[figure]),
      why.replaceAll(/[|\s]+/g, ' '),
    ]),
  ];
  writeFileSync(FILE, rows.map((row) => `| ${row.join(' | ')} |\n`).join(''));
}
