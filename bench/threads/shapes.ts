/** The kinds of batch that brokers with several threads are measured with. */
import { buildBatches } from '../../src/cli/bench/batches.ts';
import { installRecordCodecs } from '../../src/nodejs/record-codecs.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';

const KIB = 1024;

export interface Shape {
  readonly name: string;
  readonly batches: readonly Uint8Array[];
  readonly inFlight: number;
}

export function shapes(): Shape[] {
  const plain = (batchBytes: number): readonly Uint8Array[] =>
    buildBatches({ recordBytes: 950, batchBytes }, Date.now()).batches;
  return [
    { name: '1 KiB', batches: plain(1), inFlight: 256 },
    { name: '16 KiB', batches: plain(16 * KIB), inFlight: 256 },
    { name: '256 KiB of JSON, gzip', batches: [compressed(256 * KIB)], inFlight: 96 },
  ];
}

/** The broker decompresses it to check its records. */
function compressed(bytes: number): Uint8Array {
  installRecordCodecs();
  const builder = new BatchBuilder({ compression: 1 });
  const encoder = new TextEncoder();
  for (let order = 0; builder.sizeBytes < bytes; order += 1) {
    const customer = `customer-${(order * 7919) % 1000}`;
    const event = { order, customer, state: 'paid', currency: 'EUR', cents: (order * 31) % 9973 };
    const value = encoder.encode(JSON.stringify(event));
    builder.append({ key: null, value, timestampMs: Date.now() });
  }
  return builder.finish();
}
