// Goal: a transaction coordinator or partition leader whose state might be out of date gives no
// final response until it has confirmed that state.
// Method: simulated brokers with cut or stalled links. Each test is one script in virtual time.
import { expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { errorOf } from '../../support/group-member.ts';
import { A, onStage } from '../../support/transaction-stage.ts';

test('an isolated transaction coordinator returns a retriable error, not a fencing error, for a producer epoch that is newer than any it has seen', () =>
  onStage({}, async (stage) => {
    const producer = await stage.producer();
    for (const other of ['broker-2', 'broker-3']) {
      stage.simulation.network.partition('broker-1', other);
    }
    // Use an epoch that broker 1 has never seen. Broker 1 is isolated, so it cannot rule out that a
    // new coordinator has assigned this epoch.
    const producerEpoch = producer.identity.producerEpoch + 1;
    const request = { kind: 'add', ...producer.named, producerEpoch, partitions: [A] } as const;
    const error = await errorOf(stage.cluster.broker(1).own.transaction(request));
    expect(['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE']).toContain(error);
  }));

test('a duplicate request to write a transaction marker is acknowledged only after the original marker is committed', () =>
  onStage({}, async (stage) => {
    const { simulation, cluster } = stage;
    const producer = await stage.producer();
    await producer.send(A, 'a');
    const request = {
      kind: 'mark',
      partition: await stage.located(A),
      marker: {
        ...producer.identity,
        outcome: 'commit',
        transactionNumber: 1,
        coordinatorEpoch: 1,
      },
    } as const;
    const leader = await stage.replica(A, 2);
    for (const other of ['broker-1', 'broker-3']) simulation.network.stall('broker-2', other, 200);
    const first = cluster.broker(2).transaction(request);
    await stage.pause(20);
    expect(leader.highWatermark).toBe(1);
    await cluster.broker(2).transaction(request);
    expect(leader.highWatermark).toBe(2);
    await first;
  }));

test('a coordinator writes the transaction marker to a newly created topic even if that topic is not in its metadata yet', () =>
  onStage({}, async (stage) => {
    const { simulation, cluster } = stage;
    const fresh = { topic: 'fresh', partition: 0 };
    const controller = { topic: METADATA_TOPIC, partition: 0 };
    await stage.insist(() => stage.broker.transferLeadership(controller, nodeId(3)));
    await stage.pause(1000);
    const producer = await stage.producer();
    producer.broker = cluster.broker(2);
    simulation.network.stall('broker-3', 'broker-1', 400);
    await producer.broker.createTopic({ name: fresh.topic, placed: [[2]] });
    await producer.send(fresh, 'a');
    expect(
      cluster
        .broker(1)
        .own.topicName((await producer.broker.describeTopics([fresh.topic]))[0]!.topicId!),
    ).toBeUndefined();
    await producer.end('commit');
    await stage.until(() => stage.values(fresh), ['a']);
  }));
