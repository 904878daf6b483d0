/** What the world does to a load. Broker 1 leads the load's first partition, and is the controller. */
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import type { Testbed } from './testbed.ts';

export interface Condition {
  /** Runs before the load starts. */
  readonly before?: (testbed: Testbed) => unknown;
  /** Runs just after it has started. */
  readonly during?: (testbed: Testbed) => unknown;
  /** Responses can get lost, so at-least-once clients may repeat and reorder records. */
  readonly isOutage?: true;
  /** By how much chance can lengthen a bystander's wait, as when it just misses a large write. */
  readonly chanceMs?: number;
}

const slowSyncs = (ms: number) => (testbed: Testbed) => {
  for (const disk of testbed.disks) disk.syncDelayMs = ms;
};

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
    before: ({ clientLinks }) =>
      clientLinks.flat().forEach((link) => (link.latencyUs = [150_000, 151_000])),
  },
  'client on 1 MB/s': {
    before: ({ clientLinks, simulation }) =>
      clientLinks.forEach((links) => simulation.network.limit(links, 1e6)),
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
};
