/** The cells of the table, and their selection from the command line. */
import type { ProtocolName } from './protocols.ts';

/** The kernel's limit for each socket's send buffer, and for its receive buffer. */
export const SOCKET_BUFFER_BYTES = 128 * 1024;
/** A healthy client that waits from its next send until the end of this time exceeds its gap. */
const HOLD_MS = 3000;
const COUNTS = [1, 20, 300] as const;

export type Fault =
  | 'stuck-reader'
  | 'thin-reader'
  | 'slow-handler'
  | 'stalled-upload'
  | 'thin-upload';

export interface Cell {
  readonly row: string;
  readonly fault: Fault;
  readonly protocol: ProtocolName;
  readonly hasTls: boolean;
  readonly count: number;
  /** The records that each slow client reads or sends. */
  readonly records: number;
  readonly valueBytes: number;
  readonly partitions: number;
  /** How long all slow clients stay slow together. */
  readonly holdMs: number;
}

type Load = readonly [records: number, valueBytes: number];

interface Row {
  readonly protocols: readonly ProtocolName[];
  /** More clients get less each, so that a cell takes only seconds. */
  readonly loads: Readonly<Record<(typeof COUNTS)[number], Load>>;
}

const READERS: Row = {
  protocols: ['flotilla', 'kafka', 'http', 'events', 'streams', 'json'],
  loads: { 1: [12, 900_000], 20: [4, 900_000], 300: [1, 900_000] },
};
const UPLOADS: Row = {
  protocols: ['flotilla', 'kafka', 'http', 'streams', 'json'],
  loads: { 1: [1, 1_000_000], 20: [1, 1_000_000], 300: [1, 250_000] },
};
const ROWS: Readonly<Record<Fault, Row>> = {
  'stuck-reader': READERS,
  'thin-reader': READERS,
  // On the other protocols, a slow handler is a thin reader. Each backlog exceeds one prefetch.
  'slow-handler': {
    protocols: ['flotilla', 'kafka', 'json-member'],
    loads: { 1: [60, 200_000], 20: [20, 200_000], 300: [7, 200_000] },
  },
  'stalled-upload': UPLOADS,
  'thin-upload': UPLOADS,
};
/** Only a Kafka request has batches for several partitions. It counts as large above 2 MiB. */
const KAFKA_UPLOADS: Row['loads'] = { ...UPLOADS.loads, 1: [10, 1_000_000], 20: [3, 1_000_000] };

/** The faults of 0.12.0 at 512 MiB. */
const REGRESSIONS: readonly Cell[] = [
  {
    ...cellOf('stalled-upload', 'kafka', false, 1),
    row: 'stalled-send',
    holdMs: 10_000,
  },
  {
    ...cellOf('stuck-reader', 'flotilla', false, 20),
    row: 'paused-clients',
    records: 12,
    valueBytes: 1_000_000,
    holdMs: 10_000,
  },
  {
    ...cellOf('slow-handler', 'json-member', false, 1),
    row: 'slow-member',
    // A member holds its window, and reads ahead in each partition.
    partitions: 6,
    holdMs: 10_000,
  },
  {
    ...cellOf('stuck-reader', 'json', true, 1),
    row: 'paused-tls-readers',
    count: 12,
    holdMs: 24_000,
  },
];

export function isUpload(fault: Fault): boolean {
  return fault.endsWith('upload');
}

function cellOf(
  fault: Fault,
  protocol: ProtocolName,
  hasTls: boolean,
  count: (typeof COUNTS)[number],
): Cell {
  const loads = protocol === 'kafka' && isUpload(fault) ? KAFKA_UPLOADS : ROWS[fault].loads;
  const [records, valueBytes] = loads[count];
  const partitions = isUpload(fault) ? records : 1;
  const load = { records, valueBytes, partitions };
  return { row: fault, fault, protocol, hasTls, count, ...load, holdMs: HOLD_MS };
}

/** The cells without TLS come first, so that the healthy clients change their listener only once. */
const CELLS: readonly Cell[] = [false, true].flatMap((hasTls) => [
  ...(Object.keys(ROWS) as Fault[]).flatMap((fault) =>
    ROWS[fault].protocols.flatMap((protocol) =>
      COUNTS.map((count) => cellOf(fault, protocol, hasTls, count)),
    ),
  ),
  ...REGRESSIONS.filter((cell) => cell.hasTls === hasTls),
]);

const COLUMNS = {
  row: (cell: Cell) => cell.row,
  protocol: (cell: Cell) => cell.protocol,
  tls: (cell: Cell) => (cell.hasTls ? 'on' : 'off'),
  count: (cell: Cell) => String(cell.count),
};

export const CELL_OPTIONS = {
  row: { type: 'string' },
  protocol: { type: 'string' },
  tls: { type: 'string' },
  count: { type: 'string' },
  hold: { type: 'string' },
} as const;

/** `hold` is in seconds, and the others are lists with commas. */
export type CellSelection = { readonly [Name in keyof typeof CELL_OPTIONS]?: string };

export const CELL_USAGE = [
  ...Object.entries(COLUMNS).map(
    ([name, column]) => `--${name} ${[...new Set(CELLS.map(column))].join(',')}`,
  ),
  '--hold SECONDS',
];

export function selectCells(selection: CellSelection): Cell[] {
  let cells = CELLS;
  for (const [name, column] of Object.entries(COLUMNS)) {
    const wanted = selection[name as keyof typeof COLUMNS]?.split(',');
    if (wanted === undefined) continue;
    const unknown = wanted.find((word) => !CELLS.map(column).includes(word));
    if (unknown !== undefined) throw new Error(`No cell has --${name} ${unknown}.`);
    cells = cells.filter((cell) => wanted.includes(column(cell)));
  }
  if (cells.length === 0) throw new Error('No cell matches all options.');
  const holdMs = Number(selection.hold ?? 0) * 1000;
  if (Number.isNaN(holdMs)) throw new Error('--hold takes a number of seconds.');
  return cells.map((cell) => ({ ...cell, holdMs: Math.max(cell.holdMs, holdMs) }));
}
