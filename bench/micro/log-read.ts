/** CPU time of reading one segmented log from the disk, from its start to its end. `npm run bench -- micro log-read [directory]` */
import { remove } from 'fs-extra/esm';
import zlib from 'node:zlib';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installNativeCrc32c } from '../../src/base/crc32c.ts';
import { buildBatches } from '../../src/cli/bench/prebuilt-batches.ts';
import { offset, term, uuid } from '../../src/model/ids.ts';
import { afterBatch } from '../../src/model/log-position.ts';
import { NodeClock } from '../../src/nodejs/node-clock.ts';
import { NodeDisk } from '../../src/nodejs/node-disk.ts';
import { createLogger } from '../../src/nodejs/logger.ts';
import { baseOffsetAt, lastOffsetDeltaAt, stampBatch } from '../../src/record/batch-header.ts';
import { FlushScheduler } from '../../src/storage/disk/flush-scheduler.ts';
import { SegmentedLog } from '../../src/storage/segmented-log.ts';

installNativeCrc32c(zlib);

const MIB = 1024 * 1024;
const LOG_BYTES = 32 * MIB;
const TIMES = 5;
const directory = await mkdtemp(join(process.argv[2] ?? tmpdir(), 'flotilla-log-read-'));

for (const batchBytes of [1024, 16_384, MIB]) {
  const log = await fill(join(directory, String(batchBytes)), batchBytes);
  for (const readBytes of [MIB / 4, MIB]) {
    const micros: number[] = [];
    for (let time = 0; time < TIMES; time += 1) micros.push(await readAll(log, readBytes));
    const best = Math.min(...micros).toFixed(0);
    console.log(`batches of ${batchBytes} B, reads of ${readBytes} B: ${best} us of CPU per MiB`);
  }
  await log.close();
}
await remove(directory);
process.exit();

/**
 * Creates a log and fills it with batches. Its cache is disabled, so every read goes to the segment
 * files.
 */
async function fill(path: string, batchBytes: number): Promise<SegmentedLog> {
  const log = await SegmentedLog.open({
    disk: new NodeDisk(),
    clock: new NodeClock(),
    directory: path,
    id: { topicId: uuid('AAAAAAAAAAAAAAAAAAAAAA'), partition: 0 },
    bootstrap: { voters: [], learners: [] },
    settings: { segmentBytes: 2 ** 30, segmentMs: 1e9, retentionMs: -1, retentionBytes: -1 },
    flush: new FlushScheduler(4),
    logger: createLogger({ level: 'warn', pretty: false }),
    tailCacheBytes: 0,
  });
  const recordBytes = Math.min(batchBytes - 100, 1024);
  const { batches, recordsPerBatch } = buildBatches({ recordBytes, batchBytes }, 0);
  const written = new Promise<void>((resolve) => {
    log.listen({
      persisted: (position) =>
        void (position.nextOffset >= log.lastPosition.nextOffset && resolve()),
      reset: () => {},
      baseMoved: () => {},
      failed: (reason) => console.error(reason),
    });
  });
  for (let bytes = 0, i = 0; bytes < LOG_BYTES; i += 1) {
    const batch = Uint8Array.from(batches[i % batches.length]!);
    const prev = log.lastPosition;
    stampBatch(batch, prev.nextOffset, 1);
    const end = afterBatch(prev, recordsPerBatch);
    log.append([{ kind: 'batch', prev, end, term: term(1), bytes: batch }]);
    bytes += batch.length;
  }
  await written;
  return log;
}

async function readAll(log: SegmentedLog, readBytes: number): Promise<number> {
  const before = log.lastPosition.nextOffset;
  const start = process.cpuUsage();
  let bytes = 0;
  for (let next = 0; next < before;) {
    for (const batch of await log.readBatches(offset(next), before, readBytes)) {
      next = baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
      bytes += batch.length;
    }
  }
  const { user, system } = process.cpuUsage(start);
  return (user + system) / (bytes / MIB);
}
