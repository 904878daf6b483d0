// Goal: one surviving disk brings a cluster back, lost brokers stay out, and no recovery destroys
// the last copy of a record.
// Method: simulated brokers with seeds. Disks are wiped, copied and put back as an operator would.
import { describe, expect, it } from 'vitest';
import {
  movePartitions,
  recoverCluster,
  scheduleRecords,
  setBrokerState,
} from '../../../src/broker/admin-operation-registry.ts';
import { describeSuccessor } from '../../../src/broker/removal.ts';
import { objectionTo } from '../../../src/cli/lost-brokers.ts';
import { LogExport } from '../../../src/host/files/log-export.ts';
import { acceptBackup } from '../../../src/host/files/from-backup.ts';
import { nodeId, offset } from '../../../src/model/ids.ts';
import { copyDirectory, removeDirectory } from '../../support/directory-copy.ts';
import { recover } from '../../support/recovery.ts';
import { message } from '../../support/schedule-world.ts';
import { DATA, SeededPods, type Pod } from '../../support/seeded-pods.ts';
import { batchOf, pause, readAll } from '../../support/sim-broker.ts';

const ORDERS = { topic: 'orders', partition: 0 };
const SEEDS = Number(process.env['RECOVERY_SEEDS'] ?? 4);

type Script = (world: SeededPods, ...pods: [Pod, Pod, Pod, ...Pod[]]) => Promise<void>;

/** Runs the script against a cluster whose topic `orders` has a replica on every broker. */
function withCluster(script: Script, { count = 3, seed = 1 } = {}): Promise<void> {
  const world = new SeededPods(seed, count);
  const pods = world.pods as [Pod, Pod, Pod];
  for (const pod of pods) pod.settings['offsets.topic.num.partitions'] = 2;
  return world.run(async () => {
    await heal(world);
    const topic = { name: 'orders', partitionCount: 1, replicationFactor: count };
    await brokerOf(pods[0]).createTopic(topic);
    await write(world, pods[0], 0, 5);
    await script(world, ...pods);
  });
}

const brokerOf = ({ node }: Pod) => node!.broker;
const valuesUpTo = (end: number) => Array.from({ length: end }, (_, at) => `record ${at}`);

async function heal(world: SeededPods): Promise<void> {
  world.start(...world.pods);
  expect(await world.until(() => world.isHealthy())).toBe(true);
}

async function write(world: SeededPods, pod: Pod, from: number, to: number): Promise<void> {
  for (const value of valuesUpTo(to).slice(from)) {
    await brokerOf(pod).produce({ ...ORDERS, records: batchOf(value), acks: -1, timeoutMs: 5000 });
  }
  await pause(world.simulation, 500);
}

async function commit(pod: Pod, groupId: string, at: number): Promise<void> {
  const offsets = [{ ...ORDERS, offset: offset(at), metadata: '' }];
  await brokerOf(pod).group({
    kind: 'commit-offsets',
    groupId,
    generationId: -1,
    memberId: '',
    offsets,
  });
}

async function copy({ simulation }: SeededPods, { name }: Pod): Promise<void> {
  const from = { disk: simulation.disk(name).clone('process'), path: DATA };
  await copyDirectory(from, { disk: simulation.disk(`copy-of-${name}`), path: DATA });
}

async function putBack(world: SeededPods, pod: Pod): Promise<void> {
  const { simulation } = world;
  world.wipe(pod);
  const from = { disk: simulation.disk(`copy-of-${pod.name}`), path: DATA };
  await copyDirectory(from, { disk: simulation.disk(pod.name), path: DATA });
}

/** Kills the pods, and waits until the others have noticed. */
async function lose(world: SeededPods, ...pods: Pod[]): Promise<void> {
  for (const pod of pods) world.kill(pod, 'power');
  await pause(world.simulation, 5000);
}

async function restart(world: SeededPods, pod: Pod): Promise<void> {
  world.kill(pod, 'power');
  world.start(pod);
  expect(await world.until(() => pod.node !== undefined)).toBe(true);
}

async function moveWhileStopped(
  world: SeededPods,
  pod: Pod,
  from: string,
  to: string,
): Promise<void> {
  const disk = world.simulation.disk(pod.name);
  world.kill(pod);
  await disk.rename(`${DATA}/${from}`, `${DATA}/${to}`);
  await disk.syncDirectory(DATA);
  world.start(pod);
}

describe('cluster recover', () => {
  it.each([
    ['has kept running', false],
    ['has restarted', true],
  ])(
    'brings back a survivor that %s, and wiped brokers then replace the lost ones',
    (_, restarts) =>
      withCluster(async (world, a, b, c) => {
        const producerBefore = await brokerOf(a).initProducerId();
        world.wipe(a, b);
        world.start(a, b);
        await pause(world.simulation, 10_000);
        if (restarts) await restart(world, c);
        await pause(world.simulation, 10_000);
        expect(a.reasons.join()).toContain('npx flotilla cluster recover');
        const plan = await brokerOf(c).ask(recoverCluster, {});
        expect(plan).toMatchObject({ survivors: [3], lost: [1, 2], isUnfinished: false });
        expect(plan.partitions).toEqual([
          expect.objectContaining({ topic: '__cluster_metadata', broker: 3 }),
          { ...ORDERS, broker: 3, ...(!restarts && { endOffset: 5 }) },
        ]);
        // The plan alone has changed nothing.
        await pause(world.simulation, 10_000);
        await expect(readAll(brokerOf(c), 'orders')).rejects.toThrow();

        expect(await recover(brokerOf(c), world.simulation)).toContainEqual({
          ...ORDERS,
          broker: 3,
          endOffset: 5,
        });
        await write(world, c, 5, 7);
        const { producerId } = await brokerOf(c).initProducerId();
        expect(producerId).toBeGreaterThan(producerBefore.producerId + 1_000_000);
        await heal(world);
        world.wipe(c);
        await heal(world);
        expect(await readAll(brokerOf(a), 'orders')).toEqual(valuesUpTo(7));
        expect((await brokerOf(a).clusterHealth()).reasons).toEqual([]);
      }),
  );

  it.each([
    ['keeps running', false],
    ['restarts', true],
  ])(
    'finishes without the command if the survivor %s, and only then admits brokers',
    (_, restarts) =>
      withCluster(async (world, a, b, c) => {
        world.wipe(a, b);
        world.start(a, b);
        await pause(world.simulation, 10_000);
        const lost = [nodeId(1), nodeId(2)];
        expect(await brokerOf(c).ask(recoverCluster, { lost })).toMatchObject({ isStored: true });
        if (restarts) await restart(world, c);
        expect((await brokerOf(c).clusterHealth()).reasons).toContainEqual(
          expect.stringContaining('A recovery is under way'),
        );
        world.simulation.disk(c.name).syncDelayMs = 300;
        while (a.meta === undefined && b.meta === undefined) await pause(world.simulation, 1);
        expect(await readAll(brokerOf(c), 'orders')).toEqual(valuesUpTo(5));
        world.simulation.disk(c.name).syncDelayMs = 0;
        await heal(world);
      }),
  );

  it('waits for a survivor that is down, and another survivor then finishes', () =>
    withCluster(
      async (world, a, b, ...others) => {
        await lose(world, ...others);
        const lost = others.map(({ meta }) => meta!.nodeId);
        await brokerOf(a).ask(recoverCluster, { lost });
        await lose(world, a);
        await expect(brokerOf(b).ask(recoverCluster, { lost })).rejects.toThrow(
          'The recovery waits for broker 1',
        );
        const plan = await brokerOf(b).ask(recoverCluster, {});
        expect(objectionTo(plan, undefined)?.message).toMatch(/^Broker 1 cannot be reached/);
        world.wipe(a);
        await brokerOf(b).ask(recoverCluster, { lost: [nodeId(1)] });
        await pause(world.simulation, 10_000);
        expect(await readAll(brokerOf(b), 'orders')).toEqual(valuesUpTo(5));
      },
      { count: 5 },
    ));

  describe('while a replacement copies from the only survivor, which is down,', () => {
    const withCopying: typeof withCluster = (script) =>
      withCluster(async (world, a, b, c) => {
        for (let batch = 0; batch < 20; batch += 1) {
          const records = batchOf('.'.repeat(1000));
          await brokerOf(c).produce({ ...ORDERS, records, acks: -1, timeoutMs: 5000 });
        }
        await pause(world.simulation, 500);
        world.wipe(a, b);
        c.settings['leader.replication.throttled.rate'] = 1000;
        await restart(world, c);
        await pause(world.simulation, 5000);
        await recover(brokerOf(c), world.simulation);
        world.start(a);
        await pause(world.simulation, 10_000);
        await lose(world, c);
        await script(world, a, b, c);
      });

    it('gives up the survivor only if it is named, and says what that costs', () =>
      withCopying(async (_world, a) => {
        const { reasons, commands } = await brokerOf(a).clusterHealth();
        expect(reasons.join()).not.toContain('recovery is under way');
        expect(commands).not.toContain('npx flotilla cluster recover');
        const plan = await brokerOf(a).ask(recoverCluster, {});
        expect(plan).toMatchObject({ isUnfinished: false, fenced: [1, 2] });
        expect(plan.ageMs).toBeLessThanOrEqual(6000);
        expect(plan.partitions[1]).toMatchObject({ ...ORDERS, broker: 4, isPartial: true });
        expect(objectionTo(plan, undefined)?.message).toContain('the only whole copy');
        expect(objectionTo(plan, [nodeId(1), nodeId(2)])?.message).toContain('Broker 3 cannot');
        expect(objectionTo(plan, [nodeId(3)])).toBeUndefined();
        const { image } = a.node!.memberParts.metadata;
        expect(describeSuccessor(image, nodeId(1))).toContain('Broker 4 has replaced it');
        expect(describeSuccessor(image, nodeId(4))).toBeUndefined();
      }));

    it('lets the operator take a wrong fence back, as the manual says', () =>
      withCopying(async (world, a, b, c) => {
        await recover(brokerOf(a), world.simulation, [nodeId(3)]);
        expect((await readAll(brokerOf(a), 'orders')).length).toBeLessThan(25);
        world.start(c);
        expect(await world.until(() => !c.isRunning)).toBe(true);
        world.kill(a);
        await copy(world, a);
        await world.simulation.disk(c.name).remove(`${DATA}/removed`);
        world.start(c);
        await pause(world.simulation, 5000);
        expect(await readAll(brokerOf(c), 'orders')).toHaveLength(25);
        world.wipe(a, b);
        await heal(world);
        expect(await readAll(brokerOf(a), 'orders')).toHaveLength(25);
        // The broker that had fenced the survivor returns, at the address of a member.
        await pause(world.simulation, 5000);
        await putBack(world, a);
        for (const pod of [b, c]) world.kill(pod);
        world.start(a);
        await pause(world.simulation, 3000);
        world.start(c);
        await pause(world.simulation, 10_000);
        expect(c.reasons).toEqual([]);
        world.start(b);
        expect(await world.until(() => !a.isRunning)).toBe(true);
        await pause(world.simulation, 10_000);
        expect(await readAll(brokerOf(c), 'orders')).toHaveLength(25);
      }));
  });

  it.each([false, true])(
    'needs --lost to continue from a partial copy in a first recovery (restarted: %s)',
    (restarts) =>
      withCluster(async (world, a, b, c) => {
        const broker = brokerOf(a);
        await broker.createTopic({ name: 'single', placed: [[1]] });
        const single = { topic: 'single', partition: 0 };
        for (let batch = 0; batch < 20; batch += 1) {
          const records = batchOf('.'.repeat(1000));
          await broker.produce({ ...single, records, acks: -1, timeoutMs: 5000 });
        }
        const moves = [{ ...single, replicas: [3] }];
        await broker.ask(movePartitions, { moves, reason: 'test', rate: 1000 });
        await pause(world.simulation, 5000);
        await lose(world, a, b);
        if (restarts) await restart(world, c);
        const plan = await brokerOf(c).ask(recoverCluster, {});
        expect(objectionTo(plan, undefined)?.message).toContain('only a part of single/0');
        expect(objectionTo(plan, plan.lost)).toBeUndefined();
      }),
  );

  it.each([
    ['a lost disk', 1],
    ['a recovery', 2],
  ])('is not needed if the next disk is lost as soon as health passes after %s', (_, lostCount) =>
    withCluster(async (world, a, b, c) => {
      const lost = [a, b].slice(0, lostCount);
      world.wipe(...lost);
      await pause(world.simulation, 5000);
      await recover(brokerOf(c), world.simulation);
      world.start(...lost);
      while (!(await brokerOf(c).clusterHealth()).isHealthy) await pause(world.simulation, 5);
      world.wipe(c);
      await heal(world);
      expect(await readAll(brokerOf(a), 'orders')).toEqual(valuesUpTo(5));
    }),
  );

  it('lets a single survivor accept and deliver scheduled records', () =>
    withCluster(async (world, a, b, c) => {
      const schedule = (id: string) => {
        const request = { topic: 'orders', requestId: '', time: { delayMs: 8000 } };
        return brokerOf(c).ask(scheduleRecords, { ...request, messages: [message(id)] });
      };
      await schedule('record 5');
      await pause(world.simulation, 500);
      await lose(world, a, b);
      await recover(brokerOf(c), world.simulation);
      await pause(world.simulation, 15_000);
      expect(await readAll(brokerOf(c), 'orders')).toEqual(valuesUpTo(6));
      await schedule('record 6');
      await pause(world.simulation, 9000);
      expect(await readAll(brokerOf(c), 'orders')).toEqual(valuesUpTo(7));
    }));

  it('changes nothing while every partition has a majority', () =>
    withCluster(async (world, a, _b, c) => {
      await lose(world, c);
      expect(await recover(brokerOf(a), world.simulation)).toEqual([]);
      await heal(world);
      expect(c.meta!.nodeId).toBe(3);
    }));

  it('rejects a list of lost brokers that does not match the cluster', () =>
    withCluster(async (world, a, b, c) => {
      await expect(brokerOf(a).ask(recoverCluster, { lost: [nodeId(2)] })).rejects.toThrow(
        'Broker 2 is not lost',
      );
      await lose(world, b, c);
      await expect(brokerOf(a).ask(recoverCluster, { lost: [nodeId(2)] })).rejects.toThrow(
        'Broker 3 cannot be reached either',
      );
      await heal(world);
    }));

  it('picks the most complete of the surviving replicas', () =>
    withCluster(
      async (world, a, b, ...others) => {
        await lose(world, a);
        await write(world, b, 5, 10);
        await lose(world, ...others);
        await restart(world, a);
        await pause(world.simulation, 5000);
        const recovered = await recover(brokerOf(a), world.simulation);
        expect(recovered).toContainEqual({ ...ORDERS, broker: 2, endOffset: 10 });
        expect(await readAll(brokerOf(a), 'orders')).toEqual(valuesUpTo(10));
      },
      { count: 5 },
    ));

  it('recovers a partition with two replicas, and one with none left, beside a healthy controller', () =>
    withCluster(async (world, a, _b, c) => {
      const broker = brokerOf(a);
      await broker.createTopic({ name: 'single', partitionCount: 1, replicationFactor: 1 });
      const single = { topic: 'single', partition: 0 };
      const moves = [
        { ...ORDERS, replicas: [1, 3] },
        { ...single, replicas: [3] },
      ];
      await broker.ask(movePartitions, { moves, reason: 'test' });
      await pause(world.simulation, 10_000);
      world.wipe(c);
      world.start(c);
      await pause(world.simulation, 20_000);
      expect(await world.isHealthy()).toBe(false);
      // The new broker at its address shows that the disk is gone.
      expect(objectionTo(await broker.ask(recoverCluster, {}), undefined)).toBeUndefined();
      const recovered = await recover(broker, world.simulation);
      expect(recovered).toHaveLength(2);
      expect(recovered).toContainEqual(expect.objectContaining({ ...single, endOffset: 0 }));
      await heal(world);
      expect(await readAll(broker, 'orders')).toEqual(valuesUpTo(5));
      expect(await readAll(broker, 'single')).toEqual([]);
    }));

  it.each(['raises the limit', 'deletes the topic'])(
    'recovers intact partitions if empty ones exceed broker.partitions.max, until the operator %s',
    (remedy) =>
      withCluster(async (world, a, b, c) => {
        await commit(a, 'billing', 5);
        await brokerOf(a).createTopic({ name: 'single', placed: [[1], [2], [1]] });
        const moves = [{ topic: '__consumer_offsets', partition: 0, replicas: [1, 2] }];
        await brokerOf(a).ask(movePartitions, { moves, reason: 'test' });
        await pause(world.simulation, 10_000);
        await lose(world, a, b);
        // It has `orders`, and one of the two partitions of the groups.
        c.settings['broker.partitions.max'] = 2;
        await restart(world, c);
        const advice = /3 partitions that lost every replica.*raise broker.partitions.max/s;
        await expect(recover(brokerOf(c), world.simulation)).rejects.toThrow(advice);
        expect(await readAll(brokerOf(c), 'orders')).toEqual(valuesUpTo(5));
        const reasons = (await brokerOf(c).clusterHealth()).reasons.join();
        expect(reasons).toMatch(advice);
        expect(reasons).not.toContain('add brokers');
        if (remedy === 'deletes the topic') await brokerOf(c).deleteTopic('single');
        else {
          c.settings['broker.partitions.max'] = 10;
          await restart(world, c);
        }
        expect(await world.until(() => !brokerOf(c).context.recovery.isUnfinished)).toBe(true);
      }),
  );

  it('gives no new record an offset that a group has already committed', () =>
    withCluster(async (world, a, b, c) => {
      // Broker 3 has the group's commit, but not the records before it.
      await commit(a, 'billing', 9);
      await pause(world.simulation, 1000);
      await lose(world, a, b);
      const recovered = await recover(brokerOf(c), world.simulation);
      expect(recovered).toContainEqual({ ...ORDERS, broker: 3, endOffset: 5, nextOffset: 9 });
      const request = { ...ORDERS, records: batchOf('new'), acks: -1, timeoutMs: 5000 } as const;
      expect((await brokerOf(c).produce(request)).baseOffset).toBe(9);
    }));

  it('ignores a committed offset that would leave no room for new records', () =>
    withCluster(async (world, a, b, c) => {
      await commit(a, 'billing', 9);
      await commit(a, 'faulty', Number.MAX_SAFE_INTEGER);
      await pause(world.simulation, 1000);
      await lose(world, a, b);
      const recovered = await recover(brokerOf(c), world.simulation);
      await write(world, c, 5, 7);
      expect(recovered).toContainEqual({ ...ORDERS, broker: 3, endOffset: 5, nextOffset: 9 });
    }));

  it.each([200, 2000])('finishes if each sync of the survivor takes %i ms', (ms) =>
    withCluster(async (world, a, b, c) => {
      await commit(a, 'billing', 9);
      await pause(world.simulation, 1000);
      await lose(world, a, b);
      world.simulation.disk(c.name).syncDelayMs = ms;
      const recovered = await recover(brokerOf(c), world.simulation);
      expect(recovered.filter(({ topic }) => topic === 'orders')).toEqual([
        { ...ORDERS, broker: 3, endOffset: 5, nextOffset: 9 },
      ]);
    }),
  );

  it('can run on two survivors at once', () =>
    withCluster(
      async (world, a, b, ...others) => {
        await lose(world, ...others);
        await Promise.all([a, b].map((pod) => recover(brokerOf(pod), world.simulation)));
        await write(world, a, 5, 7);
        expect(await readAll(brokerOf(b), 'orders')).toEqual(valuesUpTo(7));
      },
      { count: 5 },
    ));

  it('stops lost brokers that were only frozen', () =>
    withCluster(async (world, a, b, c) => {
      for (const { name } of [a, b]) world.simulation.suspendNode(name);
      await pause(world.simulation, 20_000);
      await recover(brokerOf(c), world.simulation);
      await write(world, c, 5, 7);
      for (const { name } of [a, b]) world.simulation.resumeNode(name);
      expect(await world.until(() => !a.isRunning && !b.isRunning, 5000)).toBe(true);
      expect(await readAll(brokerOf(c), 'orders')).toEqual(valuesUpTo(7));
    }));

  it('continues from a drained survivor whose replica was about to move away', () =>
    withCluster(async (world, a, b, c) => {
      await brokerOf(a).ask(setBrokerState, { nodeId: nodeId(3), state: 'draining' });
      await lose(world, b);
      await brokerOf(c).ask(movePartitions, {
        moves: [{ ...ORDERS, replicas: [1, 2] }],
        reason: 'test',
      });
      await pause(world.simulation, 1000);
      await lose(world, a);
      await recover(brokerOf(c), world.simulation);
      await write(world, c, 5, 7);
      world.wipe(a, b);
      await heal(world);
      expect(await readAll(brokerOf(a), 'orders')).toEqual(valuesUpTo(7));
    }));

  it('uses a survivor that joined while the other survivor was down', () =>
    withCluster(async (world, a, b, c) => {
      await lose(world, c);
      const joined = world.add(3);
      joined.settings['advertised.host'] = joined.name;
      world.start(joined);
      expect(await world.until(() => joined.node?.readiness().length === 0)).toBe(true);
      await brokerOf(a).ask(movePartitions, {
        moves: [{ ...ORDERS, replicas: [1, 2, 4] }],
        reason: 'test',
      });
      await pause(world.simulation, 10_000);
      await write(world, a, 5, 10);
      await lose(world, a, b);
      await restart(world, c);
      await pause(world.simulation, 20_000);
      for (let attempt = 0; attempt < 150; attempt += 1) {
        await expect(brokerOf(c).ask(recoverCluster, { lost: [1, 2].map(nodeId) })).rejects.toThrow(
          'against broker 4',
        );
        await pause(world.simulation, 100);
      }
      await recover(brokerOf(joined), world.simulation);
      await pause(world.simulation, 5000);
      expect(await readAll(brokerOf(c), 'orders')).toEqual(valuesUpTo(10));
    }));

  it('waits for a survivor that joined while this one was down, although it knows only its id', () =>
    withCluster(async (world, a, b, c) => {
      await lose(world, c);
      const joined = world.add(3);
      joined.settings['advertised.host'] = joined.name;
      world.start(joined);
      expect(await world.until(() => joined.node?.readiness().length === 0)).toBe(true);
      const moves = [{ ...ORDERS, replicas: [1, 2, 4] }];
      await brokerOf(a).ask(movePartitions, { moves, reason: 'test' });
      await pause(world.simulation, 10_000);
      await write(world, a, 5, 10);
      await lose(world, a, b);
      await restart(world, c);
      await pause(world.simulation, 20_000);
      const lost = [nodeId(1), nodeId(2)];
      const isStored = () =>
        brokerOf(joined)
          .ask(recoverCluster, { lost })
          .then(
            (plan) => plan.isStored === true,
            () => false,
          );
      expect(await world.until(isStored)).toBe(true);
      world.kill(joined, 'power');
      await restart(world, c);
      await pause(world.simulation, 60_000);
      const plan = await brokerOf(c).ask(recoverCluster, {});
      expect(objectionTo(plan, undefined)?.message).toMatch(/^Broker 4 cannot be reached/);
      world.start(joined);
      await pause(world.simulation, 30_000);
      expect(await readAll(brokerOf(c), 'orders')).toEqual(valuesUpTo(10));
    }));

  it('lists a partition whose only surviving replicas are learners that are not open yet', () =>
    withCluster(
      async (world, a, b, c, d, e) => {
        const single = { topic: 'single', partition: 0 };
        await brokerOf(a).createTopic({ name: 'single', placed: [[1]] });
        await lose(world, a);
        const moves = [{ ...single, replicas: [4, 5] }];
        await brokerOf(b).ask(movePartitions, { moves, reason: 'test' });
        await pause(world.simulation, 2000);
        await lose(world, b, c);
        const partial = expect.objectContaining({ ...single, isPartial: true });
        expect((await brokerOf(d).ask(recoverCluster, {})).partitions).toContainEqual(partial);
        for (const pod of [d, e]) await restart(world, pod);
        await pause(world.simulation, 5000);
        expect((await brokerOf(d).ask(recoverCluster, {})).partitions).toContainEqual(partial);
      },
      { count: 5 },
    ));

  it('gives up damaged replicas also if the broker restarts after it has stored that', () =>
    withCluster(async (world, a, b, c) => {
      for (const pod of [a, b]) await moveWhileStopped(world, pod, 'orders-0', 'away');
      await pause(world.simulation, 20_000);
      expect(await brokerOf(c).ask(recoverCluster, { lost: [] })).toMatchObject({ isStored: true });
      await restart(world, c);
      await pause(world.simulation, 20_000);
      expect(await readAll(brokerOf(c), 'orders')).toEqual(valuesUpTo(5));
      expect((await brokerOf(c).ask(recoverCluster, {})).isUnfinished).toBe(false);
    }));

  it('is advised again for a partition whose replica was repaired after the recovery', () =>
    withCluster(async (world, a, b, c) => {
      world.wipe(a, b);
      await moveWhileStopped(world, c, 'orders-0', 'away');
      await pause(world.simulation, 5000);
      await recover(brokerOf(c), world.simulation);
      world.kill(c);
      await world.simulation.disk(c.name).rename(`${DATA}/orders-0`, `${DATA}/junk`);
      await moveWhileStopped(world, c, 'away', 'orders-0');
      await pause(world.simulation, 10_000);
      expect((await brokerOf(c).clusterHealth()).commands).toContain(
        'npx flotilla cluster recover',
      );
      await recover(brokerOf(c), world.simulation);
      expect(await readAll(brokerOf(c), 'orders')).toEqual(valuesUpTo(5));
    }));

  it.each([0, 2])('keeps out lost brokers that return, if broker %i + 1 survived', (at) =>
    withCluster(async (world, ...pods) => {
      const survivor = pods[at]!;
      const lost = pods.filter((pod) => pod !== survivor);
      await lose(world, ...lost);
      await recover(brokerOf(survivor), world.simulation);
      await write(world, survivor, 5, 8);
      const id = lost[0]!.meta!.nodeId;
      const undrain = brokerOf(survivor).ask(setBrokerState, { nodeId: id, state: 'active' });
      await expect(undrain).rejects.toThrow('declared lost');
      // They return while the survivor is down, and form their old majority.
      await lose(world, survivor);
      world.start(...lost);
      await pause(world.simulation, 10_000);
      await write(world, lost[0]!, 100, 110);
      await restart(world, survivor);
      expect(await world.until(() => lost.every(({ isRunning }) => !isRunning), 5000)).toBe(true);
      await pause(world.simulation, 3000);
      expect(await readAll(brokerOf(survivor), 'orders')).toEqual(valuesUpTo(8));
      // They remember it.
      await lose(world, survivor);
      world.start(...lost);
      await pause(world.simulation, 3000);
      for (const pod of lost) expect(pod.reasons.join()).toContain('was removed from the cluster');
    }),
  );

  it.each(Array.from({ length: SEEDS }, (_, at) => at + 1))(
    'continues after the survivor crashes during the recovery (seed %i)',
    (seed) =>
      withCluster(
        async (world, a, b, c) => {
          const { simulation } = world;
          const random = simulation.random('crashes');
          await lose(world, a, b);
          for (let crashes = 0; crashes < 3; crashes += 1) {
            let steps = random.integer(1, 25);
            c.onStep = () =>
              void ((steps -= 1) === 0 && simulation.after(0, () => world.kill(c, 'power')));
            const attempt = recover(brokerOf(c), simulation).catch(() => undefined);
            await Promise.race([attempt, pause(simulation, 5000)]);
            c.onStep = undefined;
            await pause(simulation, 10);
            await restart(world, c);
          }
          await recover(brokerOf(c), simulation);
          world.wipe(a, b);
          await heal(world);
          expect(await readAll(brokerOf(a), 'orders')).toEqual(valuesUpTo(5));
        },
        { seed },
      ),
  );
});

/** Leaves `c` stopped with ten records, while `a` and `b` run from copies that have five. */
async function outvote(world: SeededPods, a: Pod, b: Pod, c: Pod): Promise<void> {
  const { simulation } = world;
  for (const pod of [a, b]) await copy(world, pod);
  await write(world, c, 5, 10);
  await lose(world, a, b, c);
  for (const pod of [a, b]) await putBack(world, pod);
  for (const { name } of [a, b, c]) await acceptBackup(simulation.disk(name), DATA);
  world.start(a, b);
  await pause(simulation, 10_000);
  await write(world, a, 100, 101);
}

async function exportSetAside(world: SeededPods, pod: Pod): Promise<string[]> {
  const exported: string[] = [];
  const fail = (text: string): never => expect.fail(text);
  await new LogExport(`${DATA}/set-aside/1`, 'orders', {
    ...world.modulesOf(pod),
    write: async (_from, records) => {
      exported.push(...records.map(({ value }) => new TextDecoder().decode(value ?? undefined)));
    },
    notice: () => undefined,
    fault: fail,
  }).run();
  return exported;
}

describe('old copies of the data directories beside a surviving disk', () => {
  it('are rejected if their brokers have been replaced since', () =>
    withCluster(async (world, a, b, c) => {
      for (const pod of [a, b]) await copy(world, pod);
      for (const pod of [a, b]) {
        world.wipe(pod);
        await heal(world);
      }
      await write(world, c, 5, 10);
      await pause(world.simulation, 5000);
      await lose(world, a, b, c);
      for (const pod of [a, b]) await putBack(world, pod);
      for (const { name } of [a, b, c]) await acceptBackup(world.simulation.disk(name), DATA);
      world.start(c, a, b);
      await pause(world.simulation, 20_000);
      for (const pod of [a, b]) expect(pod.reasons.join()).toContain('was removed');
      await recover(brokerOf(c), world.simulation);
      expect(await readAll(brokerOf(c), 'orders')).toEqual(valuesUpTo(10));
    }));

  it('leave no partial copy in set-aside if the survivor crashes while it copies', () =>
    withCluster(async (world, a, b, c) => {
      const { simulation } = world;
      await outvote(world, a, b, c);
      const stop = simulation.disk(c.name).onOperation(({ path }) => {
        if (!/set-aside.*orders-0.*\.log/.test(path)) return;
        stop();
        simulation.after(0, () => world.kill(c));
      });
      world.start(c);
      expect(await world.until(() => !c.isRunning)).toBe(true);
      await heal(world);
      expect((await exportSetAside(world, c)).slice(-5)).toEqual(valuesUpTo(10).slice(5));
    }));

  it('make the survivor set aside the records that they lack, if they elect a leader without it', () =>
    withCluster(async (world, a, b, c) => {
      const { simulation } = world;
      await outvote(world, a, b, c);
      await heal(world);
      expect((await brokerOf(a).clusterHealth()).reasons).toEqual([
        expect.stringContaining('broker 3, which kept them in /data/set-aside'),
      ]);

      const exported = await exportSetAside(world, c);
      expect(exported.slice(-5)).toEqual(valuesUpTo(10).slice(5));

      await removeDirectory({ disk: simulation.disk(c.name), path: `${DATA}/set-aside` });
      await pause(simulation, 11_000);
      expect((await brokerOf(a).clusterHealth()).reasons).toEqual([]);
    }));
});
