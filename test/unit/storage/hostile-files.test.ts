// Goal: a file that has a valid checksum but impossible values is reported as corrupt. When
// recovery deletes an empty leftover file, it must not delete a valid segment.
//
// Method: change or add one file in a log on a simulated disk. All cases were found by fuzzing.
import { describe, expect, it } from 'vitest';
import { crc32c } from '../../../src/base/crc32c.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import {
  decodeIndexFiles,
  encodeIndex,
  encodeTimeIndex,
} from '../../../src/storage/segments/index-files.ts';
import { LogDamage } from '../../../src/storage/log.ts';
import {
  decodeSeal,
  encodePartitionIdentity,
  encodeSeal,
  SEAL_BYTES,
} from '../../../src/storage/segments/segment-block-header.ts';
import { Segment } from '../../../src/storage/segments/segment.ts';
import { ORIGIN, position } from '../../../src/model/log-position.ts';
import { term } from '../../../src/model/ids.ts';
import { EntryMaker, GROUP } from '../../support/log-entries.ts';
import { LogRecorder } from '../../support/log-recorder.ts';
import { DIRECTORY, openLog, SMALL } from '../../support/log-rig.ts';

const IDENTITY = encodePartitionIdentity(GROUP);

/**
 * Builds a segment block header (`Seal`), overwrites the field at byte `at` with `value`, and
 * recomputes the checksum.
 */
function sealWith(at: number, value: number): Uint8Array {
  const bytes = new Uint8Array(SEAL_BYTES);
  const place = { prev: ORIGIN, prevTerm: term(1), synced: ORIGIN, writtenMs: 5 };
  encodeSeal(bytes, IDENTITY, { ...place, entryCount: 0, entriesBytes: 0, headersCrc: 0 });
  const view = new DataView(bytes.buffer);
  view.setUint32(at, value);
  view.setUint32(SEAL_BYTES - 4, crc32c(bytes.subarray(0, SEAL_BYTES - 4)));
  return bytes;
}

describe('the header that precedes a group of entries in a segment file', () => {
  it.each([
    ['a negative offset', 28, 0xffff_ffff],
    ['an offset above the safe integer range', 28, 0x20_0000],
    ['a term that does not fit in an int32', 40, 0x8000_0000],
    ['a durable mark that is negative', 44, 0x8000_0000],
  ])('is reported as damage if it contains an impossible value, such as %s', (_, at, value) => {
    expect(() => decodeSeal(sealWith(at, value), 0, IDENTITY)).toThrow(LogDamage);
  });

  it('is decoded successfully if all of its values are valid', () => {
    expect(decodeSeal(sealWith(40, 7), 0, IDENTITY)).toMatchObject({ prevTerm: 7 });
  });
});

it('a segment index whose Raft terms decrease is reported as damaged when it is decoded', () => {
  const encoded = (prevTerm: number): Uint8Array => {
    const segment = new Segment(ORIGIN, 200);
    segment.end = position(1, 0);
    const runs = [{ term: term(3), from: ORIGIN, to: segment.end }];
    return encodeIndex(
      IDENTITY,
      { segment, prevTerm: term(prevTerm), runs, configurations: [] },
      segment.index!,
    );
  };
  const timeIndex = encodeTimeIndex(IDENTITY, new Segment(ORIGIN, 200).index!);
  const decode = (prevTerm: number) =>
    decodeIndexFiles({ index: encoded(prevTerm), timeIndex }, IDENTITY, 200);
  expect(decode(3).runs).toHaveLength(1);
  expect(() => decode(4)).toThrow(LogDamage);
});

async function put(disk: SimDisk, name: string, bytes: Uint8Array): Promise<void> {
  const file = await disk.open(`${DIRECTORY}/${name}`, 'write');
  await file.write(0, [bytes]);
  await file.sync();
  await file.close();
}

/** A log whose first segments were deleted by retention, so that it starts above offset 0. */
async function retainedLog(): Promise<{ disk: SimDisk; base: number; end: number }> {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  const log = await openLog(disk, { settings: { ...SMALL, retentionBytes: 1 } });
  const recorder = new LogRecorder(log);
  const maker = new EntryMaker();
  for (let i = 0; i < 9; i += 1) {
    log.append(i === 0 ? [maker.termStart()] : maker.batches(2));
    await recorder.synced();
  }
  await log.enforceRetention(10_000, log.lastPosition, () => new Uint8Array(0));
  return { disk, base: log.base.position.nextOffset, end: log.lastPosition.nextOffset };
}

describe('a segment file outside the offset range of the log', () => {
  it('is deleted when the log is opened, if the file is empty and lies before the log start offset', async () => {
    const { disk, base, end } = await retainedLog();
    expect(base).toBeGreaterThan(0);
    await put(disk, '00000000000000000000.log', new Uint8Array(0));
    const log = await openLog(disk);
    expect(log.lastPosition.nextOffset).toBe(end);
    const entries = await log.readEntries(log.base.position, log.lastPosition);
    expect(entries.at(-1)!.end.nextOffset).toBe(end);
    const names = (await disk.list(DIRECTORY)).map(({ name }) => name);
    expect(names).toContain(`${String(base).padStart(20, '0')}.log`);
    expect(names).not.toContain('00000000000000000000.log');
  });

  it('makes the log fail to open with a corruption error if the file is below the log start offset and not empty', async () => {
    const { disk } = await retainedLog();
    await put(disk, '00000000000000000000.log', new Uint8Array(300));
    await expect(openLog(disk)).rejects.toThrow(LogDamage);
  });

  it('is reported as corruption if its base offset is beyond the end of the log, even if the file is empty', async () => {
    const { disk } = await retainedLog();
    await put(disk, '00000000000000009999.log', new Uint8Array(0));
    await expect(openLog(disk)).rejects.toThrow('is empty, and its name does not match');
  });
});
