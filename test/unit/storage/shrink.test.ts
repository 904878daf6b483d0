// Goal: a crash while a trim frees space loses no remaining record, and the log still knows that it
// was trimmed. Method: copy the disk at every operation, as a crash would leave it, and reopen it.
import { expect, test } from 'vitest';
import { offset } from '../../../src/model/ids.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { SETTINGS } from '../../support/log-entries.ts';
import { LogRig, openLog } from '../../support/log-rig.ts';

const COUNT = 22;
const settings = { ...SETTINGS, segmentBytes: 1 << 30 };

test.each([20, COUNT])('a trim before offset %i survives a crash at any point', async (before) => {
  const rig = await new LogRig(new SimDisk({ seed: 7 })).open();
  const { log, disk } = rig;
  log.configure(settings);
  for (let n = 0; n < COUNT; n += 1) {
    rig.append(rig.maker.batches(1, { valueBytes: 300_000 }));
    await rig.recorder.synced();
  }
  const end = log.lastPosition;
  const read = async (from: typeof log) =>
    (await from.readBatches(offset(before), end.nextOffset, 1 << 30)).map(({ length }) => length);
  const kept = await read(log);
  const images: SimDisk[] = [];
  disk.onOperation(() => void images.push(disk.clone('power', { seed: images.length })));
  await log.deleteBefore(offset(before), end, () => log.baseState);
  await log.shrinkFirstSegment(0, end, () => log.baseState);
  expect(log.sizeBytes).toBeLessThan(1_000_000);
  const starts = new Set<number>();
  for (const image of [...images, disk.clone('power')]) {
    const again = await openLog(image, { settings });
    starts.add(again.logStartOffset);
    expect([again.lastPosition, again.isTrimmed]).toEqual([end, again.logStartOffset > 0]);
    expect(await read(again)).toEqual(kept);
  }
  expect([...starts]).toEqual([0, before]);
});
