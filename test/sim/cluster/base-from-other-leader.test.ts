// Goal: a new replica knows whether each transaction committed or aborted, even if it gets its
// initial snapshot from one leader and its log entries from another.
// Method: simulated brokers whose logs are compacted to different degrees. The leader changes while
// the new replica is catching up under a replication throttle.
import { expect, test } from 'vitest';
import { listMoves, movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { Replica } from '../../../src/partition/replica.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { begin, HOUR_MS, SETTINGS, TOPIC, write } from '../../support/compacted-topic.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';
import { until } from '../../support/transaction-clients.ts';
import { ScriptedProducer, valuesIn } from '../../support/transaction-world.ts';

const PARTITION = { topic: TOPIC, partition: 0 };
const OPTIONS = {
  brokers: 4,
  settings: { ...SETTINGS, 'journal.bytes': 0, 'producer.id.expiration.ms': 5000 },
  limits: { host: { cleanEndsMs: 200 } },
  virtualMsMax: HOUR_MS,
};
const CONFIGS = {
  'cleanup.policy': 'compact,delete',
  'retention.ms': '-1',
  'segment.ms': '1000',
  'min.cleanable.dirty.ratio': '0',
};
const NEVER = { 'log.cleaner.backoff.ms': 1e9 };

/**
 * Writes `count` records with distinct keys. Each record is large enough to fill a segment, so
 * compaction neither changes nor merges these segments.
 */
async function fill(world: World, prefix: string, count: number): Promise<void> {
  for (let n = 0; n < count; n += 1) await write(world, { [prefix + n]: 'x'.repeat(3000) });
}

async function lead(world: World, replica: (id: number) => Replica, id: number): Promise<void> {
  await world.cluster.broker(id).transferLeadership(PARTITION, nodeId(id));
  await until(world, () => replica(id).isServing);
}

/**
 * Adds a replica on broker 4, and changes the leader while that replica is catching up. Broker 4
 * receives the snapshot from broker `baseFrom`, and then copies the records at a throttled rate
 * from broker `logFrom`.
 */
async function addReplica(
  world: World,
  replica: (id: number) => Replica,
  { baseFrom, logFrom }: { baseFrom: number; logFrom: number },
): Promise<void> {
  const { cluster } = world;
  await lead(world, replica, baseFrom);
  for (const id of [1, 2, 3]) await cluster.broker(id).limitCopies(6000);
  const moves = [{ ...PARTITION, replicas: [1, 2, 3, 4] }];
  await cluster.broker(1).ask(movePartitions, { moves, reason: 'test' });
  await until(world, () => (replica(4) as Replica | undefined)?.log.logStartOffset === 3);
  await lead(world, replica, logFrom);
}

async function leadWithNewReplica(world: World, replica: (id: number) => Replica): Promise<void> {
  await until(world, async () => (await world.cluster.broker(1).ask(listMoves, {})).length === 0);
  await lead(world, replica, 4);
}

test.each([
  { when: 'before it compacts', compacts: false },
  { when: 'after it has compacted', compacts: true },
  { when: 'after a crash during the copy', compacts: true, crashes: true },
  { when: 'after it has lost its checkpoint', compacts: true, crashes: true, losesFile: true },
])(
  'a new replica hides aborted records even if the leader changed while it was copying the log (checked $when)',
  ({ compacts, crashes, losesFile }) => {
    const settingsOf = (id: number) => (id === 2 || (id === 4 && !compacts) ? NEVER : {});
    const settings = { ...OPTIONS.settings, 'producer.id.expiration.ms': HOUR_MS };
    return inWorld({ ...OPTIONS, settings, settingsOf }, async (world) => {
      const { cluster, simulation } = world;
      const replica = await begin(world, [1, 2, 3], CONFIGS);
      const producer = await ScriptedProducer.start(cluster.broker(1), 'pay');
      await cluster.stopBroker(3);
      await pause(simulation, 3000);
      await fill(world, 'before', 10);
      await producer.send(PARTITION, 'balance=committed');
      await producer.end('commit');
      const aborted = await producer.send(PARTITION, 'balance=aborted');
      await producer.end('abort');
      await fill(world, 'after', 10);
      await pause(simulation, 3000);
      // Broker 3 was down during the aborted transaction. It catches up from a log that is already
      // compacted, so its producer state has no record of the abort.
      await cluster.startBroker(3);
      await pause(simulation, 3000);
      await cluster.broker(1).deleteRecords({ ...PARTITION, beforeOffset: 3 });
      await addReplica(world, replica, { baseFrom: 3, logFrom: 2 });
      if (crashes) {
        await until(world, () => replica(4).log.syncedPosition.nextOffset > aborted.baseOffset);
        cluster.kill(4);
        const disk = simulation.disk(hostOf(4));
        if (losesFile) await disk.remove('/data/table-0/producer-state').catch(() => undefined);
        await cluster.startBroker(4);
      }
      await leadWithNewReplica(world, replica);
      await pause(simulation, 3000);
      const values = await valuesIn(cluster.broker(4), PARTITION);
      expect(values.filter((value) => value.startsWith('balance'))).toEqual(['balance=committed']);
    });
  },
);

test("compaction keeps a transaction's commit marker on all replicas while any replica's log starts in the middle of that transaction", () =>
  inWorld(OPTIONS, async (world) => {
    const { cluster, simulation } = world;
    const replica = await begin(world, [1, 2, 3], CONFIGS);
    const producer = await ScriptedProducer.start(cluster.broker(1), 'pay');
    await fill(world, 'before', 10);
    await cluster.stopBroker(3);
    await pause(simulation, 3000);
    await producer.send(PARTITION, 'a=1');
    await cluster.broker(1).deleteRecords({ ...PARTITION, beforeOffset: 3 });
    await producer.end('commit');
    await fill(world, 'after', 2);
    // Broker 3 missed the `deleteRecords` call, and applies it only after this restart. The
    // transaction has committed by then. So the producer state snapshot that broker 3 stores at its
    // new log start does not list the transaction as open.
    await cluster.startBroker(3);
    for (let round = 0; round < 4; round += 1) {
      await pause(simulation, 4000);
      await write(world, { other: 'x' });
    }
    await addReplica(world, replica, { baseFrom: 1, logFrom: 3 });
    await leadWithNewReplica(world, replica);
    expect(replica(4).lastStableOffset).toBe(replica(4).highWatermark);
  }));
