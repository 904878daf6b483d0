/** What the fan-out benchmark and its subscriber process exchange. */
import { BatchBuilder } from '../../../src/record/batch-builder.ts';

export const TP = { topic: 'feed', partition: 0 };
const VALUE_BYTES = 100;
/**
 * The distance in bytes from the send timestamp to the end of the batch. The timestamp is the last
 * 8 bytes of the record's value, and only the 1-byte header count follows it.
 */
const STAMP_FROM_END = 9;

export type SubscriberCommand =
  | {
      readonly kind: 'subscribe';
      readonly url: string;
      readonly subscribers: number;
      readonly connections: number;
    }
  /** Responds when every subscriber has reached the offset. */
  | { readonly kind: 'await'; readonly offset: number };

/**
 * Statistics on the records that the subscribers have received since the previous report. `p50` and
 * `p99` are latencies from send to delivery, in milliseconds.
 */
export interface Deliveries {
  readonly pushes: number;
  readonly p50: number;
  readonly p99: number;
}

/** A monotonic time that all processes of a machine share. */
function machineMs(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return 1000 * seconds + nanoseconds / 1e6;
}

export function stampedBatch(): Uint8Array {
  const value = new Uint8Array(VALUE_BYTES);
  new DataView(value.buffer).setFloat64(VALUE_BYTES - 8, machineMs());
  const builder = new BatchBuilder();
  builder.append({ key: null, value, timestampMs: Date.now() });
  return builder.finish();
}

export function ageMsOf({ buffer, byteOffset, length }: Uint8Array): number {
  return machineMs() - new DataView(buffer, byteOffset).getFloat64(length - STAMP_FROM_END);
}

export function percentiles(samples: readonly number[]): Pick<Deliveries, 'p50' | 'p99'> {
  const sorted = Float64Array.from(samples).sort();
  const at = (share: number): number => sorted[Math.ceil(share * sorted.length) - 1] ?? 0;
  return { p50: at(0.5), p99: at(0.99) };
}
