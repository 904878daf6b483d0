/** The faults of the matrix. Clients can reach every running broker throughout. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeId } from '../../../src/model/ids.ts';
import {
  bothWays,
  reversed,
  type BrokerNetwork,
  type Route,
} from '../../support/broker-network.ts';
import { PARTITIONS } from './commands.ts';
import { DISK_BYTES, NODE_IDS, type TestBed } from './test-bed.ts';

export type Brokers = readonly [controller: number, second: number, third: number];

interface Scene extends TestBed {
  readonly brokers: Brokers;
  /** The topics that the producers write to. */
  readonly topics: readonly string[];
  /** Starts the new clients, over four seconds. Call it once, when the fault has begun. */
  readonly startClients: () => Promise<void>;
  /**
   * Requires that producers and consumers work again before the repair. Their gaps count from
   * the controller's move, or else from the start of the fault. `cutOff` is the broker that has no
   * working link left.
   */
  readonly expectProgress: (cut: {
    readonly movedMs: number | undefined;
    readonly cutOff: number | undefined;
  }) => Promise<void>;
}

/** Resolves when the fault is repaired. */
type Fault = (scene: Scene) => Promise<void>;

const SPLIT_MS = 12_000;
const FREEZE_MS = 8000;
const DISK_MS = 6000;

/**
 * Leaves a majority, which creates a topic. A broker without a link to the controller misses that.
 * `recovered` resolves with the time from which every broker can serve its clients.
 */
function cut(
  routesOf: (network: BrokerNetwork, brokers: Brokers) => Route[],
  recovered?: (scene: Scene) => Promise<number>,
): Fault {
  return async (scene) => {
    const { network, brokers } = scene;
    const routes = routesOf(network, brokers);
    const isCut = (a: number, b: number) =>
      routes.some((one) => one.includes(a) && one.includes(b));
    const cutOff = NODE_IDS.find((id) => NODE_IDS.every((other) => isCut(id, other)));
    network.drop(routes);
    await Promise.all([createUnrelatedTopic(scene), scene.startClients()]);
    await scene.expectProgress({ movedMs: await recovered?.(scene), cutOff });
    network.drop([]);
  };
}

async function controllerMoved({ cluster, brokers: [, , third] }: Scene): Promise<number> {
  await cluster.until('the broker with all links is the controller', () =>
    cluster.ask(async (client) => (await client.describeCluster()).controller === third, third),
  );
  return Date.now();
}

function createUnrelatedTopic({ cluster, brokers: [, , third] }: Scene): Promise<unknown> {
  const topic = () => ({ name: `unrelated-${Date.now()}`, replicationFactor: 2 });
  return cluster.until('an unrelated topic is created', () =>
    cluster.ask((client) => client.createTopic(topic()), third),
  );
}

async function freeze({ cluster, startClients }: Scene, broker: number): Promise<void> {
  cluster.signal(broker, 'SIGSTOP');
  await Promise.all([startClients(), sleep(FREEZE_MS)]);
  cluster.signal(broker, 'SIGCONT');
}

export const SHORT_FAULTS: Readonly<Record<string, Fault>> = {
  'controller-link': cut(
    (_, [controller, second]) => bothWays([[controller, second]]),
    controllerMoved,
  ),
  isolated: cut((network, [, second]) => bothWays(network.routesFrom(second))),
  'all-split': async ({ network, startClients }) => {
    network.drop(NODE_IDS.flatMap((id) => network.routesFrom(id)));
    await Promise.all([startClients(), sleep(SPLIT_MS)]);
    network.drop([]);
  },
  // Older clients do not notice the move, because the old leaders forward their writes.
  'frozen-leader': async (scene) => {
    const { cluster, topics, brokers } = scene;
    const move = (topic: string, partition: number) =>
      cluster.until('a leader has moved', async () => {
        const tp = { topic, partition };
        if ((await cluster.leaderOf(tp)) === brokers[1]) return true;
        await cluster.ask((client) => client.transferLeadership(tp, nodeId(brokers[1])));
        return true;
      });
    await Promise.all(topics.flatMap((topic) => PARTITIONS.map((one) => move(topic, one))));
    await freeze(scene, brokers[1]);
  },
  'silent-controller': (scene) => freeze(scene, scene.brokers[0]),
  'disk-stall': async ({ cluster, storage, startClients }) => {
    storage.setSyncMs(DISK_MS);
    await cluster.until('a sync is delayed', async () => storage.delayedSyncs() > 0);
    await Promise.all([startClients(), sleep(DISK_MS - 1000)]);
    storage.setSyncMs(0);
    await sleep(1000);
  },
  'disk-full': async ({ cluster, mountOf, brokers: [controller], startClients }) => {
    const filler = join(mountOf(controller), 'filler');
    const blocks = ['bs=1M', `count=${DISK_BYTES >> 20}`];
    assert.equal(spawnSync('dd', ['if=/dev/zero', `of=${filler}`, ...blocks]).status, 1);
    await cluster.until('the broker finds its disk full', async () =>
      cluster.logOf(controller).includes('disk-full'),
    );
    await Promise.all([startClients(), sleep(DISK_MS)]);
    rmSync(filler);
  },
  'rolling-restart': async ({ cluster, brokers, startClients }) => {
    const started = startClients();
    for (const broker of brokers) {
      await cluster.restart(broker);
      await cluster.waitHealthy();
    }
    await started;
  },
};

export const FAULTS: Readonly<Record<string, Fault>> = {
  ...SHORT_FAULTS,
  'isolated-controller': cut((network, [controller]) => bothWays(network.routesFrom(controller))),
  'cannot-send': cut((network, [controller]) => network.routesFrom(controller)),
  'cannot-receive': cut((network, [, second]) => reversed(network.routesFrom(second))),
  link: cut((_, [, second, third]) => bothWays([[second, third]])),
};
