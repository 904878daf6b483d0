/** Retention and compaction for the replicas of one shard, with the settings of this broker. */
import type { BrokerConfig } from '../../config/values.ts';
import type { Shard } from '../../host/shard.ts';
import type { Replica } from '../../partition/replica.ts';
import type { TopicSettings } from '../metadata/topic-settings.ts';
import { Compaction, type CompactionModules } from './compaction.ts';
import { Retention } from './retention.ts';

export interface LogCleaningOptions {
  readonly swapIntervalMs: number;
  /** So many threads compact at once. They divide the memory and the rate. */
  readonly threads: number;
}

export interface LogCleaningModules extends Omit<
  CompactionModules,
  'replicas' | 'settingsOf' | 'metadataCaughtUp'
> {
  readonly host: Shard;
  readonly settings: TopicSettings;
}

/** The least that the setting may be: room for one key. */
const MEMORY_BYTES_MIN = 24;

export class LogCleaning {
  private readonly retention: Retention;
  private readonly compaction: Compaction;

  constructor(
    config: BrokerConfig,
    { swapIntervalMs, threads }: LogCleaningOptions,
    modules: LogCleaningModules,
  ) {
    const { host, settings } = modules;
    const own = {
      ...modules,
      replicas: () => host.allReplicas(),
      metadataCaughtUp: () => host.placement.caughtUp(),
    };
    const isOpen = ({ key, producers }: Replica): boolean =>
      producers !== undefined && host.replica(key)?.producers === producers;
    this.retention = new Retention(config.logRetentionCheckIntervalMs, {
      ...own,
      settingsOf: (replica) =>
        isOpen(replica) ? settings.retention(replica.options.id.topicId) : undefined,
    });
    this.compaction = new Compaction(
      {
        backoffMs: config.logCleanerBackoffMs,
        memoryBytes: Math.max(
          MEMORY_BYTES_MIN,
          Math.ceil(config.logCleanerDedupeBufferSize / threads),
        ),
        bytesPerSecond: config.logCleanerIoMaxBytesPerSecond / threads,
        swapIntervalMs,
      },
      {
        ...own,
        settingsOf: (replica) =>
          isOpen(replica) && host.hasGaps
            ? settings.compaction(replica.options.id.topicId)
            : undefined,
      },
    );
  }

  start(): void {
    this.retention.start();
    this.compaction.start();
  }

  stop(): void {
    this.retention.stop();
    this.compaction.stop();
  }
}
