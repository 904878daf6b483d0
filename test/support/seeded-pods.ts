/**
 * Simulates brokers that start the way `broker start` does, with only a list of seed addresses to
 * find each other. Whenever a broker formats its data directory, the simulation checks that the
 * brokers have not formed two separate clusters.
 */
import { addressesOf, voterHostOf } from '../../src/cluster/advertised-addresses.ts';
import { admitBrokers } from '../../src/broker/cluster-formation/admit-new-brokers.ts';
import { ReadinessProbe } from '../../src/broker/cluster-formation/readiness-probe.ts';
import type { EmptyBrokerModules } from '../../src/broker/cluster-formation/formation-listener.ts';
import { formatFromSeeds } from '../../src/broker/cluster-formation/format-from-seeds.ts';
import { replacePredecessors } from '../../src/broker/cluster-formation/replace-wiped-broker.ts';
import { refuseCopies } from '../../src/cluster/metadata/initial-brokers.ts';
import { BrokerNode } from '../../src/broker/broker-node.ts';
import { resolveBrokerConfig } from '../../src/config/broker-config.ts';
import type { BrokerConfig } from '../../src/config/resolved-config.ts';
import type { CreateArchive } from '../../src/features/archive/archiver-interface.ts';
import type { Uuid } from '../../src/model/ids.ts';
import { sleep } from '../../src/platform/timers.ts';
import type { Clock } from '../../src/platform/clock.ts';
import { NetworkFault, type Network } from '../../src/platform/network.ts';
import { fastTurns } from '../../src/sim/seed-runner/run-pending-microtasks.ts';
import { noMeter, traceLogger } from '../../src/sim/observers.ts';
import { Simulation } from '../../src/sim/simulation.ts';
import { readMetaProperties, type MetaProperties } from '../../src/storage/meta-properties.ts';
import { pause } from './sim-broker.ts';

export const DATA = '/data';

export interface Pod {
  readonly name: string;
  settings: Record<string, unknown>;
  /** The cluster id that the pod is configured with, as if FLOTILLA_CLUSTER_ID were set. */
  clusterId?: Uuid;
  isRunning: boolean;
  /** Undefined while the disk is empty. */
  meta?: MetaProperties | undefined;
  node?: BrokerNode | undefined;
  probe?: ReadinessProbe | undefined;
  /** Why the pod has not formatted its disk, or why its broker has exited. */
  reasons: readonly string[];
  /** Called for each disk operation and each connection attempt. */
  onStep?: (() => void) | undefined;
  onFormatted?: (() => void) | undefined;
}

/**
 * The result of a simulated DNS lookup. It is either the pod that the name resolves to, or a
 * failure after a delay.
 */
export type Lookup = { readonly host: string } | { readonly failsAfterMs: number };

export class SeededPods {
  readonly simulation: Simulation;
  readonly pods: Pod[] = [];
  resolve: (from: Pod, host: string) => Lookup = (_from, host) => ({ host });
  createArchive: CreateArchive | undefined;
  private readonly formatIds = new Map<string, Uuid>();
  private fail!: (error: unknown) => void;
  private readonly failed = new Promise<never>((_, reject) => (this.fail = reject));

  constructor(seed: number, count: number) {
    this.simulation = new Simulation({ seed, settle: fastTurns(), traceLinesMax: 400 });
    for (let at = 0; at < count; at += 1) this.add(count);
  }

  /** Adds a pod whose seeds are the first `seedCount` pods. */
  add(seedCount: number): Pod {
    const name = `pod-${this.pods.length}`;
    const seeds = Array.from({ length: seedCount }, (_, at) => `pod-${at}:9090`);
    const pod: Pod = { name, settings: { seeds }, isRunning: false, reasons: [] };
    this.simulation.disk(name).onOperation(() => pod.onStep?.());
    this.pods.push(pod);
    return pod;
  }

  /** Rejects as soon as an invariant is violated or a broker fails unexpectedly. */
  run<T>(script: () => Promise<T>): Promise<T> {
    return this.simulation.run(Promise.race([script(), this.failed]), 3_600_000);
  }

  start(...pods: readonly Pod[]): void {
    for (const pod of pods.filter(({ isRunning }) => !isRunning)) {
      pod.isRunning = true;
      this.runBroker(pod).catch(this.fail);
    }
  }

  kill(pod: Pod, kind: 'process' | 'power' = 'process'): void {
    Object.assign(pod, { isRunning: false, node: undefined, probe: undefined, reasons: [] });
    this.simulation.killNode(pod.name, kind);
  }

  wipe(...pods: readonly Pod[]): void {
    for (const pod of pods) {
      this.kill(pod, 'power');
      this.simulation.trace(`${pod.name} loses its disk`);
      const disk = this.simulation.disk(pod.name);
      if (disk.describe().some((line) => line.startsWith(DATA))) disk.loseDirectory(DATA);
      pod.meta = undefined;
    }
  }

  /** Resolves with false if the condition does not hold within the timeout. */
  async until(condition: () => boolean | Promise<boolean>, timeoutMs = 90_000): Promise<boolean> {
    const deadlineMs = this.simulation.now + timeoutMs;
    while (!(await condition())) {
      if (this.simulation.now > deadlineMs) return false;
      await pause(this.simulation, 250);
    }
    return true;
  }

  /**
   * True if the broker in every pod is ready and passes its readiness probe, and the cluster has no
   * other brokers.
   */
  async isHealthy(): Promise<boolean> {
    for (const { node, probe } of this.pods) {
      if (node === undefined || node.readiness().length > 0) return false;
      const { image } = node.memberParts.metadata;
      if (image.level === 0 || image.brokers.length !== this.pods.length) return false;
      if ((await probe!.reasons()).length > 0) return false;
    }
    return true;
  }

  configOf(pod: Pod): BrokerConfig {
    const settings = {
      'data.dir': DATA,
      'peer.host': '0.0.0.0',
      'allow.unauthenticated': true,
      'disk.reserve.bytes': 4096,
      // Longer intervals mean fewer timer events, so each simulation runs faster.
      'raft.tick.ms': 100,
      'raft.heartbeat.ms': 300,
      ...pod.settings,
    };
    return resolveBrokerConfig([{ origin: 'simulation', settings }]);
  }

  modulesOf(pod: Pod): EmptyBrokerModules {
    const { simulation } = this;
    const clock = simulation.clock(pod.name);
    return {
      clock,
      disk: simulation.disk(pod.name),
      random: simulation.random(`broker/${pod.name}`),
      network: this.networkOf(pod, clock),
      logger: traceLogger((line) => simulation.trace(line), { pod: pod.name }),
      signal: new AbortController().signal,
      waiting: (reasons) => (pod.reasons = reasons),
    };
  }

  private async runBroker(pod: Pod): Promise<void> {
    const config = this.configOf(pod);
    const modules = { ...this.modulesOf(pod), meter: noMeter, createArchive: this.createArchive };
    const { disk } = modules;
    await disk.makeDirectory(DATA);
    if (!(await disk.list(DATA)).some(({ name }) => name === 'meta.properties')) {
      await formatFromSeeds(config, pod.clusterId, modules);
    }
    const meta = await readMetaProperties(disk, DATA);
    if (pod.meta === undefined) this.formatted(pod, meta);
    await refuseCopies(DATA, meta, modules);
    const node = await BrokerNode.start(config, meta, modules);
    node.register(addressesOf(config, voterHostOf(config, meta)));
    admitBrokers(node.memberParts);
    replacePredecessors(node.memberParts);
    Object.assign(pod, { node, probe: new ReadinessProbe(node.memberParts), reasons: [] });
    const { message } = await node.excluded;
    this.kill(pod);
    pod.reasons = [message];
  }

  private formatted(pod: Pod, meta: MetaProperties): void {
    const { clusterId, nodeId, formatId } = meta;
    this.simulation.trace(`${pod.name} is broker ${nodeId} of cluster ${clusterId}`);
    const rival = this.pods.find((other) => other.meta && other.meta.clusterId !== clusterId);
    if (rival !== undefined) throw new Error(`two clusters: on ${pod.name} and on ${rival.name}`);
    const identity = `broker ${nodeId} of cluster ${clusterId}`;
    if ((this.formatIds.get(identity) ?? formatId) !== formatId) {
      throw new Error(`two disks were formatted for ${identity}`);
    }
    this.formatIds.set(identity, formatId);
    pod.meta = meta;
    pod.onFormatted?.();
  }

  private networkOf(pod: Pod, clock: Clock): Network {
    const network = this.simulation.network.node(pod.name);
    return {
      listen: (address, accept) => network.listen(address, accept),
      connect: async ({ host, port }) => {
        pod.onStep?.();
        const lookup = this.resolve(pod, host);
        if ('host' in lookup) return network.connect({ host: lookup.host, port });
        await sleep(clock, lookup.failsAfterMs);
        throw new NetworkFault('unreachable', `${host} cannot be resolved`);
      },
    };
  }
}
