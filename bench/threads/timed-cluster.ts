/** The brokers as they ship, in a simulation in which each has a core of its own. A client loads them. */
import type { FlotillaConnection } from '../../src/client/connection.ts';
import { runLoad } from '../../src/cli/bench/load.ts';
import type { SimPlatform } from '../../src/sim/cluster.ts';
import { fastTurns } from '../../src/sim/command/turns.ts';
import { fromBuild } from '../run/from-build.ts';
import { Core, Cores } from './cores.ts';
import type { Costs } from './costs.ts';
import { ownMs } from './thread-time.ts';
import { timedDisk } from './timed-disk.ts';
import { TimedNetwork } from './timed-network.ts';

export interface Setup {
  readonly brokers: number;
  readonly partitions: number;
  /** Each has connections of its own, and as many batches on their way as the load says. */
  readonly clients: number;
}

export interface Shape {
  readonly batches: readonly Uint8Array[];
  readonly inFlight: number;
}

export interface Figures {
  readonly batchesPerSecond: number;
  /** The share of the time in which the busiest of them works. */
  readonly mainBusy: number;
  /** Of all brokers together, in microseconds a batch. */
  readonly mainUs: number;
}

const TOPIC = 'timed';

const { Simulation } =
  await fromBuild<typeof import('../../src/sim/simulation.ts')>('sim/simulation.js');
const { SimCluster, hostOf } =
  await fromBuild<typeof import('../../src/sim/cluster.ts')>('sim/cluster.js');
const { WEB_SOCKET_PORT } =
  await fromBuild<typeof import('../../src/sim/doors.ts')>('sim/doors.js');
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
    const { brokers, partitions, clients } = this.setup;
    const cluster = new SimCluster(this.simulation, {
      brokers,
      hasDoors: true,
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
    const { simulation, mains } = this;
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
    for (const core of mains) core.busyMs = 0;
    await runFor((2 * realMs) / 3);
    const [ms, count] = [simulation.now - startMs, answered];
    const busy = mains.map(({ busyMs }) => busyMs);
    enough.abort();
    for (const { failures, firstFailure } of await simulation.run(Promise.all(loads))) {
      if (failures > 0) throw firstFailure;
    }
    return {
      batchesPerSecond: (1000 * count) / ms,
      mainBusy: Math.max(...busy) / ms,
      mainUs: (1000 * busy.reduce((a, b) => a + b, 0)) / count,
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
    const core = new Core(cores);
    this.mains.push(core);
    return {
      clock: core.clock,
      disk: timedDisk(disk, { cores, core, costs, drops }),
      network: this.network.node(host, core),
    };
  }
}
