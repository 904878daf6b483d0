/** The broker services that the durable streams implementation depends on. */
import type { ClusterContext } from '../../cluster/context.ts';

export interface StreamModules extends ClusterContext {
  readonly tuning: StreamTuning;
}

/**
 * Tuning parameters for durable streams. They are not exposed as broker settings, because only
 * simulation tests need to change them.
 */
export interface StreamTuning {
  /**
   * The largest gap, in bytes, between two consecutive data records of a stream that still belong
   * to the same span. Many streams share one partition. A span is an offset range in which one
   * stream's records lie close together (span-reader.ts).
   */
  readonly spanGapBytes: number;
  readonly spansPerSkip: number;
  readonly checkpointIntervalMs: number;
  readonly checkpointBatchBytes: number;
  /**
   * Once a partition of the streams topic has this many records, the broker creates the checkpoint
   * topic. That topic stores the state of the streams, so that a starting broker does not have to
   * replay the whole partition.
   */
  readonly checkpointFromRecords: number;
}

export const STREAM_TUNING: StreamTuning = {
  spanGapBytes: 64 * 1024,
  spansPerSkip: 256,
  checkpointIntervalMs: 10_000,
  checkpointBatchBytes: 256 * 1024,
  checkpointFromRecords: 10_000,
};
