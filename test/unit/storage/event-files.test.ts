// Goal: the broker's event history files stay within their size limit, and readers skip damaged
// lines. A disk error loses only the events that were being written.
import { expect, test } from 'vitest';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { dumpLog, type DumpLine } from '../../../src/storage/dump/dump-log-files.ts';
import { EventFiles, HISTORY } from '../../../src/storage/event-files.ts';
import {
  readWholeFile,
  writeWholeFile,
} from '../../../src/storage/disk/checksummed-binary-file.ts';
import { recordingLogger } from '../gateway/broker.ts';
import { simulatedWorld } from '../../support/worlds.ts';

const { clock } = simulatedWorld();

async function newDisk(): Promise<SimDisk> {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  return disk;
}

function open(disk: SimDisk, fileBytesMax = 100_000, logger = recordingLogger()): EventFiles {
  const options = { directory: '/data', name: HISTORY, fileBytesMax } as const;
  return new EventFiles(options, { disk, clock, logger });
}

async function textsOf(files: EventFiles): Promise<string[]> {
  const texts: string[] = [];
  await files.read(
    () => true,
    (text) => texts.push(text),
  );
  return texts;
}

test('added events can be read back, even after a restart', async () => {
  const disk = await newDisk();
  const files = open(disk);
  expect(await textsOf(files)).toEqual([]);
  files.add('first');
  expect(await textsOf(files)).toEqual(['first']);
  files.add('zweitens, schön\u2028');
  await files.close();
  files.add('too late');
  const next = open(disk);
  next.add('third');
  expect(await textsOf(next)).toEqual(['first', 'zweitens, schön\u2028', 'third']);
});

test('a truncated or damaged line is skipped, and the other lines are still read', async () => {
  const disk = await newDisk();
  const files = open(disk);
  for (const text of ['one', 'two', 'three']) files.add(text);
  await files.close();
  const bytes = (await readWholeFile(disk, `/data/${HISTORY}`))!;
  const damaged = bytes.slice(0, -3);
  damaged[10] = 0xff;
  await writeWholeFile(disk, `/data/${HISTORY}`, damaged);
  const next = open(disk);
  next.add('four');
  expect(await textsOf(next)).toEqual(['two', 'four']);
  const lines: DumpLine[] = [];
  expect(await dumpLog(disk, '/data', { emit: (line) => lines.push(line) })).toBe(0);
  const skipped = 'a damaged line, which the broker skips';
  expect(lines.slice(1).map(({ text }) => text)).toEqual([skipped, 'two', skipped, 'four']);
});

test('rotating the history files drops old events, but keeps the latest event for each key', async () => {
  const disk = await newDisk();
  const bytesMax = 1000;
  const files = open(disk, bytesMax);
  files.add('who leads a', 'a');
  files.add('who leads b', 'b');
  files.forget('b');
  for (let i = 0; i < 200; i += 1) {
    files.add(`event ${i}`);
    if (i % 10 === 0) await textsOf(files);
  }
  const texts = await textsOf(files);
  expect(texts.at(-1)).toBe('event 199');
  expect(texts).toContain('who leads a');
  expect(texts).not.toContain('who leads b');
  expect(texts).not.toContain('event 0');
  for (const name of [HISTORY, `${HISTORY}.old`]) {
    expect((await readWholeFile(disk, `/data/${name}`))!.length).toBeLessThanOrEqual(bytesMax);
  }
});

test('a disk error loses only the events being written, and later writes are attempted again', async () => {
  const disk = new SimDisk();
  const logger = recordingLogger();
  const files = open(disk, 100_000, logger);
  for (const text of ['lost', 'lost as well']) {
    files.add(text);
    expect(await textsOf(files)).toEqual([]);
  }
  expect(logger.warnings.map(({ event }) => event)).toEqual(['history-not-written']);
  await disk.makeDirectory('/data');
  files.add('kept');
  expect(await textsOf(files)).toEqual(['kept']);
});
