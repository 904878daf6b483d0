/**
 * Delivers due scheduled records to one target partition, in three steps. After a failover, the new
 * leader can resume at any step.
 *
 * 1. The scheduler builds a batch from the due records and saves it in the internal topic. The
 * saved batch is called a claim. The same atomic write removes the records from the pending ones.
 * 2. Once the claim is committed, the target partition appends the batch, unless it already has it
 * (append-once.ts).
 * 3. The scheduler deletes the claim by writing a tombstone.
 *
 * A deposed leader cannot commit a new claim. At worst, it sends the same batch as the new leader,
 * and step 2 drops the duplicate.
 */
import { invariant } from '../../base/invariant.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { Topic } from '../../metadata/entities.ts';
import { topicConfigOf } from '../../metadata/topic-configs.ts';
import { BrokerError } from '../../model/errors.ts';
import type { ProducerIdentity } from '../../model/transaction-types.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import {
  BATCH_HEADER_BYTES,
  PRODUCER_EPOCH_MAX,
  recordsCountAt,
  stampProducer,
  type BatchProducer,
} from '../../record/batch-header.ts';
import { murmur2 } from '../../record/murmur2.ts';
import type { ClusterTime } from '../../cluster/time/cluster-time.ts';
import type { AppendRequest, AppendResponse } from './append-once.ts';
import type { Entry } from './pending-record-index.ts';
import type { ScheduledMessage } from './requests.ts';
import type { SchedulerLog } from './scheduler-log.ts';
import type { SchedulerState, Target } from './scheduler-state.ts';
import {
  claimKey,
  decodeClaim,
  decodeStored,
  encodeClaim,
  encodeStored,
  messageOf,
  pendingKey,
  pendingKeys,
  type Claim,
} from './records.ts';
import { rejectionOf } from './validate-schedule-requests.ts';

export type Outcome = 'delivered' | 'dropped' | 'postponed' | 'unverified';

export interface Fence {
  readonly topicId: string;
  readonly ids: readonly string[];
  readonly version: number;
}

export interface DueRecordDeliveryModules {
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly clusterTime: ClusterTime;
  readonly logger: Logger;
  readonly count: (outcome: Outcome, records: number) => void;
  readonly takeProducerId: () => Promise<ProducerIdentity>;
  /** Sends an append request to the leader of the target partition. */
  readonly append: (request: AppendRequest) => Promise<AppendResponse>;
  /** Sends a `fence` call to all other partitions. Resolves with the highest version of each id. */
  readonly fenceElsewhere: (partition: number, fence: Fence) => Promise<number[]>;
}

interface Due {
  readonly entry: Entry;
  readonly dueMs: number;
  readonly topic: string;
  readonly version: number;
  readonly heldBy: number;
  readonly firstOffset: number;
  readonly message: ScheduledMessage;
}

/** One scheduler delivers all records of a key, and each batch waits for two commits. */
const CLAIM_RECORDS_MAX = 3000;
const CLAIM_BYTES = 512 * 1024;
/**
 * How long delivery of a record is postponed if the target topic's config has changed so that the
 * topic would reject it.
 */
const POSTPONE_MS = 60_000;
/** How late a record may become because replacements of it keep failing. */
const HELD_MS_MAX = 15_000;
const LOGGED_IDS_MAX = 10;

export class DueRecordDelivery {
  private readonly log: SchedulerLog;
  private readonly state: SchedulerState;
  private readonly modules: DueRecordDeliveryModules;
  private readonly wake: (target: Target) => void;
  private producer = { id: 0, epoch: PRODUCER_EPOCH_MAX };

  /** `wake` is called for a target to which records have been moved. */
  constructor(
    log: SchedulerLog,
    state: SchedulerState,
    modules: DueRecordDeliveryModules,
    wake: (target: Target) => void,
  ) {
    this.wake = wake;
    this.log = log;
    this.state = state;
    this.modules = modules;
  }

  /**
   * Delivers one batch to the target partition.
   *
   * That partition checks whether it already has the batch by searching its log from `fromOffset`
   * onward. So `fromOffset` must be a high watermark that the partition reported before this call.
   */
  async deliver(target: Target, topic: Topic, fromOffset: number): Promise<void> {
    const { append, count, logger } = this.modules;
    if (target.claimOffset === undefined) await this.claim(target, topic, fromOffset);
    const claim = await this.readClaim(target);
    if (claim === undefined) return;
    const { partition, batch } = claim;
    const place = { topic: topic.name, topicId: topic.topicId, partition };
    const response = await append({ ...place, fromOffset: claim.fromOffset, batch }).catch(
      (error: unknown) => {
        if (error instanceof BrokerError && error.errorName === 'INVALID_PRODUCER_EPOCH')
          return 'fenced' as const;
        throw error;
      },
    );
    const key = claimKey(target.topicId, partition);
    const records = recordsCountAt(batch);
    if (response !== 'fenced' && response.isWritten) {
      this.state.write([{ key, value: null }]);
      count('delivered', records);
      return;
    }
    // The target partition could not determine whether it already has the batch. Send the batch
    // again, because a duplicate is better than a lost record.
    //
    // To trigger the resend, write the batch to the scheduler's internal topic again. If this
    // broker is no longer the leader, that write cannot commit, so nothing is resent.
    const changes =
      response === 'fenced'
        ? { batch: await this.withNewProducerId(batch), fromOffset }
        : { batch, fromOffset: response.fromOffset };
    const renewed = { topic: topic.name, partition, ...changes };
    this.state.write([{ key, value: encodeClaim(renewed) }]);
    await this.log.committed();
    logger.warn('scheduled-records-unverified', { topic: topic.name, partition, records });
    count('unverified', records);
  }

  /** Discards one batch of scheduled records whose target topic was deleted. */
  async drop(target: Target): Promise<void> {
    const { topicId, partition } = target;
    const claim = await this.readClaim(target);
    const read = await this.readDue(target, Infinity, CLAIM_BYTES);
    const due = read.filter(({ entry }) => this.state.index.isCurrent(entry));
    const ids = due.map(({ message }) => message.id);
    const keys = ids.map((id) => pendingKey(topicId, id));
    if (claim !== undefined) keys.push(claimKey(topicId, partition));
    if (keys.length === 0) return;
    this.state.write(keys.map((key) => ({ key, value: null })));
    // Log the warning without waiting for the tombstones to commit, so that a crash cannot drop
    // records silently. After a failover, the warning may be logged twice.
    const records = ids.length + (claim === undefined ? 0 : recordsCountAt(claim.batch));
    this.modules.logger.warn('scheduled-records-dropped', {
      topic: claim?.topic ?? due[0]!.topic,
      partition,
      records,
      firstIds: ids.slice(0, LOGGED_IDS_MAX),
      reason: 'the topic was deleted',
    });
    this.modules.count('dropped', records);
    await this.log.committed();
  }

  private async claim(target: Target, topic: Topic, fromOffset: number): Promise<void> {
    const { clusterTime, config } = this.modules;
    const { topicId, partition } = target;
    const topicConfig = topicConfigOf(topic.configs, config);
    const producer = await this.nextProducer();
    const timestampMs = Math.floor((await clusterTime.read()).earliestMs);
    const bytesMax = Math.min(CLAIM_BYTES, topicConfig.maxMessageBytes);
    const read = await this.readDue(target, timestampMs, bytesMax);
    const due = this.withoutHeld(
      read.toSorted((a, b) => a.dueMs - b.dueMs || a.firstOffset - b.firstOffset),
      timestampMs,
    );
    await this.removeReplaced(topicId, due);
    const builder = new BatchBuilder();
    const ids = [];
    const rejected = [];
    const moved: Due[] = [];
    for (const one of due) {
      const { entry, message, dueMs } = one;
      // The record may have been replaced or cancelled during the read.
      if (!this.state.index.isCurrent(entry)) {
        // It may also have been held. Later records of its key must then wait for it.
        const current = this.state.index.find(pendingKey(topicId, message.id));
        if (current && this.state.reservations.isHeld(current)) break;
        continue;
      }
      if (partitionOf(message, topic) !== partition) {
        moved.push(one);
        continue;
      }
      const rejection = rejectionOf(message, topicConfig);
      if (rejection === undefined) {
        const { key, value, headers } = message;
        builder.append({ key, value, headers, timestampMs });
        ids.push(message.id);
      } else {
        this.state.index.postpone(entry, timestampMs + POSTPONE_MS);
        rejected.push(rejection.message);
        const known = target.rejected;
        if (!known || !this.state.index.isCurrent(known.entry)) target.rejected = { entry, dueMs };
      }
    }
    if (moved.length > 0) this.move(moved, topic);
    if (rejected.length > 0) {
      const details = { topic: topic.name, partition, records: rejected.length };
      this.modules.logger.warn('scheduled-records-postponed', { ...details, reason: rejected[0] });
      this.modules.count('postponed', rejected.length);
    }
    if (builder.count === 0) return;
    const batch = builder.finish(producer);
    const value = encodeClaim({ topic: topic.name, partition, fromOffset, batch });
    const tombstones = Array.from(pendingKeys(topicId, ids).values(), (key) => ({
      key,
      value: null,
    }));
    this.state.write([{ key: claimKey(topicId, partition), value }, ...tombstones]);
  }

  /** Omits the records whose replacement may still be in progress, and later ones of their keys. */
  private withoutHeld(due: readonly Due[], nowMs: number): readonly Due[] {
    const heldKeys = new Set<string>();
    return due.filter(({ entry, dueMs, message: { key } }) => {
      if (this.state.reservations.isHeld(entry) && nowMs - dueMs < HELD_MS_MAX) {
        if (key !== null) heldKeys.add(key.toBase64());
        return false;
      }
      return heldKeys.size === 0 || key === null || !heldKeys.has(key.toBase64());
    });
  }

  /**
   * Decides the replacements that did not finish. If one has stored its record, the old record is
   * removed. Otherwise it is fenced, and its next attempt finds the old record again or delivered.
   */
  private async removeReplaced(topicId: string, due: readonly Due[]): Promise<void> {
    const held = due.filter(({ heldBy }) => heldBy > 0);
    if (held.length === 0) return;
    const versions = await this.modules.fenceElsewhere(this.log.replica.options.id.partition, {
      topicId,
      ids: held.map(({ message }) => message.id),
      version: Math.max(...held.map(({ heldBy }) => heldBy)) + 1,
    });
    const tombstones = held
      .filter(
        ({ entry, version }, at) => versions[at]! > version && this.state.index.isCurrent(entry),
      )
      .map(({ message }) => ({ key: pendingKey(topicId, message.id), value: null }));
    if (tombstones.length > 0) this.state.write(tombstones);
  }

  /** Stores the records again, for the partitions that their keys have since the topic grew. */
  private move(records: readonly Due[], topic: Topic): void {
    const { topicId } = topic;
    const partitions = new Set<number>();
    const changes = records.map((due) => {
      const message = { ...due.message, partition: partitionOf(due.message, topic) };
      partitions.add(message.partition);
      const value = encodeStored({ ...due, token: '' }, message);
      return { key: pendingKey(topicId, message.id), value };
    });
    this.state.write(changes);
    for (const partition of partitions) this.wake(this.state.target(topicId, partition));
  }

  /** Reads as many of the earliest records as fit into a batch of `bytesMax`, but at least one. */
  private async readDue(target: Target, untilMs: number, bytesMax: number): Promise<Due[]> {
    const { index } = this.state;
    // Apply the limit before the read, which is in offset order and could otherwise leave out an
    // earlier record. A record takes less space in a batch than in the internal topic.
    let bytes = BATCH_HEADER_BYTES;
    const entries = index
      .earliest([target.heap], CLAIM_RECORDS_MAX, untilMs)
      .filter((entry, at) => {
        bytes += index.bytesOf(entry);
        return at === 0 || bytes <= bytesMax;
      });
    const due: Due[] = [];
    for await (const [entry, record] of this.log.read(entries, Math.min(bytes, bytesMax))) {
      if (record?.value == null) {
        // This index entry is stale. Its record is missing from the log, which means that a later
        // record replaced it and compaction then removed it.
        index.remove(entry);
        continue;
      }
      // Copy the value, so that the rest of the stored batch can be garbage collected.
      const stored = decodeStored(new Uint8Array(record.value));
      const message = messageOf(stored);
      due.push({
        entry,
        dueMs: stored.dueMs,
        topic: stored.topic,
        version: stored.version,
        heldBy: stored.heldBy,
        firstOffset: stored.firstOffset ?? entry.offset,
        message,
      });
    }
    return due;
  }

  /**
   * Reads the claim for the target partition, if there is one, and waits until it is committed. A
   * claim is the internal record that stores the batch being delivered.
   */
  private async readClaim({ claimOffset }: Target): Promise<Claim | undefined> {
    if (claimOffset === undefined) return undefined;
    for await (const [, record] of this.log.read([{ offset: claimOffset }])) {
      invariant(record?.value != null, 'compaction keeps the latest claim of a target');
      return decodeClaim(record.value);
    }
    return undefined;
  }

  /**
   * Returns a copy of the batch with a new producer id. Called when the target partition has
   * rejected the batch with INVALID_PRODUCER_EPOCH, which means that someone else has used this
   * producer id with a higher epoch. That can be a client, or the new scheduler after this broker
   * has lost leadership.
   */
  private async withNewProducerId(batch: Uint8Array): Promise<Uint8Array> {
    this.producer.epoch = PRODUCER_EPOCH_MAX;
    const copy = new Uint8Array(batch);
    stampProducer(copy, await this.nextProducer());
    return copy;
  }

  /**
   * Returns the producer id, epoch and base sequence for the next batch. Every batch gets a new
   * epoch, so it starts at sequence 0 and fences all earlier batches.
   */
  private async nextProducer(): Promise<BatchProducer> {
    if (this.producer.epoch >= PRODUCER_EPOCH_MAX) {
      const { producerId } = await this.modules.takeProducerId();
      if (this.producer.epoch >= PRODUCER_EPOCH_MAX) this.producer = { id: producerId, epoch: 0 };
    }
    const { id, epoch } = this.producer;
    this.producer.epoch += 1;
    return { id, epoch, baseSequence: 0 };
  }
}

function partitionOf({ partition, key, followsKey }: ScheduledMessage, topic: Topic): number {
  // Partitions are only ever added. A record beyond the last one means that `topic` is outdated.
  const count = topic.partitions.length;
  if (!followsKey || key === null || partition >= count) return partition;
  return (murmur2(key) & 0x7fff_ffff) % count;
}
