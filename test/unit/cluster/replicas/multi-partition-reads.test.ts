// Goal: a fetch from several partitions notices a change in any of them, even if the change happens
// during a disk read.
// Method: two single-replica partitions in virtual time. The test decides when each read of the
// second partition completes.
import { describe, expect, test } from 'vitest';
import type {
  PartitionRead,
  ReaderRights,
  ReadOutcome,
} from '../../../../src/cluster/local-broker.ts';
import {
  isResult,
  readPartitions,
  MultiPartitionReads,
} from '../../../../src/cluster/replicas/multi-partition-reads.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { baseOffsetAt } from '../../../../src/record/batch-header.ts';
import type { Log } from '../../../../src/storage/log.ts';
import { singleReplica, type SingleReplica } from '../../../support/single-replica.ts';
import { batchOf } from '../../../support/sim-broker.ts';
import { simulatedWorld } from '../../../support/worlds.ts';

/** The fetch's min_bytes. One single-record batch is not enough to reach it, but two are. */
const BYTES_MIN = 100;
const WAIT_MS = 5000;
const BATCH_BYTES = batchOf('value 0').length;

interface Rig {
  /** The first partition in the fetch request. It starts out empty. */
  readonly empty: SingleReplica;
  /** A partition whose record is still being read from disk. */
  readonly cold: SingleReplica;
  readonly ended: { outcomes?: readonly ReadOutcome[] };
  readonly finishRead: () => Promise<void>;
}

/**
 * Starts a fetch of two partitions that together hold less than its min_bytes. When this function
 * returns, the fetch has read the first partition, and its disk read of the second is still
 * pending.
 */
async function rigInRead(): Promise<Rig> {
  const world = simulatedWorld();
  const { simulation, clock } = world;
  const replicas = [await singleReplica({}, world), await singleReplica({}, world)] as const;
  const [empty, cold] = replicas;
  void cold.append(1);
  await cold.sync();
  const reads: (() => void)[] = [];
  const log: Log = cold.log;
  const readBatches = log.readBatches.bind(log);
  log.readBatches = (...wanted) => {
    const batches = readBatches(...wanted);
    return new Promise((resolve) => reads.push(() => resolve(batches)));
  };
  const partitionRead = (partition: number): PartitionRead => ({
    topic: 'orders',
    partition,
    offset: 0,
    bytesMax: 1000,
  });
  const request = {
    partitions: [partitionRead(0), partitionRead(1)],
    bytesMin: BYTES_MIN,
    bytesMax: 1000,
    waitMsMax: WAIT_MS,
    first: 0,
    signal: new AbortController().signal,
  };
  const ended: Rig['ended'] = {};
  const replicaOf = ({ partition }: PartitionRead) => replicas[partition]!.replica;
  void readPartitions(request, { replicaOf, clock }).then(
    (outcomes) => (ended.outcomes = outcomes),
  );
  await simulation.runFor(0);
  expect(reads).toHaveLength(1);
  const finishRead = (): Promise<void> => {
    reads.shift()?.();
    return simulation.runFor(1);
  };
  return { empty, cold, ended, finishRead };
}

describe('while a partition is being read from disk', () => {
  test('records that are committed during the read are included in the fetch response', async () => {
    const { cold, ended, finishRead } = await rigInRead();
    void cold.append(1);
    await cold.sync();
    await finishRead();
    // The new record makes the fetch read the partition a second time. Complete that read too.
    await finishRead();
    const batches = ended.outcomes?.filter(isResult).flatMap((outcome) => outcome.batches);
    expect(batches?.map((batch) => baseOffsetAt(batch))).toEqual([0, 1]);
  });

  test('records that are committed in another partition of the same fetch are included in the response', async () => {
    const { empty, ended, finishRead } = await rigInRead();
    void empty.append(1);
    await empty.sync();
    await finishRead();
    const outcomes = ended.outcomes?.filter(isResult) ?? [];
    expect(outcomes.flatMap(({ batches }) => batches.map(baseOffsetAt))).toEqual([0, 0]);
  });

  test('a failure of the replica is reported in the fetch response as KAFKA_STORAGE_ERROR', async () => {
    const { empty, ended, finishRead } = await rigInRead();
    empty.replica.fail('a test');
    await finishRead();
    expect(ended.outcomes?.[0]).toMatchObject({ errorName: 'KAFKA_STORAGE_ERROR' });
  });
});

describe('a fetch with size limits', () => {
  /** Each partition gets the given number of single-record batches, all of the same size. */
  async function play(
    counts: readonly number[],
    limits: { of: number; inAll?: number; min: number },
  ) {
    const world = simulatedWorld();
    const rigs: SingleReplica[] = [];
    const readFrom: number[] = [];
    for (const [partition, count] of counts.entries()) {
      const rig = await singleReplica({}, world);
      const readBatches = rig.log.readBatches.bind(rig.log);
      rig.log.readBatches = (...wanted) => {
        readFrom.push(partition);
        return readBatches(...wanted);
      };
      for (let n = 0; n < count; n += 1) void rig.append(1);
      await rig.sync();
      rigs.push(rig);
    }
    const startMs = world.clock.monotonic();
    const { of: bytesMax, inAll = 1 << 20, min: bytesMin } = limits;
    let afterMs: number | undefined;
    let given: number[] = [];
    const request = {
      partitions: counts.map((_, partition) => ({
        topic: 'orders',
        partition,
        offset: 0,
        bytesMax,
      })),
      bytesMin,
      bytesMax: inAll,
      waitMsMax: WAIT_MS,
      first: 0,
      signal: new AbortController().signal,
    };
    const replicaOf = ({ partition }: PartitionRead) => rigs[partition]!.replica;
    void readPartitions(request, { replicaOf, clock: world.clock }).then((outcomes) => {
      afterMs = world.clock.monotonic() - startMs;
      given = outcomes.filter(isResult).map(({ batches }) => batches.length);
    });
    await world.simulation.runFor(WAIT_MS + 1);
    return { hasWaited: afterMs! > 0, given, readFrom };
  }

  test('returns fewer than min_bytes without waiting if the next batch of its only partition would exceed partition_max_bytes', async () => {
    // One batch is less than min_bytes (`min`), but two batches would exceed partition_max_bytes
    // (`of`).
    const limits = { of: 1.5 * BATCH_BYTES, min: 1.4 * BATCH_BYTES };
    expect(await play([3], limits)).toMatchObject({ hasWaited: false, given: [1] });
    expect(await play([1], limits)).toMatchObject({ hasWaited: true, given: [1] });
    expect(await play([3], { of: 1, min: 10 * BATCH_BYTES })).toMatchObject({
      hasWaited: false,
      given: [1],
    });
  });

  test('does not read further partitions once the response has reached max_bytes', async () => {
    const limits = { of: 2 * BATCH_BYTES, inAll: 1.5 * BATCH_BYTES, min: 1 };
    const { given, readFrom } = await play([0, 3, 3, 3, 3], limits);
    expect(given).toEqual([0, 1, 0, 0, 0]);
    // Partition 2 is read, but its batch no longer fits into the response. So partitions 3 and 4
    // are not read at all.
    expect(readFrom).toEqual([1, 2]);
  });

  test('does not wait for min_bytes if it has already hit partition_max_bytes or max_bytes and more records are available', async () => {
    const limits = { of: 2 * BATCH_BYTES, min: 10 * BATCH_BYTES };
    expect(await play([1, 5], limits)).toMatchObject({ hasWaited: false, given: [1, 2] });
    expect(await play([1, 2], limits)).toMatchObject({ hasWaited: true, given: [1, 2] });
    const inAll = 1.5 * BATCH_BYTES;
    expect(await play([1, 1], { ...limits, inAll })).toMatchObject({
      hasWaited: false,
      given: [1, 0],
    });
    expect(await play([1, 0], { ...limits, inAll })).toMatchObject({
      hasWaited: true,
      given: [1, 0],
    });
  });
});

test('a reader that follows several partitions rechecks only those that have changed since its last read', async () => {
  const rigs = [await singleReplica(), await singleReplica()] as const;
  const looks: number[] = [];
  const replicaOf = ({ partition }: PartitionRead) => {
    looks.push(partition);
    return rigs[partition]!.replica;
  };
  const reader = new MultiPartitionReads({ replicaOf, clock: rigs[0].clock });
  const followed = [0, 1].map((partition) =>
    reader.follow({ topic: 'orders', partition, offset: 0, bytesMax: 1000 }),
  );
  const limits = { bytesMin: 1, bytesMax: 1000, waitMsMax: 0 };
  const read = async (): Promise<number[]> => {
    const found = await reader.read({ ...limits, signal: new AbortController().signal });
    expect(found.map(({ read: { partition } }) => partition)).toEqual(looks);
    return looks.splice(0);
  };
  expect(await read()).toEqual([0, 1]);
  expect(await read()).toEqual([]);
  void rigs[1].append(1);
  await rigs[1].sync();
  expect(await read()).toEqual([1]);
  // The reader keeps no reference to records that it has returned.
  expect(followed.filter(({ outcome }) => isResult(outcome))).toEqual([]);
  reader.stop();
  expect(rigs.map(({ replica }) => replica.waiters.queueLength.length)).toEqual([0, 0]);
});

describe('polls at the same offset', () => {
  /** The partition starts out empty. Its reads stay in progress until `finish`. */
  async function rigWithSlowReads() {
    const { log: memoryLog, replica, clock, simulation, append, sync } = await singleReplica();
    const log: Log = memoryLog;
    const reads: (() => void)[] = [];
    const readBatches = log.readBatches.bind(log);
    log.readBatches = (...wanted) => {
      const batches = readBatches(...wanted);
      return new Promise((resolve) => reads.push(() => resolve(batches)));
    };
    const polls: Promise<readonly ReadOutcome[]>[] = [];
    const poll = (read: Partial<PartitionRead> = {}, rights?: ReaderRights): Promise<void> => {
      const request = {
        partitions: [{ topic: 'orders', partition: 0, offset: 0, bytesMax: 1000, ...read }],
        bytesMin: 1,
        bytesMax: 1000,
        waitMsMax: WAIT_MS,
        first: 0,
        signal: new AbortController().signal,
      };
      polls.push(readPartitions(request, { replicaOf: () => replica, clock, rights }));
      return simulation.runFor(0);
    };
    const commit = (batches: number): Promise<void> => {
      for (let n = 0; n < batches; n += 1) void append(1);
      return sync();
    };
    const finish = async () => {
      for (const end of reads) end();
      const results = (await Promise.all(polls))
        .flat()
        .map((one) => (isResult(one) ? one.batches.map((batch) => baseOffsetAt(batch)) : one));
      return { reads: reads.length, results };
    };
    return { poll, commit, finish };
  }

  test('share one log read when they wake together, but not after it has ended', async () => {
    const { poll, commit, finish } = await rigWithSlowReads();
    for (let n = 0; n < 3; n += 1) await poll();
    await commit(1);
    expect(await finish()).toEqual({ reads: 1, results: [[0], [0], [0]] });
    await poll();
    expect(await finish()).toMatchObject({ reads: 2 });
  });

  test.each<[Partial<PartitionRead>, number[]]>([
    [{ readUncommitted: true }, [0, 1]],
    [{ takesMarkers: true }, [0, 1]],
    [{ bytesMax: BATCH_BYTES }, [0]],
    [{ offset: 1 }, [1]],
  ])('do not share their read with a poll that has %o', async (read, offsets) => {
    const { poll, commit, finish } = await rigWithSlowReads();
    await commit(2);
    await poll();
    await poll(read);
    expect(await finish()).toEqual({ reads: 2, results: [[0, 1], offsets] });
  });

  test('do not share a read that began before the latest commit', async () => {
    const { poll, commit, finish } = await rigWithSlowReads();
    await commit(1);
    await poll();
    await commit(1);
    await poll();
    expect(await finish()).toEqual({ reads: 2, results: [[0], [0, 1]] });
  });

  test('get no records if their permission is revoked during or before the read', async () => {
    const { poll, commit, finish } = await rigWithSlowReads();
    const denied = new BrokerError('TOPIC_AUTHORIZATION_FAILED');
    const rights = {
      version: 0,
      allows: () => true,
      check: (): void => {
        if (rights.version > 0) throw denied;
      },
    };
    await commit(1);
    await poll({}, rights);
    await poll();
    rights.version += 1;
    await poll({}, rights);
    expect(await finish()).toEqual({ reads: 1, results: [denied, [0], denied] });
  });
});
