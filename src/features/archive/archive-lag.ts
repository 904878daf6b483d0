/**
 * Measures how far a partition's archive is behind. Followers measure it too, so that the reported
 * lag does not start from zero after a failover.
 */
import type { Replica } from '../../partition/replica.ts';
import { BacklogAge } from './backlog-age.ts';
import type { ArchiveContext } from './context.ts';
import type { ManifestCache } from './manifest-cache.ts';

export class ArchiveLag {
  private readonly replica: Replica;
  private readonly head: ManifestCache;
  private readonly context: ArchiveContext;
  private readonly backlog = new BacklogAge();

  constructor(replica: Replica, head: ManifestCache, context: ArchiveContext) {
    this.replica = replica;
    this.head = head;
    this.context = context;
  }

  /** How long ago this replica first saw the oldest record that is not known to be archived. */
  get ms(): number {
    const sinceMs = this.backlog.waitingSince(this.head.lastKnownEnd);
    return sinceMs === undefined || !this.isCopied ? 0 : this.context.clock.monotonic() - sinceMs;
  }

  observe(): void {
    const { highWatermark } = this.replica;
    const { lastKnownEnd } = this.head;
    this.backlog.forgetBefore(this.isCopied ? lastKnownEnd : Infinity);
    if (this.isCopied && highWatermark > lastKnownEnd) {
      this.backlog.observe(highWatermark, this.context.clock.monotonic());
    }
  }

  private get isCopied(): boolean {
    return this.context.settings.archive(this.replica.options.id.topicId)?.isCopied === true;
  }
}
