// Goal: groups that use the new consumer protocol (KIP-848) can be reached through any broker,
// enforce ACLs, and survive coordinator failovers.
// Method: each test runs a fixed sequence of steps against simulated brokers, in virtual time.
import { expect, test } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { accessOf } from '../../../src/broker/access-control/authorizer-types.ts';
import { guarded } from '../../../src/broker/access-control/authorize.ts';
import type {
  ConsumerHeartbeatRequest,
  ConsumerHeartbeatResponse,
} from '../../../src/api/group/requests.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { anonymous } from '../../../src/model/principal.ts';
import { errorOf } from '../../support/group-member.ts';
import { GROUP, TOPIC, withCoordinator } from '../../support/group-world.ts';
import { batchOf, inWorld, pause } from '../../support/sim-broker.ts';

const SETTINGS = { 'group.consumer.assignment.interval.ms': 0 };

type HeartbeatResult = ConsumerHeartbeatResponse;

/**
 * Sends a heartbeat with the member id, epoch and assignment from the previous response `last`. To
 * join the group, pass a member id as `last`.
 */
function beat(
  broker: Pick<BrokerApi, 'group'>,
  last: HeartbeatResult | string,
  more: Partial<ConsumerHeartbeatRequest> = {},
): Promise<HeartbeatResult> {
  const {
    memberId,
    memberEpoch = 0,
    assignment = [],
  } = typeof last === 'string' ? { memberId: last } : last;
  return broker.group<'consumer-heartbeat'>({
    kind: 'consumer-heartbeat',
    groupId: GROUP,
    memberId,
    memberEpoch,
    clientId: 'c',
    clientHost: 'h',
    topics: [TOPIC],
    rebalanceTimeoutMs: 60_000,
    owned: assignment,
    ...more,
  });
}

function ownedBy({ assignment = [] }: HeartbeatResult): string[] {
  return assignment.map(({ topic, partitions }) => `${topic} ${partitions.join()}`);
}

test('a long-polling heartbeat that is forwarded to the coordinator returns as soon as the group rebalances or the topic gets new partitions', async () => {
  await inWorld({ brokers: 3, settings: SETTINGS }, async (world) => {
    const { simulation, cluster } = world;
    const broker = cluster.broker(((await withCoordinator(world)) % 3) + 1);
    const wait = { waitMs: 5000 };
    const startedMs = simulation.now;
    const told = beat(broker, await beat(broker, 'a'), wait);
    const granted = beat(broker, await beat(broker, 'b'), wait);
    const a = await beat(broker, await told);
    expect([a, await granted].map(ownedBy)).toEqual([['orders 0,1'], ['orders 2,3']]);
    const grown = beat(broker, a, wait);
    await broker.addPartitions(TOPIC, 6);
    expect(ownedBy(await grown)).toEqual(['orders 0,1,4']);
    expect(simulation.now - startedMs).toBeLessThan(wait.waitMs / 2);
  });
});

test('the coordinator does not return a member epoch until the record that stores the epoch is committed', async () => {
  await inWorld({ brokers: 3, settings: SETTINGS }, async (world) => {
    const coordinator = await withCoordinator(world);
    for (const id of world.cluster.ids) if (id !== coordinator) world.cluster.kill(id, 'power');
    expect(await errorOf(beat(world.cluster.broker(coordinator), 'a'))).toBe('NOT_COORDINATOR');
  });
});

test('heartbeats fail with retriable errors during a coordinator failover, and then return the same response as before', async () => {
  await inWorld({ brokers: 3, settings: SETTINGS }, async (world) => {
    const { simulation, cluster } = world;
    const coordinator = await withCoordinator(world);
    const others = cluster.ids.filter((id) => id !== coordinator).map((id) => cluster.broker(id));
    const before = await beat(others[0]!, 'a');
    cluster.kill(coordinator, 'power');
    const errors = new Set<BrokerError>();
    const answers: HeartbeatResult[] = [];
    while (answers.length === 0) {
      for (const broker of others) {
        beat(broker, before).then(
          (heard) => answers.push(heard),
          (error: BrokerError) => errors.add(error),
        );
      }
      await pause(simulation, 2);
    }
    expect(answers[0]).toEqual(before);
    expect([...errors].filter(({ retriable }) => !retriable)).toEqual([]);
    expect([...errors].map(({ errorName }) => errorName)).toContain('COORDINATOR_LOAD_IN_PROGRESS');
  });
});

test('a member needs permission for the group and its topics, and its regex only matches topics that it may describe', async () => {
  await inWorld({ brokers: 1, settings: SETTINGS }, async (world) => {
    await withCoordinator(world);
    await world.cluster
      .broker(1)
      .createTopic({ name: 'secret', partitionCount: 1, replicationFactor: 1 });
    const allows = (_who: unknown, _operation: unknown, resource: object) =>
      !('name' in resource) || resource.name !== 'secret';
    const check = (who: unknown, operation: unknown, resource: { kind: string }) => {
      if (allows(who, operation, resource)) return;
      throw new BrokerError(
        resource.kind === 'group' ? 'GROUP_AUTHORIZATION_FAILED' : 'TOPIC_AUTHORIZATION_FAILED',
      );
    };
    const client = guarded(
      world.cluster.broker(1),
      accessOf({ allows, check }, () => anonymous({ host: 'h', door: 'kafka', listener: 'kafka' })),
    );
    const all = { topics: [], regex: '.*' };
    expect(await errorOf(beat(client, 'a', { groupId: 'secret' }))).toBe(
      'GROUP_AUTHORIZATION_FAILED',
    );
    expect(await errorOf(beat(client, 'a', { topics: [TOPIC, 'secret'] }))).toBe(
      'TOPIC_AUTHORIZATION_FAILED',
    );
    expect(await errorOf(beat(client, 'a', all))).toBe('INVALID_REQUEST');
    expect(ownedBy(await beat(client.own, 'a', all))).toEqual(['orders 0,1,2,3']);
  });
});

test("a group's lag includes partitions that are assigned to a member but have no committed offset", async () => {
  await inWorld({ brokers: 1, settings: SETTINGS }, async (world) => {
    await withCoordinator(world);
    const broker = world.cluster.broker(1);
    await broker.produce({
      topic: TOPIC,
      partition: 2,
      records: batchOf('x', 'y'),
      acks: -1,
      timeoutMs: 1000,
    });
    await beat(broker, 'a');
    await broker.group({ kind: 'list', withLag: true });
    await pause(world.simulation, 1000);
    const { groups } = await broker.group<'list'>({ kind: 'list', withLag: true });
    expect(groups).toMatchObject([
      { groupId: GROUP, type: 'consumer', state: 'Stable', members: 1, lag: 2 },
    ]);
  });
});
