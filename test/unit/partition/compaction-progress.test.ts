// Goal: if a replica receives uncompacted records for a range that it had already compacted, it
// stops reporting that range as compacted, even after a restart.
// Method: a log on a simulated disk that is temporarily full.
import { expect, it } from 'vitest';
import { offset } from '../../../src/model/ids.ts';
import { CompactionProgress } from '../../../src/partition/compaction-progress.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { DIRECTORY, LogRig } from '../../support/log-rig.ts';

const COMPACTED = {
  passedTo: offset(20),
  cleanEnd: offset(20),
  lastPassMs: 1,
  lastDeletion: -1,
  horizonMs: 0,
};

it("an attempt to rewind a log's compaction progress can be retried after it fails on a full disk", async () => {
  const rig = await new LogRig(new SimDisk({ seed: 3 })).open();
  rig.append(rig.maker.batches(20, { records: 1 }));
  await rig.recorder.synced();
  await rig.log.rewriter.setCompacted(COMPACTED);
  const progress = new CompactionProgress();
  const setBack = (): Promise<void> => progress.setBack(rig.log.rewriter, offset(5));
  rig.disk.failNext('write', `${DIRECTORY}/compacted`, 'no-space');
  await expect(setBack()).rejects.toThrow();
  await setBack();
  await rig.log.close();
  await rig.reopen();
  expect(rig.log.rewriter.compacted).toMatchObject({ passedTo: 5, cleanEnd: 5 });
});

it("a log's compaction progress does not advance if the new value cannot be written to disk", async () => {
  const rig = await new LogRig(new SimDisk({ seed: 3 })).open();
  rig.disk.failNext('write', `${DIRECTORY}/compacted`, 'no-space');
  await expect(rig.log.rewriter.setCompacted(COMPACTED)).rejects.toThrow();
  expect(rig.log.rewriter.compacted.passedTo).toBe(0);
});
