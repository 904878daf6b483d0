// Goal: a reader never sees the records of an open transaction and never misses those of a
// committed one, not even briefly.
// Method: simulated brokers. The tests inspect a replica immediately after its Raft core has
// handled an input, before the resulting disk writes and messages are issued.
import { expect, test } from 'vitest';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import { readNow, type ReadBatches } from '../../../src/partition/reader.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { inWorld, leaderOf, pause } from '../../support/sim-broker.ts';
import { ScriptedProducer } from '../../support/transaction-world.ts';

const A = { topic: 'orders', partition: 0 };

test("a read at the moment the high watermark advances sees a transaction's records only after the transaction commits", () =>
  inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
    const broker = cluster.broker(1);
    const { topicId } = await broker.createTopic({ name: A.topic, placed: [[1, 2, 3]] });
    await pause(simulation, 200);
    const producer = await ScriptedProducer.start(broker, 'pay');
    const leader = (await leaderOf(broker, A.topic))!;
    const replica = cluster.replica(leader, partitionKey({ topicId, partition: 0 }))!;
    const reads: Promise<ReadBatches>[] = [];
    const step = replica.step.bind(replica);
    replica.step = (input) => {
      const before = replica.highWatermark;
      step(input);
      if (replica.highWatermark > before) reads.push(readNow(replica, { offset: 0, bytesMax: 1 }));
    };
    await producer.send(A, 'a1');
    await producer.end('commit');
    const counts = (await Promise.all(reads)).map(
      ({ batches }) => batches.flatMap((batch) => [...iterateRecords(batch)]).length,
    );
    expect(counts).toEqual([0, 1]);
  }));

test('a follower never advances its last stable offset past an open transaction, not even briefly', () =>
  inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
    const broker = cluster.broker(1);
    const { topicId } = await broker.createTopic({ name: A.topic, placed: [[1, 2, 3]] });
    await pause(simulation, 200);
    const producer = await ScriptedProducer.start(broker, 'pay');
    const follower = ((await leaderOf(broker, A.topic))! % 3) + 1;
    const replica = cluster.replica(follower, partitionKey({ topicId, partition: 0 }))!;
    const stable = new Set<number>();
    const step = replica.step.bind(replica);
    replica.step = (input) => {
      step(input);
      stable.add(replica.lastStableOffset);
    };
    await producer.send(A, 'a1');
    await pause(simulation, 1000);
    expect(replica.highWatermark).toBe(1);
    expect([...stable]).toEqual([0]);
  }));
