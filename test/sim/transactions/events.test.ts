// Goal: an open transaction survives whatever happens to its partitions and its coordinator, and
// then ends atomically.
// Method: simulated brokers. Each test is one script in virtual time.
import { describe, expect, test } from 'vitest';
import { movePartitions } from '../../../src/broker/admin-operation-registry.ts';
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

const OUTCOMES = ['commit', 'abort'] as const;
const SMALL = { 'segment.bytes': '1024', 'retention.ms': '-1' };

async function fill(stage: Stage, count: number): Promise<void> {
  for (let n = 0; n < count; n += 1) await stage.plain(A, 'x'.repeat(300));
}

/**
 * Returns the record values in partition A, except for the 300-character padding records that
 * `fill` writes.
 */
async function shortValues(stage: Stage): Promise<string[]> {
  return (await stage.values(A)).filter((value) => value.length < 300);
}

describe.each(OUTCOMES)('a transaction that later ends with "%s"', (outcome) => {
  const ifCommitted = (...values: string[]) => (outcome === 'commit' ? values : []);

  test.each(['retention', 'DeleteRecords'])(
    'stays open after %s deletes its first records',
    (how) => {
      const configs = { ...SMALL, 'retention.bytes': how === 'retention' ? '2000' : '-1' };
      const settings = { 'log.retention.check.interval.ms': 200 };
      return onStage({ brokers: 1, configs, settings }, async (stage) => {
        const producer = await stage.producer();
        await producer.send(A, 'removed');
        await fill(stage, 15);
        await producer.send(A, 'kept');
        await stage.plain(A, 'plain');
        if (how === 'DeleteRecords') await stage.broker.deleteRecords({ ...A, beforeOffset: 10 });
        await stage.until(
          async () => (await stage.replica(A, 1)).log.base.position.nextOffset > 0,
          true,
        );
        expect(await stage.values(A)).toEqual([]);
        await stage.blackout();
        expect(await stage.values(A)).toEqual([]);
        producer.broker = stage.broker;
        await producer.end(outcome);
        expect(await shortValues(stage)).toEqual([...ifCommitted('kept'), 'plain']);
      });
    },
  );

  test('stays open across a restart from snapshots, and can then be completed (redpanda#30003)', () => {
    const limits = { host: { producerCheckpointBytes: 1, snapshotEveryBytes: 1 } };
    return onStage({ brokers: 1, limits }, async (stage) => {
      const producer = await stage.producer();
      await producer.send(A, 'open');
      await producer.sendOffset(GROUP, A, 5);
      await stage.plain(A, 'plain');
      // A snapshot of the groups is stored only when the next one is taken.
      const other = await stage.producer('other');
      for (let n = 0; n < 10; n += 1) {
        await other.sendOffset('others', A, n);
        await other.end('commit');
      }
      await stage.pause(500);
      await stage.blackout();
      expect(await stage.values(A)).toEqual([]);
      producer.broker = stage.broker;
      await producer.end(outcome);
      expect(await stage.values(A)).toEqual([...ifCommitted('open'), 'plain']);
      expect(await stage.offset()).toBe(outcome === 'commit' ? 5 : undefined);
    });
  });

  test('can still be completed after a broker catches up from a snapshot and becomes the leader', () => {
    const settings = {
      'transaction.state.log.segment.bytes': 1024,
      'offsets.topic.segment.bytes': 1024,
    };
    const limits = { host: { snapshotEveryBytes: 500 } };
    return onStage({ configs: SMALL, settings, limits }, async (stage) => {
      const away = await Promise.all([A, STATES, GROUPS].map((tp) => stage.replica(tp, 3)));
      await stage.cluster.stopBroker(3);
      const [producer, other] = [await stage.producer(), await stage.producer('other')];
      await producer.send(A, 'removed');
      await stage.insist(() => producer.sendOffset(GROUP, A, 5));
      await fill(stage, 10);
      await producer.send(A, 'kept');
      for (let n = 0; n < 30; n += 1) {
        await other.sendOffset('others', A, n);
        await other.end('commit');
      }
      await stage.broker.deleteRecords({ ...A, beforeOffset: 10 });
      await stage.cluster.startBroker(3);
      for (const [at, tp] of [A, STATES, GROUPS].entries()) {
        await stage.lead(tp, 3);
        const { base } = (await stage.replica(tp, 3)).log;
        expect(base.position.nextOffset).toBeGreaterThan(away[at]!.highWatermark + 1);
      }
      expect(await stage.values(A)).toEqual([]);
      await producer.end(outcome);
      expect(await shortValues(stage)).toEqual(ifCommitted('kept'));
      expect(await stage.offset()).toBe(outcome === 'commit' ? 5 : undefined);
    });
  });

  test('is finished by the next coordinator if the first one dies before writing its markers', () =>
    onStage({}, async (stage) => {
      const { cluster, simulation } = stage;
      const producer = await stage.producer();
      await producer.send(A, 'a');
      await producer.send(B, 'b');
      simulation.network.cut('broker-1', 'broker-2');
      const again = producer.ending(outcome);
      void errorOf(producer.end(outcome));
      await stage.pause(100);
      expect((await stage.replica(A, 2)).highWatermark).toBe(1);
      expect((await stage.replica(B, 3)).highWatermark).toBe(2);
      cluster.kill(1, 'power');
      await stage.until(
        () => stage.phase(),
        outcome === 'commit' ? 'CompleteCommit' : 'CompleteAbort',
      );
      await stage.plain(A, 'plain');
      expect(await stage.values(A)).toEqual([...ifCommitted('a'), 'plain']);
      expect(await stage.values(B)).toEqual(ifCommitted('b'));
      expect(await errorOf(stage.broker.transaction(again))).toBe('no error');
    }));
});

test('open transactions can still be committed or aborted after their partition is reassigned to another broker', () =>
  onStage({}, async (stage) => {
    const moved = { topic: 'moved', partition: 0 };
    await stage.broker.createTopic({ name: moved.topic, placed: [[2]] });
    const [kept, lost] = [await stage.producer('kept'), await stage.producer('lost')];
    await kept.send(moved, 'before');
    await lost.send(moved, 'aborted');
    await stage.broker.ask(movePartitions, {
      moves: [{ ...moved, replicas: [3] }],
      reason: 'test',
    });
    await stage.until(async () => (await stage.replica(moved, 2)) === undefined, true);
    expect(await stage.values(moved)).toEqual([]);
    await kept.send(moved, 'after');
    await Promise.all([kept.end('commit'), lost.end('abort')]);
    expect(await stage.values(moved)).toEqual(['before', 'after']);
  }));

test('a transaction can commit after one of its topics is deleted and recreated, and the recreated topic is not part of the transaction', () =>
  onStage({}, async (stage) => {
    const passing = { topic: 'passing', partition: 0 };
    const create = () => stage.broker.createTopic({ name: passing.topic, placed: [[2, 3, 1]] });
    await create();
    const producer = await stage.producer('pay', { protocol: 1 });
    await producer.send(passing, 'deleted');
    await producer.send(A, 'kept');
    await stage.broker.deleteTopic(passing.topic);
    await create();
    const unadded = stage.insist(() => stage.broker.produce(producer.write(passing, 'unadded')));
    expect(await errorOf(unadded)).toBe('TRANSACTION_ABORTABLE');
    await producer.end('commit');
    expect(await stage.phase()).toBe('CompleteCommit');
    expect(await stage.values(A)).toEqual(['kept']);
    expect((await stage.replica(passing, 2)).highWatermark).toBe(0);
  }));

test('a commit stays in PrepareCommit while a full disk prevents writing its transaction marker, and completes once there is space', () =>
  onStage({}, async (stage) => {
    const full = { topic: 'full', partition: 0 };
    // The records have timestamps from 1970, which a retention check would delete.
    const configs = { 'retention.ms': '-1' };
    await stage.broker.createTopic({ name: full.topic, placed: [[2]], configs });
    const producer = await stage.producer();
    await producer.send(full, 'waits');
    await producer.send(B, 'goes on');
    stage.simulation.disk('broker-2').isFull = true;
    await stage.until(() => errorOf(stage.plain(full, 'x'.repeat(30_000))), 'KAFKA_STORAGE_ERROR');
    await producer.end('commit');
    await stage.pause(2000);
    expect(
      await stage.broker.transaction({ kind: 'describe', transactionalId: 'pay' }),
    ).toMatchObject({ phase: 'PrepareCommit', partitions: [full] });
    expect(await stage.values(full)).toEqual([]);
    expect(await stage.values(B)).toEqual(['goes on']);
    stage.simulation.disk('broker-2').isFull = false;
    await stage.until(() => stage.phase(), 'CompleteCommit');
    expect((await stage.values(full))[0]).toBe('waits');
  }));

test('read_committed consumers still skip aborted transactions that the broker has evicted from its in-memory list of aborted transactions', () =>
  onStage({ brokers: 1, limits: { host: { abortedTransactionsMax: 1 } } }, async (stage) => {
    const [one, other] = [await stage.producer('one'), await stage.producer('other')];
    const committed: string[] = [];
    for (const length of [4, 1, 3, 2]) {
      for (let n = 0; n < length; n += 1) {
        await one.send(A, 'aborted');
        committed.push(`${length} ${n}`);
        await other.send(A, committed.at(-1)!);
      }
      await one.end('abort');
      await other.end('commit');
    }
    await stage.cluster.stopBroker(1);
    await stage.cluster.startBroker(1);
    for (const bytesMax of [1, 200, 10_000])
      expect(await stage.values(A, { bytesMax })).toEqual(committed);
    expect((await stage.replica(A, 1)).producers!.transactions.aborted.all).toHaveLength(1);
  }));
