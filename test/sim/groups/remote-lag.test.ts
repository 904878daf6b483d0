// Goal: lag is the same wherever the partitions are, and what is unknown is reported as unknown.
// Method: simulated brokers whose coordinator has no replica of the topic.
import { expect, test, vi } from 'vitest';
import { guardedApi } from '../../../src/broker/access-control/authorize.ts';
import { accessOf, type Authorizer } from '../../../src/broker/access-control/authorizer-types.ts';
import { groupChecks, groupsOf, stuckGroupChecks } from '../../../src/cli/doctor/group-checks.ts';
import { logEndsQuery } from '../../../src/cluster/replicas/log-ends.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { anonymous } from '../../../src/model/principal.ts';
import { PrometheusMeter } from '../../../src/nodejs/prometheus-meter.ts';
import { commitOf, joinAndSync } from '../../support/group-member.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';

const COORDINATOR = 4;

async function sceneOf(
  { simulation, cluster }: World,
  meter: PrometheusMeter,
  partitionCount: number,
  replicationFactor: number,
) {
  const broker = cluster.broker(COORDINATOR);
  const wait = (ms: number) => pause(simulation, ms);
  await broker.createTopic({ name: 't', partitionCount, replicationFactor });
  expect((await broker.findCoordinator('g')).nodeId).toBe(COORDINATOR);
  await wait(1000);
  const { memberId, generationId } = await joinAndSync(broker, 'g');
  /** Each second, partition 0 gets two records, and the group reads one. */
  const fallBehind = async (seconds: number): Promise<void> => {
    for (let offset = 1; offset <= seconds; offset += 1) {
      await broker.produce({
        topic: 't',
        partition: 0,
        acks: -1,
        timeoutMs: 3000,
        records: batchOf('a', 'b'),
      });
      await broker.group({ ...commitOf('g', 't', offset), memberId, generationId });
      await broker.group({ kind: 'heartbeat', groupId: 'g', memberId, generationId });
      await wait(1000);
    }
  };
  const scrape = async () => {
    const text = await meter.metricsText();
    const omitted = Number(/^flotilla_group_lag_omitted (\d+)/m.exec(text)![1]);
    return { series: text.match(/^flotilla_group_lag\{/gm)?.length ?? 0, omitted };
  };
  return { cluster, broker, wait, fallBehind, scrape };
}

function withGroup(
  { partitions = 3, replicas = 1 },
  script: (scene: Awaited<ReturnType<typeof sceneOf>>) => Promise<void>,
): Promise<void> {
  const meter = new PrometheusMeter({ processMetrics: false });
  const settings = {
    'offsets.topic.num.partitions': 1,
    'topic.partitions.max': 2000,
    'raft.tick.ms': 100,
    'raft.heartbeat.ms': 300,
  };
  return inWorld(
    {
      brokers: 3,
      layout: 'separate',
      settings,
      meterOf: (id) =>
        id === COORDINATOR ? meter : new PrometheusMeter({ processMetrics: false }),
      virtualMsMax: 600_000,
    },
    async (world) => script(await sceneOf(world, meter, partitions, replicas)),
  );
}

test('the first doctor finds a group that falls behind', () =>
  withGroup({}, async ({ broker, fallBehind }) => {
    await fallBehind(35);
    expect(groupChecks(await groupsOf(broker))).toMatchObject([
      { finding: expect.stringContaining('g is falling behind: 35 records') },
    ]);
  }));

test('a partition that is down is counted as unknown, and hides no lag of the others', () =>
  withGroup({}, async ({ cluster, broker, wait, fallBehind, scrape }) => {
    cluster.kill(3);
    await fallBehind(35);
    expect(groupChecks(await groupsOf(broker))).toMatchObject([
      { finding: expect.stringContaining('g is falling behind: at least 35 records') },
      { isOk: false, isUnknown: true, finding: expect.stringContaining('not fully known: g') },
    ]);
    const { groups } = await cluster.broker(1).group({ kind: 'list', topic: 't' });
    expect(groups).toMatchObject([{ unknownPartitions: 1, partialLag: 35, trend: 'growing' }]);
    expect(await scrape()).toEqual({ series: 2, omitted: 1 });
    await cluster.startBroker(3);
    await wait(10_000);
    expect(await scrape()).toEqual({ series: 3, omitted: 0 });
  }));

test('an election leaves no gap in the metrics', () =>
  withGroup({ replicas: 3 }, async ({ cluster, wait, fallBehind, scrape }) => {
    await fallBehind(1);
    await scrape();
    await wait(3900);
    cluster.kill(1);
    for (let at = 0; at < 20; at += 1) {
      await wait(400);
      expect(await scrape()).toEqual({ series: 3, omitted: 0 });
    }
  }));

test('more than 2,000 offsets take one request per leader', () =>
  withGroup({ partitions: 1002 }, async ({ fallBehind, scrape }) => {
    using answer = vi.spyOn(logEndsQuery, 'answer');
    await fallBehind(1);
    expect(answer).toHaveBeenCalledTimes(3);
    expect(await scrape()).toEqual({ series: 1002, omitted: 0 });
  }));

test('the leaders are no longer asked once the commits and scrapes have stopped', () =>
  withGroup({}, async ({ wait, fallBehind, scrape }) => {
    await fallBehind(1);
    await scrape();
    await wait(365_000);
    using answer = vi.spyOn(logEndsQuery, 'answer');
    await wait(20_000);
    expect(answer).not.toHaveBeenCalled();
  }));

test.each(['group', 'topic'])('doctor names a group whose %s it may not describe', (denied) =>
  withGroup({}, async ({ broker, fallBehind }) => {
    await fallBehind(1);
    const allows: Authorizer['allows'] = (_who, _operation, { kind }) => kind !== denied;
    const check: Authorizer['check'] = (...asked) => {
      if (!allows(...asked)) throw new BrokerError('GROUP_AUTHORIZATION_FAILED');
    };
    const user = () => anonymous({ host: '10.0.0.1', door: 'http', listener: 'PLAIN' });
    const guarded = guardedApi(broker, accessOf({ allows, check }, user));
    expect(await stuckGroupChecks(guarded, await groupsOf(guarded))).toMatchObject([
      {
        isUnknown: true,
        finding: expect.stringContaining('1 group was not checked'),
        next: expect.stringContaining('acl add USER describe group g'),
      },
    ]);
  }),
);
