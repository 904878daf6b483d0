/**
 * Lets the long polls that wait at the same offset of a partition share one read. They wake up
 * together, so it is enough to share a read while it is in progress. Each poll still checks its
 * own permissions, epoch and limits.
 */
import { readNow, type ReadBatches, type ReadRequest } from './reader.ts';
import type { Replica } from './replica.ts';

interface SharedRead {
  readonly wanted: ReadRequest;
  /** The state of the partition when the read began. A later reader must not get an older one. */
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly leaderEpoch: number;
  readonly result: Promise<ReadBatches>;
}

/** The limit for each partition. Further reads are not shared, which keeps the search short. */
const SHARED_READS_MAX = 8;
const readsInProgress = new WeakMap<Replica, SharedRead[]>();

/** Returns what `readNow` would. */
export function readShared(replica: Replica, wanted: ReadRequest): Promise<ReadBatches> {
  let reads = readsInProgress.get(replica);
  if (reads === undefined) readsInProgress.set(replica, (reads = []));
  const { highWatermark } = replica;
  const { logStartOffset } = replica.log;
  const leaderEpoch = replica.raft.currentTerm;
  for (const read of reads) {
    const isCurrent =
      read.highWatermark === highWatermark &&
      read.logStartOffset === logStartOffset &&
      read.leaderEpoch === leaderEpoch;
    if (isCurrent && isSame(read.wanted, wanted)) return read.result;
  }
  const result = readNow(replica, wanted);
  // An offset beyond the high watermark may need a confirmation of leadership of its own.
  if (reads.length === SHARED_READS_MAX || wanted.offset > highWatermark) return result;
  const read = { wanted, highWatermark, logStartOffset, leaderEpoch, result };
  const end = (): void => void reads.splice(reads.indexOf(read), 1);
  reads.push(read);
  result.then(end, end);
  return result;
}

function isSame(a: ReadRequest, b: ReadRequest): boolean {
  return (
    a.offset === b.offset &&
    a.bytesMax === b.bytesMax &&
    a.readUncommitted === b.readUncommitted &&
    a.takesMarkers === b.takesMarkers
  );
}
