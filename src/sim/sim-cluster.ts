/**
 * Runs complete brokers, with the production code, in a simulated world. Disks are formatted on the
 * first start, and a killed broker restarts from what its disk kept. Clients either call
 * `broker(id)` directly or connect through the broker's gateways, if it has any.
 */
import { invariant } from '../base/invariant.ts';
import { uuidToText } from '../base/kafka-uuid-base64url.ts';
import type { LocalBroker } from '../cluster/local-broker.ts';
import { registerBroker } from '../broker/admin-operation-registry.ts';
import { votedDefaultsOf } from '../cluster/cluster-defaults.ts';
import { refuseCopies } from '../cluster/metadata/initial-brokers.ts';
import { BrokerNode, type BrokerNodeLimits } from '../broker/broker-node.ts';
import { resolveBrokerConfig } from '../config/broker-config.ts';
import type { BrokerConfig } from '../config/resolved-config.ts';
import { METADATA_LEVEL } from '../metadata/metadata-feature-level.ts';
import { nodeId, uuid, type Uuid } from '../model/ids.ts';
import type { PartitionKey } from '../model/topic-partition.ts';
import type { ReplicaWatcher } from '../partition/replica-options.ts';
import type { Disk } from '../platform/disk.ts';
import type { Meter } from '../platform/metrics.ts';
import {
  FORMAT_VERSION,
  formatDirectory,
  readMetaProperties,
  type MetaProperties,
} from '../storage/meta-properties.ts';
import { writeAddresses } from '../storage/address-rewrite.ts';
import {
  KAFKA_PORT,
  openGateways,
  WEB_SOCKET_PORT,
  type Gateways,
} from './simulated-client-listeners.ts';
import type { PowerCut } from './disk-tree.ts';
import { noMeter, strictLogger, traceLogger } from './observers.ts';
import type { Simulation } from './simulation.ts';
import type { Replica } from '../partition/replica.ts';
import type { CreateArchive } from '../features/archive/archiver-interface.ts';

export interface SimClusterOptions {
  readonly brokers: number;
  /** Settings by dotted name, the same for all brokers. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** Additional settings for one broker. */
  readonly settingsOf?: (id: number) => Readonly<Record<string, unknown>>;
  /**
   * The machine that a broker shares with others, as with `--brokers`. The name becomes its rack
   * and its advertised host. Disks and clocks stay separate, so a fault must name each broker.
   */
  readonly machineOf?: (id: number) => string | undefined;
  readonly limits?: BrokerNodeLimits;
  /** Called with every line that a broker logs. The lines are also written to the trace. */
  readonly onLogLine?: (line: string) => void;
  /** Returns the meter for each incarnation of a broker. Default: a meter that drops everything. */
  readonly meterOf?: (id: number) => Meter;
  /** Returns an observer for the replicas of a broker. */
  readonly watcherOf?: (id: number) => ReplicaWatcher<Replica>;
  /**
   * Returns the `Disk` that a broker uses instead of its default simulated disk, for example to add
   * latency. Called after the default disk has been formatted.
   */
  readonly diskOf?: (id: number) => Disk;
  /**
   * If true, each broker opens listeners for clients on the simulated network
   * (simulated-client-listeners.ts). Without them, clients can only call `broker(id)` directly.
   */
  readonly hasGateways?: boolean;
  /**
   * Simulates a cluster that an older version created at this metadata level (feature version).
   */
  readonly metadataLevel?: number;
  /**
   * Returns the function that creates the archive (object storage) for broker `id`. It is used only
   * for brokers that have `remote.storage.url` set.
   */
  readonly archiveOf?: (id: number) => CreateArchive;
}

/**
 * The path of the data directory. All brokers use the same path, because each has its own simulated
 * disk.
 */
export const DATA_DIRECTORY = '/data';
const PEER_PORT = 9090;
const PORT_STEP = 100;
/**
 * When a broker changes its address, it gets a new peer port above this number. The number is far
 * from the client listeners' ports, so that the ports do not collide.
 */
const FIRST_NEW_PORT = 20_000;
/**
 * The space that each broker sets aside for use when its disk is full. It is small, because
 * simulated disks are in memory.
 */
const RESERVE_BYTES = 256 * 1024;
/** Small slabs, so that a run reuses them often, and sometimes fills the pool. */
const SLABS = { slabBytes: 8192, bytesMax: 1024 * 1024, overwritesReleased: true };

export class SimCluster {
  /** All brokers, including those that joined later. */
  readonly ids: number[];
  private readonly simulation: Simulation;
  private readonly options: SimClusterOptions;
  private readonly running = new Map<number, BrokerNode>();
  private readonly gateways = new Map<number, Gateways>();
  /** The peer ports of the brokers that do not use the default. */
  private readonly ports = new Map<number, number>();
  /**
   * If all brokers change their addresses at once, they cannot find each other. So the new
   * addresses are written to each broker's disk before it restarts (see `relocate`). This set holds
   * the brokers that still need that update.
   */
  private readonly needNewAddresses = new Set<number>();
  private readonly clusterId: Uuid;
  private readonly founders: MetaProperties['voters'];
  /** The addresses of all brokers that have ever belonged to the cluster. */
  private readonly contacts: MetaProperties['voters'][number][];

  constructor(simulation: Simulation, options: SimClusterOptions) {
    this.simulation = simulation;
    this.options = options;
    this.ids = Array.from({ length: options.brokers }, (_, at) => at + 1);
    this.clusterId = this.drawId();
    this.founders = this.ids.map((id) => contactOf(id, this.drawId()));
    this.contacts = [...this.founders];
  }

  async start(): Promise<void> {
    await Promise.all(this.ids.map((id) => this.startBroker(id)));
  }

  /** Starts a broker, and first formats its disk if the disk is empty. */
  async startBroker(id: number): Promise<void> {
    invariant(!this.running.has(id), 'a broker runs once');
    const { simulation } = this;
    const name = hostOf(id);
    const disk = simulation.disk(name);
    if (this.needNewAddresses.has(id)) await this.relocate(id);
    this.needNewAddresses.delete(id);
    const meta = await this.formatted(id);
    const config = this.configOf(id);
    const log = (line: string): void => {
      simulation.trace(line);
      this.options.onLogLine?.(line);
    };
    const modules = {
      disk: this.options.diskOf?.(id) ?? disk,
      clock: simulation.clock(name),
      random: simulation.random(`broker/${name}`),
      network: simulation.network.node(name),
      logger: strictLogger(traceLogger(log, { node: id })),
      meter: this.options.meterOf?.(id) ?? noMeter,
      watcher: this.options.watcherOf?.(id),
      createArchive:
        config.remoteStorageUrl === undefined ? undefined : this.options.archiveOf?.(id),
    };
    await refuseCopies(DATA_DIRECTORY, meta, modules);
    const { limits } = this.options;
    const host = { slabs: SLABS, ...limits?.host };
    const node = await BrokerNode.start(config, meta, modules, { ...limits, host });
    node.register(this.endpointOf(id));
    this.running.set(id, node);
    if (this.options.hasGateways !== true) return;
    const { broker, quotas } = node;
    const autoCreatesTopics = config.autoCreateTopicsEnable;
    this.gateways.set(
      id,
      await openGateways(name, { ...modules, broker, quotas, autoCreatesTopics }),
    );
  }

  /** Kills a broker. Its disk keeps whatever this kind of crash would leave. */
  kill(id: number, kind: 'process' | 'power' = 'process', cut: PowerCut = {}): void {
    this.running.delete(id);
    this.gateways.delete(id);
    this.simulation.killNode(hostOf(id), kind, cut);
  }

  async stopBroker(id: number): Promise<void> {
    const node = this.running.get(id);
    this.running.delete(id);
    await this.gateways.get(id)?.close();
    this.gateways.delete(id);
    await node?.stop();
    this.simulation.trace(`${hostOf(id)} is stopped`);
  }

  isRunning(id: number): boolean {
    return this.running.has(id);
  }

  node(id: number): BrokerNode {
    const node = this.running.get(id);
    invariant(node !== undefined, 'the broker runs');
    return node;
  }

  replicas(id: number): Replica[] {
    return [...this.node(id).replicas.allReplicas()];
  }

  replica(id: number, key: PartitionKey): Replica | undefined {
    return this.node(id).replicas.replica(key);
  }

  broker(id: number): LocalBroker {
    return this.node(id).broker;
  }

  /** The running nodes. */
  get nodes(): readonly BrokerNode[] {
    return [...this.running.values()];
  }

  /** Adds a new broker to the running cluster, as `flotilla broker join` does. */
  async join(id: number): Promise<void> {
    await this.admit(id, this.nodes[0]!.broker);
    await this.startBroker(id);
  }

  /** Formats the disk of a new broker and registers it. Safe to retry if there is no response. */
  async admit(id: number, contact: LocalBroker): Promise<void> {
    const { nodeId, directoryId } = await this.formatted(id);
    const { peerPort, advertisedPeerPort } = this.configOf(id);
    const rack = this.options.machineOf?.(id);
    await contact.ask(registerBroker, {
      broker: {
        nodeId,
        directoryId,
        ...this.endpointOf(id),
        peerPort: advertisedPeerPort ?? peerPort,
        level: METADATA_LEVEL,
        defaults: votedDefaultsOf(this.configOf(id)),
        ...(rack !== undefined && { rack }),
      },
    });
    if (this.ids.includes(id)) return;
    this.ids.push(id);
    this.contacts.push(contactOf(id, directoryId));
  }

  /**
   * Gives the brokers new addresses, which take effect at their next start. If all brokers get new
   * addresses at once, they cannot find each other. In that case, the new addresses are written to
   * each broker's disk before it starts.
   */
  move(ids: readonly number[]): void {
    for (const id of ids) this.ports.set(id, (this.ports.get(id) ?? FIRST_NEW_PORT) + 1);
    if (ids.length === this.ids.length) for (const id of ids) this.needNewAddresses.add(id);
  }

  /**
   * Writes the current addresses of all brokers to a stopped broker's disk, as `flotilla broker
   * relocate` does.
   */
  async relocate(id: number): Promise<void> {
    const places = this.ids.map((other) => {
      return { nodeId: nodeId(other), host: hostOf(other), port: this.configOf(other).peerPort };
    });
    await writeAddresses(this.simulation.disk(hostOf(id)), DATA_DIRECTORY, places);
  }

  /** The addresses that the broker advertises to clients. */
  endpointOf(id: number): { host: string; httpPort: number; kafkaPort: number } {
    return {
      host: this.configOf(id).advertisedHost ?? hostOf(id),
      httpPort: this.publish(id, WEB_SOCKET_PORT),
      kafkaPort: this.publish(id, KAFKA_PORT),
    };
  }

  /** Returns the port of the broker's machine that leads to this port of the broker. */
  private publish(id: number, port: number): number {
    const host = this.options.machineOf?.(id);
    if (host === undefined) return port;
    const published = port + PORT_STEP * id;
    this.simulation.network.forward({ host, port: published }, { host: hostOf(id), port });
    return published;
  }

  private configOf(id: number): BrokerConfig {
    const machine = this.options.machineOf?.(id);
    const peerPort = this.ports.get(id) ?? PEER_PORT;
    return resolveBrokerConfig([
      {
        origin: 'simulation',
        settings: {
          'data.dir': DATA_DIRECTORY,
          'peer.host': hostOf(id),
          'allow.unauthenticated': true,
          'peer.port': peerPort,
          'disk.reserve.bytes': RESERVE_BYTES,
          ...(machine !== undefined && {
            'broker.rack': machine,
            'advertised.host': machine,
            'advertised.peer.port': this.publish(id, peerPort),
          }),
          ...this.options.settings,
          ...this.options.settingsOf?.(id),
        },
      },
    ]);
  }

  /** Forgets a broker that was removed from the cluster. */
  forget(id: number): void {
    this.ids.splice(this.ids.indexOf(id), 1);
  }

  private async formatted(id: number): Promise<MetaProperties> {
    const disk = this.simulation.disk(hostOf(id));
    await disk.makeDirectory(DATA_DIRECTORY);
    const isNew = (await disk.list(DATA_DIRECTORY)).length === 0;
    if (isNew) await formatDirectory(disk, DATA_DIRECTORY, this.metaOf(id));
    return readMetaProperties(disk, DATA_DIRECTORY);
  }

  /**
   * Builds a broker's `meta.properties`. For a broker that joins later, it lists all brokers that
   * are in the cluster at that moment.
   */
  private metaOf(id: number): MetaProperties {
    const founder = this.founders.find((candidate) => candidate.nodeId === id);
    return {
      formatVersion: FORMAT_VERSION,
      clusterId: this.clusterId,
      nodeId: nodeId(id),
      directoryId: founder?.directoryId ?? this.drawId(),
      formatId: this.drawId(),
      voters:
        founder === undefined
          ? this.contacts.filter((contact) => this.ids.includes(contact.nodeId))
          : this.founders,
      metadataLevel: this.options.metadataLevel ?? METADATA_LEVEL,
    };
  }

  private drawId(): Uuid {
    return uuid(uuidToText(this.simulation.random('cluster/ids').bytes(16)));
  }
}

function contactOf(id: number, directoryId: Uuid): MetaProperties['voters'][number] {
  return { nodeId: nodeId(id), host: hostOf(id), port: PEER_PORT, directoryId };
}

/**
 * Returns a broker's host name. The simulation also uses this name to look up the broker's disk and
 * clock.
 */
export function hostOf(id: number): string {
  return `broker-${id}`;
}
