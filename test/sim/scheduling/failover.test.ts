// Goal: a scheduled record is appended exactly once and never early, whatever happens to the brokers.
// Method: simulated brokers under random faults, and crashes placed between the steps of a delivery.
import { describe, expect, test } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { cancelScheduled } from '../../../src/broker/admin-operation-registry.ts';
import { appendOnce, type AppendRequest } from '../../../src/features/scheduling/append-once.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { SCHEDULE_TOPIC } from '../../../src/model/topic-partition.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { producerIdAt } from '../../../src/record/batch-header.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import {
  bytesOf,
  message,
  pendingIds,
  recordsIn,
  schedule,
  textOf,
  TOPIC,
  valuesIn,
  withMails,
  type ScheduleWorld,
} from '../../support/schedule-world.ts';

const DAY_MS = 86_400_000;
const [FIRST_SEED = 1, LAST_SEED = 3] =
  process.env['SCHEDULE_SEEDS']?.split('..').map(Number) ?? [];
const SEEDS = Array.from({ length: LAST_SEED - FIRST_SEED + 1 }, (_, at) => FIRST_SEED + at);

/**
 * Tries `call` on each running broker in turn until it succeeds, as a client would. Each attempt
 * has a timeout, because a broker that is killed during the call never responds.
 */
async function retried(world: ScheduleWorld, call: (broker: BrokerApi) => Promise<unknown>) {
  const { cluster, sleep } = world;
  for (let attempt = 0; ; attempt += 1) {
    const id = cluster.ids[attempt % cluster.ids.length]!;
    const isDone =
      cluster.isRunning(id) &&
      call(cluster.broker(id)).then(
        () => true,
        () => false,
      );
    if (await Promise.race([isDone, sleep(1500)])) return;
    await sleep(100);
  }
}

/**
 * Waits up to one second for a follower of the topic to receive a new batch. A fault that is
 * injected right afterward then hits while scheduled records are being delivered.
 */
async function untilDelivering({ cluster, sleep }: ScheduleWorld): Promise<void> {
  const followed = (): number =>
    cluster.ids
      .flatMap((id) => cluster.replicas(id))
      .filter((replica) => replica.options.name.startsWith(TOPIC) && !replica.isLeader)
      .reduce((sum, replica) => sum + replica.logEndOffset, 0);
  const before = followed();
  for (let ms = 0; ms < 1000 && followed() === before; ms += 1) await sleep(1);
}

async function injectFault({ cluster, simulation, sleep }: ScheduleWorld, round: number) {
  const random = simulation.random('faults');
  const victim = random.integer(1, 3);
  const others = cluster.ids.filter((id) => id !== victim);
  if (round % 3 === 0) {
    for (const id of others) {
      simulation.network.cut(hostOf(victim), hostOf(id));
      simulation.network.cut(hostOf(id), hostOf(victim));
    }
    await sleep(random.integer(500, 2500));
    for (const id of others) simulation.network.heal(hostOf(victim), hostOf(id));
    return;
  }
  const victims = round % 3 === 1 ? [victim] : cluster.ids;
  for (const id of victims) cluster.kill(id, victims.length > 1 ? 'power' : 'process');
  await sleep(random.integer(50, 1000));
  await Promise.all(victims.map((id) => cluster.startBroker(id)));
}

test.each(SEEDS)('one key keeps its order, and an ID one record, under faults (seed %i)', (seed) =>
  withMails({ brokers: 3, seed }, async (world) => {
    const { cluster, sleep, now } = world;
    const key = bytesOf('k');
    const expected: string[] = [];
    const produce = async (): Promise<void> => {
      for (let call = 0; call < 20; call += 1) {
        const ids = [0, 1, 2].map((at) => `${call}-${at}`);
        const drafts = ids.map((id) => message(id, { key: bytesOf(id), value: bytesOf('draft') }));
        await retried(world, (broker) =>
          schedule(broker, DAY_MS, drafts, { requestId: `d${call}` }),
        );
        const messages = ids.map((id) => message(id, { key }));
        const fields = { requestId: `r${call}`, time: { atMs: Math.ceil(now()) + 1000 } };
        await retried(world, (broker) => schedule(broker, 0, messages, fields));
        expected.push(...ids);
        await sleep(300);
      }
    };
    const producing = produce();
    for (let round = 0; round < 6; round += 1) {
      await sleep(1000);
      await untilDelivering(world);
      await injectFault(world, round);
    }
    await producing;
    await sleep(15_000);
    expect(await valuesIn(cluster.broker(1))).toEqual(expected);
    expect(await pendingIds(cluster.broker(1))).toEqual([]);
  }),
);

test.each(SEEDS)(
  'scheduled records are delivered once and never early despite broker kills, power failures and network cuts (seed %i)',
  (seed) =>
    withMails({ brokers: 3, partitionCount: 2, seed }, async (world) => {
      const { cluster, simulation, sleep, now } = world;
      const random = simulation.random('load');
      const dueMs = new Map<string, number>();
      const produce = async (producer: number): Promise<void> => {
        for (let call = 0; call < 12; call += 1) {
          const requestId = `${producer}-${call}`;
          const messages = [0, 1, 2, 3].map((at) =>
            message(`${requestId}-${at}`, { partition: at % 2 }),
          );
          const isCancelled = call % 6 === 5;
          const atMs = Math.ceil(now()) + (isCancelled ? DAY_MS : random.integer(0, 1500));
          await retried(world, (broker) =>
            schedule(broker, 0, messages, { requestId, time: { atMs } }),
          );
          const ids = messages.map(({ id }) => id);
          const cancel = { topic: TOPIC, requestId: `cancel-${requestId}`, ids };
          if (isCancelled) await retried(world, (broker) => broker.ask(cancelScheduled, cancel));
          else for (const id of ids) dueMs.set(id, atMs);
          await sleep(random.integer(0, 700));
        }
      };
      const producing = Promise.all([0, 1, 2, 3].map(produce));
      for (let round = 0; round < 8; round += 1) {
        await sleep(random.integer(400, 1000));
        await untilDelivering(world);
        await injectFault(world, round);
      }
      await producing;
      await sleep(8000);
      const broker = cluster.broker(1);
      const records = [...(await recordsIn(broker, 0)), ...(await recordsIn(broker, 1))];
      expect(records.map(({ value }) => textOf(value)!).toSorted()).toEqual(
        [...dueMs.keys()].toSorted(),
      );
      expect(records.filter((one) => one.timestampMs < dueMs.get(textOf(one.value)!)!)).toEqual([]);
      expect(await pendingIds(broker)).toEqual([]);
    }),
);

test('retrying a schedule request after its record was delivered does not deliver the record again, even after the leader restarts', () =>
  withMails({}, async ({ cluster, sleep }) => {
    const send = () => schedule(cluster.broker(1), 0, [message('a')], { requestId: 'first' });
    await send();
    await sleep(500);
    await send();
    cluster.kill(1, 'power');
    await cluster.startBroker(1);
    await sleep(2000);
    await send();
    await sleep(500);
    expect(await valuesIn(cluster.broker(1))).toEqual(['a']);
  }));

test('a record that is scheduled a year ahead survives compaction and a restart, and is delivered when it is due', () =>
  withMails(
    { virtualMsMax: 400 * DAY_MS },
    async ({ cluster, simulation, broker, sleep, logLines }) => {
      await schedule(broker, 365 * DAY_MS, [message('a'), message('g'), message('m')]);
      await schedule(broker, 365 * DAY_MS, [message('a', { value: bytesOf('new') })]);
      await broker.ask(cancelScheduled, { topic: TOPIC, requestId: '', ids: ['g'] });
      for (let round = 0; round < 4; round += 1) {
        simulation.skip(91 * DAY_MS);
        await sleep(20_000);
      }
      expect(
        logLines.some((line) => line.includes('log-compacted') && line.includes(SCHEDULE_TOPIC)),
      ).toBe(true);
      cluster.kill(1, 'power');
      await cluster.startBroker(1);
      await sleep(2000);
      expect(await valuesIn(cluster.broker(1))).toEqual([]);
      simulation.skip(DAY_MS);
      await sleep(2000);
      expect(await valuesIn(cluster.broker(1))).toEqual(['m', 'new']);
    },
  ));

test('when a target partition has no leader, only the scheduled records for that partition are delayed', () =>
  withMails({ brokers: 3 }, async ({ cluster, broker, sleep, logLines }) => {
    await broker.createTopic({ name: 'lonely', placed: [[nodeId(3)]] });
    await schedule(broker, 1000, [message('a'), message('b')], { topic: 'lonely' });
    await schedule(broker, 3000, [message('a'), message('b')]);
    cluster.kill(3);
    await sleep(3500);
    expect(await valuesIn(broker)).toHaveLength(2);
    const cancel = { topic: 'lonely', requestId: '', ids: ['b'] };
    expect(await broker.ask(cancelScheduled, cancel)).toEqual(['b']);
    await sleep(6000);
    expect(logLines.join()).toContain('scheduled-records-delayed');
    await cluster.startBroker(3);
    await sleep(4000);
    const end = await broker.listOffsets({ topic: 'lonely', partition: 0, at: { kind: 'latest' } });
    expect(end.offset).toBe(1);
  }));

test("scheduled records are still delivered after a client has produced a batch with the same producer id as the broker's scheduler", () =>
  withMails({}, async ({ broker, sleep, logLines }) => {
    await schedule(broker, 0, [message('a')]);
    await sleep(500);
    const place = { topic: TOPIC, partition: 0 };
    const limits = { bytesMin: 1, bytesMax: 1000, waitMsMax: 0 };
    const { batches } = await broker.fetch({ ...place, ...limits, offset: 0 });
    const producer = { id: producerIdAt(batches[0]!), epoch: 100, baseSequence: 0 };
    const builder = new BatchBuilder({ producer });
    builder.append({ key: null, value: bytesOf('client'), timestampMs: 1000 });
    await broker.produce({ ...place, acks: -1, records: builder.finish(), timeoutMs: 1000 });
    await schedule(broker, 0, [message('a', { value: bytesOf('second') })]);
    await sleep(2000);
    expect(await valuesIn(broker)).toEqual(['a', 'client', 'second']);
    expect(logLines.join()).toContain('scheduled-records-unverified');
  }));

describe('after a crash between appending a scheduled record and recording its delivery', () => {
  const settings = { 'producer.id.expiration.ms': 60_000 };

  /** Delivers a record, but withholds the response from the scheduler. Returns the request. */
  async function appendWithoutResponse({ cluster, sleep }: ScheduleWorld): Promise<AppendRequest> {
    const { broker } = cluster.node(1);
    const askBroker = broker.askBroker.bind(broker);
    let sent: AppendRequest | undefined;
    broker.askBroker = async (to, question, asked) => {
      const response = await askBroker(to, question, asked);
      if (question !== (appendOnce as unknown) || (asked as AppendRequest).batch.length === 0)
        return response;
      sent = asked as AppendRequest;
      return new Promise(() => undefined);
    };
    await schedule(broker, 0, [message('a')]);
    await sleep(500);
    expect(await valuesIn(broker)).toEqual(['a']);
    return sent!;
  }

  /**
   * Makes the partition drop the scheduler's producer state at the next broker shutdown. A
   * partition always keeps its 1,000 most recent producers, so write from 1,100 new producers and
   * then let them all expire.
   */
  async function expireProducers({ broker, simulation }: ScheduleWorld) {
    const writes = Array.from({ length: 1100 }, (_, at) => {
      const builder = new BatchBuilder({ producer: { id: 5000 + at, epoch: 0, baseSequence: 0 } });
      builder.append({ key: null, value: null, timestampMs: 1000 });
      return broker.produce({
        topic: TOPIC,
        partition: 0,
        acks: -1,
        records: builder.finish(),
        timeoutMs: 5000,
      });
    });
    await Promise.all(writes);
    simulation.skip(DAY_MS);
  }

  async function restart({ cluster, sleep }: ScheduleWorld): Promise<(string | null)[]> {
    await cluster.stopBroker(1);
    await cluster.startBroker(1);
    await sleep(3000);
    return (await valuesIn(cluster.broker(1))).filter((value) => value !== null);
  }

  const options = { settings, virtualMsMax: 2 * DAY_MS, configs: { 'retention.ms': '-1' } };

  test("the record is not appended again, even if the scheduler's producer id has expired", () =>
    withMails(options, async (world) => {
      await appendWithoutResponse(world);
      world.simulation.skip(DAY_MS);
      expect(await restart(world)).toEqual(['a']);
    }));

  test("the record is not appended again, even if the partition has dropped the scheduler's producer state", () =>
    withMails(options, async (world) => {
      const sent = await appendWithoutResponse(world);
      await expireProducers(world);
      expect(await restart(world)).toEqual(['a']);
      // A deposed leader might resend the batch at any time, even after its records have been
      // deleted. The batch must not be appended again.
      const { broker } = world.cluster.node(1);
      const known = await broker.own.describeProducers(sent);
      expect(known.filter(({ producerId }) => producerId < 5000)).toEqual([]);
      await broker.askBroker(nodeId(1), appendOnce, sent);
      await broker.deleteRecords({ topic: TOPIC, partition: 0, beforeOffset: 1 });
      await broker.askBroker(nodeId(1), appendOnce, sent);
      const end = await broker.listOffsets({ ...sent, at: { kind: 'latest' } });
      expect(end.offset).toBe(1101);
    }));

  test('the scheduler logs a warning and delivers the record again if the first copy has already been deleted', () =>
    withMails(options, async (world) => {
      await appendWithoutResponse(world);
      await expireProducers(world);
      await world.cluster.broker(1).deleteRecords({ topic: TOPIC, partition: 0, beforeOffset: 1 });
      expect(await restart(world)).toEqual(['a']);
      expect(world.logLines.join()).toContain('scheduled-records-unverified');
    }));
});
