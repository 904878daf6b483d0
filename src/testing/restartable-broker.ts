import type { BrokerConfig } from '../config/resolved-config.ts';
import { cachedDiskSpace } from '../nodejs/disk-space.ts';
import { NodeDisk } from '../nodejs/node-disk.ts';
import { PrometheusMeter } from '../nodejs/prometheus-meter.ts';
import type { BrokerNode } from '../broker/broker-node.ts';
import { packageVersion } from '../nodejs/package-version.ts';
import type { Disk } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';
import type { Network } from '../platform/network.ts';
import type { Random } from '../platform/random.ts';
import type { PowerCut } from '../sim/disk-tree.ts';
import { listenerMemory } from '../gateway/memory/listener-memory.ts';
import { kafkaConnectionOptions } from '../server/listener-limits.ts';
import { closeGateways, openBroker, type Gateways } from '../server/open-broker.ts';
import { SpillFile } from '../gateway/memory/spill-file.ts';
import { formatDirectory, type MetaProperties } from '../storage/meta-properties.ts';
import { TcpNetwork } from '../transport/tcp-network.ts';
import type { Slot } from './fault-injection-interfaces.ts';
import type { AdvanceableClock } from './advanceable-clock.ts';
import type { ReservedPort } from './reserved-port.ts';
import { Incarnation } from './incarnation.ts';
import type { InProcessNetwork } from './in-process-network.ts';
import { TestingError } from './api-misuse-error.ts';

/** One broker of a test cluster. */
export interface TestBroker {
  readonly id: number;
  /** The URL of the broker's WebSocket and HTTP listener. It stays the same after a restart. */
  readonly url: string;
  readonly httpPort: number;
  /** `host:port` for Kafka clients. It stays the same after a restart. */
  readonly kafkaAddress: string;
  readonly isRunning: boolean;
}

/**
 * The ports of a test broker. They stay bound while the broker is down, so that no other program
 * can take them. @internal
 */
export interface BrokerPorts {
  readonly http: ReservedPort;
  readonly kafka: ReservedPort;
}

/** The disk of a broker. @internal */
export interface BrokerStorage {
  readonly disk: Disk;
  readonly dataDir: string;
  /**
   * Simulates a power failure of the disk. Undefined if the broker uses the machine's real disk.
   */
  readonly cutPower?: (cut: PowerCut) => void;
}

/** The options for one broker of a test cluster. @internal */
export interface RestartableBrokerOptions {
  readonly config: BrokerConfig;
  readonly meta: MetaProperties;
  readonly ports: BrokerPorts;
  /** This field and the ones below are reused each time the broker restarts. */
  readonly storage: BrokerStorage;
  readonly clock: AdvanceableClock;
  readonly network: InProcessNetwork;
  readonly random: Random;
  readonly logger: Logger;
}

interface Running {
  readonly incarnation: Incarnation;
  readonly node: BrokerNode;
  readonly gateways: Gateways;
}

/**
 * Represents one broker id in the test cluster across restarts. Each start creates a new broker
 * instance. @internal
 */
export class RestartableBroker implements TestBroker, Slot {
  readonly id: number;
  readonly httpPort: number;
  readonly url: string;
  readonly kafkaAddress: string;
  private readonly options: RestartableBrokerOptions;
  private state: 'down' | 'starting' | 'running' | 'stopping' = 'down';
  syncDelayMs = 0;
  private incarnation: Incarnation;
  private running: Running | undefined;
  private isFormatted = false;

  constructor(options: RestartableBrokerOptions) {
    this.options = options;
    this.incarnation = this.newIncarnation();
    this.id = options.meta.nodeId;
    const { http, kafka } = options.ports;
    this.httpPort = http.address.port;
    this.url = `ws://${http.address.host}:${this.httpPort}`;
    this.kafkaAddress = `${kafka.address.host}:${kafka.address.port}`;
  }

  get isRunning(): boolean {
    return this.state === 'running';
  }

  get node(): BrokerNode | undefined {
    return this.isRunning ? this.running?.node : undefined;
  }

  /** Resolves when the broker accepts clients. */
  async start(): Promise<void> {
    if (this.state !== 'down') {
      throw new TestingError(
        `Broker ${this.id} is ${this.isRunning ? 'already running' : this.state}; call kill(${this.id}) or stop(${this.id}) before restart(${this.id}).`,
      );
    }
    const incarnation = this.newIncarnation();
    this.incarnation = incarnation;
    this.state = 'starting';
    try {
      const running = await Promise.race([this.open(incarnation), incarnation.over]);
      if (running === undefined || incarnation.isOver) {
        throw new TestingError(
          `Broker ${this.id} was killed while it started; await its start before kill(${this.id}).`,
        );
      }
      this.running = running;
      this.state = 'running';
    } catch (error) {
      if (!incarnation.isOver) await this.end(incarnation);
      throw error;
    }
  }

  /**
   * Like kill -9: the broker sends no notifications and flushes nothing, and its connections are
   * cut.
   */
  async kill(): Promise<void> {
    if (this.state === 'down') throw this.downAlready();
    await this.end(this.incarnation);
  }

  /** Like a power failure of the broker's machine: unsynced writes are lost or torn. */
  async crash(cut: PowerCut): Promise<void> {
    const { cutPower } = this.options.storage;
    if (cutPower === undefined) {
      throw new TestingError(
        `crash(${this.id}) cannot cut the power of this machine; start the cluster with storage "memory".`,
      );
    }
    await this.kill();
    cutPower(cut);
  }

  /**
   * Shuts the broker down gracefully, as on SIGTERM. The broker first transfers the leadership of
   * its partitions to other brokers.
   */
  async stop(): Promise<void> {
    const { running } = this;
    if (this.state === 'down') throw this.downAlready();
    if (this.state !== 'running' || running === undefined) {
      throw new TestingError(`Broker ${this.id} is ${this.state}; await that first.`);
    }
    this.state = 'stopping';
    for (const port of this.ports) port.detach();
    const stopping = async (): Promise<void> => {
      await closeGateways(running.gateways);
      await running.node.stop();
    };
    await Promise.race([stopping(), running.incarnation.over]);
    if (!running.incarnation.isOver) await this.end(running.incarnation);
  }

  /** Terminates the broker in any state, and closes its ports. */
  async dispose(): Promise<void> {
    if (this.state !== 'down') await this.end(this.incarnation);
    await Promise.all(this.ports.map((port) => port.close()));
  }

  private get ports(): readonly ReservedPort[] {
    const { http, kafka } = this.options.ports;
    return [http, kafka];
  }

  private async end(incarnation: Incarnation): Promise<void> {
    const { network } = this.options;
    const ended = incarnation.end();
    network.kill(this.id);
    for (const port of this.ports) port.cut();
    this.running = undefined;
    await ended;
    this.state = 'down';
  }

  private async open(incarnation: Incarnation): Promise<Running> {
    const { config, meta, ports, network, random, logger } = this.options;
    const disk = incarnation.disk(this.options.storage.disk);
    if (!this.isFormatted) await formatDirectory(disk, config.dataDir, meta);
    this.isFormatted = true;
    const meter = new PrometheusMeter({ processMetrics: false });
    const file = new SpillFile({ disk, clock: incarnation.clock, directory: config.dataDir });
    const memory = listenerMemory(incarnation.clock, config.shares, { file, logger });
    const kafkaOptions = kafkaConnectionOptions(config, memory.frames);
    const opened = await openBroker(config, meta, {
      disk,
      random,
      logger,
      clock: incarnation.clock,
      meter,
      program: {
        version: packageVersion(),
        runtime: `Node.js ${process.version}, ${process.platform} ${process.arch}`,
        metricsText: () => meter.metricsText(),
        ...(this.options.storage.disk instanceof NodeDisk && {
          recentDiskSpace: cachedDiskSpace(config.dataDir),
        }),
      },
      network: network.of(this.id, incarnation.lifetime),
      listen: async (server) => {
        ports.http.attach((socket) => server.emit('connection', socket));
        return ports.http.address;
      },
      kafkaNetwork: socketsOf(ports.kafka, new TcpNetwork(kafkaOptions)),
      memory,
    });
    return { incarnation, ...opened };
  }

  private newIncarnation(): Incarnation {
    return new Incarnation({ clock: this.options.clock, syncDelayMs: () => this.syncDelayMs });
  }

  private downAlready(): TestingError {
    return new TestingError(
      `Broker ${this.id} is already down; restart(${this.id}) starts it again.`,
    );
  }
}

/**
 * Makes the broker's listener take its connections from `port`, which stays open across restarts,
 * instead of opening a port itself.
 */
function socketsOf(port: ReservedPort, network: TcpNetwork): Pick<Network, 'listen'> {
  return {
    listen: async (_, accept) => {
      port.attach((socket) => accept(network.connectionOn(socket)));
      return { address: port.address, close: async () => port.detach() };
    },
  };
}
