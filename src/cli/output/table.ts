/**
 * Renders rows as plain columns with uppercase headers, or as JSON. All read-only commands use
 * this.
 */
export interface Column<Row> {
  readonly head: string;
  /** Returns this column's value for a row. An undefined value is shown as `-`. */
  readonly cell: (row: Row) => string | number | undefined;
}

export type OutputFormat = 'text' | 'json';

/**
 * Separates columns with two spaces and leaves no trailing whitespace, so that lines paste cleanly.
 */
export function renderTable<Row>(columns: readonly Column<Row>[], rows: readonly Row[]): string {
  const lines = [
    columns.map((column) => column.head),
    ...rows.map((row) => columns.map((column) => showCell(column.cell(row)))),
  ];
  const widths = columns.map((_, i) =>
    lines.reduce((width, line) => Math.max(width, line[i]!.length), 0),
  );
  return lines.map((line) => `${renderLine(line, widths)}\n`).join('');
}

function showCell(value: string | number | undefined): string {
  return value === undefined || value === '' ? '-' : printable(String(value));
}

/**
 * Replaces control characters with `?`, because they would break the column layout and could be
 * interpreted by the terminal.
 */
export function printable(text: string): string {
  // eslint-disable-next-line no-control-regex
  return text.replaceAll(/[\u0000-\u001f\u007f-\u009f]/g, '?');
}

/**
 * Makes a message printable on one line. Line breaks become spaces, because the message's own
 * cannot be told from those in a name that it quotes, which could forge a line of output.
 */
export function oneLine(message: string): string {
  const lines = message.split(/[\r\n]/).map((line) => line.trim());
  return printable(lines.length === 1 ? message : lines.filter(Boolean).join(' '));
}

function renderLine(cells: readonly string[], widths: readonly number[]): string {
  return cells
    .map((cell, i) => cell.padEnd(widths[i]!))
    .join('  ')
    .trimEnd();
}

export function renderJson(value: unknown): string {
  return `${escapeUpperControls(JSON.stringify(value, null, 2))}\n`;
}

/** JSON escapes only the control characters below U+0020, but terminals act on these too. */
export function escapeUpperControls(json: string): string {
  return json.replaceAll(
    /[\u007f-\u009f]/g,
    (control) => `\\u00${control.charCodeAt(0).toString(16)}`,
  );
}
