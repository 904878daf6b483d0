/** Where the markers at the end of a log begin. A reader finds nothing from there on. */
import type { Replica } from '../replica.ts';

/** The high watermark if no marker is last. Undefined if the partition knows of no transactions. */
export function markersFrom({ producers, highWatermark }: Replica): number | undefined {
  if (producers?.transactions.isEmpty === true) return undefined;
  const last = producers?.transactions.markers.values() ?? [];
  const offsets = new Set<number>(Array.from(last, ({ offset }) => offset));
  let from: number = highWatermark;
  while (offsets.has(from - 1)) from -= 1;
  return from;
}
