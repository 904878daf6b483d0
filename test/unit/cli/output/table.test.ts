// Goal: table columns line up, and rows have no trailing whitespace.
// Method: compares the output with the exact expected text.
import { expect, test } from 'vitest';
import { renderJson, renderTable, type Column } from '../../../../src/cli/output/table.ts';

interface Row {
  readonly name: string;
  readonly size: number | undefined;
}

const COLUMNS: readonly Column<Row>[] = [
  { head: 'NAME', cell: (row) => row.name },
  { head: 'SIZE', cell: (row) => row.size },
];

test('columns are as wide as their widest cell, with no trailing whitespace', () => {
  const rows = [
    { name: 'a-longer-name', size: 1 },
    { name: 'b', size: undefined },
  ];
  expect(renderTable(COLUMNS, rows)).toBe(
    'NAME           SIZE\na-longer-name  1\nb              -\n',
  );
});

test('a table without rows still has its headers', () => {
  expect(renderTable(COLUMNS, [])).toBe('NAME  SIZE\n');
});

test('zero is shown as 0, and a missing value as a dash', () => {
  expect(renderTable(COLUMNS, [{ name: '', size: 0 }])).toBe('NAME  SIZE\n-     0\n');
});

test('control characters in a cell cannot break the line or affect the terminal', () => {
  expect(renderTable(COLUMNS, [{ name: 'a\n\u001b[2Jb', size: 1 }])).toContain('a??[2Jb');
});

test('JSON output is indented and ends with a newline', () => {
  expect(renderJson({ a: 1 })).toBe('{\n  "a": 1\n}\n');
});

test('a table with 200,000 rows is rendered without exceeding the limit on function arguments', () => {
  const rows = Array.from({ length: 200_000 }, () => ({ name: 'a', size: 1 }));
  expect(renderTable(COLUMNS, rows)).toHaveLength('NAME  SIZE\n'.length + 200_000 * 8);
});
