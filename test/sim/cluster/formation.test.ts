// Goal: brokers that are configured with only a list of seed brokers form a single cluster. The
// cluster recovers from a lost disk, and a second cluster is never formed.
// Method: scripted scenarios with complete brokers in the simulator.
import { describe, expect, it } from 'vitest';
import { checkVoters } from '../../../src/broker/cluster-formation/voter-check.ts';
import { placementsOf } from '../../../src/metadata/plan-automatic-reassignments.ts';
import { nodeId, uuid } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import type { MetaProperties } from '../../../src/storage/meta-properties.ts';
import { copyDirectory } from '../../support/directory-copy.ts';
import { DATA, SeededPods, type Pod } from '../../support/seeded-pods.ts';
import { batchOf, pause, readAll } from '../../support/sim-broker.ts';

const OTHER_ID = uuid('Nk018hRAQFytWskYqtQduw');

type Script = (world: SeededPods, ...pods: [Pod, Pod, Pod]) => Promise<void>;

function withEmptyPods(script: Script): Promise<void> {
  const world = new SeededPods(1, 3);
  return world.run(() => script(world, ...(world.pods as [Pod, Pod, Pod])));
}

/** Runs the script against a cluster of three brokers that has a topic with one record. */
function withCluster(script: Script): Promise<void> {
  return withEmptyPods(async (world, ...pods) => {
    await startAll(world);
    const topic = { name: 'orders', partitionCount: 1, replicationFactor: 3 };
    await pods[0].node!.broker.createTopic(topic);
    await produce(pods[0], 'tea');
    await script(world, ...pods);
  });
}

async function startAll(world: SeededPods): Promise<void> {
  world.start(...world.pods);
  expect(await world.until(() => world.isHealthy())).toBe(true);
}

async function produce({ node }: Pod, value: string): Promise<void> {
  const records = batchOf(value);
  await node!.broker.produce({ topic: 'orders', partition: 0, records, acks: -1, timeoutMs: 5000 });
}

function untilReady(world: SeededPods, pod: Pod): Promise<boolean> {
  return world.until(async () => (await pod.probe?.reasons())?.length === 0);
}

function replicaOf({ node }: Pod) {
  const { topicId } = node!.memberParts.metadata.image.topic('orders')!;
  return node!.replicas.replica(partitionKey({ topicId, partition: 0 }));
}

const idsOf = ({ pods }: SeededPods) => pods.map(({ meta }) => meta?.nodeId);

describe('forming a new cluster', () => {
  it('waits indefinitely until all seed brokers are reachable, and then assigns broker ids in the order of the seed list', () =>
    withEmptyPods(async (world, a, b) => {
      world.start(a, b);
      await pause(world.simulation, 300_000);
      expect(a.reasons).toEqual(['Waiting for seed pod-2:9090: pod-2:9090: unreachable.']);
      expect(idsOf(world)).toEqual([undefined, undefined, undefined]);
      await startAll(world);
      expect(idsOf(world)).toEqual([1, 2, 3]);
    }));

  it.each<[string, (pod: Pod) => unknown]>([
    ['only joins cluster', (pod) => (pod.clusterId = OTHER_ID)],
    ['same seeds', (pod) => (pod.settings['seeds'] = 'pod-1:9090,pod-0:9090,pod-2:9090')],
    ['advertised.host pod-9', (pod) => (pod.settings['advertised.host'] = 'pod-9')],
  ])(
    'is blocked by a seed broker whose settings differ from those of the others: %s',
    (reason, change) =>
      withEmptyPods(async (world, a, b, c) => {
        change(b);
        world.start(a, b, c);
        await pause(world.simulation, 10_000);
        expect(a.reasons.join()).toContain(reason);
        expect(idsOf(world)).toEqual([undefined, undefined, undefined]);
      }),
  );

  it('assigns a new id to one of the initial brokers if its disk is wiped while the cluster is forming', () =>
    withEmptyPods(async (world, a, _b, c) => {
      // The wiped broker returns with the same settings and host name, as in a StatefulSet.
      c.settings['advertised.host'] = c.name;
      a.onFormatted = () => world.wipe(c);
      world.start(...world.pods);
      await world.until(() => !c.isRunning);
      await startAll(world);
      expect(idsOf(world)).toEqual([1, 2, 4]);
    }));

  it("succeeds even if the first broker's disk is wiped after it creates a cluster but before the others join", () =>
    withEmptyPods(async (world, a) => {
      a.onFormatted = () => {
        a.onFormatted = undefined;
        // Pods other than `a` cannot be resolved, and the other two pods wait about four seconds
        // for each such DNS failure. They learn about the first cluster from `a`, but they are
        // still waiting for DNS when `a` is wiped and creates a second cluster.
        world.resolve = (from, host) => {
          if (host === a.name) return { host };
          return { failsAfterMs: from !== a && a.node !== undefined ? 3990 : 0 };
        };
        world.simulation.after(600, () => {
          world.wipe(a);
          world.start(a);
          world.resolve = (_from, host) => ({ host });
        });
      };
      await startAll(world);
      expect(idsOf(world)).toEqual([1, 2, 3]);
    }));
});

describe('a running cluster', () => {
  it('lets a broker whose disk was wiped rejoin under a new id, and reports it ready only once it is a caught-up voter', () =>
    withCluster(async (world, a, b) => {
      world.wipe(a);
      world.start(a);
      expect(await untilReady(world, a)).toBe(true);
      expect(idsOf(world)).toEqual([4, 2, 3]);
      world.kill(b);
      await pause(world.simulation, 5000);
      await a.node!.broker.createTopic({ name: 'more', partitionCount: 1, replicationFactor: 1 });
      expect(await readAll(a.node!.broker, 'orders')).toEqual(['tea']);
    }));

  it.each([
    [
      "moves a replica to another broker if the replacement's rack already has a replica of the partition",
      'a',
      true,
      4,
    ],
    [
      'keeps a replica on the replacement if the broker that would give better rack diversity is down',
      'a',
      false,
      5,
    ],
    ['prefers the replacement if it is in the same rack as the lost broker', 'c', true, 5],
  ])(
    'considers racks when it replaces a broker whose disk was wiped: it %s',
    (_title, newRack, isSpareRunning, expected) => {
      const world = new SeededPods(1, 4);
      const [first, , lost, spare] = world.pods as [Pod, Pod, Pod, Pod];
      for (const [at, pod] of world.pods.entries()) pod.settings['broker.rack'] = 'abcc'[at];
      return world.run(async () => {
        await startAll(world);
        const { admin, metadata } = first.node!.memberParts;
        const topic = { name: 'orders', partitionCount: 1, replicationFactor: 3 };
        await first.node!.broker.createTopic(topic);
        const moves = [{ topic: 'orders', partition: 0, replicas: [1, 2, 3].map(nodeId) }];
        await admin.change({ kind: 'move-partitions', moves, reason: 'test' });
        await pause(world.simulation, 5000);
        if (!isSpareRunning) world.kill(spare);
        world.wipe(lost);
        lost.settings['broker.rack'] = newRack;
        world.start(lost);
        await world.until(() => metadata.image.brokerState(nodeId(3)) === 'removed');
        expect(placementsOf(metadata.image)[0]!.replicas).toEqual([1, 2, expected]);
      });
    },
  );

  it('does not readmit two of its three brokers if both were wiped at the same time', () =>
    withCluster(async (world, a, b, c) => {
      await pause(world.simulation, 1000);
      world.wipe(a, b);
      world.start(a, b);
      await pause(world.simulation, 120_000);
      expect(idsOf(world)).toEqual([undefined, undefined, 3]);
      expect(a.reasons.join(' ')).toMatch(/exists, but pod-2:9090 cannot add .* cluster recover/);
      expect(await c.probe!.reasons()).toEqual([]);
      expect(replicaOf(c)!.logEndOffset).toBe(1);
    }));

  it('is not bootstrapped again by two wiped brokers while the third one is down', () =>
    withCluster(async (world, a, b, c) => {
      world.kill(c);
      world.wipe(a, b);
      world.start(a, b);
      await pause(world.simulation, 120_000);
      expect(idsOf(world)).toEqual([undefined, undefined, 3]);
    }));

  it('is not replaced by a new cluster when all seed brokers are wiped, as long as another broker is running', () =>
    withCluster(async (world, ...seeds) => {
      world.add(3).settings['advertised.host'] = 'pod-3';
      await startAll(world);
      for (const seed of seeds) world.kill(seed);
      await pause(world.simulation, 100);
      world.wipe(...seeds);
      world.start(...seeds);
      await pause(world.simulation, 60_000);
      expect(idsOf(world)).toEqual([undefined, undefined, undefined, 4]);
      expect(seeds[0].reasons.join()).toContain('broker 4 of cluster');
    }));

  it('gives brokers that join at the same time different ids', () =>
    withCluster(async (world) => {
      world.add(5);
      world.add(5);
      await startAll(world);
      expect(new Set(idsOf(world))).toEqual(new Set([1, 2, 3, 4, 5]));
    }));

  it('does not let a removed broker start, and the error advises the operator to discard its data', () =>
    withCluster(async (world, a) => {
      const fourth = world.add(4);
      await startAll(world);
      const { admin } = a.node!.memberParts;
      await admin.change({
        kind: 'set-broker-state',
        nodeId: fourth.meta!.nodeId,
        state: 'removed',
      });
      for (let start = 0; start < 2; start += 1) {
        world.start(fourth);
        expect(await world.until(() => !fourth.isRunning)).toBe(true);
        expect(fourth.reasons.join()).toMatch(/Broker 4 was removed .* broker discard 4 --data/);
      }
    }));

  it('rejects a joining broker that advertises 127.0.0.1, and the error does not advise deleting any data', () =>
    withCluster(async (world) => {
      const fourth = world.add(3);
      Object.assign(fourth.settings, { 'advertised.host': '127.0.0.1' });
      world.start(fourth);
      expect(await world.until(() => fourth.reasons.join().includes('cannot add'))).toBe(true);
      expect(fourth.reasons.join()).toContain('other machines cannot reach 127.0.0.1');
      expect(fourth.reasons.join()).not.toContain('delete');
    }));

  it('keeps a restarted broker unready until it has caught up', () =>
    withCluster(async (world, a, _b, c) => {
      world.kill(c);
      await pause(world.simulation, 2000);
      for (let left = 40; left > 0; left -= 1) await produce(a, 'x'.repeat(500_000));
      world.simulation.disk(c.name).syncDelayMs = 200;
      world.start(c);
      await world.until(() => c.node?.readiness().length === 0);
      expect(replicaOf(c)!.highWatermark).toBeLessThan(41);
      expect(await untilReady(world, c)).toBe(true);
      expect(replicaOf(c)!.highWatermark).toBe(41);
    }));

  it("keeps a wiped broker's old node id registered if that broker held the only replica of a partition", () =>
    withCluster(async (world, a, b) => {
      await b.node!.broker.createTopic({ name: 'single', partitionCount: 3, replicationFactor: 1 });
      world.wipe(a);
      world.start(a);
      expect(await untilReady(world, a)).toBe(true);
      const { image } = b.node!.memberParts.metadata;
      expect(image.brokers.map(({ nodeId }) => nodeId)).toContain(1);
      expect((await b.node!.broker.clusterHealth()).reasons.join()).toContain('single/');
    }));

  it('reverses an unfinished replacement when the old volume returns, and reports ready only afterwards', () =>
    withCluster(async (world, a, _b, c) => {
      await a.node!.broker.createTopic({ name: 'single', placed: [[3]] });
      await pause(world.simulation, 1000);
      const disk = world.simulation.disk(c.name);
      const data = { disk, path: DATA };
      const volume = { disk, path: '/volume' };
      world.kill(c);
      await copyDirectory(data, volume);
      await disk.syncDirectory('/');
      world.wipe(c);
      world.start(c);
      expect(await untilReady(world, c)).toBe(true);
      const { metadata } = a.node!.memberParts;
      const replicas = () =>
        placementsOf(metadata.image).map((one) => one.replicas.toSorted((x, y) => x - y));
      expect(replicas()).toEqual([[1, 2, 4], [4]]);

      world.wipe(c);
      await copyDirectory(volume, data);
      world.start(c);
      expect(await untilReady(world, c)).toBe(true);
      expect(replicas()).toEqual([[1, 2, 3], [3]]);
      expect(await world.until(() => world.isHealthy())).toBe(true);
      expect(metadata.image.brokerState(nodeId(4))).toBe('removed');
      world.kill(a);
      await pause(world.simulation, 5000);
      await produce(c, 'milk');
      expect(await readAll(c.node!.broker, 'orders')).toEqual(['tea', 'milk']);
    }));

  it('replaces a wiped broker that is registered under another name than the seeds use', () =>
    withEmptyPods(async (world, ...pods) => {
      const [a, , c] = pods;
      world.resolve = (_from, host) => ({ host: host.replace('10.0.0.', 'pod-') });
      const byName = a.settings['seeds'];
      for (const pod of pods) pod.settings['seeds'] = '10.0.0.0:9090,10.0.0.1:9090,10.0.0.2:9090';
      await startAll(world);
      await a.node!.broker.createTopic({ name: 'orders', placed: [[1, 2, 3]] });
      for (const pod of pods) {
        world.kill(pod);
        pod.settings['seeds'] = byName;
        await startAll(world);
      }
      world.wipe(c);
      world.start(c);
      expect(await untilReady(world, c)).toBe(true);
      expect(placementsOf(a.node!.memberParts.metadata.image)[0]!.replicas).toEqual([1, 2, 4]);
      expect(await world.until(() => world.isHealthy())).toBe(true);
    }));

  it('leaves a replacement broker draining if an operator has drained it', () =>
    withCluster(async (world, a, _b, c) => {
      await a.node!.broker.createTopic({ name: 'single', placed: [[3]] });
      world.wipe(c);
      world.start(c);
      expect(await untilReady(world, c)).toBe(true);
      const { admin, metadata } = a.node!.memberParts;
      await admin.change({ kind: 'set-broker-state', nodeId: nodeId(4), state: 'draining' });
      world.kill(c);
      world.start(c);
      await pause(world.simulation, 10_000);
      expect(metadata.image.brokerState(nodeId(4))).toBe('draining');
    }));
});

describe('the check that a broker runs before it formats its data directory with --voters', () => {
  /**
   * Runs the check as if the pod had lost its disk. `old` is the meta.properties that it had
   * before. Returns true if the check allows formatting within 60 s.
   */
  async function check(world: SeededPods, pod: Pod, old: MetaProperties) {
    const modules = world.modulesOf(pod);
    await modules.disk.makeDirectory(DATA);
    const result = { mayFormat: false };
    const meta = { ...old, formatId: OTHER_ID };
    void checkVoters(world.configOf(pod), meta, modules).then((may) => (result.mayFormat = may));
    await pause(world.simulation, 60_000);
    return result.mayFormat;
  }

  it('allows formatting if none of the other voters responds', () =>
    withCluster(async (world, a, b, c) => {
      const old = a.meta!;
      world.wipe(a, b, c);
      expect(await check(world, a, old)).toBe(true);
    }));

  it('still forbids formatting after a restart, even if the voter that rejected the broker is down by then', () =>
    withCluster(async (world, a, b, c) => {
      const old = a.meta!;
      world.wipe(a, b);
      expect(await check(world, a, old)).toBe(false);
      world.kill(a, 'power');
      world.kill(c);
      expect(await check(world, a, old)).toBe(false);
    }));
});
