/** What the world does to a load. Broker 1 leads the load's first partition, and is the controller. */
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { BROKERS, type Testbed } from './testbed.ts';

export interface Condition {
  /** Runs before the load starts. */
  readonly before?: (testbed: Testbed) => unknown;
  /** Runs just after it has started. */
  readonly during?: (testbed: Testbed) => unknown;
  /** Runs before the records are counted. */
  readonly after?: (testbed: Testbed) => unknown;
  /** The loads that run under it, if not all. */
  readonly loads?: RegExp;
  /** Responses can get lost, so at-least-once clients may repeat and reorder records. */
  readonly isOutage?: true;
  /** By how much chance can lengthen a bystander's wait, as when it just misses a large write. */
  readonly chanceMs?: number;
  /** See `Testbed`. */
  readonly tokenMs?: number;
}

const slowSyncs = (ms: number) => (testbed: Testbed) => {
  for (const disk of testbed.disks) disk.syncDelayMs = ms;
};

const PROXY_IDLE_MS = 60_000;

/** A proxy between the brokers forgets idle connections, and tells neither end. */
async function idleBehindProxy(testbed: Testbed): Promise<void> {
  const { simulation } = testbed;
  for (let seconds = 0; seconds < 3600; seconds += 1) {
    await testbed.sleep(1000);
    for (const end of testbed.peerEnds) {
      if (simulation.now - end.activeAtUs / 1000 > PROXY_IDLE_MS) end.stall(Infinity);
    }
  }
}

export const CONDITIONS: Readonly<Record<string, Condition>> = {
  healthy: {},
  'syncs of 3 ms': { before: slowSyncs(3) },
  'syncs of 200 ms': { before: slowSyncs(200) },
  'disks of 4 MB/s': {
    before: ({ disks }) => disks.forEach((disk) => disk.limitWrites(4e6)),
    chanceMs: 2500,
  },
  'quota of 200 kB/s': { before: (testbed) => testbed.limitLoad(200_000) },
  'brokers 80 ms apart': {
    before: ({ peerLinks }) => peerLinks.forEach((link) => (link.latencyUs = [40_000, 41_000])),
  },
  'brokers on 2 MB/s': {
    before: ({ peerLinks }) => peerLinks.forEach((link) => (link.bytesPerSecondMax = 2e6)),
  },
  'client 300 ms away': {
    before: ({ clientLinks }) => {
      for (const link of clientLinks.flat()) link.latencyUs = [150_000, 151_000];
      for (const link of clientLinks[0]) link.hasSocketBuffer = true;
    },
  },
  'client on 1 MB/s': {
    before: ({ clientLinks, simulation }) =>
      clientLinks.forEach((links) => simulation.network.limit(links, 1e6)),
  },
  'logins of 3 s': { tokenMs: 3000, loads: /medium|array|large to 1$/ },
  'an idle hour behind a proxy': { before: idleBehindProxy, loads: /occasional/ },
  'busiest connection reset': {
    during: async (testbed) => {
      await testbed.sleep(2000);
      testbed.peerEnds.sort((a, b) => b.bufferedBytes - a.bufferedBytes)[0]!.reset();
    },
    loads: /catch-up/,
  },
  'clock 2 h behind': {
    before: ({ simulation }) => (simulation.skewOf(hostOf(1)).wallMs = -7.2e6),
  },
  'transfer, slow syncs': {
    before: slowSyncs(200),
    during: (testbed) => testbed.sleep(1000).then(() => testbed.transfer('main', 0, 3)),
  },
  'leader killed': { during: ({ cluster }) => cluster.kill(1), isOutage: true },
  'leader isolated': {
    during: ({ simulation }) =>
      [2, 3].forEach((id) => simulation.network.partition(hostOf(1), hostOf(id))),
    isOutage: true,
  },
  'own broker stopped': { during: (testbed) => testbed.stop(2), isOutage: true },
  // The clients' broker misses a change.
  'link to the controller dead': {
    during: async (testbed) => {
      testbed.simulation.network.partition(hostOf(1), hostOf(2));
      await testbed.cluster.broker(1).alterTopicConfig('main', { 'retention.ms': '-1' });
    },
    isOutage: true,
  },
  'staggered start': {
    during: async (testbed) => {
      for (const id of BROKERS) testbed.cluster.kill(id);
      await Promise.all(
        [2, 3, 1].map((id, at) => testbed.sleep(500 + 4000 * at).then(() => testbed.restart(id))),
      );
    },
    isOutage: true,
  },
  // The load's topic gets one more partition, whose leader survives.
  'five brokers, one partition down': {
    before: async (testbed) => {
      const broker = testbed.cluster.broker(1);
      for (const id of [4, 5]) await testbed.join(id);
      const [main] = await broker.describeTopics(['main']);
      await broker.addPartitions('main', main!.partitions.length + 1, { placed: [[3, 4, 5]] });
      await testbed.sleep(3000);
      for (const id of [4, 5]) testbed.cluster.kill(id);
    },
    after: (testbed) => testbed.restart(4),
    // A key of that partition can only wait.
    loads: /keyless|group|worker|rdkafka/,
    isOutage: true,
  },
};
