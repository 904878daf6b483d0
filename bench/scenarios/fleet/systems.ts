/** Starts each system with its fleet, and warms it up. All of them run until the benchmark ends. */
import { join, resolve } from 'node:path';
import { messageOf } from '../../../src/base/error-message.ts';
import { ClusterProcesses } from '../../../test/support/cluster-processes.ts';
import { CpuSnapshot } from '../../compare/processes.ts';
import { warmUp } from '../../compare/warm-up.ts';
import { libraryRoot } from '../../peers/install.ts';
import { startKafka } from '../../systems/kafka.ts';
import { startNats } from '../../systems/nats.ts';
import { Fleet } from './fleet.ts';
import { FLEET, type Target } from './plan.ts';
import { type System, titleOf } from './rounds.ts';

const TOPIC = 'events';
const WARM_UP = { rates: [2000, 6000], measureMs: 4500 };
/** For clients whose servers are warm already, or compile nothing at run time. */
const CLIENTS_WARM_UP_SHARE = 1 / 3;

export interface SystemsOptions {
  readonly directory: string;
  readonly warmSeconds: number;
  readonly kafkaWarmSecondsMax: number;
  readonly log: (line: string) => void;
}

export class Systems implements AsyncDisposable {
  readonly all: System[] = [];
  /** Sentences for the table. */
  readonly notes: string[] = [];
  private readonly options: SystemsOptions;
  private readonly stops: (() => unknown)[] = [];

  constructor(options: SystemsOptions) {
    this.options = options;
  }

  /**
   * Uses the brokers and the client of each build, whose command is `main`. They warm up in turns,
   * because V8 discards compiled code during a long pause, which would favor the last one.
   */
  async addFlotilla(builds: readonly { name: string; main: string }[]): Promise<void> {
    const { directory, warmSeconds } = this.options;
    for (const { name, main } of builds) {
      const cluster = this.own(
        await ClusterProcesses.start({ root: directory, commandOf: () => resolve(main) }),
      );
      await cluster.createTopic(TOPIC, FLEET.partitions);
      const from = join(resolve(main), '../../../package.json');
      const target = { library: 'flotilla', from, servers: cluster.urls, topic: TOPIC } as const;
      const pids = (): number[] => cluster.nodeIds.flatMap((id) => cluster.pidOf(id) ?? []);
      await this.add({ name, isSynced: true }, target, pids, () => Promise.resolve());
    }
    await runFor(this.all.slice(this.all.length - builds.length), warmSeconds);
  }

  /** The topic that syncs is on the same brokers, because they take minutes to warm up. */
  async addKafka(): Promise<void> {
    const { directory, warmSeconds, kafkaWarmSecondsMax, log } = this.options;
    const cluster = this.own(await startKafka({ directory, wrapper: [] }));
    const pids = (): number[] => cluster.pids();
    const warmBrokers = async (fleet: Fleet): Promise<void> => {
      const { isWarm, seconds } = await warmUp({
        loads: WARM_UP.rates,
        secondsMax: kafkaWarmSecondsMax,
        nowMs: () => performance.now(),
        async run(rate) {
          const [brokersMs, compilersMs] = [
            new CpuSnapshot().of(pids()),
            await cluster.compilersMs(),
          ];
          await fleet.measure(rate, WARM_UP.measureMs);
          return {
            brokersMs: new CpuSnapshot().of(pids()) - brokersMs,
            compilersMs: (await cluster.compilersMs()) - compilersMs,
          };
        },
      });
      this.notes.push(
        `${isWarm ? 'Kafka was warm' : '**Kafka was not warm**'} after ${seconds} s.`,
      );
      log(this.notes.at(-1)!);
    };
    const warmClients = (fleet: Fleet) => runFor([fleet], warmSeconds * CLIENTS_WARM_UP_SHARE);
    for (const isSynced of [false, true]) {
      const topic = isSynced ? `${TOPIC}-synced` : TOPIC;
      const target = peerTarget('platformatic', cluster.servers.split(','), topic);
      await this.add(
        { name: 'Kafka', isSynced },
        target,
        pids,
        isSynced ? warmClients : warmBrokers,
      );
    }
  }

  async addNats(): Promise<void> {
    const { directory, warmSeconds } = this.options;
    for (const isSynced of [false, true]) {
      const cluster = this.own(
        await startNats({ directory, wrapper: [] }, isSynced ? 'nats-synced' : 'nats'),
      );
      await this.add(
        { name: 'NATS', isSynced },
        peerTarget('nats', cluster.servers, TOPIC),
        () => cluster.pids(),
        (fleet) => runFor([fleet], warmSeconds * CLIENTS_WARM_UP_SHARE),
      );
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const stop of this.stops.toReversed()) await stop();
  }

  private own<T extends AsyncDisposable>(cluster: T): T {
    this.stops.push(() => cluster[Symbol.asyncDispose]());
    return cluster;
  }

  /** A fleet that cannot start fails its first round, so that the other systems are still measured. */
  private async add(
    label: Pick<System, 'name' | 'isSynced'>,
    target: Target,
    pids: () => number[],
    warm: (fleet: Fleet) => Promise<void>,
  ): Promise<void> {
    const fleet = new Fleet(target, pids);
    this.stops.push(() => fleet[Symbol.dispose]());
    try {
      if (target.library !== 'flotilla') await fleet.createTopic(label.isSynced);
      await fleet.connect();
      this.options.log(`${titleOf(label)}: warming up`);
      await warm(fleet);
      this.all.push({ ...label, measure: (rate, measureMs) => fleet.measure(rate, measureMs) });
    } catch (error) {
      this.options.log(`${titleOf(label)}: ${messageOf(error)}`);
      this.all.push({ ...label, measure: () => Promise.reject(error) });
    }
  }
}

function peerTarget(library: 'platformatic' | 'nats', servers: string[], topic: string): Target {
  return { library, from: libraryRoot(library), servers, topic };
}

/** Each system gets `seconds` of load. */
async function runFor(systems: readonly Pick<System, 'measure'>[], seconds: number): Promise<void> {
  const { rates, measureMs } = WARM_UP;
  const endMs = performance.now() + systems.length * seconds * 1000;
  for (let turn = 0; performance.now() < endMs; turn += 1) {
    for (const system of systems) await system.measure(rates[turn % rates.length]!, measureMs);
  }
}
