// Tests that offsets, groups and transactional ids do not expire while an open transaction uses
// them, and that an idle transactional id does expire. The tests run a simulated broker with short
// expiration times.
import { expect, test } from 'vitest';
import { commitOf, committedOffset, errorOf } from '../../support/group-member.ts';
import { A, GROUP, onStage } from '../../support/transaction-stage.ts';

const SHORT_LIVED = {
  brokers: 1,
  settings: {
    'offsets.retention.minutes': 1,
    'offsets.retention.check.interval.ms': 1000,
    'transactional.id.expiration.ms': 2000,
    'raft.tick.ms': 50,
  },
};

test('a committed offset does not expire while an open transaction has a pending offset for the same partition (redpanda#31483)', () =>
  onStage(SHORT_LIVED, async (stage) => {
    for (const group of [GROUP, 'idle']) await stage.broker.group(commitOf(group, A.topic, 1));
    const producer = await stage.producer('pay', { timeoutMs: 100_000 });
    await producer.sendOffset(GROUP, A, 5);
    await stage.pause(65_000);
    expect(await committedOffset(stage.broker, 'idle', A.topic)).toBeUndefined();
    await producer.end('commit');
    expect(await stage.offset()).toBe(5);
  }));

test('a new group does not expire while its only offsets are pending in a transaction (KAFKA-19163)', () =>
  onStage(SHORT_LIVED, async (stage) => {
    const producer = await stage.producer();
    await producer.sendOffset(GROUP, A, 5);
    await stage.pause(5000);
    await producer.end('commit');
    expect(await stage.offset()).toBe(5);
  }));

test('a transactional id expires when it is idle, and never while its transaction is open', () =>
  onStage(SHORT_LIVED, async (stage) => {
    const [idle, busy] = [await stage.producer('idle'), await stage.producer('busy')];
    await busy.send(A, 'slow');
    await stage.pause(7000);
    expect(await stage.ids()).toEqual(['busy']);
    expect(await errorOf(idle.send(A, 'late'))).toBe('INVALID_PRODUCER_ID_MAPPING');
    await busy.end('commit');
    expect(await stage.values(A)).toEqual(['slow']);
    await stage.blackout();
    expect(await stage.ids()).toEqual(['busy']);
    await stage.until(() => stage.ids(), []);
    const again = await stage.producer('busy');
    expect(again.identity.producerId).not.toBe(busy.identity.producerId);
  }));

test('a transactional id whose first state record cannot be written leaves no state behind (KAFKA-14880)', () =>
  onStage({ brokers: 1 }, async (stage) => {
    const disk = stage.simulation.disk('broker-1');
    const init = (transactionalId: string) =>
      errorOf(stage.broker.transaction({ kind: 'init', transactionalId, timeoutMs: 1000 }));
    disk.isFull = true;
    let n = 0;
    await stage.until(() => init(`${(n += 1)}`.repeat(50)), 'COORDINATOR_NOT_AVAILABLE');
    expect(await init('refused')).toBe('COORDINATOR_NOT_AVAILABLE');
    disk.isFull = false;
    await stage.until(() => init('taken'), 'no error');
    const ids = await stage.ids();
    expect(ids).toContain('taken');
    expect(ids).not.toContain('refused');
  }));
