// A share consumer copes with responses that a healthy broker rarely sends. Method: the real client
// and gateway in virtual time, and a scripted broker.
import { beforeEach, expect, it } from 'vitest';
import type { ShareConsumer, SharedMessage } from '../../../../src/client/types.ts';
import { BrokerError, type ErrorName } from '../../../../src/model/errors.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import type {
  Acknowledgement,
  FetchedPartition,
  ShareRequest,
} from '../../../../src/api/share/requests.ts';
import { ConsumerWorld } from '../consumer/consumer-world.ts';

const PLACE = { topic: 't', partition: 0 };

let world: ConsumerWorld;
let fetches: (FetchedPartition | BrokerError)[];
let stored: string[];
let refuse: (ranges: readonly Acknowledgement[]) => Promise<ErrorName> | ErrorName | undefined;

function batchOf(count: number): Uint8Array {
  const builder = new BatchBuilder();
  const record = { key: null, value: new Uint8Array(1), headers: [], timestampMs: 0 };
  for (let i = 0; i < count; i += 1) builder.append(record);
  return builder.finish();
}

function acquire(firstOffset: number, lastOffset: number, batch = batchOf(8), attempt = 1): void {
  fetches.push({ ...PLACE, batches: [batch], acquired: [{ firstOffset, lastOffset, attempt }] });
}

async function share(request: ShareRequest): Promise<object> {
  const { kind } = request;
  if (kind === 'heartbeat') return { kind, memberEpoch: 1, heartbeatIntervalMs: 5000 };
  if (kind === 'fetch') {
    if (fetches.length === 0) await new Promise<void>((resolve) => world.sim.after(100, resolve));
    const next = fetches.shift();
    if (next instanceof BrokerError) throw next;
    return { kind, lockMs: request.lockMs, partitions: next ? [next] : [] };
  }
  if (kind !== 'acknowledge') return { kind };
  const ranges = request.partitions[0]!.acknowledgements;
  if (ranges[0]!.types[0] === 'renew') return { kind, lockMs: 1, partitions: [PLACE] };
  const name = await refuse(ranges);
  for (const { firstOffset, lastOffset, types } of name ? [] : ranges) {
    for (let at = firstOffset; at <= lastOffset; at += 1) stored.push(`${at} ${types[0]}`);
  }
  return { kind, lockMs: 1, partitions: [{ ...PLACE, error: name && { name, message: name } }] };
}

async function running(handler: (job: SharedMessage) => unknown): Promise<ShareConsumer> {
  // The fake broker ignores how many records a fetch asks for, which would enlarge the prefetch.
  const worker = world.shareConsumer({ groupId: 'g', deadLetterTopic: false, fetchAhead: 0 });
  await world.sim.run(worker.subscribe({ topics: ['t'] }));
  await world.sim.run(worker.run(handler));
  return worker;
}

beforeEach(async () => {
  // Load the module now, because a dynamic import cannot complete in virtual time.
  await import('../../../../src/client/share/index.ts');
  [fetches, stored, refuse] = [[], [], () => undefined];
  world = await ConsumerWorld.start();
  world.broker.addTopic('t', 1);
  Object.assign(world.broker.api, { share });
});

it('a share consumer acknowledges an acquired offset as a gap if the fetch response has no record at that offset', async () => {
  acquire(6, 9);
  const worker = await running(() => undefined);
  await world.until(() => stored.length === 4);
  expect(stored.toSorted()).toEqual(['6 accept', '7 accept', '8 gap', '9 gap']);
  await world.sim.run(worker.stop());
  expect(world.timers.size).toBe(0);
});

it('a share consumer releases the records of a corrupt batch', async () => {
  const damaged = batchOf(2);
  damaged[damaged.length - 2]! ^= 1;
  acquire(0, 1, damaged);
  await running(() => expect.unreachable());
  await world.until(() => stored.length === 2);
  expect(stored).toEqual(['0 release', '1 release']);
  expect(world.logs.join()).toContain('its checksum is wrong');
});

it('a share consumer still acknowledges the other records of a partition when it has lost the lock on one record', async () => {
  acquire(0, 4);
  refuse = (ranges) =>
    ranges.some(({ firstOffset, lastOffset }) => firstOffset <= 3 && 3 <= lastOffset)
      ? 'INVALID_RECORD_STATE'
      : undefined;
  const outcomes: Promise<boolean>[] = [];
  await running(({ ack }) => outcomes.push(ack()));
  await world.until(() => outcomes.length === 5);
  expect(await world.sim.run(Promise.all(outcomes))).toEqual([true, true, true, false, true]);
});

it('a share consumer retries acknowledgements while the coordinator is unavailable, and limits how much it fetches meanwhile', async () => {
  for (let at = 0; at < 200; at += 10) acquire(at, at + 9, batchOf(200));
  refuse = () => 'COORDINATOR_NOT_AVAILABLE';
  let handled = 0;
  await running(() => (handled += 1));
  await world.sim.runFor(20_000);
  expect(handled).toBeLessThanOrEqual(100);
  refuse = () => undefined;
  await world.until(() => stored.length === 200);
});

it('a share consumer does not start a second handler when a new leader redelivers a record that is still being processed', async () => {
  acquire(0, 0);
  acquire(0, 0, batchOf(1), 2);
  let handled = 0;
  await running(() => ((handled += 1), new Promise<void>((done) => world.sim.after(1000, done))));
  await world.sim.runFor(5000);
  expect([handled, stored]).toEqual([1, ['0 accept']]);
});

it('a share consumer that acquired the same record in two fetches refers to the second fetch when it requests a retry', async () => {
  acquire(0, 0);
  acquire(0, 0, batchOf(1), 2);
  const named: (number | undefined)[] = [];
  refuse = (ranges) => void named.push(ranges[0]!.upToFetch);
  await running(async (job) => {
    await new Promise<void>((done) => world.sim.after(1000, done));
    await job.retry();
  });
  await world.until(() => stored.length === 1);
  expect(named).toEqual([2]);
});

it('a share consumer logs a fetch that fails authorization, and continues once fetches succeed again', async () => {
  fetches.push(new BrokerError('TOPIC_AUTHORIZATION_FAILED'));
  acquire(0, 0);
  await running(() => undefined);
  await world.until(() => stored.length === 1);
  expect(world.logs.filter((line) => line.includes('Cannot fetch records'))).toHaveLength(1);
});

it('a share consumer can release unprocessed records even while its other acknowledgements are stalled', async () => {
  for (const at of [0, 1, 2, 3]) acquire(at, at);
  acquire(4, 15, batchOf(16));
  const unstarted: Acknowledgement[] = [];
  refuse = (ranges) => {
    unstarted.push(...ranges.filter(({ isUnstarted }) => isUnstarted));
    if (ranges.every(({ isUnstarted }) => isUnstarted)) return undefined;
    return new Promise((resolve) => world.sim.after(5000, () => resolve('REQUEST_TIMED_OUT')));
  };
  await running(({ offset }) => Number(offset) >= 4 && new Promise(() => undefined));
  await world.sim.runFor(200);
  expect(stored).toEqual(['14 release', '15 release']);
  // Check that the release is sent only once. A repeated release could arrive after the consumer
  // has acquired the same records again, and would then release them by mistake.
  await world.sim.runFor(20_000);
  expect(unstarted).toHaveLength(1);
});

it('after a handler blocks the event loop for seconds, the share consumer releases its prefetched records without processing them', async () => {
  acquire(0, 2);
  await running(() => (world.blockedMs += 6000));
  await world.until(() => stored.length === 3);
  expect(stored.toSorted()).toEqual(['0 accept', '1 release', '2 release']);
});
