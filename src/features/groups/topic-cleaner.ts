/** Runs the cleaners of retry and dead-letter topics, one pass at a time. */
import type { ClusterContext } from '../../cluster/context.ts';
import { DeadLetterCleaner } from './dead-letter-cleaner.ts';
import type { GroupShard } from './group-shard.ts';
import { RetryCleaner } from './retry-cleaner.ts';
import type { RetryTopics } from './retry-topics.ts';

export class TopicCleaner {
  private readonly modules: ClusterContext;
  private readonly retries: RetryCleaner;
  private readonly deadLetters: DeadLetterCleaner;
  private dueAtMs: number;
  private isWanted = false;

  constructor(modules: ClusterContext, retries: RetryTopics) {
    this.modules = modules;
    this.retries = new RetryCleaner(modules, retries);
    this.deadLetters = new DeadLetterCleaner(modules);
    this.dueAtMs = modules.clock.monotonic() + modules.config.logRetentionCheckIntervalMs;
  }

  metadataChanged(): void {
    void this.retries.removeOldRetention();
  }

  /** Called periodically, once the metadata has caught up. */
  async cleanIfDue(shards: readonly GroupShard[]): Promise<void> {
    const { clock, config } = this.modules;
    this.isWanted = true;
    // A call during a slow pass starts the next one as soon as that has ended.
    while (this.isWanted && clock.monotonic() >= this.dueAtMs) {
      const startedMs = clock.monotonic();
      this.isWanted = false;
      this.dueAtMs = Infinity;
      await this.retries.removeOldRetention();
      await this.retries.clean(shards);
      await this.deadLetters.clean();
      this.dueAtMs = startedMs + config.logRetentionCheckIntervalMs;
    }
  }
}
