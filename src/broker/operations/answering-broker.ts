/** What operations use of the broker that carries them out, and what they may ask the others. */
import type { BrokerConfig } from '../../config/values.ts';
import type { Host } from '../../host/host.ts';
import type { EntriesChange, EntryBefore } from '../../metadata/entries.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { MetadataRequest } from '../../metadata/requests.ts';
import type { NodeId } from '../../model/ids.ts';
import type { LogDirectory } from '../../model/log-directory.ts';
import type { ReplicaState } from '../../model/replica-state.ts';
import type { PartitionId, TopicPartition } from '../../model/topic-partition.ts';
import type { ConfigEntry } from '../../model/topics.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock } from '../../platform/clock.ts';
import type { TransactionRequestOf, TransactionResponseOf } from '../../transaction/requests.ts';
import type { AclAuthorizer } from '../guard/acl/acl-authorizer.ts';
import type { HistoryReader } from '../diagnostics/history/history-reader.ts';
import type { LeaderTerms } from '../diagnostics/history/leader-terms.ts';
import type { SchedulerHost } from '../schedule/requests.ts';
import type { RecentTraffic } from '../diagnostics/traffic/recent-traffic.ts';
import type { BrokerAnswer } from './broker-answer.ts';
import type { PartialForm, PeerAnswer, PeerRequest } from './wire-form.ts';

export interface AnsweringBroker {
  readonly self: NodeId;
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly randomBytes: (length: number) => Uint8Array;
  readonly host: Host;
  readonly authorizer: Pick<AclAuthorizer, 'acls' | 'explain'>;
  readonly history: Pick<HistoryReader, 'read'>;
  readonly leaderTerms: Pick<LeaderTerms, 'of'>;
  readonly traffic: Pick<RecentTraffic, 'latest'>;
  readonly program: ProgramView | undefined;
  readonly scheduling: SchedulerHost;
  /** Why it is not ready, one sentence each. */
  readonly readiness: () => readonly string[];
  /** Its own. */
  readonly describeSettings: () => readonly ConfigEntry[];
  /** What lies in its own data directory. */
  readonly describeLogs: () => LogDirectory;
  readonly image: () => MetadataImage;
  /** Resolves when the image has all that was committed before the call. Rejects if the metadata has no leader. */
  readonly caughtUp: () => Promise<void>;
  /** The controller decides it. */
  readonly changeMetadata: (change: MetadataRequest) => Promise<unknown>;
  readonly changeEntries: (change: EntriesChange) => Promise<void>;
  /** False: the entries are not as they were, and nothing has changed. */
  readonly changeEntriesFrom: (
    change: EntriesChange,
    before: readonly EntryBefore[],
  ) => Promise<boolean>;
  /** Throws a BrokerError if there is no such partition. */
  readonly locate: (tp: TopicPartition) => PartitionPlace;
  /** Finds this broker's replica. Throws a BrokerError if it has none. */
  readonly replicaOf: (tp: TopicPartition) => Replica;
  readonly describeReplica: (tp: TopicPartition) => Promise<ReplicaState>;
  /** Works for any leader. */
  readonly deleteRecords: (
    request: TopicPartition & { readonly beforeOffset: number },
  ) => Promise<unknown>;
  /** Asks the coordinators, whatever the client may see. */
  readonly transaction: <Kind extends 'list' | 'describe'>(
    request: TransactionRequestOf<Kind>,
  ) => Promise<TransactionResponseOf<Kind>>;
  /** Each of these brokers, or every one of the cluster. */
  readonly askEach: <Asked, Own>(
    question: BrokerQuestion<Asked, Own>,
    asked: Asked,
    brokers?: readonly NodeId[],
  ) => Promise<readonly BrokerAnswer<Own>[]>;
}

/** What only the program around the broker knows. */
export interface ProgramView {
  readonly version: string;
  /** Such as `Node.js v24.1.0, linux x64`. */
  readonly runtime: string;
  readonly metricsText: () => Promise<string>;
  /** Of the disk of the data directory. Undefined if the system does not say. */
  readonly diskSpace?: () => Promise<{ size: number; available: number } | undefined>;
}

interface PartitionPlace {
  readonly id: PartitionId;
  readonly replicas: readonly NodeId[];
}

/** What one broker asks another about itself. */
export interface BrokerQuestion<Asked = unknown, Own = unknown> {
  readonly asked: PartialForm<PeerRequest, Asked>;
  readonly own: PartialForm<PeerAnswer, Own>;
  /** On the broker that is asked. */
  answer(broker: AnsweringBroker, asked: Asked): Promise<Own>;
  /** Somebody looks again and again, and does not want to wait for a broker that is slow. */
  readonly isWatched?: boolean;
  /** For what takes longer than usual. */
  readonly waitMsMax?: number;
  /** Such as: `keeps no history`. */
  readonly olderVersion?: string;
}
