/**
 * Schedules, cancels and lists scheduled records. One instance runs on the leader of each partition
 * of the internal topic that stores them, and lasts for one term.
 */
import { SipHash, SIP_KEY_BYTES } from '../../base/sip-hash.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import { rejectWhileClosed } from '../../metadata/deleted-topics.ts';
import { BrokerError } from '../../model/errors.ts';
import type { AllowedKeys } from '../../model/token-permission-restrictions.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Replica } from '../../partition/replica.ts';
import { Condition } from '../../platform/timers.ts';
import type { Random } from '../../platform/random.ts';
import { Dispatcher, type DispatcherModules } from './dispatcher.ts';
import { LateDelays } from './late-delays.ts';
import type {
  CancelRequest,
  Found,
  ListRequest,
  Overdue,
  PendingList,
  PendingRecord,
  ScheduledMessage,
  SchedulerCall,
  ScheduleRequest,
  SchedulerResponse,
} from './requests.ts';
import { COMMIT_MS_MAX, SchedulerLog } from './scheduler-log.ts';
import { SchedulerState, type Target } from './scheduler-state.ts';
import {
  cancelHeaders,
  decodeStored,
  encodeStored,
  lateDelayHeaders,
  messageOf,
  pendingKey,
} from './records.ts';
import { COUNT_MAX, messageBytesMax } from './validate-schedule-requests.ts';
import { keyFilter } from '../../record/key-filter.ts';
import { STATE_COSTS } from '../../model/state-costs.ts';
import type { StateLimit } from '../../model/state-limit.ts';

export interface SchedulerModules extends DispatcherModules {
  readonly random: Random;
  readonly stateMemory: StateLimit;
  /** The number of undelivered records in this partition from which on only the reserve is left. */
  readonly recordsMax: number;
  /** The maximum size of one topic's undelivered records in this partition. */
  readonly topicBytesMax: number;
}

/**
 * The target size of a batch in the internal topic. Batches are small because reading one record
 * reads its whole batch.
 */
const BATCH_BYTES = 16 * 1024;
const LOAD_RETRY_MS = 1000;
/**
 * A delay is rejected if a wrong clock could add more than this to it, because late-delays.ts cannot
 * correct every record. A wrong time zone adds less.
 */
const LATE_MS_MAX = 24 * 3_600_000;
/** The room beyond `recordsMax`, as a part of it, that is kept for topics with few records. */
const RESERVE = 0.1;
const KEY_CHECKS_MAX = 5;
/** A replacement may be larger by a token without counting as growth. */
const TOKEN_BYTES_MAX = 40;
const LISTED_KEY_BYTES_MAX = 256;

export class Scheduler {
  readonly log: SchedulerLog;
  private readonly modules: SchedulerModules;
  private readonly loaded: Condition;
  private state: SchedulerState;
  /** Delivers the scheduled records when they are due. Undefined until the log is loaded. */
  private dispatcher: Dispatcher | undefined;
  private lateDelays: LateDelays | undefined;
  private isStopped = false;

  constructor(replica: Replica, modules: SchedulerModules) {
    this.modules = modules;
    this.log = new SchedulerLog(replica, modules.clock);
    this.loaded = new Condition(modules.clock);
    this.state = this.emptyState();
    // Load the log in a microtask, because this constructor is called while the replica is still in
    // the middle of becoming leader.
    void Promise.resolve().then(() => this.load());
  }

  get pending(): number {
    return this.state.index.size;
  }

  /** The record that has been waiting longest past its due time. */
  get mostOverdue(): Overdue | undefined {
    const { index, targets } = this.state;
    let [first, firstMs]: [Target | undefined, number] = [undefined, Infinity];
    for (const target of targets) {
      const { heap, rejected } = target;
      const rejectedMs = rejected && index.isCurrent(rejected.entry) ? rejected.dueMs : Infinity;
      const dueMs = Math.min(index.nextDueMs(heap), rejectedMs);
      if (dueMs < firstMs) [first, firstMs] = [target, dueMs];
    }
    const topic = first && this.modules.image().topicById(first.topicId as Uuid)?.name;
    if (topic === undefined) return undefined;
    const ms = this.modules.clusterTime.now() - firstMs;
    return ms > 0 ? { topic, ms } : undefined;
  }

  stop(): void {
    this.isStopped = true;
    this.log.close();
    this.dispatcher?.stop();
    this.lateDelays?.stop();
    this.loaded.notifyAll();
  }

  metadataChanged(): void {
    const image = this.modules.image();
    for (const target of this.state.targets) {
      if (image.topicById(target.topicId as Uuid) === undefined) this.dispatcher?.wake(target);
    }
  }

  async handle(call: SchedulerCall): Promise<SchedulerResponse> {
    if (this.dispatcher === undefined) {
      const until = (): boolean => this.dispatcher !== undefined || this.isStopped;
      await this.loaded.wait({ until, timeoutMs: COMMIT_MS_MAX });
    }
    if (this.dispatcher === undefined) {
      throw new BrokerError(
        'LEADER_NOT_AVAILABLE',
        `The leader of ${this.log.replica.options.name} is still loading; try again.`,
      );
    }
    if (call.kind === 'list') return { list: await this.list(call.topicId, call.request) };
    if (call.kind === 'find') return { found: await this.find(call.topicId, call.request) };
    if (call.kind === 'cancel')
      return { cancelled: await this.cancel(call.topicId, call.request, call.beforeOffset) };
    await this.schedule(call.topicId, call.request);
    return {};
  }

  private emptyState(): SchedulerState {
    const { random, clock } = this.modules;
    return new SchedulerState(this.log, new SipHash(random.bytes(SIP_KEY_BYTES)), clock);
  }

  private async load(): Promise<void> {
    const { clock, logger } = this.modules;
    const partition = this.log.replica.options.name;
    const startedMs = clock.monotonic();
    if (!this.log.isActive) return;
    try {
      await this.state.load();
    } catch (error) {
      this.state = this.emptyState();
      if (!this.log.isActive) return;
      logger.warn('scheduled-records-not-loaded', { partition, reason: String(error) });
      clock.setTimer(LOAD_RETRY_MS, () => void this.load());
      return;
    }
    const ms = Math.round(clock.monotonic() - startedMs);
    logger.info('scheduled-records-loaded', { partition, records: this.pending, ms });
    this.dispatcher = new Dispatcher(this.log, this.state, this.modules);
    for (const target of this.state.targets) this.dispatcher.wake(target);
    this.lateDelays = new LateDelays(this.log, this.state, this.modules, (target) =>
      this.dispatcher!.wake(target),
    );
    this.lateDelays.watch();
    this.loaded.notifyAll();
  }

  private async schedule(topicId: string, request: ScheduleRequest): Promise<void> {
    const { topic, requestId, time, messages, allowedKeys } = request;
    const { state } = this;
    const keys = new Map(messages.map(({ id }) => [id, pendingKey(topicId, id)]));
    const dueMs = 'atMs' in time ? time.atMs : (await this.startOfDelay()) + time.delayMs;
    const mayBeLate = !('atMs' in time) && this.modules.clusterTime.usesLaterClock;
    const headers = mayBeLate ? lateDelayHeaders(time.delayMs) : [];
    await this.withForeignIds(keys, allowedKeys, (foreign) => {
      this.requireOpen(topicId);
      // If this request is a retry, skip the batches that an earlier attempt already wrote. Their
      // records might have been delivered since then, so scheduling them again would create
      // duplicates.
      const batches = inBatches(messages)
        .map((batch, at) => ({ batch, token: batchToken(requestId, at) }))
        .filter(({ token }) => !state.hasToken(token));
      const ids = new Set(batches.flatMap(({ batch }) => batch.map(({ id }) => id)));
      const taken = [...ids].find((id) => foreign.has(id));
      if (taken !== undefined) throw idTaken(taken, topic);
      const writes = batches.map(({ batch, token }) => ({
        batch,
        changes: batch.map((message, at) => ({
          key: keys.get(message.id)!,
          value: encodeStored({ dueMs, topic, token: at === 0 ? token : '' }, message),
          headers,
        })),
      }));
      this.checkCapacity(
        topicId,
        topic,
        writes.flatMap(({ changes }) => changes),
      );
      for (const { batch, changes } of writes) {
        state.write(changes);
        for (const partition of new Set(batch.map((message) => message.partition))) {
          this.dispatcher!.wake(state.target(topicId, partition));
        }
      }
      this.lateDelays!.watch();
    });
    await this.log.committed();
  }

  /** A change after the last upload of a topic that is being deleted would be lost. */
  private requireOpen(topicId: string): void {
    rejectWhileClosed(this.modules.image(), topicId as Uuid);
  }

  private async startOfDelay(): Promise<number> {
    const { clusterTime } = this.modules;
    await clusterTime.read();
    const startMs = clusterTime.startOfDelay();
    if (startMs - clusterTime.date() <= LATE_MS_MAX) return startMs;
    throw new BrokerError(
      'INVALID_TIMESTAMP',
      "The brokers' clocks are over a day apart, so they cannot measure a delay; synchronize them with NTP.",
    );
  }

  /**
   * Any topic may fill `recordsMax`. Beyond that, a topic may have only as many records as remain
   * free in the reserve, so one topic cannot stop the others. A request that adds nothing is never
   * rejected.
   */
  private checkCapacity(
    topicId: string,
    topic: string,
    changes: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[],
  ): void {
    const { index } = this.state;
    const { recordsMax, topicBytesMax, config, image, stateMemory } = this.modules;
    const added = { records: 0, bytes: 0 };
    // Equal ids share one key object, and the last of them wins.
    for (const [key, value] of new Map(changes.map((one) => [one.key, one.value]))) {
      const replaced = index.find(key);
      if (replaced === undefined) added.records += 1;
      added.bytes += key.length + value.length;
      if (replaced !== undefined) added.bytes -= index.bytesOf(replaced) + TOKEN_BYTES_MAX;
    }
    const bytes = added.records * STATE_COSTS.scheduledRecord;
    const refusal = bytes > 0 && stateMemory.refusal('scheduled-records', { bytes });
    if (refusal) throw new BrokerError('POLICY_VIOLATION', refusal);
    const used = this.state.usageOf(topicId);
    const total = index.size + added.records;
    const freeAfter = recordsMax + Math.ceil(recordsMax * RESERVE) - total;
    // Restored records were accepted before, possibly in another order, so only their total counts.
    const target = image().topicById(topicId as Uuid);
    const isRestored = target !== undefined && isRestoring(image(), target);
    // A topic's first record may take the last free place.
    const freeMin = isRestored || total <= recordsMax ? 0 : used.records + added.records - 1;
    const isCountFull = added.records > 0 && freeAfter < freeMin;
    const isSizeFull = !isRestored && added.bytes > 0 && used.bytes + added.bytes > topicBytesMax;
    if (!isCountFull && !isSizeFull) return;
    const setting = isCountFull
      ? `scheduled.records.max, which is ${config.scheduledRecordsMax}`
      : `scheduled.topic.bytes.max, which is ${config.scheduledTopicBytesMax}`;
    throw new BrokerError(
      'POLICY_VIOLATION',
      `Topic ${topic} has reached its limit of scheduled records; cancel some, or raise ${setting}.`,
    );
  }

  private async find(topicId: string, request: CancelRequest): Promise<Found> {
    const { state } = this;
    const { topic, requestId, ids, allowedKeys } = request;
    const keys = new Map(ids.map((id) => [id, pendingKey(topicId, id)]));
    // A deposed leader would miss the records that the new leader has accepted.
    await this.log.replica.confirmLeadership();
    const found = await this.withForeignIds(keys, allowedKeys, (foreign) => {
      const beforeOffset = state.firstSeenAt(requestId);
      const pending = ids.filter((id) => state.hasBefore(keys.get(id)!, beforeOffset));
      const taken = pending.find((id) => foreign.has(id));
      if (taken !== undefined) throw idTaken(taken, topic);
      return { ids: pending, beforeOffset, isStoredById: state.hasToken(batchToken(requestId, 0)) };
    });
    // A record is still pending if its tombstone is lost in a failover.
    await this.log.committed();
    return found;
  }

  private async cancel(
    topicId: string,
    request: CancelRequest,
    beforeOffset = Infinity,
  ): Promise<readonly string[]> {
    const { state } = this;
    const { requestId, ids, allowedKeys } = request;
    const keys = new Map(ids.map((id) => [id, pendingKey(topicId, id)]));
    // Confirm leadership first, because a deposed leader would miss the records that the new leader
    // has accepted.
    await this.log.replica.confirmLeadership();
    const cancelled = await this.withForeignIds(keys, allowedKeys, (foreign) => {
      // Ignore a request that was already handled. Suppose that a cancel request is delayed, its
      // retry succeeds, and the client then schedules a new record with the same id. When the
      // delayed request arrives, it must not cancel the new record.
      if (state.hasToken(requestId)) return state.cancelledBy(requestId);
      this.requireOpen(topicId);
      const found = [...keys].filter(
        ([id, key]) => !foreign.has(id) && state.hasBefore(key, beforeOffset),
      );
      const headers = cancelHeaders(requestId);
      if (found.length > 0) state.write(found.map(([, key]) => ({ key, value: null, headers })));
      state.addToken(requestId);
      return found.map(([id]) => id);
    });
    await this.log.committed();
    return cancelled;
  }

  /**
   * Finds the requested records that the client is not allowed to modify, and calls `change` with
   * their ids. The client can modify a scheduled record only if its record key is in `allowedKeys`.
   *
   * There is no await between the last check and the call to `change`, so the ids cannot be stale.
   */
  private async withForeignIds<Result>(
    keys: ReadonlyMap<string, Uint8Array>,
    allowedKeys: AllowedKeys | undefined,
    change: (foreign: ReadonlySet<string>) => Result,
  ): Promise<Result> {
    const foreign = new Set<string>();
    if (allowedKeys === undefined) return change(foreign);
    const isAllowed = keyFilter(allowedKeys);
    const checkedOffsets = new Set<number>();
    for (let round = 0; round < KEY_CHECKS_MAX; round += 1) {
      const unchecked = [...keys].flatMap(([id, key]) => {
        const offset = this.state.index.find(key)?.offset;
        if (offset === undefined) foreign.delete(id);
        return offset === undefined || checkedOffsets.has(offset) ? [] : [{ id, offset }];
      });
      if (unchecked.length === 0) return change(foreign);
      for await (const [{ id, offset }, record] of this.log.read(unchecked)) {
        checkedOffsets.add(offset);
        const isOwn = record?.value == null || isAllowed(messageOf(decodeStored(record.value)).key);
        if (isOwn) foreign.delete(id);
        else foreign.add(id);
      }
    }
    throw new BrokerError(
      'THROTTLING_QUOTA_EXCEEDED',
      'Other requests keep changing these ids; try again later.',
    );
  }

  private async list(topicId: string, { limit, allowedKeys }: ListRequest): Promise<PendingList> {
    await this.log.replica.confirmLeadership();
    const heaps = this.state.targetsOf(topicId).map(({ heap }) => heap);
    const total = heaps.reduce((sum, { size }) => sum + size, 0);
    const entries = this.state.index.earliest(heaps, allowedKeys ? COUNT_MAX : limit);
    const isAllowed = keyFilter(allowedKeys);
    const records: PendingRecord[] = [];
    for await (const [, record] of this.log.read(entries)) {
      if (record?.value == null) continue;
      const stored = decodeStored(record.value);
      const { id, partition, key, value } = messageOf(stored);
      if (!isAllowed(key)) continue;
      records.push({
        id,
        dueMs: stored.dueMs,
        partition,
        key: key && new Uint8Array(key.subarray(0, LISTED_KEY_BYTES_MAX)),
        valueBytes: value?.length ?? 0,
      });
    }
    return { total, records };
  }
}

function batchToken(requestId: string, batch: number): string {
  return requestId === '' ? '' : `${requestId}/${batch}`;
}

function idTaken(id: string, topic: string): BrokerError {
  return new BrokerError(
    'TOPIC_AUTHORIZATION_FAILED',
    `This token may not use the id "${id}" in ${topic}; begin ids with the token's key or key prefix.`,
  );
}

/**
 * Splits the messages into batches. The result depends only on the messages, so a retry is split in
 * the same way.
 */
function inBatches(messages: readonly ScheduledMessage[]): ScheduledMessage[][] {
  const batches: ScheduledMessage[][] = [];
  let bytes = Infinity;
  for (const message of messages) {
    const size = messageBytesMax(message) + 2 * message.id.length;
    bytes += size;
    if (bytes > BATCH_BYTES) {
      batches.push([]);
      bytes = size;
    }
    batches.at(-1)!.push(message);
  }
  return batches;
}
