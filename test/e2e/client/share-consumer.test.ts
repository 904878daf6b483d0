// Goal: share consumers cope with graceful broker stops and with permission checks. The simulator's
// gateways model neither of them.
// Method: real in-process brokers.
import { expect, it, onTestFinished, vi } from 'vitest';
import { createAcls } from '../../../src/broker/admin-operation-registry.ts';
import { deferred } from '../../../src/client/deferred.ts';
import { AdvanceableClock } from '../../../src/testing/advanceable-clock.ts';
import type { RestartableBroker } from '../../../src/testing/restartable-broker.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { acl } from '../../unit/broker/access-control/acl/acls.ts';
import { eventually } from '../../support/eventually.ts';

/** Counts the timers with this delay that test clusters start, and how many of them fire. */
function countTimers(delayMs: number): { started: number; fired: number } {
  const counts = { started: 0, fired: 0 };
  // oxlint-disable-next-line typescript/unbound-method -- Both calls below pass `this`.
  const { setTimer } = AdvanceableClock.prototype;
  const spy = vi.spyOn(AdvanceableClock.prototype, 'setTimer');
  spy.mockImplementation(function (this: AdvanceableClock, ms, fire) {
    if (ms !== delayMs) return setTimer.call(this, ms, fire);
    counts.started += 1;
    return setTimer.call(this, ms, () => {
      counts.fired += 1;
      fire();
    });
  });
  onTestFinished(() => spy.mockRestore());
  return counts;
}

it('a share consumer finishes its jobs while the broker shuts down, and the broker waits only until they are done', async () => {
  // The broker should stop as soon as the jobs are done, without waiting for the drain timeout. The
  // test cannot rely on its own timeout to detect that wait, because the drain timeout is at most
  // 60 s, which is shorter than the test timeout. So the test checks that the drain timer never
  // fires, and uses an unusual delay to identify that timer.
  const drainMs = 59_999;
  const drainTimers = countTimers(drainMs);
  const config = { 'websocket.drain.ms': drainMs };
  await using cluster = await startCluster({ topics: { jobs: 1 }, config });
  const producer = cluster.kafka().producer();
  await producer.connect();
  await producer.send({ topic: 'jobs', messages: [{ value: 'a' }, { value: 'b' }] });
  await producer.disconnect();
  const other = ((await cluster.leaderOf('jobs')) % 3) + 1;
  const kafka = cluster.kafka({ brokers: [cluster.urls[other - 1]!], logLevel: 0 });
  await using worker = kafka.shareConsumer({ groupId: 'workers' });
  await worker.subscribe({ topics: ['jobs'] });
  const moved = deferred<void>();
  const outcomes: Promise<boolean>[] = [];
  await worker.run(({ ack }) => (outcomes[outcomes.length] = moved.promise.then(ack)));
  await eventually(() => expect(outcomes).toHaveLength(2));
  const statuses = worker.status();
  await statuses.next();
  const stopped = cluster.stop(other);
  for await (const { kind } of statuses) if (kind === 'connected') break;
  moved.resolve();
  await stopped;
  expect(await Promise.all(outcomes)).toEqual([true, true]);
  expect(drainTimers.started).toBeGreaterThan(0);
  expect(drainTimers.fired).toBe(0);
});

it('a share consumer fails with an error that names each ACL missing for its dead letter topic, and starts without those ACLs if dead letters are disabled', async () => {
  const config = { 'anonymous.access': 'acl' };
  await using cluster = await startCluster({ brokers: 1, topics: { jobs: 1 }, config });
  // Create the ACLs through the in-process broker object, whose calls are not subject to
  // authorization.
  const { broker } = (cluster.brokers[0] as RestartableBroker).node!;
  const allow = (what: string) => broker.ask(createAcls, [acl(`allow User:ANONYMOUS ${what}`)]);
  const start = async (options = {}): Promise<void> => {
    await using worker = cluster.kafka().shareConsumer({ groupId: 'workers', ...options });
    await worker.subscribe({ topics: ['jobs'] });
    await worker.run(() => undefined);
  };
  await allow('read topic jobs');
  await expect(start()).rejects.toMatchObject({ type: 'GROUP_AUTHORIZATION_FAILED' });
  await allow('read group workers');
  await start({ deadLetterTopic: false });
  for (const right of [
    'describe-configs group workers',
    'alter-configs group workers',
    'write topic dlq.workers',
    'create topic dlq.workers',
  ]) {
    const advice = new RegExp(`acl add User:ANONYMOUS ${right}.*deadLetterTopic: false`);
    await expect(start()).rejects.toThrow(advice);
    await allow(right);
  }
  await start();
});
