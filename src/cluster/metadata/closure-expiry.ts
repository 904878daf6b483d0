/**
 * Reopens a topic whose deletion was interrupted. Every broker does this, because the deleting one
 * may be gone, and the controller may be of a version that knows nothing of closed topics.
 */
import { areSameBytes } from '../../base/bytes.ts';
import { messageOf } from '../../base/error-message.ts';
import { CLOSED_TOPICS } from '../../metadata/deleted-topics.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { uuid } from '../../model/ids.ts';
import type { Timer } from '../../platform/clock.ts';
import type { ClusterContext } from '../context.ts';

type Modules = Pick<ClusterContext, 'clock' | 'logger' | 'admin'> & {
  readonly image: () => MetadataImage;
};

/** A deletion uploads for ten seconds at most. */
export const CLOSED_MS_MAX = 15_000;
const RETRY_MS = 1000;

export class ClosureExpiry {
  private readonly modules: Modules;
  private readonly timers = new Map<string, { readonly value: Uint8Array; timer: Timer }>();
  private isStopped = false;

  constructor(modules: Modules) {
    this.modules = modules;
  }

  metadataChanged(): void {
    const closures = this.modules.image().entries(CLOSED_TOPICS);
    for (const [topicId, { value, timer }] of this.timers) {
      const current = closures.get(topicId);
      if (current !== undefined && areSameBytes(current, value)) continue;
      timer.cancel();
      this.timers.delete(topicId);
    }
    for (const [topicId, value] of closures) {
      if (!this.timers.has(topicId)) this.reopenAfter(CLOSED_MS_MAX, topicId, value);
    }
  }

  stop(): void {
    this.isStopped = true;
    for (const { timer } of this.timers.values()) timer.cancel();
  }

  private reopenAfter(delayMs: number, topicId: string, value: Uint8Array): void {
    if (this.isStopped) return;
    const timer = this.modules.clock.setTimer(delayMs, () => void this.reopen(topicId, value));
    this.timers.set(topicId, { value, timer });
  }

  private async reopen(topicId: string, value: Uint8Array): Promise<void> {
    const { admin, image, logger } = this.modules;
    const id = { kind: CLOSED_TOPICS, key: topicId };
    const topic = image().topicById(uuid(topicId))?.name;
    try {
      const isRemoved = await admin.changeEntriesFrom({ set: [], removed: [id] }, [
        { ...id, value },
      ]);
      if (isRemoved && topic !== undefined)
        logger.warn('topic-reopened', { topic, reason: 'its deletion did not finish' });
    } catch (error) {
      logger.debug('topic-not-reopened', { topic, reason: messageOf(error) });
      if (this.timers.get(topicId)?.value === value) this.reopenAfter(RETRY_MS, topicId, value);
    }
  }
}
