// Goal: a broker's metrics and log lines about the groups that it coordinates are accurate.
// Method: simulated brokers with the real meter. The tests produce records, commit offsets, and
// read the metrics text.
import { expect, test } from 'vitest';
import { viewGroup } from '../../../src/broker/diagnostics/groups/group-view.ts';
import { encodeMemberAssignment } from '../../../src/client/consumer/assigner-protocol.ts';
import { PrometheusMeter } from '../../../src/nodejs/prometheus-meter.ts';
import {
  commitOf,
  committedOffset,
  joinAndSync,
  joinRequest,
  persistently,
} from '../../support/group-member.ts';
import {
  batchOf,
  inWorld,
  pause,
  type World,
  LAYOUTS,
  type Layout,
} from '../../support/sim-broker.ts';

const GROUP = 'billing';

interface Measured extends World {
  /**
   * Returns the group metrics of the broker that was the coordinator of GROUP when the test
   * started.
   */
  readonly numbers: () => Promise<readonly string[]>;
  readonly logLines: readonly string[];
}

function measured(
  options: { settings?: Readonly<Record<string, unknown>>; layout?: Layout },
  script: (world: Measured) => Promise<void>,
): Promise<void> {
  const meters = new Map<number, PrometheusMeter>();
  const logLines: string[] = [];
  const meterOf = (id: number): PrometheusMeter => {
    const meter = new PrometheusMeter({ processMetrics: false });
    meters.set(id, meter);
    return meter;
  };
  const onLogLine = (line: string): void => void logLines.push(line);
  return inWorld(
    { brokers: 3, ...options, meterOf, onLogLine, virtualMsMax: 400_000 },
    async (world) => {
      const { simulation, cluster } = world;
      const wait = (ms: number) => pause(simulation, ms);
      const coordinator = (await cluster.broker(1).findCoordinator(GROUP)).nodeId;
      const isReady = () => committedOffset(cluster.broker(1), GROUP, 'any');
      await persistently(isReady, wait);
      const numbers = async (): Promise<readonly string[]> => {
        const text = await meters.get(coordinator)!.metricsText();
        return text.split('\n').filter((line) => line.startsWith('flotilla_group'));
      };
      await script({ ...world, numbers, logLines });
    },
  );
}

async function produce({ cluster }: World, topic: string, partition: number, count: number) {
  for (let sent = 0; sent < count; sent += 1) {
    const records = batchOf(`record ${sent}`);
    await cluster.broker(1).produce({ topic, partition, acks: -1, records, timeoutMs: 3000 });
  }
}

test.each(LAYOUTS)(
  "the group metrics report states, commits, rebalances and lag, including the lag of partitions that are not on the coordinator's broker (%s)",
  async (layout) => {
    await measured({ layout }, async (world) => {
      const { simulation, cluster, numbers } = world;
      // Each partition has a single replica, so two of them are not on the coordinator.
      await cluster.broker(1).createTopic({ name: 't', partitionCount: 3, replicationFactor: 1 });
      await pause(simulation, 500);
      const member = await joinAndSync(cluster.broker(2), GROUP);
      const identity = { memberId: member.memberId, generationId: member.generationId };
      for (const partition of [0, 1, 2]) {
        await produce(world, 't', partition, 5 + partition);
        await cluster.broker(1).group({ ...commitOf(GROUP, 't', 3, partition), ...identity });
      }
      await numbers();
      await pause(simulation, 100);
      const lag = (partition: number, value: number) =>
        `flotilla_group_lag{group="billing",topic="t",partition="${partition}",partition_index="${partition}"} ${value}`;
      const lines = await numbers();
      expect(lines).toContain('flotilla_groups{state="Stable"} 1');
      expect(lines).toContain('flotilla_group_offset_commits_total 3');
      expect(lines).toContain('flotilla_group_rebalances_total 1');
      for (const partition of [0, 1, 2]) expect(lines).toContain(lag(partition, 2 + partition));

      // The offsets of other brokers stay current between scrapes.
      await pause(simulation, 65_000);
      for (const partition of [0, 1, 2]) await produce(world, 't', partition, 10);
      await pause(simulation, 5100);
      const later = await numbers();
      for (const partition of [0, 1, 2]) expect(later).toContain(lag(partition, 12 + partition));
    });
  },
);

test.each(LAYOUTS)(
  "a partition without a committed offset counts all of its records as lag, even after the group's member has left (%s)",
  async (layout) => {
    await measured({ layout }, async (world) => {
      const { simulation, cluster, numbers } = world;
      const broker = cluster.broker(1);
      await broker.createTopic({ name: 't', partitionCount: 2, replicationFactor: 1 });
      await pause(simulation, 500);
      for (const partition of [0, 1]) await produce(world, 't', partition, 5);
      let joined = await broker.group(joinRequest(GROUP, ''));
      joined = await broker.group(joinRequest(GROUP, joined.memberId));
      const identity = { memberId: joined.memberId, generationId: joined.generationId };
      const assignment = encodeMemberAssignment({ version: 0, assignment: { t: [0, 1] } });
      const assignments = [{ memberId: joined.memberId, assignment }];
      await broker.group({ kind: 'sync', groupId: GROUP, ...identity, assignments });
      const lags = async (): Promise<readonly string[]> => {
        // The first scrape only starts to fetch the offsets of other brokers.
        await numbers();
        await pause(simulation, 100);
        const lines = await numbers();
        return lines.filter((line) => line.startsWith('flotilla_group_lag{')).toSorted();
      };
      const lag = (partition: number, value: number) =>
        `flotilla_group_lag{group="billing",topic="t",partition="${partition}",partition_index="${partition}"} ${value}`;
      expect(await lags()).toEqual([lag(0, 5), lag(1, 5)]);
      await broker.group({ ...commitOf(GROUP, 't', 2, 1), ...identity });
      await broker.group({ kind: 'leave', groupId: GROUP, members: [identity] });
      expect(await lags()).toEqual([lag(0, 5), lag(1, 3)]);
    });
  },
);

test.each(LAYOUTS)(
  'the lag of a group includes partitions without a committed offset, even after a coordinator failover (%s)',
  async (layout) => {
    await measured({ layout }, async (world) => {
      const { simulation, cluster, numbers } = world;
      const wait = (ms: number) => pause(simulation, ms);
      const { nodeId: coordinator } = await cluster.broker(1).findCoordinator(GROUP);
      const broker = cluster.broker((coordinator % 3) + 1);
      await broker.createTopic({ name: 't', partitionCount: 3, replicationFactor: 3 });
      await wait(500);
      for (const partition of [0, 1, 2]) await produce(world, 't', partition, 5);
      await broker.group(commitOf(GROUP, 't', 2, 1));
      const expectFullLag = async (): Promise<void> => {
        const list = () => broker.group({ kind: 'list', withLag: true });
        // A follower learns the high watermark a little later, and a measurement lasts a second.
        await wait(1100);
        expect((await persistently(list, wait)).groups).toMatchObject([
          { groupId: GROUP, lag: 13 },
        ]);
        const view = await viewGroup(broker, GROUP);
        expect(view?.partitions.map(({ lag }) => lag)).toEqual([5, 3, 5]);
      };
      await expectFullLag();
      await numbers();
      await wait(100);
      const gauges = (await numbers()).filter((line) => line.startsWith('flotilla_group_lag{'));
      expect(gauges.map((line) => line.split(' ')[1]!).toSorted()).toEqual(['3', '5', '5']);

      cluster.kill(coordinator, 'power');
      await wait(10_000);
      await expectFullLag();
    });
  },
);

test("the broker logs a warning before a group's offsets expire, and another one when they have expired", async () => {
  const settings = {
    'offsets.retention.minutes': 2,
    'offsets.retention.check.interval.ms': 10_000,
  };
  await measured({ settings }, async ({ simulation, cluster, logLines }) => {
    const created = { name: 't', partitionCount: 1, replicationFactor: 3 };
    await cluster.broker(1).createTopic(created);
    await cluster.broker(1).group(commitOf(GROUP, 't', 1));
    await pause(simulation, 3 * 60_000);
    expect(await committedOffset(cluster.broker(1), GROUP, 't')).toBeUndefined();
    const warnings = logLines.filter((line) => line.includes('offsets-expire'));
    expect(warnings.map((line) => line.split(' ').slice(0, 2).join(' '))).toEqual([
      'warn offsets-expire-soon',
      'warn offsets-expired',
    ]);
  });
});
