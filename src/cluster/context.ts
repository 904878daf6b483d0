import type { BrokerConfig } from '../config/resolved-config.ts';
import type { MultiRaftHost } from '../host/multi-raft-host.ts';
import type { NodeId } from '../model/ids.ts';
import type { Clock } from '../platform/clock.ts';
import type { Logger } from '../platform/logger.ts';
import type { Meter } from '../platform/metrics.ts';
import type { Random } from '../platform/random.ts';
import type { AskBroker } from './broker-query.ts';
import type { ClusterTime } from './time/cluster-time.ts';
import type { LeaderLookup } from './leaders/leader-lookup.ts';
import type { LimitMonitor } from './limit-monitor.ts';
import type { ControllerClient } from './metadata/controller-client.ts';
import type { TopicSettings } from './metadata/topic-settings.ts';
import type { MetadataPartition } from './metadata/metadata-partition.ts';
import type { LocalBroker } from './local-broker.ts';
import type { ProducerIdAllocator } from './metadata/producer-id-allocator.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { Replica } from '../partition/replica.ts';
import type { MetadataGate } from './metadata/metadata-gate.ts';
import type { ClusterDefaults } from './cluster-defaults.ts';
import type { StateMemory } from './state-memory.ts';

/** What every feature receives from its broker. A broker builds one, and inner classes take a `Pick` of it. */
export interface ClusterContext {
  /** Its date is the cluster's (cluster-clock.ts). */
  readonly clock: Clock;
  /** Only for comparing this machine's clock with others, or with its own earlier readings. */
  readonly machineClock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly meter: Meter;
  readonly config: BrokerConfig;
  readonly self: NodeId;
  readonly host: MultiRaftHost;
  readonly metadata: MetadataPartition;
  readonly gate: MetadataGate;
  readonly lookup: LeaderLookup;
  readonly admin: ControllerClient;
  readonly settings: TopicSettings;
  readonly limits: LimitMonitor;
  readonly stateMemory: StateMemory;
  readonly clusterTime: ClusterTime;
  readonly defaults: ClusterDefaults;
  /**
   * The number of brokers that the cluster is expected to have, including those that have not
   * registered yet. It prevents the internal topics from being created with too few replicas while
   * the cluster is still forming.
   */
  readonly brokersExpected: number;
  /** Resolves when this broker's metadata has everything that was committed before the call. */
  readonly metadataCaughtUp: () => Promise<void>;
  /** `ClusterTime.skippedSince`, for the coordinators, whose rules count by `clock`. */
  readonly skippedSince: (dateMs: number) => number;
  /** When this broker last ran before this start. */
  readonly lastRanAtMs: number;
  readonly takeProducerId: ProducerIdAllocator['take'];
  readonly askBroker: AskBroker;
  /** Finds this broker's replica. Throws a BrokerError if it has none. */
  readonly replicaOf: (tp: TopicPartition) => Replica;
  /** A function, because the broker is built after the features that it routes requests to. */
  readonly broker: () => LocalBroker;
}
