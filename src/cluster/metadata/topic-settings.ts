/**
 * The effective settings of a topic's partitions on this broker. They are computed once per change
 * of the topic or of the brokers' defaults.
 */
import { needsKeys } from '../../model/write-rules.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import {
  checkCleanup,
  isCompacted,
  isDeletedByRetention,
  mayDropRecords,
  stricterLimit,
} from '../../metadata/cleanup-policy.ts';
import { isStreamsLog, STREAM_END_RETENTION_MS } from '../../metadata/durable-stream-topics.ts';
import type { Topic } from '../../metadata/entities.ts';
import {
  checkTopicConfigs,
  describeConfigs,
  describeTopicConfig,
  isSet,
  topicConfigOf,
  type TopicConfig,
} from '../../metadata/topic-configs.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';
import type { CompactionSettings } from '../../partition/compaction/compaction-priority.ts';
import { endsStream } from '../../record/stream-record.ts';
import type { LogSettings, Retention } from '../../storage/log.ts';
import type { ConfigEntry } from '../../api/broker-api.ts';
import { describeBrokerConfig } from '../effective-configs.ts';
import { copyRateSet } from '../reassignments/replication-throttle-rate.ts';
import { unknownTopic } from '../topic-errors.ts';
import type { MetadataPartition } from './metadata-partition.ts';
import type { WriteRules } from '../replicas/partition-service.ts';
import { checkTiering, wantsTiering } from '../../metadata/tiered-storage-config.ts';
import { changeRefusal, withBrokersProtection } from '../../metadata/topic-protection.ts';
import { hasArchive, isArchivedTopic } from '../../metadata/archive-entries.ts';
import type { ClusterDefaults } from '../cluster-defaults.ts';

export interface ArchiveSettings {
  /** False if new records are not uploaded to the archive. */
  readonly isCopied: boolean;
  readonly isCompacted: boolean;
  readonly isTiered: boolean;
  readonly retention: Retention;
  readonly localRetention: Retention;
}

interface Effective {
  readonly archive: ArchiveSettings | undefined;
  readonly remoteStorageEnable: boolean;
  readonly writes: WriteRules;
  readonly log: LogSettings;
  /** The log settings that apply instead of `log` while the topic uses tiered storage. */
  readonly tieredLog: LogSettings | undefined;
  readonly isOnlyCompacted: boolean;
  readonly compaction: CompactionSettings | undefined;
}

/**
 * The broker reduces a tiered topic's segment size and age to fit its local retention, because
 * retention deletes only whole segments. It does not reduce them below these values.
 */
const TIERED_SEGMENT_BYTES_MIN = 1024 * 1024;
const TIERED_SEGMENT_MS_MIN = 60_000;
/** By default, consumers of the streams topic have this long to read an ended stream's records. */
const ENDED_STREAM_LAG_MS = 7 * 86_400_000;

export class TopicSettings {
  private readonly metadata: MetadataPartition;
  private readonly config: BrokerConfig;
  private readonly defaults: ClusterDefaults;
  /** A change of a topic needs no eviction, because `Topic` objects are never mutated. */
  private known = new WeakMap<Topic, Effective>();
  private readonly segmentBytesFloor: number | undefined;

  constructor(
    metadata: MetadataPartition,
    config: BrokerConfig,
    defaults: ClusterDefaults,
    segmentBytesFloor?: number,
  ) {
    this.defaults = defaults;
    this.segmentBytesFloor = segmentBytesFloor;
    this.metadata = metadata;
    this.config = config;
  }

  defaultsChanged(): void {
    this.known = new WeakMap();
  }

  writeRules(topicId: Uuid): WriteRules {
    return this.of(topicId).writes;
  }

  logSettings(topicId: Uuid): LogSettings {
    const { log, tieredLog } = this.of(topicId);
    return tieredLog !== undefined && hasArchive(this.metadata.image) ? tieredLog : log;
  }

  /** The retention of the local log. Undefined if the topic was deleted. */
  logRetention(topicId: Uuid): LogSettings | undefined {
    return this.metadata.image.topicById(topicId) && this.logSettings(topicId);
  }

  /** The retention of the whole topic, including its archive. Undefined if the topic was deleted. */
  retention(topicId: Uuid): Retention | undefined {
    return this.metadata.image.topicById(topicId) && this.of(topicId).log;
  }

  /**
   * The topic's archive settings. Undefined if the topic was deleted, or is an internal topic that
   * is not archived.
   */
  archive(topicId: Uuid): ArchiveSettings | undefined {
    return this.metadata.image.topicById(topicId) && this.of(topicId).archive;
  }

  /**
   * True if the topic uses tiered storage, so that its old records might exist only in the archive.
   */
  hasRemoteLog(topicId: Uuid): boolean {
    const { image } = this.metadata;
    if (!hasArchive(image) || image.topicById(topicId) === undefined) return false;
    return this.of(topicId).remoteStorageEnable;
  }

  /** Returns undefined if the topic is not compacted. */
  compaction(topicId: Uuid): CompactionSettings | undefined {
    const { image } = this.metadata;
    if (image.topicById(topicId) === undefined) return undefined;
    return this.of(topicId).compaction;
  }

  /**
   * Rejects DeleteRecords if the topic's `cleanup.policy` is only `compact`, as Kafka does.
   * Otherwise keys could disappear, and consumers could not tell which ones.
   */
  rejectDeletion(topicId: Uuid, name: string): void {
    if (!this.of(topicId).isOnlyCompacted) return;
    throw new BrokerError(
      'POLICY_VIOLATION',
      `Records of ${name} are not deleted by offset: its cleanup.policy is compact. Write records without a value for their keys, or add delete to the policy.`,
    );
  }

  describe(name: string): ConfigEntry[] {
    if (this.metadata.image.topic(name) === undefined)
      throw unknownTopic(this.metadata.image, name, this.config.streamsTopic);
    const { image } = this.metadata;
    return withBrokersProtection(describeTopicConfig(image, name, this.config), image, this.config);
  }

  /** The settings of a topic that is being created, or that this broker does not know yet. */
  describeNew(configs: Readonly<Record<string, string>>): ConfigEntry[] {
    return describeConfigs(new Map(Object.entries(configs)), this.config);
  }

  /**
   * Validates topic config changes without applying them. Rejects the same changes that the
   * controller would reject.
   */
  check(name: string, changes: Readonly<Record<string, string | null>>): void {
    const { image } = this.metadata;
    const topic = image.topic(name);
    if (topic === undefined) throw unknownTopic(image, name, this.config.streamsTopic);
    const wanted = checkTopicConfigs(new Map(Object.entries(changes)), this.config);
    checkCleanup(topic.configs, wanted, this.config);
    checkTiering({ image, before: topic.configs }, wanted, this.config);
    const refusal = changeRefusal(topic, wanted, this.config);
    if (refusal !== undefined) throw refusal;
  }

  /** True if the topic might keep fewer records after these config changes. */
  mayDropRecords(name: string, changes: Readonly<Record<string, string | null>>): boolean {
    const configs = new Map(this.metadata.image.topic(name)?.configs);
    return mayDropRecords(configs, new Map(Object.entries(changes)), this.config);
  }

  describeBroker(nodeId: NodeId): ConfigEntry[] {
    const registered = this.metadata.image.broker(nodeId);
    const copyRate = copyRateSet(this.metadata.image, nodeId);
    return describeBrokerConfig(this.config, { nodeId, registered, copyRate });
  }

  private of(topicId: Uuid): Effective {
    const topic = this.metadata.image.topicById(topicId);
    if (topic === undefined) throw unknownTopic(this.metadata.image, topicId);
    const effective = this.known.getOrInsertComputed(topic, () => this.compute(topic));
    return effective;
  }

  /** Every broker gets the same result from a topic's own configs, so those need no exception. */
  private agreedConfig({ configs }: Topic): TopicConfig {
    const own = topicConfigOf(configs, this.config);
    const agreed = (
      policy: 'delete' | 'compact',
      limit: 'retentionMs' | 'retentionBytes' | 'minCompactionLagMs' | 'deleteRetentionMs',
    ): number =>
      this.defaults.agreed((broker) => {
        const config = broker === this.config ? own : topicConfigOf(configs, broker);
        return config.cleanupPolicy.includes(policy) ? config[limit] : -1;
      });
    const minCompactionLagMs = agreed('compact', 'minCompactionLagMs');
    return {
      ...own,
      retentionMs: agreed('delete', 'retentionMs'),
      retentionBytes: agreed('delete', 'retentionBytes'),
      ...(minCompactionLagMs < 0
        ? { cleanupPolicy: own.cleanupPolicy.filter((policy) => policy !== 'compact') }
        : { minCompactionLagMs, deleteRetentionMs: agreed('compact', 'deleteRetentionMs') }),
    };
  }

  private compute(topic: Topic): Effective {
    const config = this.agreedConfig(topic);
    const { maxCompactionLagMs, localRetentionBytes, localRetentionMs } = config;
    const isTiered = this.config.remoteStorageUrl !== undefined && wantsTiering(config);
    const limited = (value: number, local: number, min: number): number =>
      isTiered && local >= 0 ? Math.min(value, Math.max(local, min)) : value;
    const segmentBytes = limited(
      config.segmentBytes,
      localRetentionBytes,
      TIERED_SEGMENT_BYTES_MIN,
    );
    const segmentMs = limited(config.segmentMs, localRetentionMs, TIERED_SEGMENT_MS_MIN);
    const { retentionMs, retentionBytes } = config;
    const compaction = compactionOf(topic, config);
    const archive = {
      isCopied: !config.remoteLogCopyDisable,
      isCompacted: compaction !== undefined,
      isTiered,
      retention: { retentionMs, retentionBytes },
      localRetention: {
        retentionMs: stricterLimit(localRetentionMs, retentionMs),
        retentionBytes: localRetentionBytes,
      },
    };
    const hasOwnSegments =
      isSet('segment.bytes', topic.configs, this.config) ||
      isSet('segment.ms', topic.configs, this.config);
    const log = {
      followsRetention: isDeletedByRetention(config) && !hasOwnSegments,
      segmentBytesFloor: this.segmentBytesFloor,
      segmentBytes,
      retentionMs,
      retentionBytes,
      segmentMs: isCompacted(config) ? Math.min(segmentMs, maxCompactionLagMs) : segmentMs,
    };
    return {
      archive: isArchivedTopic(topic.name) ? archive : undefined,
      remoteStorageEnable: config.remoteStorageEnable,
      isOnlyCompacted: isCompacted(config) && !isDeletedByRetention(config),
      log,
      // Turn off `retention.ms` for the local log of a tiered topic, so that only local retention
      // deletes segments by age.
      //
      // Timestamps can be out of order, so a local segment could pass `retention.ms` while the
      // archived records before it have not. Deleting that segment before it is uploaded would
      // leave a gap in the partition.
      tieredLog: isTiered ? { ...log, retentionMs: -1 } : undefined,
      compaction,
      writes: {
        batchBytesMax: config.maxMessageBytes,
        minInSyncReplicas: config.minInsyncReplicas,
        needsKeys: needsKeys(config),
        isLogAppendTime: config.messageTimestampType === 'LogAppendTime',
        timestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
        timestampAfterMaxMs: config.messageTimestampAfterMaxMs,
        producersBefore: topic.producersBefore,
      },
    };
  }
}

/**
 * The streams topic is compacted by a rule of its own, which removes the records of ended streams.
 * Deleting from the log's start would not do, because one old stream would keep all later records.
 */
function compactionOf(topic: Topic, config: TopicConfig): CompactionSettings | undefined {
  if (!isStreamsLog(topic)) return isCompacted(config) ? config : undefined;
  // This does not depend on the broker's own archive setting, which may be wrong.
  if (wantsTiering(config)) return undefined;
  const hasOwnLag = topic.configs.has('min.compaction.lag.ms');
  return {
    ...config,
    minCompactionLagMs: hasOwnLag ? config.minCompactionLagMs : ENDED_STREAM_LAG_MS,
    deleteRetentionMs: STREAM_END_RETENTION_MS,
    endsKey: endsStream,
  };
}
