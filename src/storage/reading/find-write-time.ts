/** Searches a segment by the time of its writes, which only the seals have. */
import { openRun, walkRuns, type RunSource } from '../segments/read-segment-blocks.ts';
import type { SparseIndex } from '../segments/sparse-index.ts';

/**
 * Returns the highest indexed offset up to `offsetMax` below which all batches were written before
 * `dateMs`, or 0. Write times rise with the offset, so this is a binary search.
 */
export async function findWrittenBefore(
  source: RunSource,
  { index, offsetMax }: { readonly index: SparseIndex; readonly offsetMax: number },
  dateMs: number,
): Promise<number> {
  const { offsets, filePositions } = index;
  /** Reads the runs between index entry `at` and the one before it. */
  const isOld = async (at: number): Promise<boolean> => {
    let writtenMs: number | undefined;
    const part = { ...source, fileBytes: filePositions[at]! };
    const { fault } = await walkRuns(part, filePositions[at - 1] ?? 0, (run) => {
      if (openRun(run).some(({ kind }) => kind === 'batch')) writtenMs = run.seal.writtenMs;
      return true;
    });
    return fault === undefined && writtenMs !== undefined && writtenMs < dateMs;
  };
  let [low, high] = [-1, index.floor(offsetMax)];
  // With current timestamps, the first probe is the only one.
  for (let at = high; low < high; at = Math.ceil((low + high) / 2)) {
    if (await isOld(at)) low = at;
    else high = at - 1;
  }
  return offsets[low] ?? 0;
}
