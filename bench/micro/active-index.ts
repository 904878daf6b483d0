// Measures the heap that the index of a 1 GiB active segment takes, for several sizes of writes:
//   npm run bench -- micro active-index
import { position } from '../../src/model/log-position.ts';
import { collectGarbage } from '../../src/nodejs/idle-gc.ts';
import { SparseIndex } from '../../src/storage/segments/sparse-index.ts';

const SEGMENTS = 50;
const SEGMENT_BYTES = 2 ** 30;

function liveBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

function measure(writeBytes: number): string {
  const before = liveBytes();
  const indexes = Array.from({ length: SEGMENTS }, () => {
    const index = new SparseIndex(4096);
    for (let run = 0; run * writeBytes < SEGMENT_BYTES; run += 1) {
      index.add(position(run, 0), run * writeBytes, 1.7e12 + run);
    }
    return index;
  });
  const megabytes = (liveBytes() - before) / SEGMENTS / 1e6;
  return `${megabytes.toFixed(2)} MB, ${indexes[0]!.offsets.length} entries`;
}

for (const writeBytes of [11_000, 40_000, 140_000, 262_144]) {
  console.log(`writes of ${writeBytes} bytes: ${measure(writeBytes)}`);
}
