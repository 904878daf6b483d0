/**
 * Schedules, cancels and lists scheduled records. One instance runs on the leader of each partition
 * of the internal topic that stores them, and lasts for one term.
 */
import { SipHash, SIP_KEY_BYTES } from '../../base/sip-hash.ts';
import { BrokerError } from '../../model/errors.ts';
import type { AllowedKeys } from '../../model/token-permission-restrictions.ts';
import { keyFilter } from '../access-control/restrict-access-by-record-key.ts';
import type { Uuid } from '../../model/branded-id-and-offset-types.ts';
import type { Replica } from '../../partition/replica.ts';
import { Condition } from '../../platform/sleep-timeout-backoff.ts';
import type { Random } from '../../platform/random.ts';
import { Dispatcher, type DispatcherModules } from './delivery-timers.ts';
import type {
  CancelRequest,
  ListRequest,
  PendingList,
  PendingRecord,
  ScheduledMessage,
  SchedulerCall,
  ScheduleRequest,
  SchedulerResponse,
} from './scheduled-record-request-types.ts';
import { COMMIT_MS_MAX, SchedulerLog } from './scheduler-log.ts';
import { SchedulerState } from './scheduler-state.ts';
import {
  decodeStored,
  encodeStored,
  messageOf,
  pendingKey,
} from './internal-topic-record-codec.ts';
import { COUNT_MAX, messageBytesMax } from './validate-schedule-requests.ts';

export interface SchedulerModules extends DispatcherModules {
  readonly random: Random;
  /** The maximum number of undelivered scheduled records in this partition. */
  readonly recordsMax: number;
}

/**
 * The target size of a batch in the internal topic. Batches are small because reading one record
 * reads its whole batch.
 */
const BATCH_BYTES = 16 * 1024;
const LOAD_RETRY_MS = 1000;
const KEY_CHECKS_MAX = 5;
const LISTED_KEY_BYTES_MAX = 256;

export class Scheduler {
  readonly log: SchedulerLog;
  private readonly modules: SchedulerModules;
  private readonly loaded: Condition;
  private state: SchedulerState;
  /** Delivers the scheduled records when they are due. Undefined until the log is loaded. */
  private dispatcher: Dispatcher | undefined;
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

  /** How long the most overdue scheduled record has been waiting past its due time. */
  get overdueMs(): number {
    const { index, targets } = this.state;
    const nowMs = this.modules.clock.now();
    return targets.reduce((max, { heap }) => Math.max(max, nowMs - index.nextDueMs(heap)), 0);
  }

  stop(): void {
    this.isStopped = true;
    this.log.close();
    this.dispatcher?.stop();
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
    if (call.kind === 'cancel') return { cancelled: await this.cancel(call.topicId, call.request) };
    await this.schedule(call.topicId, call.request);
    return {};
  }

  private emptyState(): SchedulerState {
    return new SchedulerState(this.log, new SipHash(this.modules.random.bytes(SIP_KEY_BYTES)));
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
    this.loaded.notifyAll();
  }

  private async schedule(topicId: string, request: ScheduleRequest): Promise<void> {
    const { topic, requestId, time, messages, allowedKeys } = request;
    const { state } = this;
    const keys = new Map(messages.map(({ id }) => [id, pendingKey(topicId, id)]));
    await this.withForeignIds(keys, allowedKeys, (foreign) => {
      // If this request is a retry, skip the batches that an earlier attempt already wrote. Their
      // records might have been delivered since then, so scheduling them again would create
      // duplicates.
      const batches = inBatches(messages)
        .map((batch, at) => ({ batch, token: requestId === '' ? '' : `${requestId}/${at}` }))
        .filter(({ token }) => !state.hasToken(token));
      const ids = new Set(batches.flatMap(({ batch }) => batch.map(({ id }) => id)));
      const taken = [...ids].find((id) => foreign.has(id));
      if (taken !== undefined) {
        throw new BrokerError(
          'TOPIC_AUTHORIZATION_FAILED',
          `This token may not use the id "${taken}" in ${topic}; begin ids with the token's key or key prefix.`,
        );
      }
      this.checkCapacity([...ids].map((id) => keys.get(id)!));
      const dueMs = 'atMs' in time ? time.atMs : Math.ceil(this.modules.clock.now()) + time.delayMs;
      for (const { batch, token } of batches) {
        state.write(
          batch.map((message, at) => ({
            key: keys.get(message.id)!,
            value: encodeStored({ dueMs, topic, token: at === 0 ? token : '' }, message),
          })),
        );
        for (const partition of new Set(batch.map((message) => message.partition))) {
          this.dispatcher!.wake(state.target(topicId, partition));
        }
      }
    });
    await this.log.committed();
  }

  private checkCapacity(keys: readonly Uint8Array[]): void {
    const { index } = this.state;
    const { recordsMax, config } = this.modules;
    if (index.size + keys.length <= recordsMax) return;
    const added = keys.filter((key) => index.find(key) === undefined).length;
    if (added === 0 || index.size + added <= recordsMax) return;
    throw new BrokerError(
      'POLICY_VIOLATION',
      `The cluster has reached its limit of scheduled records; cancel some, or raise scheduled.records.max, which is ${config.scheduledRecordsMax}.`,
    );
  }

  private async cancel(topicId: string, request: CancelRequest): Promise<readonly string[]> {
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
      if (state.hasToken(requestId)) return [];
      const found = [...keys].filter(([id, key]) => !foreign.has(id) && state.index.find(key));
      if (found.length > 0) state.write(found.map(([, key]) => ({ key, value: null })));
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
