/** Counts what three simulated brokers do for each batch. Unlike times, counts are the same on every machine. */
import { promiseHooks } from 'node:v8';
import { hostOf } from '../../src/sim/sim-cluster.ts';
import { batchOf, inWorld, pause } from './sim-broker.ts';

export interface BatchLoad {
  readonly partitionCount: number;
  /**
   * The number of batches to produce per millisecond. They are spread over the partitions in
   * round-robin order.
   */
  readonly batchesPerMs: number;
  readonly durationMs: number;
}

/** Totals over all brokers. */
export interface BatchCosts {
  readonly messages: number;
  readonly pumps: number;
  readonly diskWrites: number;
  /** Includes the promises of the simulated disks and links. */
  readonly promises: number;
}

const TOPIC = 'many';

export function countBatchCosts(load: BatchLoad): Promise<BatchCosts> {
  const counts = { messages: 0, pumps: 0, diskWrites: 0, promises: 0 };
  const watcherOf = () => ({
    opened: () => undefined,
    drained: () => void (counts.pumps += 1),
    received: () => void (counts.messages += 1),
  });
  return inWorld({ brokers: 3, watcherOf }, async ({ simulation, cluster }) => {
    const { partitionCount, batchesPerMs, durationMs } = load;
    await cluster.broker(1).createTopic({ name: TOPIC, partitionCount, replicationFactor: 3 });
    await pause(simulation, 1000);
    const [topic] = await cluster.broker(1).describeTopics([TOPIC]);
    for (const id of cluster.ids) {
      simulation.disk(hostOf(id)).onOperation(({ operation, outcome }) => {
        if (operation.startsWith('write') && outcome === 'done') counts.diskWrites += 1;
      });
    }
    Object.assign(counts, { messages: 0, pumps: 0 });
    const stop = promiseHooks.onInit(() => void (counts.promises += 1));
    const receipts: Promise<unknown>[] = [];
    try {
      for (let ms = 0; ms < durationMs; ms += 1) {
        for (let n = 0; n < batchesPerMs; n += 1) {
          const { partition, leader } = topic!.partitions[receipts.length % partitionCount]!;
          const request = { topic: TOPIC, partition, records: batchOf('x'), timeoutMs: 5000 };
          const receipt = cluster.broker(leader!).produce({ ...request, acks: -1 });
          receipts.push(receipt);
        }
        await pause(simulation, 1);
      }
      await Promise.all(receipts);
    } finally {
      stop();
    }
    const each = (count: number): number => Math.round((100 * count) / receipts.length) / 100;
    return {
      messages: each(counts.messages),
      pumps: each(counts.pumps),
      diskWrites: each(counts.diskWrites),
      promises: each(counts.promises),
    };
  });
}
