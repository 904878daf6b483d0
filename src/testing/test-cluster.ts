import type { RestartableBroker, TestBroker } from './restartable-broker.ts';
import { ClusterControls, type ClientEnvironment } from './cluster-controls.ts';
import type { AdvanceableClock } from './advanceable-clock.ts';
import type { InProcessNetwork } from './in-process-network.ts';
import { NodeClock } from '../nodejs/node-clock.ts';
import { TestingError } from './api-misuse-error.ts';

/** @internal */
export interface TestClusterModules {
  readonly clusterId: string;
  readonly seed: number;
  readonly slots: readonly RestartableBroker[];
  readonly network: InProcessNetwork;
  /** The clock of the brokers and of the clients from `kafka()`. */
  readonly clock: AdvanceableClock;
  /** Removes the files of the cluster. */
  readonly removeStorage: () => Promise<void>;
}

/**
 * Real brokers in this process, with fault injection. `await using` shuts them down when the test
 * ends.
 */
export class TestCluster extends ClusterControls implements AsyncDisposable {
  readonly clusterId: string;
  /** The seed of the brokers' random numbers. Pass it to startCluster to reproduce them. */
  readonly seed: number;
  readonly brokers: readonly TestBroker[];
  private readonly slots: readonly RestartableBroker[];
  private readonly driven: AdvanceableClock;
  private readonly removeStorage: () => Promise<void>;
  private disposing: Promise<void> | undefined;

  /** @internal */
  constructor(modules: TestClusterModules) {
    const { clusterId, seed, slots, network, clock, removeStorage } = modules;
    super({ slots, links: network, waitingClock: new NodeClock(), clock });
    this.clusterId = clusterId;
    this.seed = seed;
    this.slots = slots;
    this.brokers = slots;
    this.driven = clock;
    this.removeStorage = removeStorage;
  }

  /** `host:port` of all brokers for Kafka clients, including those that are down. */
  get kafkaAddresses(): readonly string[] {
    return this.brokers.map((broker) => broker.kafkaAddress);
  }

  /** Kills all brokers immediately and removes their files. A second call waits for the first. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.disposing ??= this.dispose();
    await this.disposing;
  }

  protected clientEnvironment(): ClientEnvironment {
    return { clock: this.clock };
  }

  protected async passTime(ms: number): Promise<void> {
    await this.driven.advance(ms);
  }

  protected assertAlive(): void {
    if (this.disposing === undefined) return;
    throw new TestingError('This cluster has ended; start another with startCluster().');
  }

  private async dispose(): Promise<void> {
    await this.closeConnections();
    await Promise.all(this.slots.map((slot) => slot.dispose()));
    this.driven.end();
    await this.removeStorage();
  }
}
