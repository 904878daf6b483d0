// Goal: a deleted key stays deleted, whichever replica leads. Its tombstone is kept until no
// replica has an older value.
// Method: simulated brokers. Each test lets one replica keep or get the old value, while the others
// compact their logs.
import { expect, test } from 'vitest';
import { movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { acceptBackup } from '../../../src/host/files/from-backup.ts';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import { copyDirectory, removeDirectory } from '../../support/directory-copy.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';
import { DELETED, Table, TABLE_DIRECTORY, TABLE_WORLD } from '../../support/table.ts';

/** A replication throttle, in bytes per second, that allows only a few records per second. */
const SLOW = 1500;

test('a key stays deleted on a follower that was down during the deletion', async () => {
  await inWorld(TABLE_WORLD, async (world) => {
    const table = await Table.create(world, [1, 2, 3]);
    await table.write(DELETED, 'old');
    await world.cluster.stopBroker(3);
    await table.write(DELETED, null);
    await table.fill(10);
    await table.compact([1, 2]);
    expect(await table.valueOn(1)).toBeNull();
    await world.cluster.startBroker(3);
    await table.agree([1, 2, 3]);
    await table.lead(3);
    expect(await table.valueOn(3)).toBeNull();
    await table.compact([1, 2, 3]);
    for (const id of [1, 2, 3]) expect(await table.valueOn(id)).toBeUndefined();
  });
});

test('a key stays deleted on a learner that was down during the deletion', async () => {
  await inWorld(TABLE_WORLD, async (world) => {
    const { cluster, simulation } = world;
    const table = await Table.create(world, [1, 2]);
    await table.write(DELETED, 'old');
    await table.fill(20);
    for (const id of [1, 2]) await cluster.broker(id).limitCopies(SLOW);
    const moves = [{ topic: 'table', partition: 0, replicas: [1, 2, 3] }];
    await cluster.broker(1).ask(movePartitions, { moves, reason: 'test' });
    while ((await table.valueOn(3)) === undefined) await pause(simulation, 100);
    await cluster.stopBroker(3);
    await table.write(DELETED, null);
    await table.fill(10);
    await table.compact([1, 2]);
    expect(await table.valueOn(1)).toBeNull();
    for (const id of [1, 2]) await cluster.broker(id).limitCopies(undefined);
    await cluster.startBroker(3);
    await table.agree([1, 2, 3]);
    await table.lead(3);
    expect(await table.valueOn(3)).toBeNull();
  });
});

test('a deleted key does not reappear on a wiped replica that restarts after copying the old value but not the tombstone', async () => {
  await inWorld(TABLE_WORLD, async (world) => {
    const { cluster, simulation } = world;
    const table = await Table.create(world, [1, 2, 3]);
    await table.write(DELETED, 'old');
    await table.fill(20);
    await table.write(DELETED, null);
    await table.fill(20);
    await cluster.stopBroker(3);
    await removeDirectory({
      disk: simulation.disk('broker-3'),
      path: TABLE_DIRECTORY,
    });
    for (const id of [1, 2]) await cluster.broker(id).limitCopies(SLOW);
    await cluster.startBroker(3);
    while ((await table.valueOn(3)) === undefined) await pause(simulation, 100);
    expect(await table.valueOn(3)).toBe('old');
    await cluster.stopBroker(3);
    await table.compact([1, 2]);
    expect(await table.valueOn(1)).toBeNull();
    for (const id of [1, 2]) await cluster.broker(id).limitCopies(undefined);
    await cluster.startBroker(3);
    await table.agree([1, 2, 3]);
    await table.lead(3);
    expect(await table.valueOn(3)).toBeNull();
  });
});

test("a key stays deleted on a replica that fell behind the leader's log start and had to reset its log", async () => {
  await inWorld(TABLE_WORLD, async (world) => {
    const { cluster } = world;
    const table = await Table.create(world, [1, 2, 3], { policy: 'compact,delete' });
    await table.write(DELETED, 'old');
    await cluster.stopBroker(3);
    await table.fill(20);
    await table.write(DELETED, null);
    await cluster.broker(1).deleteRecords({ topic: 'table', partition: 0, beforeOffset: 15 });
    await cluster.startBroker(3);
    await table.agree([1, 2, 3]);
    expect(table.replica(3)!.raft.base.position.nextOffset).toBeGreaterThan(1);
    await table.compact([1, 2, 3]);
    await table.lead(3);
    for (const id of [1, 2, 3]) expect(await table.valueOn(id)).toBeUndefined();
  });
});

test('after two of three brokers are restored from backups, a new tombstone deletes its key on all three', async () => {
  await inWorld(TABLE_WORLD, async (world) => {
    const { cluster, simulation } = world;
    const table = await Table.create(world, [1, 2, 3]);
    await table.agree([1, 2, 3]);
    const dataOf = (id: number) => ({ disk: simulation.disk(hostOf(id)), path: DATA_DIRECTORY });
    const copies = [1, 2].map((id) => ({ ...dataOf(id), disk: dataOf(id).disk.clone('process') }));
    await table.fill(40);
    await table.agree([1, 2, 3]);
    await table.compact([3]);
    for (const id of [1, 2, 3]) await cluster.stopBroker(id);
    for (const [i, copy] of copies.entries()) {
      await removeDirectory(dataOf(i + 1));
      await copyDirectory(copy, dataOf(i + 1));
    }
    for (const id of [1, 2, 3]) await acceptBackup(dataOf(id).disk, DATA_DIRECTORY);
    for (const id of [1, 2]) await cluster.startBroker(id);
    await pause(simulation, 5000);
    await table.write(DELETED, 'old');
    await table.write(DELETED, null);
    // Broker 3 was not restored, so its producer state still covers the first 40 records. It does
    // not compact until the new log is committed at least that far, so write more than 40 records.
    await table.fill(60);
    await cluster.startBroker(3);
    await table.agree([1, 2, 3]);
    await table.compact([1, 2, 3]);
    for (const id of [1, 2, 3]) expect(await table.valueOn(id)).toBeUndefined();
  });
});

test('a deleted key does not reappear when a replica is repaired from another replica that still has the old value', async () => {
  await inWorld(TABLE_WORLD, async (world) => {
    const table = await Table.create(world, [1, 2, 3]);
    await table.write(DELETED, 'old');
    await table.fill(20);
    await table.write(DELETED, null);
    await table.fill(20);
    await table.agree([1, 2, 3]);
    await table.compact([3]);
    await table.damage(3);
    await table.repair(3);
    await table.compact([1, 2, 3]);
    for (const id of [1, 2, 3]) expect(await table.valueOn(id)).toBeUndefined();
  });
});
