/**
 * Compacts the closed segments of a replica. The caller's filter decides which records are kept,
 * regardless of their keys.
 */
import { ORIGIN } from '../../src/model/log-position.ts';
import type { Replica } from '../../src/partition/replica.ts';
import type { BatchFilter } from '../../src/storage/log.ts';

export async function compactWith(
  { log, commitIndex }: Replica,
  keptOf: BatchFilter,
): Promise<void> {
  for (let from = ORIGIN; ;) {
    const range = log.rewriter.next(from, commitIndex);
    if (range === undefined) return;
    const end = await log.rewriter.rewrite(range, keptOf);
    if (end === undefined) throw new Error('the log has changed');
    from = end;
  }
}
