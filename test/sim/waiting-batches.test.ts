// Goal: batches that wait for a full shard stay within a bound and their time-out, and reach only the topic that they were sent to.
// Method: whole brokers in virtual time, whose shards check no batch until the test lets them.
import { afterEach, expect, test, vi } from 'vitest';
import { PartitionService } from '../../src/broker/replicas/partition-service.ts';
import { ProduceTurns } from '../../src/broker/shards/produce-turns.ts';
import { batchOf, inWorld, pause, readAll } from '../support/sim-broker.ts';

const TP = { topic: 'orders', partition: 0, timeoutMs: 30_000 };

afterEach(() => vi.restoreAllMocks());

function holdBatches() {
  const waiting: (() => void)[] = [];
  const run = vi
    .spyOn(ProduceTurns.prototype, 'run')
    .mockImplementation((produce) => new Promise((go) => waiting.push(() => go(produce()))));
  const release = (): void => {
    run.mockRestore();
    for (const go of waiting) go();
  };
  return { waiting, release };
}

test.each([false, true])('a new topic gets no batch of a deleted one (trace: %s)', (trace) =>
  inWorld({ brokers: 1, settings: { threads: 2 } }, async ({ cluster, simulation }) => {
    const broker = cluster.broker(1);
    const create = async (): Promise<void> => {
      await broker.createTopic({ name: TP.topic, partitionCount: 2, replicationFactor: 1 });
      await pause(simulation, 500);
    };
    await create();
    // Only a new partition in the same shard could get the batch, and the id of the topic decides on that.
    for (let round = 0; round < 6; round += 1) {
      const { release } = holdBatches();
      const outcome = broker
        .produce({ ...TP, acks: -1, trace, records: batchOf('old') })
        .catch((error: unknown) => error);
      await pause(simulation, 100);
      await broker.deleteTopic(TP.topic);
      await create();
      release();
      expect(await outcome).toMatchObject({ errorName: 'NOT_LEADER_OR_FOLLOWER' });
      expect(await readAll(broker, TP.topic, 0)).toEqual([]);
    }
  }),
);

test('forwarded batches with acks 0 do not pile up without a bound', () =>
  inWorld({ brokers: 3, settings: { threads: 2 } }, async ({ cluster, simulation }) => {
    await cluster.broker(1).createTopic({ name: TP.topic, placed: [[1]] });
    await pause(simulation, 1000);
    const records = batchOf('x'.repeat(1_000_000));
    const { waiting, release } = holdBatches();
    const send = async (): Promise<void> => {
      await cluster.broker(2).produce({ ...TP, acks: 0, records });
      await pause(simulation, 100);
    };
    for (let sent = 0; sent < 72; sent += 1) await send();
    expect(waiting).toHaveLength(68);
    // They fail, which frees their room as well.
    await cluster.broker(1).deleteTopic(TP.topic);
    await cluster.broker(1).createTopic({ name: TP.topic, placed: [[1]] });
    await pause(simulation, 1000);
    release();
    await pause(simulation, 100);
    await send();
    await pause(simulation, 1000);
    expect(await readAll(cluster.broker(1), TP.topic, 0)).toHaveLength(1);
  }));

test.each([
  { acks: -1, timeoutMs: 2000, waitMs: 2500, isWritten: false },
  { acks: 1, timeoutMs: 2000, waitMs: 2500, isWritten: false },
  { acks: -1, timeoutMs: 2000, waitMs: 1500, isWritten: true },
  { acks: 1, timeoutMs: 0, waitMs: 200, isWritten: true },
  { acks: 0, timeoutMs: 2000, waitMs: 2500, isWritten: true },
] as const)('a batch is dropped only if its producer waits no more: %o', (one) =>
  inWorld({ brokers: 3, settings: { threads: 2 } }, async ({ cluster, simulation }) => {
    const { acks, timeoutMs, waitMs, isWritten } = one;
    await cluster.broker(1).createTopic({ name: TP.topic, placed: [[1, 2, 3]] });
    await pause(simulation, 1000);
    const { release } = holdBatches();
    const outcome = cluster
      .broker(2)
      .produce({ ...TP, acks, timeoutMs, records: batchOf('late') })
      .catch((error: unknown) => error);
    await pause(simulation, waitMs);
    release();
    await pause(simulation, 1000);
    expect(await readAll(cluster.broker(1), TP.topic, 0)).toHaveLength(isWritten ? 1 : 0);
    if (!isWritten) expect(await outcome).toMatchObject({ errorName: 'REQUEST_TIMED_OUT' });
  }),
);

test('a batch that has waited has only the rest of its time for the commit', () =>
  inWorld({ brokers: 1, settings: { threads: 2 } }, async ({ cluster, simulation }) => {
    await cluster.broker(1).createTopic({ name: TP.topic, placed: [[1]] });
    await pause(simulation, 1000);
    const produce = vi.spyOn(PartitionService.prototype, 'produce');
    const { release } = holdBatches();
    const receipt = cluster.broker(1).produce({ ...TP, acks: -1, records: batchOf('late') });
    await pause(simulation, 20_000);
    release();
    await receipt;
    expect(produce.mock.lastCall![2].timeoutMs / 1000).toBeCloseTo(10, 0);
  }));
