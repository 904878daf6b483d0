// Goal: a produce request with `trace: true` gets a latency breakdown in its response, whichever
// broker receives it. If the batch is not committed, the error shows which stages it completed.
// Method: the brokers are simulated in virtual time, so the stages occur in the same order in every
// run.
import { expect, test } from 'vitest';
import type { BrokerError } from '../../../src/model/errors.ts';
import { batchOf, inWorld, leaderOf, pause, type World } from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const write = (trace = true) =>
  ({
    topic: TOPIC,
    partition: 0,
    acks: -1,
    records: batchOf('tea'),
    timeoutMs: 300,
    trace,
  }) as const;

async function withTopic(
  script: (world: World, leader: number, others: number[]) => Promise<void>,
) {
  await inWorld({ brokers: 3 }, async (world) => {
    const { simulation, cluster } = world;
    await cluster.broker(1).createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 3 });
    await pause(simulation, 500);
    const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
    await script(
      world,
      leader,
      cluster.ids.filter((id) => id !== leader),
    );
  });
}

function expectInOrder(...times: readonly (number | undefined)[]): void {
  expect(times).not.toContain(undefined);
  expect(times).toEqual(times.toSorted((a, b) => a! - b!));
}

test('a traced produce response has the time of each processing stage in order, and lists every replica', async () => {
  await withTopic(async ({ cluster }, leader) => {
    const trace = (await cluster.broker(leader).produce(write())).trace!;
    const { queuedMs, appendedMs, syncedMs, committedMs, answeredMs, replicas } = trace;
    expectInOrder(0, queuedMs, appendedMs, syncedMs, answeredMs);
    expectInOrder(queuedMs, committedMs, answeredMs);
    expect(trace.leader).toBe(leader);
    expect(replicas.map(({ nodeId }) => nodeId)).toEqual([1, 2, 3]);
    const times = replicas.map(({ acknowledgedMs }) => acknowledgedMs!);
    const slowest = replicas.find(({ nodeId }) => nodeId === trace.slowest);
    expect(slowest?.acknowledgedMs).toBe(Math.max(...times));
    expect(trace.forwarded).toBeUndefined();
  });
});

test('a broker that forwards a traced produce request to the leader adds the forwarding time to the trace', async () => {
  await withTopic(async ({ cluster }, leader, [by]) => {
    const { trace } = await cluster.broker(by!).produce(write());
    expect(trace).toMatchObject({ leader, forwarded: { by } });
    expect(trace!.forwarded!.tookMs).toBeGreaterThan(trace!.committedMs!);
  });
});

test('a produce response has no trace unless one was requested', async () => {
  await withTopic(async ({ cluster }, leader, [by]) => {
    for (const id of [leader, by!]) {
      expect(await cluster.broker(id).produce(write(false))).not.toHaveProperty('trace');
    }
  });
});

test('a traced produce response does not wait for a replica that is down, and reports that replica as the slowest', async () => {
  await withTopic(async ({ simulation, cluster }, leader, [late, away]) => {
    cluster.kill(away!);
    await pause(simulation, 3000);
    const { trace } = await cluster.broker(late!).produce(write());
    expect(trace!.slowest).toBe(away);
    expect(trace!.replicas.find(({ nodeId }) => nodeId === away)).toEqual({ nodeId: away });
    expect(trace!.answeredMs - trace!.committedMs!).toBeLessThan(1000);
    expect(trace!.leader).toBe(leader);
  });
});

test('when a traced produce request times out without a majority, its error includes the partial trace and the brokers that lack the batch', async () => {
  await withTopic(async ({ simulation, cluster }, leader, others) => {
    for (const id of others) simulation.network.partition(`broker-${leader}`, `broker-${id}`);
    const failed = cluster.broker(leader).produce(write());
    const error = await failed.then(
      () => undefined,
      (reason: BrokerError) => reason,
    );
    expect(error?.errorName).toBe('REQUEST_TIMED_OUT');
    expect(error?.message).toContain(
      `1 of 3 replicas have it on their disk; missing: broker ${others.join(', ')}.`,
    );
    expect(error?.trace?.committedMs).toBeUndefined();
    expect(error?.trace?.syncedMs).toBeGreaterThan(0);
  });
});
