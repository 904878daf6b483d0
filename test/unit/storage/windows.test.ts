// Goal: a log works on Windows, where open files cannot be deleted or replaced, even while the log
// is being read or compacted.
// Method: a simulated disk that enforces these restrictions and has slow reads.
import { describe, expect, it } from 'vitest';
import { offset } from '../../../src/model/ids.ts';
import { ORIGIN, position } from '../../../src/model/log-position.ts';
import type { DiskFile, OpenMode } from '../../../src/platform/disk.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { writeWholeFile } from '../../../src/storage/disk/checksummed-binary-file.ts';
import { DIRECTORY, FAKE_CLOCK, LogRig, SMALL, turnsOfTimers } from '../../support/log-rig.ts';

class SlowReadDisk extends SimDisk {
  override async open(path: string, mode: OpenMode): Promise<DiskFile> {
    const file = await super.open(path, mode);
    const read = file.read.bind(file);
    file.read = (at, length) => turnsOfTimers(3).then(() => read(at, length));
    return file;
  }
}

async function filledLog({ segmentBytes = 1200, valueBytes = 100 } = {}) {
  const disk = new SlowReadDisk();
  disk.windows = { retryClock: FAKE_CLOCK };
  const rig = await new LogRig(disk).open();
  await rig.log.close();
  await rig.reopen({ tailCacheBytes: 0, settings: { ...SMALL, segmentBytes } });
  for (let n = 0; n < 30; n += 1) {
    rig.append(rig.maker.batches(1, { records: 1, valueBytes }));
    await rig.recorder.synced();
  }
  return { disk, rig };
}

function readAll({ log }: LogRig): Promise<unknown> {
  return Promise.allSettled([Promise.resolve(log.readEntries(ORIGIN, log.lastPosition))]);
}

function reset(rig: LogRig): void {
  const base = { ...rig.baseAt(rig.log.lastPosition), position: position(offset(100), 0) };
  rig.reset(base, offset(100), new Uint8Array(0));
}

async function expectWritable(rig: LogRig): Promise<void> {
  rig.append(rig.maker.batches(2));
  await rig.recorder.synced();
  expect(rig.recorder.failures).toEqual([]);
  const { base, entries } = rig.now;
  expect(await rig.log.readEntries(base.position, rig.log.lastPosition)).toEqual(entries);
}

describe("a simulated disk with Windows' rules", () => {
  async function withOpenFile() {
    const disk = new SimDisk();
    disk.windows = {};
    await disk.makeDirectory('/a');
    await writeWholeFile(disk, '/a/closed', new Uint8Array(1));
    return { disk, file: await disk.open('/a/open', 'write') };
  }

  it.each<[string, (disk: SimDisk) => Promise<void>]>([
    ['deleting an open file', (disk) => disk.remove('/a/open')],
    ['replacing an open file', (disk) => disk.rename('/a/closed', '/a/open')],
    ['renaming the directory of an open file', (disk) => disk.rename('/a', '/b')],
  ])(
    'rejects an operation that affects an open file (here %s) until the file is closed',
    async (_, change) => {
      const { disk, file } = await withOpenFile();
      await expect(change(disk)).rejects.toThrow('is in use');
      disk.windows = { retryClock: FAKE_CLOCK };
      await expect(change(disk)).rejects.toThrow('is in use');
      await Promise.all([change(disk), turnsOfTimers(5).then(() => file.close())]);
    },
  );

  it('allows renaming an open file, but not renaming a directory over an existing one', async () => {
    const { disk, file } = await withOpenFile();
    await disk.rename('/a/open', '/a/closed');
    await file.close();
    await disk.makeDirectory('/b');
    await expect(disk.rename('/a', '/b')).rejects.toThrow('is a directory');
  });
});

describe('on Windows, a log', () => {
  it('can be reset after it has been read, and stays writable', async () => {
    const { rig } = await filledLog();
    await readAll(rig);
    reset(rig);
    await expectWritable(rig);
  });

  it.each<[string, (rig: LogRig) => void]>([
    ['reset', reset],
    ['truncated', (rig) => rig.truncate(rig.boundaries[1]!)],
  ])('stays writable if it is %s while a read is in progress', async (_, change) => {
    const { rig } = await filledLog();
    const reading = readAll(rig);
    await turnsOfTimers(1);
    change(rig);
    await expectWritable(rig);
    await reading;
  });

  it('can be reset while compaction has a temporary copy of a segment open, and the copy is removed', async () => {
    const { disk, rig } = await filledLog({ segmentBytes: 1 << 23, valueBytes: 100_000 });
    const { rewriter, lastPosition } = rig.log;
    const hasCopy = () => disk.describe().some((line) => line.includes('.log.new'));
    await rewriter.closeOpen();
    let [batches, wasReset] = [0, false];
    await rewriter.rewrite(
      rewriter.next(ORIGIN, lastPosition)!,
      (batch) => (batches++ === 0 ? undefined : batch),
      async () => {
        if (wasReset || !hasCopy()) return true;
        wasReset = true;
        reset(rig);
        await expectWritable(rig);
        return true;
      },
    );
    expect({ wasReset, hasCopy: hasCopy() }).toEqual({ wasReset: true, hasCopy: false });
  });

  it('leaves no file open if it is closed during a read, so its directory can be deleted', async () => {
    const { disk, rig } = await filledLog();
    const reading = readAll(rig);
    await turnsOfTimers(1);
    await rig.log.close();
    await reading;
    await expect(disk.rename(DIRECTORY, `${DIRECTORY}.deleted`)).resolves.toBeUndefined();
  });
});
