/**
 * Reopens a topic whose deletion was interrupted. Every broker does this, because the deleting one
 * may be gone, and the controller may be of a version that knows nothing of closed topics.
 */
import { areSameBytes } from '../../base/bytes.ts';
import { messageOf } from '../../base/error-message.ts';
import { CLOSED_TOPICS } from '../../metadata/deleted-topics.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { uuid } from '../../model/ids.ts';
import { retryInBackground } from '../../platform/background-retry.ts';
import type { ClusterContext } from '../context.ts';

type Modules = Pick<ClusterContext, 'clock' | 'logger' | 'admin'> & {
  readonly image: () => MetadataImage;
};

/** A deletion uploads for ten seconds at most. */
export const CLOSED_MS_MAX = 15_000;
const RETRY_MS = 1000;

export class ClosureExpiry {
  private readonly modules: Modules;
  private readonly expiries = new Map<
    string,
    { readonly value: Uint8Array; readonly ending: AbortController }
  >();
  private isStopped = false;

  constructor(modules: Modules) {
    this.modules = modules;
  }

  metadataChanged(): void {
    const closures = this.modules.image().entries(CLOSED_TOPICS);
    for (const [topicId, { value, ending }] of this.expiries) {
      const current = closures.get(topicId);
      if (current !== undefined && areSameBytes(current, value)) continue;
      ending.abort();
      this.expiries.delete(topicId);
    }
    for (const [topicId, value] of closures) {
      if (!this.expiries.has(topicId)) this.expire(topicId, value);
    }
  }

  stop(): void {
    this.isStopped = true;
    for (const { ending } of this.expiries.values()) ending.abort();
  }

  private expire(topicId: string, value: Uint8Array): void {
    if (this.isStopped) return;
    const { admin, clock, image, logger } = this.modules;
    const ending = new AbortController();
    this.expiries.set(topicId, { value, ending });
    const id = { kind: CLOSED_TOPICS, key: topicId };
    const topic = image().topicById(uuid(topicId))?.name;
    void retryInBackground(
      {
        clock,
        signal: ending.signal,
        delayMs: (attempt) => (attempt === 0 ? CLOSED_MS_MAX : RETRY_MS),
        warn: (error) => logger.warn('topic-not-reopened', { topic, reason: messageOf(error) }),
      },
      async () => {
        const isRemoved = await admin.changeEntriesFrom({ set: [], removed: [id] }, [
          { ...id, value },
        ]);
        if (isRemoved && topic !== undefined)
          logger.warn('topic-reopened', { topic, reason: 'its deletion did not finish' });
        return true;
      },
    );
  }
}
