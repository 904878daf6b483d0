/** The faults of the availability benchmark and of the soak test. */
import { bothWays, type BrokerNetwork } from '../../../test/support/broker-network.ts';
import { NODE_IDS, type Brokers } from './brokers.ts';

export const SLOW_SYNC_MS = 700;

export interface FaultContext {
  readonly brokers: Brokers;
  /** The network of the brokers, which a fault with `needsNetwork` requires. */
  readonly network?: BrokerNetwork;
  /** The broker that a fault of a single broker affects. */
  readonly victim: number;
  /** The brokers that a rolling restart includes. */
  readonly restarted: readonly number[];
  /** Waits for the duration of the fault. */
  hold(): Promise<void>;
  /** Overloads another topic for the duration of the fault. */
  overload(): Promise<void>;
  /** Waits until all replicas are in sync. */
  waitInSync(): Promise<void>;
}

export interface Fault {
  readonly name: string;
  readonly title: string;
  /** The duration in the benchmark. Undefined if the fault takes as long as the brokers need. */
  readonly seconds?: number;
  readonly needsNetwork?: true;
  /** Causes the fault, and ends it again. */
  run(context: FaultContext): Promise<void>;
}

/** The faults that restart brokers come last, because a restarted broker is cold. */
export const FAULTS: readonly Fault[] = [
  {
    name: 'overload',
    title: 'Five times the sustainable load',
    seconds: 10,
    run: (context) => context.overload(),
  },
  {
    name: 'slow-disk',
    title: 'One slow disk',
    seconds: 10,
    run: (context) => slowDown([context.victim], context),
  },
  {
    name: 'slow-disks',
    title: 'All disks slow',
    seconds: 15,
    run: (context) => slowDown(NODE_IDS, context),
  },
  {
    name: 'freeze',
    title: 'Frozen broker',
    // Longer than the 30 s after which Kafka's clients give up on a request.
    seconds: 35,
    async run(context) {
      const pid = context.brokers.pid(context.victim);
      process.kill(pid, 'SIGSTOP');
      try {
        await context.hold();
      } finally {
        process.kill(pid, 'SIGCONT');
      }
    },
  },
  {
    name: 'isolate',
    title: 'Isolated broker',
    seconds: 35,
    needsNetwork: true,
    async run(context) {
      const network = context.network!;
      network.drop(bothWays(network.routesFrom(context.victim)));
      try {
        await context.hold();
      } finally {
        network.drop([]);
      }
    },
  },
  {
    name: 'kill',
    title: 'Killed leader',
    seconds: 15,
    async run(context) {
      await context.brokers.kill(context.victim);
      await context.hold();
      context.brokers.start(context.victim);
    },
  },
  {
    name: 'rolling-restart',
    title: 'Rolling restart',
    async run(context) {
      for (const nodeId of context.restarted) {
        await context.brokers.stop(nodeId);
        context.brokers.start(nodeId);
        await context.waitInSync();
      }
    },
  },
];

async function slowDown(nodeIds: readonly number[], context: FaultContext): Promise<void> {
  const disks = nodeIds.map((nodeId) => context.brokers.disk(nodeId));
  for (const disk of disks) disk.setSyncMs(SLOW_SYNC_MS);
  try {
    await context.hold();
  } finally {
    for (const disk of disks) disk.setSyncMs(0);
  }
}
