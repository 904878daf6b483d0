import { SeededRandom } from '../../base/seeded-random.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import { round } from './throughput-latency-summary.ts';

/**
 * Prebuilt batches of equal size that are sent round-robin, so nothing is built during the
 * measurement.
 */
export interface BatchSet {
  readonly batches: readonly Uint8Array[];
  readonly recordsPerBatch: number;
  /** The size of the first batch. The others differ only in the content of their values. */
  readonly batchBytes: number;
  /** Time to build one batch. A real producer pays this cost, but the benchmark excludes it. */
  readonly buildMicros: number;
}

export interface BatchShape {
  readonly recordBytes: number;
  /** Maximum batch size, including the header. A batch always has at least one record. */
  readonly batchBytes: number;
}

/**
 * The number of distinct batches that the benchmark sends in rotation. The baseline benchmark
 * (`bench ceil`) uses the same number, so that neither benchmark benefits more from caching.
 */
const BATCHES = 8;

/** The records have random values and no keys, so that compression at any layer gains nothing. */
export function buildBatches(shape: BatchShape, timestampMs: number): BatchSet {
  const random = new SeededRandom(20);
  const recordsPerBatch = countFitting(shape, timestampMs);
  const batches: Uint8Array[] = [];
  let buildMs = 0;
  for (let i = 0; i < BATCHES; i += 1) {
    const value = randomBytes(random, shape.recordBytes);
    const startedAt = performance.now();
    batches.push(buildBatch(value, recordsPerBatch, timestampMs));
    buildMs += performance.now() - startedAt;
  }
  return {
    batches,
    recordsPerBatch,
    batchBytes: batches[0]!.length,
    buildMicros: round((buildMs / BATCHES) * 1000),
  };
}

function countFitting({ recordBytes, batchBytes }: BatchShape, timestampMs: number): number {
  const value = new Uint8Array(recordBytes);
  const builder = new BatchBuilder();
  do builder.append({ key: null, value, timestampMs });
  while (builder.sizeBytes <= batchBytes);
  return Math.max(1, builder.count - 1);
}

export function buildBatch(value: Uint8Array, records: number, timestampMs: number): Uint8Array {
  const builder = new BatchBuilder();
  for (let i = 0; i < records; i += 1) builder.append({ key: null, value, timestampMs });
  return builder.finish();
}

export function randomBytes(random: SeededRandom, length: number): Uint8Array {
  return Uint8Array.from({ length }, () => random.uint32());
}
