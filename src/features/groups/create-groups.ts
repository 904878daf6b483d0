/** Wires up the consumer group components with this broker's settings. */
import type { ConsumerGroupContext } from './state/consumer-protocol/coordinator-context.ts';
import type { GroupEvent } from './state/coordinator-result.ts';
import type { GroupSettings } from './state/coordinator-settings.ts';
import type { ShareGroupContext } from './state/share/share-step.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import { groupConfigOf } from '../../metadata/group-configs.ts';
import { GROUPS_TOPIC, isOwnTopic, type TopicPartition } from '../../model/topic-partition.ts';
import { EmptyTails } from './empty-tails.ts';
import { RetryTopics, type RetryTopicsModules } from './retry-topics.ts';
import { GroupLagView } from './group-lag-view.ts';
import { logStartQuery } from './log-start-query.ts';
import { LogStarts } from './log-starts.ts';
import { observeGroups, registerGroupGauges } from './metrics.ts';
import { GroupShard } from './group-shard.ts';
import { GroupRouter } from './group-router.ts';
import { IdleGroupUsage } from './idle-group-usage.ts';
import { LagHistory } from './lag-history.ts';
import { TopicCleaner } from './topic-cleaner.ts';
import { StateTopic } from '../../cluster/coordinator/state-topic.ts';
import { LogEnds } from '../../cluster/replicas/log-ends.ts';
import type { LimitMonitor } from '../../cluster/limit-monitor.ts';
import type { Admit } from '../../cluster/replicas/transaction-verifier.ts';
import type { ClusterContext } from '../../cluster/context.ts';

interface GroupModules extends ClusterContext, Omit<RetryTopicsModules, 'clock' | 'metadata'> {
  /** Records an event in the group's history. */
  readonly remember: (event: GroupEvent) => void;
  /**
   * Gets the log start offset or the high watermark of a partition from its leader, which may be
   * another broker.
   */
  readonly offsetAt: (
    tp: TopicPartition,
    end: 'earliest' | 'latest',
  ) => Promise<number | undefined>;
  readonly admit: Admit;
}

const KIB = 1024;
const MIB = 1024 * KIB;
const MEMBER_BYTES_MAX = 256 * KIB;
const WAITING_MEMBERS_MAX = 10_000;
const BATCH_BYTES_MAX = 8 * MIB;

export function createGroups(modules: GroupModules): GroupRouter {
  const { self, config, clock, host, lookup, metadata, metadataCaughtUp, meter, logger } = modules;
  const leaderWaitMs = config.raftElectionTimeoutMaxMs;
  const observer = observeGroups(meter, logger, modules.remember);
  const coordinatorOptions = {
    settings: groupSettingsOf(modules),
    commitMsMax: config.offsetsCommitTimeoutMs,
    consumers: consumerGroupContext(modules),
    shares: shareGroupContext(modules),
  };
  const logs = new LogEnds(modules);
  const tails = new EmptyTails({ ...modules, logs });
  const retries = new RetryTopics(modules);
  const partitionCountOf = (name: string) => metadata.image.topic(name)?.partitions.length ?? 0;
  const date = () => modules.clusterTime.date();
  const idle = new IdleGroupUsage(
    modules,
    coordinatorOptions.settings,
    () => router.runtime.shards,
  );
  const router: GroupRouter = new GroupRouter(
    {
      self,
      leaderWaitMs,
      membersWaitMsMax: config.groupMaxSessionTimeoutMs,
      commitMsMax: config.offsetsCommitTimeoutMs,
    },
    {
      host,
      lookup,
      metadata,
      metadataCaughtUp,
      logStarts: createLogStarts(modules),
      logs,
      lagHistory: new LagHistory(
        { logs, tails, retries, partitionCountOf, date },
        modules.stateMemory.bytesMax,
      ),
      retries,
      idle,
      cleaner: new TopicCleaner(modules, retries),
      topic: new StateTopic(
        {
          name: GROUPS_TOPIC,
          partitionCount: config.offsetsTopicNumPartitions,
          replicationFactor: config.offsetsTopicReplicationFactor,
          segmentBytes: config.offsetsTopicSegmentBytes,
          brokersExpected: modules.brokersExpected,
        },
        modules,
      ),
      admit: modules.admit,
      acceptsTokens: config.saslEnabledMechanisms.includes('OAUTHBEARER'),
      createShard: (partition) => {
        const onEvent = (event: GroupEvent): void => {
          observer.onEvent(event);
          if (event.kind === 'offsets-expire-soon')
            retries.deleteBeforeExpiry(shard, event.groupId);
        };
        const shard: GroupShard = new GroupShard(partition, coordinatorOptions, {
          ...modules,
          observer: { ...observer, onEvent },
          topicId: (name) => metadata.image.topic(name)?.topicId,
          addedAtMs: (name, partition) => metadata.image.topic(name)?.addedAtMs?.[partition] ?? 0,
        });
        return shard;
      },
    },
  );
  registerGroupGauges(
    meter,
    router,
    new GroupLagView(router, { logs, tails, retries, idle, clock, partitionCountOf, date }),
  );
  watchLimits(modules.limits, router, idle, coordinatorOptions.settings);
  modules.stateMemory.trackIdleGroups(idle);
  for (const kind of ['groups', 'share-groups'] as const) {
    modules.stateMemory.track(kind, () =>
      router.runtime.shards.reduce((sum, shard) => sum + shard.memoryBytes(kind), 0),
    );
  }
  return router;
}

/** Every replica reports its shard, because any of them can become the coordinator. */
function watchLimits(
  limits: LimitMonitor,
  router: GroupRouter,
  idle: IdleGroupUsage,
  settings: GroupSettings,
): void {
  const fullest = (used: (shard: GroupShard) => number) => () =>
    Math.max(0, ...router.runtime.shards.map(used));
  limits.watch(
    'groups',
    settings.groupsMax,
    fullest((shard) => shard.image.groupIds.size - idle.of(shard).groupIds.size),
  );
  limits.watch(
    'share-groups',
    settings.groupsMax,
    fullest(({ image }) => image.shares.groupCount),
  );
  limits.watch(
    'group-state',
    settings.stateBytesMax,
    fullest((shard) => shard.image.sizeBytes - idle.of(shard).sizeBytes),
  );
}

function consumerGroupContext({ config, metadata, lookup }: ClusterContext): ConsumerGroupContext {
  return {
    migrationPolicy: config.groupConsumerMigrationPolicy,
    topic: (name) => {
      const topic = metadata.image.topic(name);
      return topic && { topicId: topic.topicId, partitionCount: topic.partitions.length };
    },
    nameOf: (topicId) => metadata.image.topicById(topicId)?.name,
    topicNames: () =>
      metadata.image.topics.map(({ name }) => name).filter((name) => !isOwnTopic(name)),
    hasLeader: (topicId, partition) => lookup.known({ topicId, partition }) !== undefined,
    timesOf: (groupId) => groupConfigOf(metadata.image, groupId, config).consumer,
  };
}

function shareGroupContext({ config, metadata, clusterTime }: ClusterContext): ShareGroupContext {
  return {
    date: () => clusterTime.date(),
    topic: (name) => {
      const topic = metadata.image.topic(name);
      return topic && { topicId: topic.topicId, partitionCount: topic.partitions.length };
    },
    isRestoring: (name) => {
      const topic = metadata.image.topic(name);
      return topic !== undefined && isRestoring(metadata.image, topic);
    },
    timesOf: (groupId) => groupConfigOf(metadata.image, groupId, config).share,
  };
}

function createLogStarts(modules: GroupModules): LogStarts {
  const { clock, metadata, lookup, broker, askBroker, offsetAt } = modules;
  const idOf = ({ topic, partition }: TopicPartition) => {
    const topicId = metadata.image.topic(topic)?.topicId;
    return topicId && { topicId, partition };
  };
  return new LogStarts({
    clock,
    hasLeader: (tp) => {
      const id = idOf(tp);
      return id !== undefined && lookup.known(id) !== undefined;
    },
    logStart: async (tp) => {
      const id = idOf(tp);
      const via = id && broker().connectivity().unlinkedLeader(id)?.via;
      if (id === undefined || via === undefined) return offsetAt(tp, 'earliest');
      // A failure of the relaying peer must not count as the leader's answer.
      const relayed = await askBroker(via, logStartQuery, { ...tp, ...id }).catch(() => undefined);
      return relayed === undefined ? offsetAt(tp, 'earliest') : relayed.offset;
    },
  });
}

function groupSettingsOf({ config, defaults, stateMemory }: ClusterContext): GroupSettings {
  const { peerFrameMaxBytes } = config;
  return {
    sessionTimeoutMinMs: config.groupMinSessionTimeoutMs,
    sessionTimeoutMaxMs: config.groupMaxSessionTimeoutMs,
    initialRebalanceDelayMs: config.groupInitialRebalanceDelayMs,
    groupSizeMax: config.groupMaxSize,
    offsetMetadataBytesMax: config.offsetMetadataMaxBytes,
    get offsetsRetentionMs() {
      const minutes = defaults.config.offsetsRetentionMinutes;
      return minutes < 0 ? Infinity : minutes * 60_000;
    },
    offsetsRetentionCheckMs: config.offsetsRetentionCheckIntervalMs,
    groupsMax: config.coordinatorGroupsMax,
    memberBytesMax: MEMBER_BYTES_MAX,
    waitingMax: WAITING_MEMBERS_MAX,
    // A batch that is replicated to followers, and a snapshot that is sent to a follower that is
    // far behind, must each fit into one frame between brokers.
    batchBytesMax: Math.min(BATCH_BYTES_MAX, Math.floor(peerFrameMaxBytes / 8)),
    stateBytesMax: Math.floor(peerFrameMaxBytes / 4),
    stateLimit: stateMemory,
  };
}
