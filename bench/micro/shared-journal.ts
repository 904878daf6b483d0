/**
 * Compares the commit rate and CPU cost of many logs on a real disk in two setups. In the first,
 * each log syncs its own files. In the second, the logs share one write-ahead journal.
 *
 * Usage: `npm run bench -- micro shared-journal [directory]`
 */
import { remove } from 'fs-extra/esm';
import zlib from 'node:zlib';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installNativeCrc32c } from '../../src/base/crc32c.ts';
import { buildBatches } from '../../src/cli/bench/prebuilt-batches.ts';
import { term, uuid } from '../../src/model/ids.ts';
import type { LogEntry } from '../../src/model/log-entry.ts';
import { afterBatch } from '../../src/model/log-position.ts';
import { NodeClock } from '../../src/nodejs/node-clock.ts';
import { NodeDisk } from '../../src/nodejs/node-disk.ts';
import { createLogger } from '../../src/nodejs/logger.ts';
import { NodeRandom } from '../../src/nodejs/node-random.ts';
import { stampBatch } from '../../src/record/batch-header.ts';
import { FlushScheduler } from '../../src/storage/disk/flush-scheduler.ts';
import { Journal } from '../../src/storage/journal/journal.ts';
import { SegmentedLog } from '../../src/storage/segmented-log.ts';

installNativeCrc32c(zlib);

const RUN_MS = 2000;
const ROUNDS = 3;
const [disk, clock] = [new NodeDisk(), new NodeClock()];
const logger = createLogger({ level: 'warn', pretty: false });
const directory = await mkdtemp(join(process.argv[2] ?? tmpdir(), 'flotilla-journal-'));
let runs = 0;

for (const logs of [1, 10, 100]) {
  for (const batchBytes of [1024, 16_384]) {
    const ratios: { readonly speed: number; readonly cpu: number }[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const own = await measure({ logs, batchBytes, hasJournal: false });
      const shared = await measure({ logs, batchBytes, hasJournal: true });
      ratios.push({ speed: shared.commits / own.commits, cpu: shared.cpuUs / own.cpuUs });
    }
    const median = (of: (one: (typeof ratios)[number]) => number): string => {
      const sorted = ratios.map(of).sort((a, b) => a - b);
      return sorted[ROUNDS >> 1]!.toFixed(2);
    };
    console.log(
      `${logs} logs, batches of ${batchBytes} B: a journal gives ${median((one) => one.speed)} times the commit rate, ` +
        `at ${median((one) => one.cpu)} times the CPU time per commit`,
    );
  }
}
await remove(directory);
process.exit();

interface Load {
  readonly logs: number;
  readonly batchBytes: number;
  readonly hasJournal: boolean;
}

/** Appends to all logs concurrently. Each log has only one batch in flight at a time. */
async function measure(load: Load): Promise<{ readonly commits: number; readonly cpuUs: number }> {
  const flush = new FlushScheduler(4);
  const data = join(directory, String((runs += 1)));
  await disk.makeDirectory(data);
  const random = new NodeRandom();
  const journal = await Journal.open({
    disk,
    clock,
    logger,
    flush,
    random,
    directory: join(data, 'journal'),
    fileBytes: load.hasJournal ? 32 * 1024 * 1024 : 0,
  });
  const { batches, recordsPerBatch } = buildBatches(
    { recordBytes: Math.min(load.batchBytes - 100, 1024), batchBytes: load.batchBytes },
    0,
  );
  let commits = 0;
  let isOver = false;
  const opened = await Promise.all(
    Array.from({ length: load.logs }, async (_, partition) => {
      const log = await SegmentedLog.open({
        disk,
        clock,
        logger,
        flush,
        journal,
        directory: join(data, String(partition)),
        id: { topicId: uuid('AAAAAAAAAAAAAAAAAAAAAA'), partition },
        bootstrap: { voters: [], learners: [] },
        settings: { segmentBytes: 2 ** 30, segmentMs: 1e9, retentionMs: -1, retentionBytes: -1 },
      });
      const next = (): void => {
        if (isOver) return;
        // Copy the batch, because the log keeps a reference to its bytes. In a real broker, each
        // batch that is read from a socket has its own bytes too.
        const bytes = Uint8Array.from(batches[commits % batches.length]!);
        stampBatch(bytes, log.lastPosition.nextOffset, 1);
        const prev = log.lastPosition;
        const entry: LogEntry = {
          kind: 'batch',
          prev,
          end: afterBatch(prev, recordsPerBatch),
          term: term(1),
          bytes,
        };
        log.append([entry]);
      };
      log.listen({
        persisted: () => {
          commits += 1;
          next();
        },
        reset: () => undefined,
        baseMoved: () => undefined,
        failed: (reason) => {
          throw new Error(reason);
        },
      });
      return { log, next };
    }),
  );
  const before = process.cpuUsage();
  for (const { next } of opened) next();
  await new Promise((resolve) => setTimeout(resolve, RUN_MS));
  isOver = true;
  const { user, system } = process.cpuUsage(before);
  const result = { commits, cpuUs: (user + system) / commits };
  await Promise.all(opened.map(({ log }) => log.close()));
  await journal.close();
  return result;
}
