/**
 * The interface through which admin operations use the broker that executes them, including its
 * queries to other brokers.
 */
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import type { RecoveryPlan } from '../../api/recovery-plan.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { ClusterTime } from '../../cluster/time/cluster-time.ts';
import type { ClusterContext } from '../../cluster/context.ts';
import type { ConnectivityTracker } from '../../cluster/leaders/connectivity-tracker.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { EntriesChange, EntryBefore } from '../../metadata/entries.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { Growth } from '../../metadata/internal-topic-growth.ts';
import type { MetadataRequest } from '../../metadata/controller-requests.ts';
import type { GroupConfigEntry } from '../../model/group-configs.ts';
import type { NodeId } from '../../model/ids.ts';
import type { LogDirectory } from '../../model/log-directory-description.ts';
import type { ReplicaState } from '../../model/replica-state.ts';
import type { PartitionId, TopicPartition } from '../../model/topic-partition.ts';
import type { ConfigEntry } from '../../model/topic-admin-types.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Clock } from '../../platform/clock.ts';
import type {
  TransactionRequestOf,
  TransactionResponseOf,
} from '../../api/transaction/requests.ts';
import type { AclAuthorizer } from '../access-control/acl/acl-authorizer.ts';
import type { HistoryReader } from '../diagnostics/history/history-reader.ts';
import type { LeaderChangeTracker } from '../diagnostics/history/leader-change-tracker.ts';
import type { SchedulerHost } from '../../features/scheduling/requests.ts';
import type { RestoreActivity } from '../restore-activity.ts';
import type { RecentTraffic } from '../diagnostics/recent-traffic.ts';
import type { BrokerResult } from '../../cluster/query-result.ts';
import type { TransactionRouter } from '../../features/transactions/transaction-router.ts';
import type { ArchiveHost } from '../../features/archive/archiver-interface.ts';
import type { ImportRequest } from '../../cluster/replicas/import-batches.ts';
import type { TopicSettings } from '../../cluster/metadata/topic-settings.ts';
import type { BrokerQuery } from '../../cluster/broker-query.ts';
import type { StreamWriteContext } from '../../features/streams/write-forwarding.ts';

export interface OperationContext extends StreamWriteContext {
  readonly self: NodeId;
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly machineClock: Clock;
  readonly clusterTime: Pick<ClusterTime, 'report' | 'delay'>;
  readonly logger: Logger;
  readonly lastRanAtMs: number;
  readonly stateMemory: ClusterContext['stateMemory'];
  readonly randomBytes: (length: number) => Uint8Array;
  readonly host: MultiRaftHost;
  readonly broker: ClusterContext['broker'];
  readonly connectivity: ConnectivityTracker;
  readonly authorizer: Pick<AclAuthorizer, 'acls' | 'explain'>;
  readonly history: Pick<HistoryReader, 'read'>;
  readonly leaderTerms: Pick<LeaderChangeTracker, 'of'>;
  readonly traffic: Pick<RecentTraffic, 'latest'>;
  readonly program: ProgramView | undefined;
  readonly recovery: Recovery;
  readonly scheduling: SchedulerHost;
  readonly transactions: Pick<TransactionRouter, 'runtime'>;
  readonly settings: Pick<TopicSettings, 'archive'>;
  /** Undefined unless `remote.storage.url` is set. */
  readonly archive: () => ArchiveHost | undefined;
  /** Imports records into a partition. This broker does not have to be the partition's leader. */
  readonly importRecords: (request: ImportRequest) => Promise<void>;
  readonly restoreActivity: RestoreActivity;
  readonly queryLeader: <Asked, Own>(
    tp: TopicPartition,
    query: AdminQuery<Asked, Own>,
    request: Asked,
  ) => Promise<Own>;
  /** Why the broker is not ready, one sentence per reason. */
  readonly readiness: () => readonly string[];
  /** The internal topics that have too few replicas. Empty unless this broker is the controller. */
  readonly pendingGrowths: () => readonly Growth[];
  /** This broker's own settings. */
  readonly describeSettings: () => readonly ConfigEntry[];
  readonly describeGroupConfigs: (
    image: MetadataImage,
    groupId: string,
  ) => readonly GroupConfigEntry[];
  /** The contents of this broker's data directory. */
  readonly describeLogs: () => LogDirectory;
  readonly image: () => MetadataImage;
  /** Like `image`, but usable before the first election (`MetadataPartition.storedImage`). */
  readonly storedImage: () => MetadataImage;
  /** Like `share`, this does not check the client's permissions. */
  readonly group: BrokerApi['group'];
  readonly share: ShareApi['share'];
  /**
   * Resolves when this broker's metadata image contains everything that was committed before the
   * call. Rejects if the metadata partition has no leader.
   */
  readonly caughtUp: () => Promise<void>;
  /** Submits a change to the controller. */
  readonly changeMetadata: (change: MetadataRequest) => Promise<unknown>;
  readonly changeEntries: (change: EntriesChange) => Promise<void>;
  /**
   * A compare-and-set on metadata entries. Returns false, and changes nothing, if the entries
   * differ from `before`.
   */
  readonly changeEntriesFrom: (
    change: EntriesChange,
    before: readonly EntryBefore[],
  ) => Promise<boolean>;
  /** Throws a BrokerError if there is no such partition. */
  readonly locate: (tp: TopicPartition) => PartitionPlacement;
  /** Finds this broker's replica. Throws a BrokerError if it has none. */
  readonly replicaOf: (tp: TopicPartition) => Replica;
  readonly describeReplica: (tp: TopicPartition) => Promise<ReplicaState>;
  /** Can be called on any broker, not only on the partition leader. Call `flushBeforeDrop` first. */
  readonly deleteRecords: (
    request: TopicPartition & { readonly beforeOffset: number },
  ) => Promise<unknown>;
  /**
   * Lists, describes or aborts transactions at their coordinators, without checking the client's
   * permissions.
   */
  readonly transaction: <Kind extends 'list' | 'describe' | 'terminate'>(
    request: TransactionRequestOf<Kind>,
  ) => Promise<TransactionResponseOf<Kind>>;
  /** Queries the given brokers, or by default all brokers in the cluster. */
  readonly queryEach: <Requested, Own>(
    query: AdminQuery<Requested, Own>,
    requested: Requested,
    brokers?: readonly NodeId[],
  ) => Promise<readonly BrokerResult<Own>[]>;
}

/**
 * Information about the process and machine that the broker runs on. The code that starts the
 * broker supplies it.
 */
export interface ProgramView {
  readonly version: string;
  /** The runtime and platform, such as `Node.js v24.1.0, linux x64`. */
  readonly runtime: string;
  readonly metricsText: () => Promise<string>;
  /**
   * The space on the disk that holds the data directory. Undefined if the system does not report
   * it.
   */
  readonly diskSpace?: () => Promise<{ size: number; available: number } | undefined>;
  /**
   * Returns the last measurement of the disk space, or undefined if there is no recent one. Unlike
   * `diskSpace`, it returns immediately even if the disk hangs.
   */
  readonly recentDiskSpace?: () => { size: number; available: number } | undefined;
}

/** This broker's part in `flotilla cluster recover`. */
export interface Recovery {
  readonly isUnfinished: boolean;
  /** Why the last step has failed, while this broker is taking the steps. */
  readonly delay: string | undefined;
  /** Stores the decision to give up these brokers. Once that is stored, it reports the progress. */
  confirm(lost: readonly NodeId[], archiveWaitMs?: number): Promise<RecoveryPlan>;
  /** Call this when another broker is taking the steps. */
  standBy(): void;
}

interface PartitionPlacement {
  readonly id: PartitionId;
  readonly replicas: readonly NodeId[];
}

export type AdminQuery<Requested = unknown, Own = unknown> = BrokerQuery<
  Requested,
  Own,
  OperationContext
>;
