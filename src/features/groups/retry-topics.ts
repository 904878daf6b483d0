/**
 * A group's retry topics (model/retry-topic.ts) are part of its state, and differ from other topics
 * in two ways. A retry is lag only once it is due. And the retries that the group has finished are
 * deleted: regularly (retry-cleaner.ts), and before its offsets are, because the next consumer would
 * repeat them.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { DeleteRecordsRequest } from '../../cluster/local-broker.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { BrokerError } from '../../model/errors.ts';
import { RETRY_SOURCE_HEADER, retryDelayOf } from '../../model/retry-topic.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import { withTimeout } from '../../platform/timers.ts';
import { CodecMissing } from '../../record/compression.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import type { GroupShard } from './group-shard.ts';
import type { GroupImage } from './state/group-image.ts';

export interface RetryTopicsModules extends Pick<BrokerApi, 'listOffsets' | 'fetch'> {
  readonly clock: Clock;
  readonly metadata: { readonly image: MetadataImage };
  readonly deleteRecords: (request: DeleteRecordsRequest) => Promise<unknown>;
}

interface Due {
  /** The records before this offset are due. */
  end: number;
  askedAtMs: number;
}

const REFRESH_MS = 1000;
const WAIT_MS_MAX = 1000;
const DELETE_AGAIN_MS = 30_000;
const PARTITIONS_MAX = 10_000;
const IN_FLIGHT_MAX = 256;

export class RetryTopics {
  private readonly modules: RetryTopicsModules;
  private readonly due = new Map<string, Due>();
  /** The names that may be those of a single source's retry topic, and the list they came from. */
  private named: { readonly topics: unknown; readonly names: readonly string[] } | undefined;
  private readonly inFlight = new Set<Promise<void>>();

  constructor(modules: RetryTopicsModules) {
    this.modules = modules;
  }

  /**
   * Returns the offset up to which the records from `from` to `end` count as the group's lag. It
   * never waits, so the result for a retry topic is from the previous call or from `refresh`.
   */
  dueEnd(
    groupId: string,
    tp: TopicPartition,
    { from, end }: { from: number; end: number },
  ): number {
    const delayMs = from < end ? retryDelayOf(groupId, tp.topic) : undefined;
    return delayMs ? Math.max(from, Math.min(this.lookUp(tp, delayMs).end, end)) : end;
  }

  /**
   * Returns the retry topics of single sources that go with the group's shared retry topic `shared`.
   * They count as lag even if the group has never read them, or their records would wait unseen.
   */
  ofSources(groupId: string, shared: string): string[] {
    if (retryDelayOf(groupId, shared) === undefined) return [];
    const { topics } = this.modules.metadata.image;
    if (this.named?.topics !== topics) {
      const names = topics.map(({ name }) => name).filter((name) => /\.retry\.\w+\./.test(name));
      this.named = { topics, names };
    }
    return this.named.names.filter((name) => name.startsWith(`${shared}.`));
  }

  /** Waits briefly until `dueEnd` is current for these groups. */
  async refresh(image: GroupImage, groupIds: readonly string[]): Promise<void> {
    for (const groupId of groupIds) {
      for (const { delayMs, ...tp } of retryOffsetsOf(image, groupId)) {
        if (delayMs > 0) this.lookUp(tp, delayMs);
      }
    }
    if (this.inFlight.size === 0) return;
    await withTimeout(this.modules.clock, WAIT_MS_MAX, Promise.all(this.inFlight), () => undefined);
  }

  /** Rejects with a retriable BrokerError if a partition is unavailable. */
  async deleteFinished(image: GroupImage, groupId: string): Promise<void> {
    for (const { offset, ...tp } of [...retryOffsetsOf(image, groupId)]) {
      await this.deleteBefore(tp, offset);
    }
  }

  /** Rejects with a retriable BrokerError if the partition is unavailable. */
  async deleteBefore({ topic, partition }: TopicPartition, offset: number): Promise<void> {
    const topicId = () => this.modules.metadata.image.topic(topic)?.topicId;
    const idBefore = topicId();
    try {
      if (offset === 0 || !(await this.isRetry({ topic, partition }, offset - 1))) return;
      if (topicId() !== idBefore) return;
      await this.modules.deleteRecords({ topic, partition, beforeOffset: offset });
    } catch (error) {
      // The records may be gone already, or the topic may not allow their deletion.
      if (error instanceof MalformedBytes || error instanceof CodecMissing) return;
      if (!(error instanceof BrokerError)) throw error;
      if (error.retriable) throw new BrokerError('COORDINATOR_NOT_AVAILABLE', error);
    }
  }

  /**
   * Call this when the coordinator announces that the group's offsets will expire. It tries until it
   * succeeds or the offsets are gone. A new coordinator announces the expiry again.
   */
  deleteBeforeExpiry(
    shard: Pick<GroupShard, 'image' | 'activeCoordinator'>,
    groupId: string,
  ): void {
    const coordinator = shard.activeCoordinator;
    this.deleteFinished(shard.image, groupId).catch((error: unknown) => {
      if (!(error instanceof BrokerError)) throw error;
      this.modules.clock.setTimer(DELETE_AGAIN_MS, () => {
        const isCurrent = coordinator !== undefined && coordinator === shard.activeCoordinator;
        if (isCurrent) this.deleteBeforeExpiry(shard, groupId);
      });
    });
  }

  /** Another framework may use the same names for topics that other groups still need. */
  private async isRetry(tp: TopicPartition, offset: number): Promise<boolean> {
    const request = { ...tp, offset, bytesMin: 0, bytesMax: 1, waitMsMax: 0 };
    const [batch] = (await this.modules.fetch(request)).batches;
    const [record] = batch === undefined ? [] : iterateRecords(batch);
    return record?.headers.some(({ key }) => key === RETRY_SOURCE_HEADER) === true;
  }

  private lookUp({ topic, partition }: TopicPartition, delayMs: number): Due {
    const { clock, listOffsets } = this.modules;
    const name = showTopicPartition({ topic, partition });
    const due = this.due.get(name) ?? { end: 0, askedAtMs: -Infinity };
    const nowMs = clock.monotonic();
    if (nowMs - due.askedAtMs < REFRESH_MS || this.inFlight.size >= IN_FLIGHT_MAX) return due;
    due.askedAtMs = nowMs;
    this.due.delete(name);
    this.due.set(name, due);
    if (this.due.size > PARTITIONS_MAX) this.due.delete(this.due.keys().next().value!);
    const ask = async (): Promise<void> => {
      // The end comes first, so that a retry which is written in between does not count as due.
      const latest = await listOffsets({ topic, partition, at: { kind: 'latest' } });
      const at = firstWaitingRetry(clock.now(), delayMs);
      due.end = (await listOffsets({ topic, partition, at })).offset ?? latest.offset ?? 0;
    };
    const asked: Promise<void> = ask()
      .catch(() => undefined)
      .finally(() => this.inFlight.delete(asked));
    this.inFlight.add(asked);
    return due;
  }
}

/** The lookup for the first record of a retry topic that is not due yet. */
export function firstWaitingRetry(nowMs: number, delayMs: number) {
  return { kind: 'timestamp', timestampMs: Math.max(Math.floor(nowMs) - delayMs + 1, 0) } as const;
}

export function* retryOffsetsOf(image: GroupImage, groupId: string) {
  for (const topic of image.topicsOf(groupId)) {
    const delayMs = retryDelayOf(groupId, topic);
    if (delayMs === undefined) continue;
    for (const { partition, offset } of image.offsetsOfTopic(groupId, topic)) {
      yield { topic, partition, offset, delayMs };
    }
  }
}
