// Goal: `consume` can read what `produce --compression` writes, and the batches in the log are
// smaller. Method: the command's producer and reader against one in-memory broker.
import { expect, test } from 'vitest';
import { compressorOf } from '../../../src/cli/batch-compression.ts';
import { RangeReader } from '../../../src/cli/consume/range-reader.ts';
import { compileFormat } from '../../../src/cli/consume/output-formats.ts';
import { RecordOutput } from '../../../src/cli/consume/record-output.ts';
import { LineProducer } from '../../../src/cli/produce/line-producer.ts';
import { ProduceReport } from '../../../src/cli/produce/produce-report.ts';
import { attributesAt, COMPRESSION_MASK } from '../../../src/record/batch-header.ts';
import { COMPRESSION_NAMES } from '../../../src/record/compression.ts';
import { MemoryBroker } from './memory-broker.ts';
import { contextFor, kafkaOf } from './memory-socket.ts';

const LINES = Array.from({ length: 300 }, (_, i) => `line ${i} is much like the line before it`);

async function write(broker: MemoryBroker, codec: (typeof COMPRESSION_NAMES)[number]) {
  const compress = await compressorOf(codec);
  const producer = new LineProducer({
    kafka: kafkaOf(broker),
    topic: 'demo',
    partitionCount: 1,
    acks: -1,
    batchBytesMax: 4000,
    messageBytesMax: 4000,
    lingerMs: 0,
    waitingBytesMax: 1 << 20,
    firstPartition: 0,
    report: new ProduceReport('demo', -1, () => undefined),
    compression: codec,
    compress,
    traces: undefined,
  });
  await producer.connect(new AbortController().signal);
  LINES.forEach((line, at) => {
    const value = new TextEncoder().encode(line);
    producer.append({ key: null, value, timestampMs: 1 }, at + 1);
  });
  await producer.flush();
  await producer.close();
}

async function read(broker: MemoryBroker, end: number): Promise<string> {
  let text = '';
  const output = new RecordOutput({
    recordsMax: Number.POSITIVE_INFINITY,
    format: compileFormat('%v\\n'),
    write: async (bytes) => void (text += new TextDecoder().decode(bytes)),
  });
  const reader = new RangeReader(contextFor(broker), {
    topic: 'demo',
    ranges: new Map([[0, { start: 0, end }]]),
    exitAtEnd: true,
    readUncommitted: false,
    output,
    printNotice: () => undefined,
  });
  await reader.run(new AbortController().signal);
  return text;
}

test.each(COMPRESSION_NAMES.map((name, id) => ({ name, id })))(
  'batches that are produced with compression type $name use that codec and can be read back',
  async ({ name, id }) => {
    const broker = new MemoryBroker();
    await write(broker, name);
    const batches = broker.requests.map(({ records }) => records);
    expect(batches.length).toBeGreaterThan(2);
    expect(new Set(batches.map((batch) => attributesAt(batch) & COMPRESSION_MASK))).toEqual(
      new Set([id]),
    );
    const bytes = batches.reduce((sum, batch) => sum + batch.length, 0);
    if (name !== 'none') expect(bytes).toBeLessThan(LINES.join('').length / 2);
    expect(await read(broker, LINES.length)).toBe(`${LINES.join('\n')}\n`);
  },
);
