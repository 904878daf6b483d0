// Goal: a log's checkpoint file, which caches state such as the producer state, survives a restart.
// It is deleted when the log is reset, and ignored if it is corrupt.
// Method: a log on a simulated disk goes through shutdowns and power failures, and each byte of its
// checkpoint is corrupted in turn.
import { describe, expect, test } from 'vitest';
import { offset } from '../../../src/model/ids.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { dumpLog } from '../../../src/storage/dump/dump-log-files.ts';
import { BOOTSTRAP, DIRECTORY, LogRig, openLog } from '../../support/log-rig.ts';

const PATH = `${DIRECTORY}/producer-state`;
/** An encoded producer state: format version 1, end offset 5, and no producers. */
const STATE = Uint8Array.of(0, 1, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0);

async function rigWithCheckpoint(): Promise<LogRig> {
  const rig = await new LogRig(new SimDisk()).open();
  rig.append(rig.maker.batches(5));
  await rig.log.storeCheckpoint(STATE);
  return rig;
}

describe('a checkpoint of a partition log', () => {
  test('survives a shutdown and a power failure, along with everything appended before it', async () => {
    const rig = await rigWithCheckpoint();
    expect(rig.log.syncedPosition.nextOffset).toBe(5);
    rig.disk.crash('power');
    const log = await openLog(rig.disk);
    expect(log.checkpoint).toEqual(STATE);
    expect(log.lastPosition.nextOffset).toBe(5);
    await log.close();
    expect((await openLog(rig.disk)).checkpoint).toEqual(STATE);
  });

  test('is deleted when the log is reset to a snapshot', async () => {
    const rig = await rigWithCheckpoint();
    const { base } = rig.log;
    rig.log.reset(base, offset(0), Uint8Array.of(1));
    await rig.log.close();
    const log = await openLog(rig.disk);
    expect(log.checkpoint).toBeUndefined();
    expect(log.baseState).toEqual(Uint8Array.of(1));
    expect(log.base.configuration).toEqual(BOOTSTRAP);
  });

  test('with any wrong byte is ignored, and the log is intact without it', async () => {
    const rig = await rigWithCheckpoint();
    await rig.log.close();
    const file = await rig.disk.open(PATH, 'write');
    const size = await file.size();
    for (let at = 0; at < size; at += 1) {
      const before = await file.read(at, 1);
      await file.write(at, [Uint8Array.of(before[0]! ^ 0x55)]);
      const log = await openLog(rig.disk);
      expect(log.checkpoint).toBeUndefined();
      expect(log.lastPosition.nextOffset).toBe(5);
      await log.close();
      await file.write(at, [before]);
    }
    expect((await openLog(rig.disk)).checkpoint).toEqual(STATE);
  });

  test('is shown by `log dump`', async () => {
    const rig = await rigWithCheckpoint();
    const lines: string[] = [];
    await dumpLog(rig.disk, PATH, { emit: (line) => lines.push(line.text) });
    expect(lines).toEqual([PATH, 'version 1 below offset 5 producers 0']);
  });
});
