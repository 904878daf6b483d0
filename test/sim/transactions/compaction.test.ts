// Goal: after compaction, every replica can still determine whether a transaction was committed or
// aborted.
//
// Method: simulated brokers compact their logs until transaction markers can be removed. Then a
// replica crashes, or a new replica starts with an empty log.
import { expect, test } from 'vitest';
import { movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { offset } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import type { Replica } from '../../../src/partition/replica.ts';
import { isTransactionMarker } from '../../../src/record/transaction-marker.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { inWorld, keyedBatchOf, pause, type World } from '../../support/sim-broker.ts';
import { ScriptedProducer, valuesIn } from '../../support/transaction-world.ts';

const A = { topic: 'table', partition: 0 };
const FIRST_BATCH_BYTE = 401;
const OPTIONS = {
  settings: { 'log.cleaner.backoff.ms': 1000, 'producer.id.expiration.ms': 5000 },
  virtualMsMax: 3_600_000,
};

async function begin(
  { cluster }: World,
  brokers: number[],
  segmentMs = 1000,
): Promise<(id: number) => Replica> {
  const { topicId } = await cluster.broker(1).createTopic({
    name: A.topic,
    placed: [brokers],
    configs: {
      'cleanup.policy': 'compact,delete',
      'retention.ms': '-1',
      'segment.ms': String(segmentMs),
      'min.cleanable.dirty.ratio': '0',
    },
  });
  return (id) => cluster.replica(id, partitionKey({ topicId, partition: 0 }))!;
}

/** Makes compaction run several times, by repeatedly producing a batch and then waiting. */
async function severalPasses({ simulation, cluster }: World): Promise<void> {
  for (let round = 0; round < 4; round += 1) {
    const records = keyedBatchOf(['z', 'z']);
    await cluster.broker(1).produce({ ...A, acks: -1, timeoutMs: 5000, records });
    await pause(simulation, 20_000);
  }
}

async function markersIn({ log, highWatermark }: Replica): Promise<number> {
  let count = 0;
  for (let at = log.logStartOffset; at < highWatermark; at = offset(at + 1)) {
    const batches = await log.readBatches(at, offset(at + 1), 1);
    count += batches.filter(isTransactionMarker).length;
  }
  return count;
}

test('a transaction that committed after the last producer state checkpoint is still treated as committed after a crash', () =>
  inWorld({ ...OPTIONS, brokers: 1 }, async (world) => {
    const { simulation, cluster } = world;
    const replica = await begin(world, [1]);
    const producer = await ScriptedProducer.start(cluster.broker(1), 'pay');
    await producer.send(A, 'a=1');
    await replica(1).producers!.storeCheckpoint(replica(1).commitIndex);
    await producer.end('commit');
    await severalPasses(world);
    cluster.kill(1);
    await cluster.startBroker(1);
    await pause(simulation, 3000);
    expect(await valuesIn(cluster.broker(1), A)).toEqual(['a=1', 'z']);
  }));

test("a new replica's last stable offset reaches the high watermark even if DeleteRecords ran during a transaction", () =>
  inWorld({ ...OPTIONS, brokers: 3 }, async (world) => {
    const { simulation, cluster } = world;
    const replica = await begin(world, [1]);
    const broker = cluster.broker(1);
    await severalPasses(world);
    const producer = await ScriptedProducer.start(broker, 'pay');
    const { baseOffset } = await producer.send(A, 'a=1');
    await broker.own.deleteRecords({ ...A, beforeOffset: baseOffset });
    await producer.end('commit');
    for (const value of ['a=2', 'a=3']) {
      await producer.send(A, value);
      await producer.end('commit');
    }
    await severalPasses(world);
    // Write a checkpoint, because that makes the producer state forget its expired transaction
    // markers.
    await replica(1).producers!.storeCheckpoint(replica(1).commitIndex);
    await severalPasses(world);
    expect(await markersIn(replica(1))).toBeLessThanOrEqual(1);
    await broker.ask(movePartitions, { moves: [{ ...A, replicas: [1, 2] }], reason: 'test' });
    await pause(simulation, 10_000);
    expect(replica(2).highWatermark).toBe(replica(1).highWatermark);
    expect(replica(2).lastStableOffset).toBe(replica(2).highWatermark);
  }));

test('a replica does not return aborted records after it repairs its log from a replica that still has them', () => {
  const settingsOf = (id: number) => (id === 1 ? {} : { 'log.cleaner.backoff.ms': 3_000_000 });
  return inWorld({ ...OPTIONS, brokers: 3, settingsOf }, async (world) => {
    const { simulation, cluster } = world;
    const replica = await begin(world, [1, 2, 3], 15_000);
    const producer = await ScriptedProducer.start(cluster.broker(1), 'pay');
    await cluster.stopBroker(3);
    await pause(simulation, 3000);
    await cluster.broker(1).produce({
      ...A,
      acks: -1,
      timeoutMs: 5000,
      records: keyedBatchOf(['k', 'first'], ['long', 'x'.repeat(1000)]),
    });
    await producer.send(A, 'a=aborted');
    await producer.end('abort');
    await severalPasses(world);
    // Broker 3 catches up from the compacted log, which no longer contains the aborted batch.
    await cluster.startBroker(3);
    await pause(simulation, 10_000);
    await cluster.stopBroker(3);
    await cluster.startBroker(3);
    await cluster.stopBroker(1);
    await pause(simulation, 5000);
    simulation.disk(hostOf(3)).corrupt('/data/table-0/00000000000000000000.log', FIRST_BATCH_BYTE);
    const request = { ...A, offset: 0, bytesMin: 1, bytesMax: 1 << 20, waitMsMax: 0 };
    expect(await cluster.broker(3).own.fetchKnown(request)).toBeUndefined();
    await pause(simulation, 5000);
    expect(replica(3).compaction.resets).toBeGreaterThan(0);
    const { batches } = (await cluster.broker(3).own.fetchKnown(request))!;
    const values = batches.flatMap((batch) =>
      [...iterateRecords(batch)].map(({ value }) => new TextDecoder().decode(value ?? undefined)),
    );
    expect(values).toContain('first');
    expect(values).not.toContain('a=aborted');
  });
});
