/** The retention and compaction that the brokers agree on (cleanup-defaults.ts). */
import { isCompacted, isDeletedByRetention } from '../../metadata/cleanup-policy.ts';
import { isStreamsLog } from '../../metadata/durable-stream-topics.ts';
import { wantsTiering } from '../../metadata/tiered-storage-config.ts';
import { topicConfigOf } from '../../metadata/topic-configs.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Retention } from '../../storage/log.ts';
import type { ArchiveHostModules } from './archiver-interface.ts';
import {
  mergeCleanupDefaults,
  cleanupDefaultsIn,
  type CleanupDefaults,
} from './cleanup-defaults.ts';
import { queryMachineSettings } from './machine-settings.ts';
import { unfencedBrokers } from '../../metadata/fenced-brokers.ts';

export interface TopicCleanup {
  readonly isCompacted: boolean;
  readonly retention: Retention;
  /** False if this broker's own retention deletes records that another broker keeps. */
  readonly isOwnRetention: boolean;
}

interface Query {
  readonly atMs: number;
  readonly brokerCount: number;
  readonly defaults: Promise<CleanupDefaults | undefined>;
}

const CACHE_MS = 30_000;

export class SharedCleanup {
  private readonly modules: ArchiveHostModules;
  private latest: Query | undefined;

  constructor(modules: ArchiveHostModules) {
    this.modules = modules;
  }

  /**
   * Undefined unless a majority of the machines responds. A majority is enough to overrule one
   * misconfigured machine, and one that is down does not stop retention.
   */
  defaults(): Promise<CleanupDefaults | undefined> {
    const { clock, image } = this.modules;
    const [atMs, brokerCount] = [clock.monotonic(), unfencedBrokers(image()).length];
    if (this.latest?.brokerCount !== brokerCount || atMs - this.latest.atMs > CACHE_MS) {
      this.latest = { atMs, brokerCount, defaults: this.query() };
    }
    return this.latest.defaults;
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

  private async query(): Promise<CleanupDefaults | undefined> {
    const all = await queryMachineSettings(this.modules).catch(() => undefined);
    if (all !== undefined) return mergeCleanupDefaults(all.map(cleanupDefaultsIn));
    this.latest = undefined;
    return undefined;
  }
}
