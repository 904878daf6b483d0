/** What the brokers pay for a batch, beside processes that only check, write and forward it. */
import { ceil } from '../loads/ceil.ts';
import { flotillaProducer } from '../loads/flotilla-producer.ts';
import { atMost, on, type Chapter, type Row } from '../run/row.ts';
import { barePipeline } from '../systems/bare-pipeline.ts';
import { flotilla } from '../systems/flotilla.ts';

const KIB = 1024;

function batch(size: string, batchBytes: number, goal: number, partitions = 1): Row {
  const where = partitions === 1 ? '' : `, ${partitions} partitions`;
  const load = `${size} batches`;
  // A batch of 1 KiB has one record that fills it but for its header.
  const recordBytes = batchBytes === KIB ? 950 : KIB;
  const shape = { name: `${load}${where}`, recordBytes, batchBytes, partitions };
  return {
    name: `ceil-${size.replaceAll(/[ iB]/g, '').toLowerCase()}${partitions === 1 ? '' : `-${partitions}`}`,
    title: `CPU of the brokers for a batch of ${size}${where}`,
    figure: 'brokersCpuMicrosPerBatch',
    ours: on(flotilla, flotillaProducer(shape)),
    theirs: on(barePipeline, ceil(load, batchBytes)),
    goal: atMost(goal),
  };
}

export const CEIL: Chapter = [
  batch('16 KiB', 16 * KIB, 1.4),
  batch('1 KiB', KIB, 2),
  batch('1 KiB', KIB, 5, 100),
  batch('1 MiB', KIB * KIB, 1.3),
];
