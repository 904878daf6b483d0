/** The retention and compaction that the brokers agree on (cleanup-defaults.ts). */
import { isCompacted, isDeletedByRetention } from '../../metadata/cleanup-policy.ts';
import { isStreamsLog } from '../../metadata/durable-stream-topics.ts';
import { wantsTiering } from '../../metadata/tiered-storage-config.ts';
import { topicConfigOf } from '../../metadata/topic-configs.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Retention } from '../../storage/log.ts';
import type { ArchiveHostModules } from './archiver-interface.ts';
import { type CleanupDefaults, cleanupDefaultsOf } from './cleanup-defaults.ts';
import { registeredValues } from '../../cluster/cluster-defaults.ts';
import { unfencedBrokers } from '../../metadata/fenced-brokers.ts';

export interface TopicCleanup {
  readonly isCompacted: boolean;
  readonly retention: Retention;
  /** False if this broker's own retention deletes records that another broker keeps. */
  readonly isOwnRetention: boolean;
}

export class SharedCleanup {
  private readonly modules: ArchiveHostModules;

  constructor(modules: ArchiveHostModules) {
    this.modules = modules;
  }

  /** Undefined unless a majority of the machines have registered their defaults. */
  defaults(): CleanupDefaults | undefined {
    const { modules } = this;
    const brokers = unfencedBrokers(modules.image());
    if (registeredValues(brokers, modules, 'log.retention.ms') === undefined) return undefined;
    return cleanupDefaultsOf((setting) => registeredValues(brokers, modules, setting) ?? []);
  }

  /** Applies `defaults` to the topic's current configs. Undefined if the topic was deleted. */
  of(topicId: Uuid, defaults: CleanupDefaults): TopicCleanup | undefined {
    const { image, config, settings } = this.modules;
    const [topic, own] = [image().topicById(topicId), settings.archive(topicId)?.retention];
    if (topic === undefined || own === undefined) return undefined;
    const shared = topicConfigOf(new Map([...Object.entries(defaults), ...topic.configs]), config);
    const { retentionMs = -1, retentionBytes = -1 } = isDeletedByRetention(shared) ? shared : {};
    return {
      isCompacted: isCompacted(shared) || (isStreamsLog(topic) && !wantsTiering(shared)),
      retention: { retentionMs, retentionBytes },
      isOwnRetention: own.retentionMs === retentionMs && own.retentionBytes === retentionBytes,
    };
  }
}
