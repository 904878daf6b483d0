/**
 * Retry topics have no retention, because a retry must wait however long its group is away. Instead,
 * the coordinator deletes the retries below the group's committed offsets. A broker does this, so
 * that it needs neither a running consumer nor that consumer's permissions.
 */
import { isRestoring } from '../../metadata/archive-entries.ts';
import type { Topic } from '../../metadata/entities.ts';
import { BrokerError } from '../../model/errors.ts';
import { retryDelayOf } from '../../model/retry-topic.ts';
import type { ClusterContext } from '../../cluster/context.ts';
import type { GroupShard } from './group-shard.ts';
import { retryOffsetsOf, type RetryTopics } from './retry-topics.ts';

type Modules = Pick<ClusterContext, 'metadata' | 'broker' | 'logger'>;

interface Progress {
  /** The committed offset at the previous pass. */
  readonly committed: number;
  readonly deletedBefore: number;
}

/** Clients up to 0.13.0 create a retry topic with a `retention.ms` of its delay plus this. */
const OLD_RETENTION_MS = 30 * 86_400_000;

export class RetryCleaner {
  private readonly modules: Modules;
  private readonly retries: Pick<RetryTopics, 'deleteBefore'>;
  /** By topic id and partition. */
  private progress = new Map<string, Progress>();
  private isChangingConfigs = false;

  constructor(modules: Modules, retries: Pick<RetryTopics, 'deleteBefore'>) {
    this.modules = modules;
    this.retries = retries;
  }

  /**
   * Deletes only what the previous pass saw committed too. A backup of the group's offsets lags a
   * little, and a restored offset should not lie before the start of its log.
   */
  async clean(shards: readonly GroupShard[]): Promise<void> {
    const { metadata } = this.modules;
    const next = new Map<string, Progress>();
    for (const shard of shards) {
      if (shard.activeCoordinator === undefined) continue;
      for (const groupId of shard.image.groupIds) {
        for (const { offset: committed, ...tp } of retryOffsetsOf(shard.image, groupId)) {
          const topic = metadata.image.topic(tp.topic);
          if (topic === undefined || isRestoring(metadata.image, topic)) continue;
          const key = `${topic.topicId}/${tp.partition}`;
          const last = this.progress.get(key) ?? { committed: 0, deletedBefore: 0 };
          const before = Math.min(last.committed, committed);
          const isDeleted =
            before > last.deletedBefore &&
            (await this.retries.deleteBefore(tp, before).then(() => true, ignoreRefusal));
          next.set(key, { committed, deletedBefore: isDeleted ? before : last.deletedBefore });
        }
      }
    }
    this.progress = next;
  }

  /** Removes the retention that an older client gave its retry topics. Any other value stays. */
  async removeOldRetention(): Promise<void> {
    if (this.isChangingConfigs) return;
    this.isChangingConfigs = true;
    const { metadata, broker, logger } = this.modules;
    const isOld = (name: string): boolean => hasOldRetention(metadata.image.topic(name));
    const tried = new Set<string>();
    const isNext = (topic: Topic): boolean => hasOldRetention(topic) && !tried.has(topic.name);
    // This loop also finds the topics that are created while it runs.
    for (let topic; (topic = metadata.image.topics.find(isNext));) {
      const { name } = topic;
      tried.add(name);
      await broker()
        .changeTopicConfig(name, () => (isOld(name) ? { 'retention.ms': '-1' } : {}))
        .then(() => logger.info('retry-retention-removed', { topic: name }), ignoreRefusal);
    }
    this.isChangingConfigs = false;
  }
}

function hasOldRetention(topic: Topic | undefined): boolean {
  const retention = topic?.configs.get('retention.ms');
  if (topic === undefined || retention === undefined) return false;
  return [...topic.name.matchAll(/\.retry\./g)].some(
    ({ index }) =>
      retryDelayOf(topic.name.slice(0, index), topic.name) === Number(retention) - OLD_RETENTION_MS,
  );
}

/** The next pass tries again. */
function ignoreRefusal(error: unknown): false {
  if (error instanceof BrokerError) return false;
  throw error;
}
