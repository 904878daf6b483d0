/**
 * Lays out the leadership map. Each broker gets a horizontal track, with one cell per replica that
 * it hosts. That shows at a glance how leaders are distributed, and a leader change appears as one
 * cell dimming and another lighting up.
 */
import type { MapRow } from './partition-leadership-rows.ts';

export interface BrokerTrack {
  readonly broker: number;
  readonly top: number;
  /**
   * The partitions that have a replica on this broker, in ascending order. Each number is an index
   * into the `rows` argument of `layOutMap`.
   */
  readonly rows: readonly number[];
}

export interface MapLayout {
  readonly cellPx: number;
  readonly columns: number;
  readonly width: number;
  readonly height: number;
  readonly tracks: readonly BrokerTrack[];
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The width of the broker labels. */
export const NAMES_PX = 32;
const NAME_HEIGHT_PX = 14;
/**
 * The height of the topic labels above a broker's track of cells. The labels are shown only if the
 * cells fit on one line.
 */
export const LABEL_PX = 16;
/**
 * The layout shrinks the cells down to this size if that makes each broker's cells fit on one line.
 * A single line is preferred, because topic labels can be shown only then.
 */
const LABELED_CELL_PX_MIN = 9;
const GAP_PX = 8;
const HEIGHT_MAX = 420;
/**
 * Candidate cell sizes. The layout uses the largest at which the whole map fits, or else the
 * smallest.
 */
const CELLS_PX = [36, 24, 18, 14, 11, 9, 7, 6, 5, 4];

export function layOutMap(
  rows: readonly Pick<MapRow, 'replicas'>[],
  brokers: readonly number[],
  width: number,
): MapLayout {
  const byBroker = new Map<number, number[]>(brokers.map((id) => [id, []]));
  for (const [index, { replicas }] of rows.entries()) {
    for (const id of replicas) byBroker.get(id)!.push(index);
  }
  const cellsMax = Math.max(0, ...Array.from(byBroker.values(), (cells) => cells.length));
  const fitting = CELLS_PX.filter(
    (cellPx) => cellPx >= LABELED_CELL_PX_MIN && cellsMax * cellPx <= width - NAMES_PX,
  );
  let layout: MapLayout | undefined;
  for (const cellPx of [...fitting, ...CELLS_PX]) {
    layout = stacked(byBroker, cellPx, width);
    if (layout.height <= HEIGHT_MAX) break;
  }
  return layout!;
}

function stacked(
  byBroker: ReadonlyMap<number, number[]>,
  cellPx: number,
  width: number,
): MapLayout {
  const columns = Math.max(1, Math.floor((width - NAMES_PX) / cellPx));
  let height = 0;
  const tracks = [...byBroker].map(([broker, rows]): BrokerTrack => {
    if (rows.length <= columns) height += LABEL_PX;
    const top = height;
    height += Math.max(NAME_HEIGHT_PX, Math.ceil(rows.length / columns) * cellPx) + GAP_PX;
    return { broker, top, rows };
  });
  return { cellPx, columns, width, height, tracks };
}

export function cellIn({ cellPx, columns }: MapLayout, { top }: BrokerTrack, at: number): Point {
  return {
    x: NAMES_PX + (at % columns) * cellPx,
    y: top + Math.floor(at / columns) * cellPx,
  };
}

/**
 * Returns the positions of one partition's cells, one for each replica. `row` is the partition's
 * index in the map.
 */
export function cellsOf(layout: MapLayout, row: number): Point[] {
  return layout.tracks.flatMap((track) => {
    const at = indexIn(track.rows, row);
    return at === undefined ? [] : [cellIn(layout, track, at)];
  });
}

/**
 * Finds `wanted` in a sorted array by binary search. The lookup must be fast, because thousands of
 * partitions change at once when a broker fails.
 */
function indexIn(rising: readonly number[], wanted: number): number | undefined {
  let [low, high] = [0, rising.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (rising[middle]! < wanted) low = middle + 1;
    else high = middle;
  }
  return rising[low] === wanted ? low : undefined;
}

/**
 * Returns the index of the partition whose cell is at this point, or undefined if there is none.
 */
export function rowAt({ cellPx, columns, tracks }: MapLayout, { x, y }: Point): number | undefined {
  const track = tracks.findLast(({ top }) => top <= y);
  const column = Math.floor((x - NAMES_PX) / cellPx);
  if (track === undefined || column < 0 || column >= columns) return undefined;
  return track.rows[Math.floor((y - track.top) / cellPx) * columns + column];
}
