// Goal: no late, repeated or reordered request breaks a transaction. Other brokers have had each of
// these bugs.
// Method: simulated brokers. Each test is one script in virtual time.
import { describe, expect, test } from 'vitest';
import type { TopicPartition } from '../../../src/model/topic-partition.ts';
import { keyedRecordsOf } from '../../../src/sim/checkers/last-values.ts';
import { errorOf } from '../../support/group-member.ts';
import {
  A,
  B,
  GROUP,
  GROUPS,
  onStage,
  STATES,
  type Stage,
} from '../../support/transaction-stage.ts';
import type { ScriptedProducer } from '../../support/transaction-world.ts';

const OLD = { protocol: 1 } as const;
const ALONE = { brokers: 1 };

/** Resends a marker, as a former coordinator might. */
async function repeatFirstCommit(stage: Stage, producer: ScriptedProducer, tp: TopicPartition) {
  await stage.broker.transaction({
    kind: 'mark',
    partition: await stage.located(tp),
    marker: { ...producer.identity, outcome: 'commit', transactionNumber: 1, coordinatorEpoch: 1 },
  });
}

describe('a late write does not open a hanging transaction (KAFKA-14402)', () => {
  test.each([
    [1, 'TRANSACTION_ABORTABLE'],
    [2, 'INVALID_PRODUCER_EPOCH'],
  ] as const)(
    'when it arrives after the abort, with transaction protocol version %i',
    (protocol, error) =>
      onStage(ALONE, async (stage) => {
        const producer = await stage.producer('pay', { protocol });
        await producer.send(A, 'first');
        const late = producer.write(A, 'late');
        await producer.end('abort');
        expect(await errorOf(stage.broker.produce(late))).toBe(error);
        await stage.plain(A, 'plain');
        expect(await stage.values(A)).toEqual(['plain']);
      }),
  );

  test('if the transaction is aborted while the partition leader is still verifying the write with the coordinator', () =>
    onStage({}, async (stage) => {
      const { cluster, simulation } = stage;
      const producer = await stage.producer('pay', OLD);
      await producer.add(A);
      simulation.network.stall('broker-1', 'broker-2', 400);
      const late = errorOf(cluster.broker(2).produce(producer.write(A, 'late')));
      await stage.pause(20);
      await stage.lead(STATES, 3);
      await producer.end('abort');
      expect(await late).toBe('TRANSACTION_ABORTABLE');
      await stage.plain(A, 'plain');
      expect(await stage.values(A)).toEqual(['plain']);
    }));
});

test('a delayed duplicate write from a committed transaction is rejected, and the next transaction still commits', () =>
  onStage({}, async (stage) => {
    const leader = stage.cluster.broker(2);
    const producer = await stage.producer('pay', OLD);
    await producer.add(A);
    const first = producer.write(A, 'first');
    await leader.produce({ ...first, records: first.records.slice() });
    await producer.end('commit');
    stage.simulation.network.stall('broker-1', 'broker-2', 200);
    const copy = errorOf(leader.produce(first));
    await stage.pause(20);
    await producer.add(A);
    await leader.produce(producer.write(A, 'second'));
    expect(await copy).toBe('TRANSACTION_ABORTABLE');
    await producer.end('commit');
    expect(await stage.values(A)).toEqual(['first', 'second']);
  }));

describe('a late transaction marker does not end the next transaction (KAFKA-19446)', () => {
  test('in a data partition or in __consumer_offsets', () =>
    onStage(ALONE, async (stage) => {
      const producer = await stage.producer('pay', OLD);
      await producer.send(A, 'first');
      await producer.sendOffset(GROUP, A, 1);
      await producer.end('commit');
      await producer.send(A, 'second');
      await producer.sendOffset(GROUP, A, 2);
      for (const tp of [A, GROUPS]) await repeatFirstCommit(stage, producer, tp);
      await producer.end('abort');
      expect(await stage.values(A)).toEqual(['first']);
      expect(await stage.offset()).toBe(1);
    }));

  test('even if the open transaction has been idle for longer than producer.id.expiration.ms (KAFKA-9144)', () => {
    const settings = { 'producer.id.expiration.ms': 1000 };
    const limits = { host: { producerCheckpointBytes: 1 } };
    return onStage({ ...ALONE, settings, limits }, async (stage) => {
      const producer = await stage.producer('pay', OLD);
      await producer.send(A, 'first');
      await producer.end('commit');
      await producer.send(A, 'second');
      await stage.pause(3000);
      // The broker expires idle producers only when it checkpoints the producer state. Write a
      // record to trigger a checkpoint.
      await stage.plain(A, 'plain');
      await repeatFirstCommit(stage, producer, A);
      await producer.send(A, 'third');
      await producer.end('abort');
      expect(await stage.values(A)).toEqual(['first', 'plain']);
    });
  });
});

test('a late EndTxn does not end the next transaction with transaction protocol version 2', () =>
  onStage(ALONE, async (stage) => {
    const producer = await stage.producer();
    await producer.send(A, 'first');
    const late = producer.ending('commit');
    await producer.end('commit');
    await producer.send(A, 'second');
    expect(await errorOf(stage.broker.transaction(late))).toBe('PRODUCER_FENCED');
    await producer.end('abort');
    expect(await stage.values(A)).toEqual(['first']);
  }));

test('a transaction completes even if the response to the write of its commit marker is lost (KAFKA-19999)', () =>
  onStage({}, async (stage) => {
    const { network } = stage.simulation;
    const producer = await stage.producer();
    await producer.send(A, 'once');
    network.stall('broker-2', 'broker-1', 300);
    const ended = producer.end('commit');
    await stage.pause(200);
    const leader = await stage.replica(A, 2);
    expect([leader.highWatermark, await stage.phase()]).toEqual([2, 'PrepareCommit']);
    network.reset('broker-1', 'broker-2');
    await ended;
    await stage.until(() => stage.phase(), 'CompleteCommit');
    expect(leader.highWatermark).toBe(2);
    expect(await stage.values(A)).toEqual(['once']);
  }));

describe('a producer gets a new id when its epochs run out (KAFKA-19367)', () => {
  async function producerAt(stage: Stage, epoch: number): Promise<ScriptedProducer> {
    const request = { kind: 'init', transactionalId: 'pay', timeoutMs: 60_000 } as const;
    await stage.broker.transaction(request);
    for (let left = epoch - 1; left > 0; left -= 5000) {
      const length = Math.min(left, 5000);
      await Promise.all(Array.from({ length }, () => stage.broker.transaction(request)));
    }
    const producer = await stage.producer();
    expect(producer.identity.producerEpoch).toBe(epoch);
    return producer;
  }

  test.each([32_765, 32_766])(
    'when a new instance takes over the transactional id at epoch %i',
    (epoch) =>
      onStage(ALONE, async (stage) => {
        const old = await producerAt(stage, epoch);
        await old.send(A, 'old');
        const successor = await stage.producer();
        expect(successor.identity.producerEpoch).toBe(0);
        expect(successor.identity.producerId).not.toBe(old.identity.producerId);
        expect(await errorOf(old.end('commit'))).toBe('INVALID_PRODUCER_ID_MAPPING');
        await successor.send(A, 'new');
        await successor.end('commit');
        expect(await stage.values(A)).toEqual(['new']);
      }),
  );

  test('and gets the same new id if it retries its commit after a coordinator failover', () =>
    onStage({}, async (stage) => {
      const producer = await producerAt(stage, 32_766);
      await producer.send(A, 'last');
      const again = producer.ending('commit');
      await producer.end('commit');
      expect(producer.identity.producerEpoch).toBe(0);
      await stage.lead(STATES, 2);
      expect(await stage.broker.transaction(again)).toMatchObject(producer.identity);
      await producer.send(A, 'next');
      await producer.end('commit');
      expect(await stage.values(A)).toEqual(['last', 'next']);
    }));
});

test('no replica returns a record of an open or aborted transaction during or after a leader election (redpanda#10671)', () =>
  onStage({}, async (stage) => {
    const { cluster, simulation } = stage;
    await stage.plain(A, 'plain');
    const producer = await stage.producer();
    const seen = new Set<string | null>();
    const request = { ...A, offset: 0, bytesMin: 1, bytesMax: 10_000, waitMsMax: 0 };
    const look = async (id: number): Promise<void> => {
      const broker = cluster.broker(id);
      const { isLeader } = await stage.replica(A, id);
      const known = await broker.own.fetchKnown(request);
      for (const answer of [known, isLeader ? await broker.fetch(request) : undefined]) {
        for (const { value } of keyedRecordsOf(answer?.batches ?? [])) seen.add(value);
      }
    };
    const watch = async (ms: number): Promise<void> => {
      for (const endMs = simulation.now + ms; simulation.now < endMs; await stage.pause(1)) {
        await Promise.all([1, 3].map(look));
      }
    };
    await producer.send(A, 'aborted');
    cluster.kill(2);
    await watch(600);
    // Slow down the disks, so that some reads happen after the abort marker is appended but before
    // it is committed.
    for (const id of [1, 3]) simulation.disk(`broker-${id}`).slowDown([5, 10]);
    await Promise.all([producer.end('abort'), watch(200)]);
    expect(await stage.phase()).toBe('CompleteAbort');
    expect([...seen]).toEqual(['plain']);
  }));

test('five batches in flight keep their order while the coordinator is down (KAFKA-14920)', () =>
  onStage({}, async (stage) => {
    const producer = await stage.producer();
    producer.broker = stage.cluster.broker(2);
    stage.simulation.network.stall('broker-2', 'broker-1', 50);
    const values = ['0', '1', '2', '3', '4'];
    const sent = [errorOf(producer.send(A, values[0]!))];
    await stage.pause(10);
    // The verification request for the first batch is lost, and the other batches arrive before it
    // is retried.
    stage.simulation.network.reset('broker-2', 'broker-1');
    for (const value of values.slice(1)) {
      await stage.pause(4);
      sent.push(errorOf(producer.send(A, value)));
    }
    expect(await Promise.all(sent)).toEqual(values.map(() => 'no error'));
    await producer.end('commit');
    expect(await stage.values(A)).toEqual(values);
  }));

test.each([1, 2] as const)(
  'a fenced producer that uses transaction protocol version %i gets the fencing error and no other (KAFKA-19690)',
  (protocol) =>
    onStage(ALONE, async (stage) => {
      const old = await stage.producer('pay', { protocol });
      await old.send(A, 'old');
      await stage.producer('pay', { protocol });
      // The old producer wrote only to A, so only A got an abort marker with the new epoch. B has
      // no such marker, but must reject the old producer too.
      for (const tp of [A, B]) {
        expect(await errorOf(stage.broker.produce(old.write(tp, 'zombie')))).toBe(
          'INVALID_PRODUCER_EPOCH',
        );
      }
    }),
);
