/** Retention and compaction for the replicas of this broker. */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import { CompactionThrottle } from '../../partition/compaction/compaction-throttle.ts';
import type { Replica } from '../../partition/replica.ts';
import type { TopicSettings } from '../metadata/topic-settings.ts';
import { CompactionScheduler, type CompactionSchedulerModules } from './compaction-scheduler.ts';
import { Retention } from './retention.ts';
import type { ClusterTime } from '../time/cluster-time.ts';
import type { Meter } from '../../platform/metrics.ts';
import type { ClusterDefaults } from '../cluster-defaults.ts';
import { RetentionMonitor } from './retention-monitor.ts';

export interface LogCleanupModules extends Omit<
  CompactionSchedulerModules,
  'replicas' | 'settingsOf' | 'metadataCaughtUp'
> {
  readonly host: MultiRaftHost;
  readonly settings: TopicSettings;
  readonly clusterTime: ClusterTime;
  readonly defaults: ClusterDefaults;
  readonly meter: Meter;
}

export class LogCleanup {
  readonly monitor: RetentionMonitor;
  private readonly modules: LogCleanupModules;
  private readonly retention: Retention;
  private readonly compaction: CompactionScheduler;

  constructor(config: BrokerConfig, swapIntervalMs: number, modules: LogCleanupModules) {
    const { host, settings } = modules;
    this.modules = modules;
    const own = {
      ...modules,
      replicas: () => host.allReplicas(),
      metadataCaughtUp: () => host.placement.caughtUp().then(() => modules.defaults.update()),
    };
    const isOpen = ({ key, producers }: Replica): boolean =>
      producers !== undefined && host.replica(key)?.producers === producers;
    this.retention = new Retention(config.logRetentionCheckIntervalMs, {
      ...own,
      throttle: new CompactionThrottle(config.logCleanerIoMaxBytesPerSecond, modules.clock),
      settingsOf: (replica) =>
        isOpen(replica) ? settings.logRetention(replica.options.id.topicId) : undefined,
    });
    this.monitor = new RetentionMonitor(modules, () => this.retention.isPostponed);
    this.compaction = new CompactionScheduler(
      {
        backoffMs: config.logCleanerBackoffMs,
        memoryBytes: config.logCleanerDedupeBufferSize,
        bytesPerSecond: config.logCleanerIoMaxBytesPerSecond,
        swapIntervalMs,
      },
      {
        ...own,
        settingsOf: (replica) =>
          isOpen(replica) ? settings.compaction(replica.options.id.topicId) : undefined,
      },
    );
  }

  defaultsChanged(): void {
    for (const replica of this.modules.host.allReplicas()) this.setProducerExpiry(replica);
  }

  private setProducerExpiry({ producers }: Replica): void {
    producers?.expireAfter(this.modules.defaults.config.producerIdExpirationMs);
  }

  opened(replica: Replica): void {
    this.setProducerExpiry(replica);
    this.compaction.attach(replica);
    this.retention.opened(replica, this.modules.settings.logRetention(replica.options.id.topicId));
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
