// Goal: a default deletes something only if the broker and a majority would each delete it.
// Method: simulated brokers, of which some have short limits.
import { expect, test } from 'vitest';
import { commitOf, committedOffset, persistently } from '../../support/group-member.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';
import { bytesOf, reasonOf, TEXT, withStreams } from '../../support/stream-world.ts';
import { onStage } from '../../support/transaction-stage.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';

const settings = {
  'log.retention.check.interval.ms': 1000,
  'log.cleaner.backoff.ms': 1000,
  'offsets.retention.check.interval.ms': 1000,
  'offsets.topic.num.partitions': 3,
  'log.message.timestamp.type': 'LogAppendTime',
  'raft.tick.ms': 50,
};
const NAMES = Array.from({ length: 12 }, (_, at) => `name-${at}`);
const on = (ids: readonly number[], wrong: Record<string, unknown>) => (id: number) =>
  ids.includes(id) ? wrong : {};

/** Broker 1 leads. */
async function fill({ cluster }: World, configs = {}): Promise<void> {
  await cluster.broker(1).createTopic({
    name: 'jobs',
    placed: [[1, 2, 3]],
    configs: { 'segment.bytes': '1024', ...configs },
  });
  for (const name of NAMES) {
    const records = batchOf(name.padEnd(600));
    await cluster
      .broker(1)
      .produce({ topic: 'jobs', partition: 0, acks: -1, timeoutMs: 5000, records });
  }
}

async function hasDeleted({ cluster, simulation }: World, id = 1): Promise<boolean> {
  await pause(simulation, 15_000);
  return (
    cluster.replicas(id).find(({ options }) => options.name === 'jobs/0')!.log.logStartOffset > 0
  );
}

test.each([
  { 'log.retention.ms': 1000 },
  { 'log.retention.bytes': 1024 },
  { 'log.cleanup.policy': 'compact' },
])('two of five brokers with %j delete nothing, and every broker warns', async (wrong) => {
  const lines: string[] = [];
  await inWorld(
    { brokers: 5, settings, settingsOf: on([1, 2], wrong), onLogLine: (line) => lines.push(line) },
    async (world) => {
      await fill(world);
      expect(await hasDeleted(world)).toBe(false);
      expect(await readAll(world.cluster.broker(1), 'jobs')).toHaveLength(NAMES.length);
    },
  );
  const warnings = lines.filter(
    (line) => line.includes('default-differs') && line.includes(Object.keys(wrong)[0]!),
  );
  expect(warnings.length).toBeGreaterThanOrEqual(5);
});

test('a shorter default applies once a majority has it, and only on those brokers', async () => {
  const changed = [1];
  await inWorld(
    { brokers: 3, settings, settingsOf: on(changed, { 'log.retention.ms': 1000 }) },
    async (world) => {
      await fill(world);
      expect(await hasDeleted(world)).toBe(false);
      changed.push(2);
      await world.cluster.stopBroker(2);
      await world.cluster.startBroker(2);
      expect([await hasDeleted(world), await hasDeleted(world, 3)]).toEqual([true, false]);
    },
  );
});

test("a topic's own config needs no vote", () =>
  inWorld(
    { brokers: 3, settings, settingsOf: on([2, 3], { 'log.retention.ms': -1 }) },
    async (world) => {
      await fill(world, { 'retention.ms': '1000' });
      expect(await hasDeleted(world)).toBe(true);
    },
  ));

test.each([
  { ids: [1], outcome: 'grown' },
  { ids: [2], outcome: 'grown' },
  { ids: [3], outcome: 'grown' },
  { ids: [1, 2], outcome: 'POLICY_VIOLATION' },
  { ids: [1, 3], outcome: 'POLICY_VIOLATION' },
  { ids: [2, 3], outcome: 'POLICY_VIOLATION' },
])('adding partitions is $outcome if brokers $ids compact by default', ({ ids, outcome }) =>
  inWorld(
    { brokers: 3, settings, settingsOf: on(ids, { 'log.cleanup.policy': 'compact' }) },
    async (world) => {
      const broker = world.cluster.broker(1);
      // The records have no keys, which a compacting leader would refuse.
      await fill(world, { 'cleanup.policy': 'delete' });
      await broker.alterTopicConfig('jobs', { 'cleanup.policy': null });
      const grown = broker.addPartitions('jobs', 2);
      expect(await grown.then(() => 'grown').catch(({ errorName }) => errorName)).toBe(outcome);
    },
  ),
);

test('a broker that is down keeps its vote across a restart of the others', () =>
  inWorld(
    { brokers: 3, settings, settingsOf: on([1, 2], { 'log.retention.ms': 8000 }) },
    async (world) => {
      await fill(world);
      for (const id of [2, 1]) await world.cluster.stopBroker(id);
      await world.cluster.startBroker(1);
      expect(await hasDeleted(world)).toBe(true);
    },
  ));

const MINORITY_AND_ALL = [
  { ids: [1], kept: NAMES.length },
  { ids: [1, 2, 3], kept: 0 },
];

test.each(MINORITY_AND_ALL)(
  '$kept groups keep their offsets if brokers $ids would expire them',
  ({ ids, kept }) =>
    inWorld(
      { brokers: 3, settings, settingsOf: on(ids, { 'offsets.retention.minutes': 1 }) },
      async (world) => {
        const [broker, wait] = [
          world.cluster.broker(2),
          (ms: number) => pause(world.simulation, ms),
        ];
        await fill(world);
        for (const name of NAMES)
          await persistently(() => broker.group(commitOf(name, 'jobs', 7)), wait);
        await wait(70_000);
        const offsets = await Promise.all(
          NAMES.map((name) => committedOffset(broker, name, 'jobs')),
        );
        expect(offsets.filter((offset) => offset === 7)).toHaveLength(kept);
      },
    ),
);

test.each(MINORITY_AND_ALL)(
  '$kept streams remain if brokers $ids would expire them',
  ({ ids, kept }) =>
    withStreams(
      {
        brokers: 3,
        settings: { 'streams.num.partitions': 3 },
        settingsOf: on(ids, { 'log.retention.ms': 2000 }),
      },
      async (world) => {
        for (const name of NAMES)
          await world.on(2).create({ name, contentType: TEXT, body: bytesOf('a') });
        await world.sleep(15_000);
        const outcomes = await Promise.all(NAMES.map((name) => reasonOf(world.on(1).head(name))));
        expect(outcomes.filter((outcome) => outcome === 'succeeded')).toHaveLength(kept);
      },
    ),
);

test.each(MINORITY_AND_ALL)(
  '$kept transactional ids remain if brokers $ids would expire them',
  ({ ids, kept }) =>
    onStage(
      {
        brokers: 3,
        settings: { 'transaction.state.log.num.partitions': 3 },
        settingsOf: on(ids, { 'transactional.id.expiration.ms': 2000 }),
      },
      async (stage) => {
        for (const name of NAMES) await stage.producer(name);
        await stage.pause(10_000);
        expect((await stage.ids()).filter((id) => NAMES.includes(id))).toHaveLength(kept);
      },
    ),
);

test("a broker's producer tables follow the majority's expiry", () =>
  inWorld(
    { brokers: 3, settingsOf: on([1], { 'producer.id.expiration.ms': 1000 }) },
    async (world) => {
      await fill(world);
      const tables = world.cluster
        .replicas(1)
        .flatMap(({ producers }) => producers?.['table'] ?? []);
      expect(tables.map(({ expirationMs }) => expirationMs)).toEqual([86_400_000]);
    },
  ));

test('retention that waits for a discarded broker, or after a jump of the clock, says so once', async () => {
  const lines: string[] = [];
  const onLogLine = (line: string) => line.includes('retention-postponed') && lines.push(line);
  await inWorld(
    { brokers: 1, settings, onLogLine, virtualMsMax: 400_000 },
    async ({ cluster, simulation }) => {
      await pause(simulation, 80_000);
      expect(lines).toEqual([]);
      simulation.skewOf(hostOf(1)).wallMs = 30 * 86_400_000;
      await pause(simulation, 100_000);
      await cluster.admit(2, cluster.broker(1));
      await cluster.stopBroker(1);
      await cluster.startBroker(1);
      await pause(simulation, 100_000);
    },
  );
  expect(lines).toEqual([
    expect.stringContaining('skipped-time'),
    expect.stringMatching(/no-majority.*broker remove/),
  ]);
});
