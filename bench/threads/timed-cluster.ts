/** The brokers as they ship, in a simulation in which each of their threads has a core of its own. A client loads them. */
import type { FlotillaConnection } from '../../src/client/connection.ts';
import { runLoad } from '../../src/cli/bench/load.ts';
import type { Channel } from '../../src/platform/threads.ts';
import type { SimPlatform } from '../../src/sim/cluster.ts';
import { fastTurns } from '../../src/sim/command/turns.ts';
import { fromBuild } from '../run/from-build.ts';
import { Core, Cores } from './cores.ts';
import type { Costs } from './costs.ts';
import type { Shape } from './shapes.ts';
import { ownMs } from './thread-time.ts';
import { timedDisk } from './timed-disk.ts';
import { TimedNetwork } from './timed-network.ts';

export interface Setup {
  readonly brokers: number;
  readonly threads: number;
  readonly partitions: number;
  /** Each has connections of its own, and as many batches on their way as the load says. */
  readonly clients: number;
}

export interface Figures {
  readonly batchesPerSecond: number;
  /** The share of the time in which the busiest of them works. */
  readonly mainBusy: number;
  readonly shardBusy: number;
  /** Of all brokers together, in microseconds a batch. */
  readonly mainUs: number;
  readonly shardsUs: number;
}

const TOPIC = 'threads';
/** Until a thread that sleeps hears of a message. */
const HOP_MS = 0.02;

const { Simulation } =
  await fromBuild<typeof import('../../src/sim/simulation.ts')>('sim/simulation.js');
const { SimCluster, hostOf } =
  await fromBuild<typeof import('../../src/sim/cluster.ts')>('sim/cluster.js');
const { WEB_SOCKET_PORT } =
  await fromBuild<typeof import('../../src/sim/doors.ts')>('sim/doors.js');
const { runShardNode } = await fromBuild<typeof import('../../src/broker/shards/shard-node.ts')>(
  'broker/shards/shard-node.js',
);
const { openConnection } = await fromBuild<typeof import('../../src/client/open-connection.ts')>(
  'client/open-connection.js',
);

export class TimedCluster {
  private readonly setup: Setup;
  private readonly costs: Costs;
  private readonly cores = new Cores();
  private readonly simulation = new Simulation({ seed: 1, settle: this.cores.timed(fastTurns()) });
  private readonly network: TimedNetwork;
  private readonly mains: Core[] = [];
  private readonly shards: Core[] = [];
  private readonly client = new Core(this.cores, true);
  /** For each client, to the leader of each partition. */
  private readonly leaders: FlotillaConnection[][] = [];
  private isLoaded = false;

  constructor(setup: Setup, costs: Costs) {
    this.setup = setup;
    this.costs = costs;
    this.cores.simulation = this.simulation;
    this.network = new TimedNetwork({ cores: this.cores, costs });
  }

  async start(): Promise<void> {
    const { brokers, threads, partitions, clients } = this.setup;
    const cluster = new SimCluster(this.simulation, {
      ...{ brokers, settings: { threads }, hasDoors: true },
      platformOf: (id) => this.platformOf(hostOf(id)),
    });
    const start = async (): Promise<void> => {
      await cluster.start();
      await this.pause(1000);
      const topic = { name: TOPIC, partitionCount: partitions, replicationFactor: brokers };
      await cluster.broker(1).createTopic(topic);
      await this.pause(500);
      const [described] = await cluster.broker(1).describeTopics([TOPIC]);
      while (this.leaders.length < clients) {
        const connections = await Promise.all(cluster.ids.map((id) => this.connect(hostOf(id))));
        this.leaders.push(described!.partitions.map(({ leader }) => connections[leader! - 1]!));
      }
    };
    await this.simulation.run(start());
  }

  /** Keeps the load up for so much real time, and measures its later two thirds. */
  async measure({ batches, inFlight }: Shape, realMs: number): Promise<Figures> {
    const { simulation, mains, shards } = this;
    const enough = new AbortController();
    let answered = 0;
    this.isLoaded = true;
    const loads = this.leaders.map((leaders) =>
      runLoad({ inFlight, signal: enough.signal }, this.client.clock, (n, done) => {
        const [partition, records] = [n % leaders.length, batches[n % batches.length]!];
        const request = { topic: TOPIC, partition, records, timeoutMs: 30_000 };
        leaders[partition]!.produce({ ...request, acks: -1 }).then(() => {
          answered += 1;
          done();
        }, done);
      }),
    );
    const runFor = async (ms: number): Promise<void> => {
      const [untilMs, least] = [ownMs() + ms, answered + 2 * inFlight * loads.length];
      await simulation.runUntil(() => answered >= least && ownMs() > untilMs, 60_000);
    };
    await runFor(realMs / 3);
    const startMs = simulation.now;
    answered = 0;
    for (const core of [...mains, ...shards]) core.busyMs = 0;
    await runFor((2 * realMs) / 3);
    const [ms, count] = [simulation.now - startMs, answered];
    const [ofMains, ofShards] = [mains, shards].map((all) => all.map(({ busyMs }) => busyMs));
    enough.abort();
    for (const { failures, firstFailure } of await simulation.run(Promise.all(loads))) {
      if (failures > 0) throw firstFailure;
    }
    const each = (all: number[]): number => (1000 * all.reduce((a, b) => a + b, 0)) / count;
    return {
      batchesPerSecond: (1000 * count) / ms,
      ...{ mainBusy: Math.max(...ofMains!) / ms, shardBusy: Math.max(0, ...ofShards!) / ms },
      ...{ mainUs: each(ofMains!), shardsUs: each(ofShards!) },
    };
  }

  private pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(ms, resolve));
  }

  private connect(host: string): Promise<FlotillaConnection> {
    const network = this.network.node('client', this.client);
    const socket = () => network.connect({ host, port: WEB_SOCKET_PORT });
    return openConnection(socket, host, { clock: this.client.clock });
  }

  private platformOf(host: string): SimPlatform {
    const { cores, costs, simulation } = this;
    // The cluster has formatted that one, and it has latencies of its own.
    const disk = simulation.disk(host).clone('process');
    const drops = (path: string): boolean =>
      this.isLoaded && (path.includes(`/${TOPIC}`) || path.includes('/journal'));
    const modulesOf = (core: Core) => ({
      clock: core.clock,
      disk: timedDisk(disk, { cores, core, costs, drops }),
    });
    const main = new Core(cores);
    this.mains.push(main);
    const start = (number: number) => {
      const core = new Core(cores);
      this.shards.push(core);
      const [here, there] = this.channels(main, core);
      const random = simulation.random(`${host}/${number}`);
      runShardNode({ ...modulesOf(core), random, channel: there! });
      return { channel: here!, end: () => Promise.resolve() };
    };
    const fail = (reason: string): never => {
      throw new Error(reason);
    };
    return { ...modulesOf(main), network: this.network.node(host, main), threads: { start, fail } };
  }

  private channels(...ends: readonly [Core, Core]): Channel[] {
    const { cores, costs } = this;
    const receivers: ((message: Uint8Array) => void)[] = [];
    return ends.map((core, side) => {
      const other = ends[1 - side]!;
      const messages: Uint8Array[] = [];
      const receive = (): void => {
        other.charge(costs.hopUs);
        receivers[1 - side]!(messages.shift()!);
      };
      return {
        send: (message) => {
          core.charge(costs.hopUs);
          messages.push(message);
          cores.after(HOP_MS, () => other.post(receive));
        },
        handle: (receiver) => void (receivers[side] = receiver),
        atEndOfTurn: (task) => core.atEndOfTurn(task),
      };
    });
  }
}
