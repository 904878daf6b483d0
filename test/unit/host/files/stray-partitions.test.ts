// Goal: the cleanup of stray partitions never deletes files that might still be needed.
// Method: runs the startup check for stray partitions against directories on a simulated disk.
import { expect, it } from 'vitest';
import { StrayPartitions } from '../../../../src/host/files/stray-partitions.ts';
import { PartitionDirectories } from '../../../../src/host/files/partition-directories.ts';
import { uuid } from '../../../../src/model/ids.ts';
import type { PartitionId } from '../../../../src/model/topic-partition.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { writeWholeFile } from '../../../../src/storage/disk/checksummed-binary-file.ts';
import { SILENT } from '../../../support/log-entries.ts';

const UNKNOWN = { topicId: uuid('AAAAAAAAAAAAAAAAAAAABA'), partition: 0 };
const WANTED = { topicId: uuid('AAAAAAAAAAAAAAAAAAAABQ'), partition: 0 };

it("the stray partition cleanup keeps an unknown topic's directory if an assigned topic has the same name", async () => {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  const directories = new PartitionDirectories(disk, '/data');
  const { path: directory } = await directories.prepare('orders', UNKNOWN);
  await (await disk.open(`${directory}/0.log`, 'write')).close();
  const look = async () => {
    const modules = { disk, logger: SILENT, hasTakenPart: () => true };
    const leftovers = await StrayPartitions.open('/data', modules);
    const isKnown = ({ topicId }: PartitionId): boolean => topicId === WANTED.topicId;
    const { left } = await leftovers.find(isKnown, new Set(['orders-0']));
    expect(leftovers.spares(UNKNOWN)).toBe(true);
    return left;
  };
  expect(await look()).toEqual([]);
  // Both topics are named "orders", so this call renames the unknown topic's directory to make room
  // for the new one.
  await directories.prepare('orders', WANTED);
  expect(await look()).toEqual([]);
});

it('the cleanup of stray partitions keeps a directory whose partition.metadata file has no topic name', async () => {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  const modules = { disk, logger: SILENT, hasTakenPart: () => true };
  const leftovers = await StrayPartitions.open('/data', modules);
  await disk.makeDirectory('/data/orders-before-0');
  const text = `version: 0\ntopic_id: ${UNKNOWN.topicId}\n`;
  const bytes = new TextEncoder().encode(text);
  await writeWholeFile(disk, '/data/orders-before-0/partition.metadata', bytes);
  const { left, spared } = await leftovers.find(() => false, new Set());
  expect([left, spared.map(({ id }) => id)]).toEqual([[], [UNKNOWN]]);
});
