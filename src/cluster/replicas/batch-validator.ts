/**
 * Validates the records of compressed batches without blocking the broker's only thread. 16 MiB can
 * take 0.3 s to decompress, and followers start an election after 0.6 s.
 *
 * A small batch is validated at once, unless many others just were. A large batch is validated in
 * the background: on libuv's threads if its codec runs there, and otherwise in slices.
 */
import { invariant } from '../../base/invariant.ts';
import type { Clock } from '../../platform/clock.ts';
import { sleep } from '../../platform/timers.ts';
import { openRecordsInBackground } from '../../record/background-batch-decompression.ts';
import { openRecords } from '../../record/batch-cursor.ts';
import {
  BATCH_HEADER_BYTES,
  COMPRESSION_MASK,
  type BatchHeader,
} from '../../record/batch-header.ts';
import { zstdBytesMax } from '../../record/codecs/zstd-frames.ts';
import { compressionName, TooManyBytes } from '../../record/compression.ts';
import { RecordChecks, type BatchLimits } from '../../record/validate-produced-batch.ts';
import type { Steps, WaitingWrites } from './waiting-writes.ts';

/**
 * The decompressed size up to which a batch is small. After this many bytes of small batches, the
 * event loop gets a turn.
 */
const SMALL_BYTES_MAX = 1024 * 1024;
/** The number of large batches in progress. Each needs up to 48 MiB. */
const LARGE_BATCHES_MAX = 2;
/** About 1 ms of parsing. */
const RECORDS_PER_SLICE = 20_000;

export class BatchValidator {
  private readonly clock: Clock;
  private readonly waiting: WaitingWrites;
  private bytesSincePause = 0;
  private largeBatches = 0;

  constructor(clock: Clock, waiting: WaitingWrites) {
    this.clock = clock;
    this.waiting = waiting;
  }

  /** Like `validateIncomingBatch`, for a batch that has passed `validateHeader`. */
  *validate(batch: Uint8Array, header: BatchHeader, limits: BatchLimits): Steps<BatchHeader> {
    const checks = new RecordChecks(batch, header, limits);
    try {
      if (!(yield* this.checkIfSmall(batch, header, checks))) {
        while (this.largeBatches >= LARGE_BATCHES_MAX) yield 'validation';
        yield* this.waiting.resultOf('validation', this.checkLarge(batch, checks));
      }
    } catch (error) {
      return checks.unreadable(error);
    }
    return checks.finish();
  }

  private *checkIfSmall(
    batch: Uint8Array,
    { attributes }: BatchHeader,
    checks: RecordChecks,
  ): Steps<boolean> {
    // The zstd decoder in JavaScript is too slow to find out by trying.
    const isZstd = compressionName(attributes & COMPRESSION_MASK) === 'zstd';
    if (isZstd && zstdBytesMax(batch.subarray(BATCH_HEADER_BYTES)) > SMALL_BYTES_MAX) return false;
    while (this.bytesSincePause >= SMALL_BYTES_MAX) yield 'validation';
    let bytes = SMALL_BYTES_MAX;
    try {
      const cursor = openRecords(batch, SMALL_BYTES_MAX);
      bytes = cursor.bytes.length;
      return checks.walk(cursor, Infinity);
    } catch (error) {
      if (error instanceof TooManyBytes) return false;
      throw error;
    } finally {
      this.countSmall(bytes);
    }
  }

  private countSmall(bytes: number): void {
    this.bytesSincePause += bytes;
    if (this.bytesSincePause < SMALL_BYTES_MAX) return;
    this.clock.setTimer(0, () => {
      this.bytesSincePause = 0;
      this.waiting.resume();
    });
  }

  private async checkLarge(batch: Uint8Array, checks: RecordChecks): Promise<void> {
    const pause = (): Promise<void> => sleep(this.clock, 0);
    invariant(this.largeBatches < LARGE_BATCHES_MAX, 'a large batch has waited for its turn');
    this.largeBatches += 1;
    try {
      // Start in a turn of its own, or a run of invalid batches would never leave the thread.
      await pause();
      const cursor = await openRecordsInBackground(batch, pause);
      while (!checks.walk(cursor, RECORDS_PER_SLICE)) await pause();
    } finally {
      this.largeBatches -= 1;
    }
  }
}
