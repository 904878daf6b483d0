/**
 * Compares the CPU cost of a synced append through the page cache with the cost of one that uses
 * O_DIRECT. Run it on Linux with `npm run bench -- micro direct-write`.
 *
 * O_DIRECT can write only whole blocks, and padding would change the segment format. So the partial
 * blocks at the start and end of an append still go through the page cache.
 *
 * Segments use the page cache, because O_DIRECT needs more calls for each write, and would make
 * lagging consumers read from the disk.
 */
import { constants, mkdtempSync, rmSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median } from '../../src/cli/bench/throughput-latency-summary.ts';

const { O_RDWR, O_CREAT, O_DSYNC, O_DIRECT } = constants;
const BLOCK_BYTES = 4096;
const FILE_BYTES = 32_000_000;
const SIZES = [65_000, 260_000, 1_048_000];
const ROUNDS = 5;

declare const WebAssembly: { Memory: new (pages: { initial: number }) => { buffer: ArrayBuffer } };
/**
 * O_DIRECT requires a block-aligned buffer. The only way to get one in Node is to allocate
 * WebAssembly memory.
 */
const aligned = new Uint8Array(new WebAssembly.Memory({ initial: 32 }).buffer);
const directory = mkdtempSync(join(tmpdir(), 'flotilla-direct-'));
const path = join(directory, 'segment');

try {
  console.log('| bytes per write | page cache, us of CPU | O_DIRECT | ratio |');
  console.log('| --: | --: | --: | --: |');
  for (const size of SIZES) {
    const rounds: [number, number][] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      rounds.push([await throughCache(size), await pastCache(size)]);
    }
    const micros = [0, 1].map((at) => median(rounds.map((one) => one[at]!)).toFixed(0));
    const ratio = median(rounds.map(([cached, direct]) => direct / cached)).toFixed(2);
    console.log(`| ${[size, ...micros, ratio].join(' | ')} |`);
  }
} finally {
  rmSync(directory, { recursive: true });
}

async function throughCache(size: number): Promise<number> {
  await using file = await open(path, O_RDWR | O_CREAT | O_DSYNC);
  return await microsEach(size, (bytes, at) => write(file, bytes, at));
}

async function pastCache(size: number): Promise<number> {
  await using file = await open(path, O_RDWR | O_CREAT);
  await using direct = await open(path, O_RDWR | O_DIRECT);
  return await microsEach(size, async (bytes, at) => {
    const from = Math.ceil(at / BLOCK_BYTES) * BLOCK_BYTES - at;
    const to = Math.floor((at + size) / BLOCK_BYTES) * BLOCK_BYTES - at;
    aligned.set(bytes.subarray(from, to));
    await write(file, bytes.subarray(0, from), at);
    await write(direct, aligned.subarray(0, to - from), at + from);
    await write(file, bytes.subarray(to), at + to);
    await file.datasync();
  });
}

async function write(file: FileHandle, bytes: Uint8Array, at: number): Promise<void> {
  await file.write(bytes, 0, bytes.length, at);
}

/**
 * Returns the CPU time per append, in microseconds.
 *
 * Deletes the file at the end, which frees its pages in the page cache. The next measurement can
 * then reuse that memory, as a long-running broker would.
 */
async function microsEach(
  size: number,
  append: (bytes: Uint8Array, at: number) => Promise<void>,
): Promise<number> {
  const bytes = new Uint8Array(size).fill(7);
  const count = Math.ceil(FILE_BYTES / size);
  const start = process.cpuUsage();
  for (let n = 0; n < count; n += 1) await append(bytes, n * size);
  const { user, system } = process.cpuUsage(start);
  rmSync(path);
  return (user + system) / count;
}
