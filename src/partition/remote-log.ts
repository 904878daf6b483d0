/**
 * The remote log is the part of a tiered partition that is in the archive. Readers use it for
 * offsets below the start of the local log. Raft and the producer state use only the local log.
 */
import { BrokerError } from '../model/errors.ts';
import { offset, type Offset } from '../model/ids.ts';
import type { FoundTimestamp } from '../storage/reading/find-timestamp.ts';

export interface RemoteLog {
  /**
   * The first offset in the archive. It is 0 until the partition's archive manifest has been
   * downloaded.
   */
  readonly startOffset: number;
  /** The highest timestamp of the records before `startOffset`, if it is known. */
  readonly deletedTimestampMs?: number | undefined;
  /** Resolves when `startOffset` and `endOffset` are current, or rejects with a retriable error. */
  loaded(): Promise<void>;
  /** The archive has the records before this offset. */
  readonly endOffset: number;
  /**
   * Returns true if a fetch at offset `from` has to wait for a download from the archive. This call
   * starts the download if necessary. The waiting fetches are woken up later, and then call this
   * method again.
   */
  isPending(from: number): boolean;
  /**
   * Returns the archived batches starting at `from` without waiting. The result is empty while the
   * batches are being downloaded. Throws a BrokerError on failure.
   */
  read(from: number, bytesMax: number): readonly Uint8Array[];
  findTimestamp(timestampMs: number, before: Offset): Promise<FoundTimestamp | undefined>;
  deleteBefore(before: Offset): Promise<void>;
}

interface TieredReplica {
  readonly options: { readonly name: string };
  readonly log: { readonly logStartOffset: Offset };
  readonly remoteLog: RemoteLog | undefined;
}

/**
 * How long a request waits for a download from the archive. It is shorter than the timeout of a
 * request that another broker has forwarded. Long polls use their own deadline instead.
 */
export const REMOTE_WAIT_MS = 1500;

/**
 * The first offset that consumers can read, including archived records. Until a new leader has
 * downloaded the archive manifest, the result may be too low, but it is never too high.
 */
export function readableStart({ log, remoteLog }: TieredReplica): Offset {
  if (remoteLog === undefined) return log.logStartOffset;
  return offset(Math.min(remoteLog.startOffset, log.logStartOffset));
}

/**
 * Returns the exact log start offset, including archived records, for a consumer that starts from
 * the beginning.
 */
export async function confirmedStart(replica: TieredReplica): Promise<Offset> {
  if (replica.log.logStartOffset > 0) await replica.remoteLog?.loaded();
  return readableStart(replica);
}

/** True if the records at this offset have to be downloaded first. */
export function isDownloading(replica: TieredReplica, from: number): boolean {
  return from < replica.log.logStartOffset && replica.remoteLog?.isPending(from) === true;
}

export function archiveTooSlow(replica: TieredReplica): BrokerError {
  return new BrokerError(
    'REQUEST_TIMED_OUT',
    `The archive of ${replica.options.name} has not responded yet; try again.`,
  );
}
