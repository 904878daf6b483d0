// Goal: a JSON member has one deadline, and nothing else takes its partitions or ends its socket.
// Method: simulated brokers, and members that handle one record at a time in virtual time.
import { expect, it, vi } from 'vitest';
import { SharedMemory } from '../../../src/json-socket/shared-memory.ts';
import { simulate } from '../../../src/testing/index.ts';
import type { SimulatedCluster } from '../../../src/testing/simulated-cluster.ts';
import type { JsonFrame } from '../../support/json-socket.ts';
import { openSimulated } from '../../support/simulated-json-socket.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import type { SimulatedBroker } from '../../../src/testing/simulated-broker.ts';

const range = (end: number): number[] => Array.from({ length: end }, (_, at) => at);

function withOrders(partitions: number, script: (cluster: SimulatedCluster) => Promise<void>) {
  return simulate({ topics: { orders: partitions }, virtualTimeMax: '2h' }, script);
}

async function fill(cluster: SimulatedCluster, count: number, partitions = 1): Promise<void> {
  const records = range(count).map((at) => ({ partition: at % partitions, value: at }));
  await cluster.kafka().topic('orders').send(records);
}

async function until(cluster: SimulatedCluster, isMet: () => boolean): Promise<void> {
  while (!isMet()) await cluster.sleep(100);
}

/** Takes `workMs` for each record. Without it, the member never acknowledges. */
async function join(
  cluster: SimulatedCluster,
  query: string,
  {
    workMs,
    broker,
    handled = [],
  }: { workMs?: number; broker?: number; handled?: JsonFrame[] } = {},
) {
  const member = { records: [] as JsonFrame[], handled, error: '', isClosed: false };
  let working: Promise<unknown> = Promise.resolve();
  const handle = async (record: JsonFrame): Promise<void> => {
    await cluster.sleep(workMs!);
    handled.push(record);
    socket.send({ ack: record.ack });
  };
  const socket = await openSimulated(cluster, `/v1/topics/orders/records?group=billing${query}`, {
    broker,
    receive: (frame) => {
      if (frame.error) return void (member.error = `${frame.error.name}: ${frame.error.message}`);
      member.records.push(frame);
      if (workMs !== undefined) working = working.then(() => handle(frame));
    },
  });
  void socket.closed.then(() => (member.isClosed = true));
  return Object.assign(member, { socket });
}

it('a slow member keeps its partitions through a rebalance while it acknowledges', () =>
  withOrders(2, async (cluster) => {
    await fill(cluster, 100, 2);
    const handled: JsonFrame[] = [];
    const slow = await join(cluster, '', { workMs: 6000, handled });
    await until(cluster, () => handled.length === 4);
    const fast = await join(cluster, '', { workMs: 1, handled });
    await until(cluster, () => handled.length >= 100);
    for (const partition of range(2)) {
      const own = handled.filter((record) => record.partition === partition);
      expect(own.map(({ offset }) => offset)).toEqual(range(50));
    }
    expect([slow.isClosed, fast.records.length > 0]).toEqual([false, true]);
  }));

it('ackTimeout sets the deadline', () =>
  withOrders(1, async (cluster) => {
    await fill(cluster, 2);
    const patient = await join(cluster, '&ackTimeout=100s', { workMs: 90_000 });
    await until(cluster, () => patient.handled.length === 2);
    await fill(cluster, 1);
    await cluster.sleep('1s');
    expect(patient.isClosed).toBe(false);
    patient.socket.close();
    const hasty = await join(cluster, '&ackTimeout=5s');
    await until(cluster, () => hasty.records.length > 0);
    await cluster.sleep('6s');
    expect(hasty.error).toMatch(/^ACK_TIMED_OUT: .* 5 s; send \{"ack":"0-2"\}.*"ackTimeout"/);
  }));

it.each(['misses its deadline', 'sends nonsense'])(
  'the socket of a member that %s ends before another member gets its records',
  (fault) =>
    withOrders(1, async (cluster) => {
      await fill(cluster, 1);
      const first = await join(cluster, '', { broker: 1 });
      await until(cluster, () => first.records.length > 0);
      let wasClosed: boolean | undefined;
      await openSimulated(cluster, '/v1/topics/orders/records?group=billing', {
        broker: 2,
        receive: () => (wasClosed ??= first.isClosed),
      });
      await cluster.sleep('5s');
      if (fault === 'sends nonsense') first.socket.send({ nonsense: true });
      await until(cluster, () => wasClosed !== undefined);
      expect(wasClosed).toBe(true);
      expect(first.error).toMatch(fault === 'sends nonsense' ? /^INVALID_REQUEST/ : /within 60 s/);
    }),
);

it('a member of a deleted topic is told so', () =>
  withOrders(1, async (cluster) => {
    await fill(cluster, 1);
    const members = [
      await join(cluster, '', { workMs: 1 }),
      await join(cluster, '', { workMs: 1 }),
    ];
    await until(cluster, () => members.some(({ handled }) => handled.length > 0));
    const admin = cluster.kafka().admin();
    await admin.connect();
    await admin.deleteTopics({ topics: ['orders'] });
    await cluster.sleep('10s');
    for (const { error } of members) expect(error).toMatch(/^UNKNOWN_TOPIC_OR_PARTITION: .*orders/);
  }));

it("an unacknowledged record in a large batch does not stop the member's other partitions", () =>
  withOrders(2, async (cluster) => {
    const orders = cluster.kafka().topic('orders');
    await orders.send(range(8000).map(() => ({ partition: 0, key: 'k', value: 'x'.repeat(100) })));
    const member = await join(cluster, '');
    await until(cluster, () => member.records.length > 0);
    await orders.send({ partition: 1, value: 'y' });
    await cluster.sleep('2s');
    expect(member.records.map(({ partition }) => partition)).toEqual([0, 1]);
  }));

it('a member that reconnects every second keeps to its quota, and one that waits stays open', () =>
  withOrders(1, async (cluster) => {
    const orders = cluster.kafka().topic('orders');
    await orders.send({ value: 'x'.repeat(100_000) });
    await cluster.setQuota({ consumer_byte_rate: 1000 });
    let records = 0;
    for (const _ of range(15)) {
      const member = await join(cluster, '', { broker: 1 });
      await cluster.sleep('1s');
      member.socket.close();
      records += member.records.length;
    }
    expect(records).toBe(1);
    const waiting = await join(cluster, '', { broker: 1, workMs: 1 });
    await cluster.sleep('100s');
    expect([waiting.handled.length, waiting.isClosed]).toEqual([1, false]);
  }));

it('the socket of a member that loses its session ends before another member gets its records', () =>
  withOrders(1, async (cluster) => {
    await fill(cluster, 1);
    const first = await join(cluster, '&ackTimeout=30m', { broker: 1 });
    await until(cluster, () => first.records.length > 0);
    cluster.partition(1, [2, 3]);
    let wasClosed: boolean | undefined;
    await openSimulated(cluster, '/v1/topics/orders/records?group=billing', {
      broker: 2,
      receive: () => (wasClosed ??= first.isClosed),
    });
    await until(cluster, () => wasClosed !== undefined);
    expect([wasClosed, first.error]).toEqual([true, expect.stringMatching(/^FENCED_MEMBER_EPOCH/)]);
  }));

it('large records fill the window, and no more than that is read ahead', () =>
  withOrders(1, async (cluster) => {
    const orders = cluster.kafka().topic('orders');
    for (const _ of range(40)) await orders.send({ value: 'x'.repeat(100_000) });
    using taken = vi.spyOn(SharedMemory.prototype, 'take');
    const member = await join(cluster, '');
    await cluster.sleep('20s');
    expect(member.records).toHaveLength(16);
    expect(taken.mock.calls.length).toBeLessThanOrEqual(18);
  }));

it('a rejected record becomes a dead letter with its reason, and arrives again when retried', () =>
  withOrders(1, async (cluster) => {
    await fill(cluster, 2);
    const member = await join(cluster, '&window=1&deadLetters=true');
    const answer = async (at: number, frame: (ack: string) => object): Promise<void> => {
      await until(cluster, () => member.records.length > at);
      member.socket.send(frame(member.records[at]!.ack!));
      await cluster.sleep('2s');
    };
    await answer(0, (reject) => ({ reject, reason: 'No funds.' }));
    await answer(1, (ack) => ({ ack }));
    const admin = cluster.kafka().admin();
    await admin.connect();
    const group = { groupId: 'billing' };
    const letter = { id: 'orders/0/0', reason: 'No funds.', attempts: 1 };
    expect(await admin.listDeadLetters(group)).toMatchObject([letter]);
    await admin.retryDeadLetters(group);
    await answer(2, (ack) => ({ ack }));
    expect(member.records.map(({ value }) => value)).toEqual(['0', '1', '0']);
    expect(member.records[2]).toEqual(member.records[0]);
    expect([await admin.listDeadLetters(group), member.error]).toEqual([[], '']);
  }));

it('a record that is not acknowledged never becomes a dead letter', () =>
  withOrders(1, async (cluster) => {
    await fill(cluster, 1);
    for (const _ of range(8)) {
      const member = await join(cluster, '&deadLetters=true&ackTimeout=1s');
      await member.socket.closed;
      expect(member.records).toHaveLength(1);
    }
    const admin = cluster.kafka().admin();
    await admin.connect();
    expect(await admin.listDeadLetters({ groupId: 'billing' })).toEqual([]);
  }));

/** Each partition has two replicas, so the loss of broker 5 stops `orders/1` and no coordinator. */
function onFiveBrokers(script: (cluster: SimulatedCluster) => Promise<void>) {
  return simulate({ brokers: 5, seed: 1 }, async (cluster) => {
    const { broker } = (cluster.brokers[0] as SimulatedBroker).node!;
    await broker.createTopic({
      name: 'orders',
      placed: [
        [1, 2],
        [5, 4],
      ],
    });
    await cluster.ready('orders');
    await script(cluster);
  });
}

it('a member keeps its socket beside a partition that is down, and reads it when it is back', () =>
  onFiveBrokers(async (cluster) => {
    const member = await join(cluster, '', { workMs: 1, broker: 1 });
    await cluster.sleep(5000);
    await cluster.kill(5);
    await cluster.sleep(100_000);
    expect(member.error).toBe('');
    await fill(cluster, 1);
    await until(cluster, () => member.handled.length === 1);
    await cluster.restart(5);
    await fill(cluster, 2, 2);
    await until(cluster, () => member.handled.length === 3);
  }));

it('a member is sent away if only its own broker cannot reach a leader', () =>
  onFiveBrokers(async (cluster) => {
    const { nodeId: broker } = await (await cluster.client()).findCoordinator('billing');
    expect(broker).toBeLessThan(4);
    const member = await join(cluster, '', { workMs: 1, broker });
    await cluster.sleep(5000);
    cluster['simulation'].network.partition(hostOf(broker), hostOf(5));
    await cluster.sleep(100_000);
    expect(member.error).toContain('LEADER_NOT_AVAILABLE');
  }));

it('frames without a key avoid a partition that went down after the socket opened', () =>
  onFiveBrokers(async (cluster) => {
    const partitions: unknown[] = [];
    const receive = (frame: JsonFrame) => void partitions.push(frame.error ?? frame.partition);
    const socket = await openSimulated(cluster, '/v1/topics/orders/records', {
      broker: 1,
      receive,
    });
    socket.send({ value: 'first' });
    await until(cluster, () => partitions.length === 1);
    await cluster.kill(5);
    await cluster.sleep(5000);
    for (const value of 'abcd') socket.send({ value });
    await cluster.sleep(1000);
    expect(partitions).toEqual([expect.any(Number), 0, 0, 0, 0]);
  }));

it("the client's keyless sends avoid a partition once a write to it has failed", () =>
  onFiveBrokers(async (cluster) => {
    const orders = cluster.kafka().topic('orders');
    await orders.send({ value: 0 });
    await cluster.kill(5);
    await cluster.sleep(10_000);
    let stored = 0;
    for (const value of range(20)) {
      orders.send({ value }).then(
        () => (stored += 1),
        () => undefined,
      );
      await cluster.sleep(1000);
    }
    expect(stored).toBe(19);
  }));
