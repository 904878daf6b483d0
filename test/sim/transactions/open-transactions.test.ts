// Goal: operators learn which transaction is blocking readers, and no other transaction or group is
// reported as the cause. Method: simulated brokers. Each test is one script in virtual time.
import { describe, expect, test } from 'vitest';
import { ByteWriter } from '../../../src/base/byte-writer.ts';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { explanationOf } from '../../../src/broker/diagnostics/groups/collect-diagnosis-input.ts';
import { viewGroup } from '../../../src/broker/diagnostics/groups/group-view.ts';
import { accessOf, type Authorizer } from '../../../src/broker/access-control/authorizer-types.ts';
import { guardedApi } from '../../../src/broker/access-control/authorize.ts';
import { viewTransactions } from '../../../src/broker/diagnostics/health/list-open-transactions.ts';
import { adviceFor } from '../../../src/broker/diagnostics/health/transaction-advice.ts';
import { groupChecks, groupsOf } from '../../../src/cli/doctor/group-checks.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { anonymous } from '../../../src/model/principal.ts';
import { commitOf, joinRequest } from '../../support/group-member.ts';
import {
  batchOf,
  inWorld,
  leaderOf,
  pause,
  type World,
  LAYOUTS,
  type Layout,
} from '../../support/sim-broker.ts';
import { leaveHanging, ScriptedProducer, valuesIn } from '../../support/transaction-world.ts';
import { transactionChecks, transactionsOf } from '../../../src/cli/doctor/check-live-cluster.ts';

const A = { topic: 'orders', partition: 0 };
const B = { topic: 'orders', partition: 1 };
const SETTINGS = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 };

interface Scene extends World {
  readonly broker: BrokerApi;
  readonly producer: ScriptedProducer;
  readonly wait: (ms: number) => Promise<void>;
}

function withProducer(
  script: (scene: Scene) => Promise<void>,
  replicationFactor = 3,
  layout: Layout = 'shared',
) {
  return inWorld({ brokers: 3, settings: SETTINGS, layout }, async (world) => {
    const broker = world.cluster.broker(1);
    const wait = (ms: number) => pause(world.simulation, ms);
    await broker.createTopic({ name: 'orders', partitionCount: 3, replicationFactor });
    await broker.findCoordinator('billing');
    const producer = await ScriptedProducer.start(broker, 'pay');
    await wait(200);
    await script({ ...world, broker, producer, wait });
  });
}

async function hangIn({ cluster, broker }: Scene, producerId: number): Promise<void> {
  const replicas = cluster.replicas((await leaderOf(broker, 'orders'))!);
  const replica = replicas.find(({ options }) => options.name === 'orders/0')!;
  await leaveHanging(replica, { producerId, producerEpoch: 0 });
}

/**
 * Commits `offset` for the group `billing`, and adds a member that is assigned partition A. Returns
 * a function that waits and then sends a heartbeat, so that the member stays in the group.
 */
async function memberAt({ broker, wait }: Scene, offset: number) {
  await broker.group(commitOf('billing', 'orders', offset));
  const more = { requiresKnownMemberId: false, sessionTimeoutMs: 60_000 };
  const { memberId, generationId } = await broker.group(joinRequest('billing', '', more));
  const member = { groupId: 'billing', memberId, generationId };
  const topic = new ByteWriter(32).int16(0).int32(1).int16(6);
  for (const letter of 'orders') topic.uint8(letter.charCodeAt(0));
  const assignment = topic.int32(1).int32(0).int32(-1).finish();
  await broker.group({ kind: 'sync', ...member, assignments: [{ memberId, assignment }] });
  return async (ms: number): Promise<void> => {
    await wait(ms);
    await broker.group({ kind: 'heartbeat', ...member });
  };
}

function produce(broker: BrokerApi, ...values: string[]): Promise<unknown> {
  return broker.produce({ ...A, acks: -1, timeoutMs: 1000, records: batchOf(...values) });
}

async function kindsOf(broker: BrokerApi): Promise<string[]> {
  return (await explanationOf(broker, 'billing'))!.findings.map(({ kind }) => kind);
}

async function statesOf(broker: BrokerApi): Promise<string[]> {
  return (await viewTransactions(broker)).transactions.map(({ state }) => state);
}

function without(kind: string, broker: BrokerApi): BrokerApi {
  const allows: Authorizer['allows'] = (_who, _operation, resource) => resource.kind !== kind;
  const check: Authorizer['check'] = (...asked) => {
    if (!allows(...asked)) throw new BrokerError('CLUSTER_AUTHORIZATION_FAILED');
  };
  return guardedApi(
    broker,
    accessOf({ allows, check }, () =>
      anonymous({ host: '10.0.0.1', door: 'http', listener: 'PLAIN' }),
    ),
  );
}

describe('the list of open transactions', () => {
  test('combines what the partitions and the transaction coordinator know about each transaction', () =>
    withProducer(async ({ broker, producer, wait }) => {
      await produce(broker, 'before');
      await producer.send(A, 'a1', 'a2');
      await producer.send(B, 'b1');
      await produce(broker, 'behind');
      await wait(3000);
      const { transactions } = await viewTransactions(broker);
      expect(transactions).toMatchObject([
        {
          transactionalId: 'pay',
          state: 'Ongoing',
          ...producer.identity,
          timeoutMs: 60_000,
          partitions: [A, B],
          isOverdue: false,
          holds: [
            { ...A, firstOffset: 1, waiting: 3 },
            { ...B, firstOffset: 0, waiting: 1 },
          ],
        },
      ]);
      expect(transactions[0]!.holds[0]!.openMs).toBeGreaterThanOrEqual(3000);
      expect(await statesOf(without('transactional-id', broker))).toEqual(['Unknown']);
      await producer.end('commit');
      expect(await statesOf(broker)).toEqual([]);
    }));

  test('never reports a transaction as hanging if it begins or ends during the query', () =>
    withProducer(async ({ cluster, producer }) => {
      const seen = new Set<string>();
      const run = { isOver: false };
      const watchers = [1, 2, 3].map(async (id) => {
        while (!run.isOver) for (const state of await statesOf(cluster.broker(id))) seen.add(state);
      });
      for (let round = 0; round < 40; round += 1) {
        await producer.send(round % 2 === 0 ? A : B, 'one');
        await producer.end(round % 3 === 0 ? 'abort' : 'commit');
      }
      run.isOver = true;
      await Promise.all(watchers);
      expect(seen).toContain('PrepareCommit');
      expect(seen).not.toContain('Hanging');
    }));

  test('reports a hanging transaction, even if its producer has since begun a transaction on other partitions', () =>
    withProducer(async (scene) => {
      const { broker, producer, wait } = scene;
      const { producerId } = producer.identity;
      await hangIn(scene, producerId);
      await produce(broker, 'behind');
      expect(await statesOf(broker)).toEqual(['Hanging']);
      await producer.send(B, 'b1');
      await wait(1500);
      expect(await statesOf(broker)).toEqual(['Hanging', 'Ongoing']);
      expect(transactionChecks(await transactionsOf(broker))).toMatchObject([
        {
          isOk: false,
          next: expect.stringContaining(`--hanging orders/0 --producer-id ${producerId}`),
        },
      ]);
      await broker.transaction({ kind: 'abort-hanging', ...A, producerId, producerEpoch: 0 });
      expect(await valuesIn(broker, A)).toEqual(['behind']);
      expect(await statesOf(broker)).toEqual(['Ongoing']);
    }));

  test('reports no transaction as hanging while its coordinator is down', () =>
    withProducer(async ({ cluster, broker, producer, wait }) => {
      await producer.send(A, 'a1');
      const leader = (await leaderOf(broker, 'orders'))!;
      for (const id of cluster.ids) if (id !== leader) cluster.kill(id);
      await wait(3000);
      const view = await viewTransactions(cluster.broker(leader));
      expect(view.transactions.map(({ state }) => state)).toEqual(['Unknown']);
      expect(view.coordinatorsProblem).toBeDefined();
      expect(view.notAsked).toHaveLength(2);
    }, 1));

  test('names the partition that has not yet received the commit marker of a transaction', () =>
    withProducer(async ({ cluster, broker, producer, wait }) => {
      await broker.transferLeadership({ topic: '__transaction_state', partition: 0 }, nodeId(1));
      const [{ partitions } = { partitions: [] }] = await broker.describeTopics(['orders']);
      const { partition, leader } = partitions.find((one) => one.leader !== 1)!;
      await wait(200);
      for (const one of partitions) await producer.send({ ...A, partition: one.partition }, 'x');
      cluster.kill(leader!);
      await producer.end('commit');
      const { transactions } = await viewTransactions(broker);
      expect(adviceFor(transactions[0]!).text).toContain(
        `It is committed, but its marker has not reached orders/${partition} yet.`,
      );
    }, 1));
});

describe.each(LAYOUTS)('the diagnosis of a group (%s)', (layout) => {
  const inLayout = (script: (scene: Scene) => Promise<void>) => withProducer(script, 3, layout);

  test('reports no problem while the group waits for an open transaction, unless the transaction stays open for a long time', () =>
    inLayout(async (scene) => {
      const { broker, producer } = scene;
      await produce(broker, 'read');
      const stay = await memberAt(scene, 1);
      await stay(16_000);
      await producer.send(A, 'a1');
      expect((await explanationOf(broker, 'billing'))!.isWell).toBe(true);
      expect(transactionChecks(await transactionsOf(broker))).toMatchObject([{ isOk: true }]);
      for (let round = 0; round < 2; round += 1) {
        await broker.group({ kind: 'list', withLag: true });
        await produce(broker, 'behind', 'it');
        await stay(10_000);
      }
      const { producerId } = producer.identity;
      const named: unknown = expect.stringMatching(
        `Transaction pay of producer ${producerId} has been open for 2\\d s. It is blocking consumers of orders/0 at offset 1, with 5 offsets waiting.`,
      );
      expect((await explanationOf(broker, 'billing'))!.findings).toMatchObject([
        {
          kind: 'held-by-transaction',
          level: 'problem',
          text: named,
          command: 'npx flotilla txn abort pay',
        },
      ]);
      expect(await kindsOf(without('cluster', broker))).toEqual(['held-by-transaction']);
      expect(transactionChecks(await transactionsOf(broker))).toMatchObject([{ finding: named }]);
      const { groups } = await broker.group({ kind: 'list', withLag: true });
      expect(groups).toMatchObject([{ trend: 'growing' }]);
      expect(groupChecks(await groupsOf(broker))).toMatchObject([{ isOk: true }]);
    }));

  test('reports lag if the group has unread records before the start of an open transaction', () =>
    inLayout(async (scene) => {
      await produce(scene.broker, 'unread');
      const stay = await memberAt(scene, 0);
      await scene.producer.send(A, 'a1');
      await stay(16_000);
      expect(await kindsOf(scene.broker)).toEqual(['handler-busy', 'falls-behind']);
    }));

  test("explains that the group's offsets are pending in a transaction", () =>
    inLayout(async (scene) => {
      await produce(scene.broker, 'read');
      const stay = await memberAt(scene, 0);
      await scene.producer.sendOffset('billing', A, 1);
      await stay(16_000);
      expect(await kindsOf(scene.broker)).toEqual(['offsets-in-transaction']);
    }));

  test('shows no lag if only transaction markers and aborted records are left', () =>
    inLayout(async (scene) => {
      const { broker, producer } = scene;
      const lags = async () => [
        (await viewGroup(broker, 'billing'))!.partitions[0]!.lag,
        (await broker.group({ kind: 'list', withLag: true })).groups[0]!.lag,
      ];
      await producer.send(A, 'a1');
      await producer.end('commit');
      const stay = await memberAt(scene, 1);
      await stay(16_000);
      expect(await lags()).toEqual([0, 0]);
      await producer.send(A, 'a2', 'a3');
      await producer.end('abort');
      // Query the lag a few times while the group is idle. Once the committed offset has stopped
      // moving, the broker asks the partition leader whether any readable records are left.
      for (let round = 0; round < 3; round += 1) {
        await stay(1500);
        await lags();
      }
      expect(await lags()).toEqual([0, 0]);
      expect(await kindsOf(broker)).toEqual(['all-read']);
      await produce(broker, 'new');
      await stay(1500);
      expect(await lags()).toEqual([5, 5]);
    }));
});
