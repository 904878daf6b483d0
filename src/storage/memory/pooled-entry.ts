import type { Term } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import type { Position } from '../../model/log-position.ts';
import type { PooledBytes, SlabPool } from './slab-pool.ts';

/**
 * A batch entry whose bytes are in the slab pool. The log's tail owns them. The write queue and the
 * journal refer to the same entry until it is in the log's files, and it never leaves `storage/`.
 */
export class PooledEntry {
  readonly kind = 'batch';
  readonly prev: Position;
  readonly end: Position;
  readonly term: Term;
  readonly writtenMs: number | undefined;
  readonly pooled: PooledBytes;

  constructor(
    { prev, end, term, bytes }: Extract<LogEntry, { kind: 'batch' }>,
    pool: SlabPool,
    writtenMs?: number,
  ) {
    this.writtenMs = writtenMs;
    this.prev = prev;
    this.end = end;
    this.term = term;
    this.pooled = pool.store(bytes);
  }

  /** Code that treats this as an ordinary entry gets a copy. */
  get bytes(): Uint8Array {
    return this.pooled.copy();
  }
}
