/**
 * Deletes a topic so that a restore brings back all of it: closes it to writers, uploads its records,
 * offsets and scheduled records, and stores with the deletion what the archive lacks. The deletion
 * goes ahead without the archive, because it may be what frees a full disk.
 * docs/internals/archive.md explains the order of the steps.
 */
import { messageOf } from '../../base/error-message.ts';
import { uuidToText } from '../../base/kafka-uuid-base64url.ts';
import { ConcurrencyLimiter } from '../../base/concurrency-limiter.ts';
import {
  isRestoring,
  jsonEntry,
  type ArchivedPart,
  type LastUpload,
} from '../../metadata/archive-entries.ts';
import { CLOSED_TOPICS, closureOf } from '../../metadata/deleted-topics.ts';
import type { Topic } from '../../metadata/entities.ts';
import { entriesBefore } from '../../metadata/entries.ts';
import { BrokerError } from '../../model/errors.ts';
import { isOwnTopic, SCHEDULE_TOPIC, type TopicPartition } from '../../model/topic-partition.ts';
import { sleep, withTimeout } from '../../platform/timers.ts';
import { CATALOG, CLOCK_SLACK_MS, flushOnLeader } from './flush-archive.ts';
import { lastUploadQuery, type UploadedPartition } from './last-upload-query.ts';
import type { OperationContext } from './operation-context.ts';

/** Clients wait 30 s for a deletion. */
const UPLOAD_MS_MAX = 10_000;
/** How long the catalog waits for the records, and how long it may take itself. */
const STEP_MS_MAX = 4500;
/** An abort is fatal for most Kafka producers, so open transactions get all the time there is. */
const UPLOAD_AFTER_ABORT_MS = 3000;
/** Each query takes a tenth of a second or more, and all partitions are asked twice after an abort. */
const PARTITIONS_AT_ONCE = 128;
const RETRY_MS = 100;
/** Long enough for a broker that has just started to verify the bucket. Damage does not go away. */
const STORAGE_RETRY_MS_MAX = 1500;

/** Returns the topic of this name if its deletion needs a last upload. */
export async function findArchivedTopic(
  broker: OperationContext,
  name: string,
): Promise<Topic | undefined> {
  if (broker.archive() === undefined || isOwnTopic(name)) return undefined;
  await broker.caughtUp();
  const topic = broker.image().topic(name);
  if (topic === undefined || isRestoring(broker.image(), topic)) return undefined;
  return broker.settings.archive(topic.topicId)?.isCopied === true ? topic : undefined;
}

export class TopicDeletion {
  private readonly broker: OperationContext;
  private readonly topic: Topic;
  private readonly deadlineMs: number;
  private readonly missing = new Map<ArchivedPart, string>();
  private token: string | undefined;
  private uploadedMs: number | undefined;
  private storageRetriesEndMs: number | undefined;
  private isOver = false;

  constructor(broker: OperationContext, topic: Topic) {
    this.broker = broker;
    this.topic = topic;
    this.deadlineMs = broker.clock.monotonic() + UPLOAD_MS_MAX;
  }

  /**
   * The deletion for an undo keeps a topic that has records, and returns false, unless the archive has
   * all of them and they will be appended.
   */
  async run(undo?: { readonly appendsTo?: string | undefined }): Promise<boolean> {
    const { broker, topic } = this;
    const { name, topicId } = topic;
    let isDeleted = false;
    try {
      await this.attempt('records', this.close(), STEP_MS_MAX);
      const upload = await this.upload();
      const appendsTo = upload.isEmpty === true ? undefined : undo?.appendsTo;
      const isKept = appendsTo !== undefined && this.missing.size === 0;
      if (undo !== undefined && upload.isEmpty !== true && !isKept) return false;
      const archived = { topicId, token: this.token, upload, appendsTo };
      await broker.changeMetadata({ kind: 'delete-topic', name, archived });
      isDeleted = true;
      for (const [part, reason] of this.missing) {
        const consequence = `a restore may lack the newest ${part}`;
        broker.logger.warn('archive-flush-failed', { topic: name, reason, consequence });
      }
      return true;
    } finally {
      this.isOver = true;
      // If this fails too, the closure expires (cluster/metadata/closure-expiry.ts).
      if (!isDeleted) void this.reopen().catch(() => undefined);
    }
  }

  /** The metadata is current here, and each further catch-up would add a tenth of a second. */
  private close(): Promise<void> {
    const { image, randomBytes, changeEntriesFrom, caughtUp } = this.broker;
    const id = { kind: CLOSED_TOPICS, key: this.topic.topicId };
    return this.retry(async () => {
      const before = closureOf(image(), id.key);
      const token = before?.token ?? uuidToText(randomBytes(16));
      const entry = jsonEntry(id, { token, deletions: (before?.deletions ?? 0) + 1 });
      const value = image().entries(id.kind).get(id.key);
      if (!(await changeEntriesFrom({ set: [entry], removed: [] }, [{ ...id, value }]))) {
        await caughtUp();
        throw new BrokerError('THROTTLING_QUOTA_EXCEEDED', 'Another deletion has just begun.');
      }
      this.token = token;
    });
  }

  private async reopen(): Promise<void> {
    const { image, changeEntriesFrom } = this.broker;
    const { topicId } = this.topic;
    const closure = closureOf(image(), topicId);
    // Another deletion that has joined the closure may still succeed.
    if (closure === undefined || closure.token !== this.token || closure.deletions > 1) return;
    const change = { set: [], removed: [{ kind: CLOSED_TOPICS, key: topicId }] };
    await changeEntriesFrom(
      change,
      entriesBefore((kind) => image().entries(kind), change),
    );
  }

  private async upload(): Promise<LastUpload> {
    const { clock, image } = this.broker;
    const { name } = this.topic;
    const records = this.attempt('records', this.uploadAll(name));
    await withTimeout(clock, STEP_MS_MAX, records, () => undefined);
    const schedule = await this.uploadOffsetsAndSchedule();
    // A leader that was elected meanwhile may have accepted records before it saw the closure.
    const ends = (await records) && (await this.attempt('records', this.uploadAll(name)));
    const isEmpty = ends?.every((end) => end === 0) === true && (await this.hasNothingScheduled());
    const topicId = image().topic(SCHEDULE_TOPIC)?.topicId;
    return {
      name,
      deletedMs: Math.floor((this.uploadedMs ?? clock.now()) + CLOCK_SLACK_MS),
      missing: [...this.missing.keys()],
      ...(isEmpty && { isEmpty }),
      ...(topicId && schedule && { schedule: { topicId, ends: schedule } }),
    };
  }

  /** Returns the ends of `__flotilla_scheduled`. Its upload does not depend on that of the catalog. */
  private async uploadOffsetsAndSchedule(): Promise<readonly number[] | undefined> {
    const { broker } = this;
    const early = this.attempt('scheduled records', this.uploadAll(SCHEDULE_TOPIC), STEP_MS_MAX);
    const catalog = this.retry(() => broker.queryLeader(CATALOG, flushOnLeader, CATALOG));
    // An older command takes the catalog's offsets only if the archive has reached its ends.
    const late = catalog.then(() => this.uploadAll(SCHEDULE_TOPIC)).catch(() => undefined);
    const [earlyEnds, lateEnds] = await Promise.all([
      early,
      withTimeout(broker.clock, this.timeLeft(STEP_MS_MAX), late, () => undefined),
      this.attempt('group offsets', catalog, STEP_MS_MAX),
    ]);
    return lateEnds ?? earlyEnds;
  }

  /** Returns the end of each partition. One that fails does not keep the others from being uploaded. */
  private async uploadAll(topic: string): Promise<readonly number[]> {
    const errors: unknown[] = [];
    const partitions = [...(this.broker.image().topic(topic)?.partitions.keys() ?? [])];
    // A partition gives up its slot between attempts, so open transactions do not hold up the others.
    const slots = new ConcurrencyLimiter(PARTITIONS_AT_ONCE);
    const uploads = partitions.map(async (partition) => {
      try {
        const upload = () => slots.run(() => this.uploadOne({ topic, partition }));
        const { end, atMs } = await this.retry(upload);
        this.uploadedMs = Math.max(this.uploadedMs ?? 0, atMs);
        return end;
      } catch (error) {
        errors.push(error);
        return 0;
      }
    });
    const ends = await Promise.all(uploads);
    if (errors.length > 0) throw errors[0];
    return ends;
  }

  private async uploadOne(tp: TopicPartition): Promise<UploadedPartition> {
    const { broker, token } = this;
    this.requireTime();
    const closure = token === undefined ? undefined : { topicId: this.topic.topicId, token };
    const abortsTransactions = closure !== undefined && this.timeLeft() <= UPLOAD_AFTER_ABORT_MS;
    return await broker.queryLeader(tp, lastUploadQuery, { ...tp, closure, abortsTransactions });
  }

  private async hasNothingScheduled(): Promise<boolean> {
    const { clock, scheduling } = this.broker;
    const listed = scheduling.list({ topic: this.topic.name, limit: 1 }).catch(() => undefined);
    return (await withTimeout(clock, this.timeLeft(), listed, () => undefined))?.total === 0;
  }

  private timeLeft(msMax = Infinity): number {
    return Math.max(0, Math.min(msMax, this.deadlineMs - this.broker.clock.monotonic()));
  }

  /** Returns undefined if the step fails or is late, and notes that the archive may lack `part`. */
  private attempt<T>(part: ArchivedPart, step: Promise<T>, msMax?: number): Promise<T | undefined> {
    return withTimeout(this.broker.clock, this.timeLeft(msMax), step, () => {
      throw new Error('the upload has not finished in time');
    }).catch((error: unknown) => {
      if (!this.missing.has(part)) this.missing.set(part, messageOf(error));
      return undefined;
    });
  }

  private requireTime(): void {
    if (this.isOver || this.timeLeft() === 0)
      throw new Error('the upload has not finished in time');
  }

  private async retry<T>(call: () => Promise<T>): Promise<T> {
    const { clock } = this.broker;
    for (;;) {
      this.requireTime();
      try {
        return await call();
      } catch (error) {
        if (!this.mayRetry(error)) throw error;
      }
      await sleep(clock, RETRY_MS);
    }
  }

  private mayRetry(error: unknown): boolean {
    const { clock, image } = this.broker;
    if (!(error instanceof BrokerError) || !error.retriable) return false;
    if (image().topicById(this.topic.topicId) === undefined) return false;
    if (error.errorName !== 'KAFKA_STORAGE_ERROR') return true;
    const nowMs = clock.monotonic();
    return nowMs < (this.storageRetriesEndMs ??= nowMs + STORAGE_RETRY_MS_MAX);
  }
}
