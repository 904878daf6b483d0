/**
 * Schedules, cancels and lists scheduled records. One instance runs on the leader of each partition
 * of the internal topic that stores them, and lasts for one term.
 */
import { SipHash, SIP_KEY_BYTES } from '../../base/sip-hash.ts';
import { rejectWhileClosed } from '../../metadata/deleted-topics.ts';
import { SCHEDULE_BY_KEY_LEVEL } from '../../metadata/metadata-feature-level.ts';
import { BrokerError } from '../../model/errors.ts';
import type { AllowedKeys } from '../../model/token-permission-restrictions.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Replica } from '../../partition/replica.ts';
import { Condition } from '../../platform/timers.ts';
import type { Random } from '../../platform/random.ts';
import { Capacity, type CapacityModules } from './capacity.ts';
import { Dispatcher, type DispatcherModules } from './dispatcher.ts';
import { LateDelays } from './late-delays.ts';
import type { Entry } from './pending-record-index.ts';
import type {
  ListRequest,
  Overdue,
  PendingList,
  PendingRecord,
  ScheduledMessage,
  SchedulerCall,
  SchedulerResponse,
  Usage,
} from './requests.ts';
import { COMMIT_MS_MAX, SchedulerLog } from './scheduler-log.ts';
import { SchedulerState, type Target } from './scheduler-state.ts';
import {
  cancelHeaders,
  decodeStored,
  encodeRewritten,
  encodeStored,
  lateDelayHeaders,
  messageOf,
  pendingKeys,
  REPLACES,
  type Stored,
} from './records.ts';
import { messageBytesMax } from './validate-schedule-requests.ts';
import { keyFilter } from '../../record/key-filter.ts';

export interface SchedulerModules extends DispatcherModules, CapacityModules {
  readonly random: Random;
  /** The total usage of all partitions but this one. Never rejects. */
  readonly usageElsewhere: (partition: number, topicId: string) => Promise<Usage>;
}

type Call<Kind extends SchedulerCall['kind']> = Extract<SchedulerCall, { kind: Kind }>;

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
const READ_ROUNDS_MAX = 5;
const NO_KEYS: ReadonlyMap<string, Uint8Array> = new Map();
const LISTED_KEY_BYTES_MAX = 256;

/** The index has no keys, so a list for some keys reads the records. */
const SEARCHED_MAX = 10_000;

export class Scheduler {
  readonly log: SchedulerLog;
  private readonly modules: SchedulerModules;
  private readonly loaded: Condition;
  private readonly capacity: Capacity;
  /** The calls of `usageElsewhere` that are in flight, by topic id. */
  private readonly usageReads = new Map<string, Promise<Usage>>();
  private state: SchedulerState;
  /** Delivers the scheduled records when they are due. Undefined until the log is loaded. */
  private dispatcher: Dispatcher | undefined;
  private lateDelays: LateDelays | undefined;
  private isStopped = false;

  constructor(replica: Replica, modules: SchedulerModules) {
    this.modules = modules;
    this.log = new SchedulerLog(replica, modules.clock);
    this.loaded = new Condition(modules.clock);
    this.capacity = new Capacity(modules);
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
    const ms = this.modules.clusterTime.latestDate() - firstMs;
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
    if (call.kind === 'cancel') return { cancelled: await this.cancel(call) };
    if (call.kind === 'reserve') return this.reserve(call);
    if (call.kind === 'fence') return this.fence(call);
    if (call.kind === 'remove') return this.remove(call);
    if (call.kind === 'schedule') return this.schedule(call);
    return { usage: { records: this.pending, bytes: this.state.usageOf(call.topicId).bytes } };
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
    if (this.modules.image().level >= SCHEDULE_BY_KEY_LEVEL)
      this.state.reservations.markIncomplete();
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

  private async schedule(call: Call<'schedule'>): Promise<SchedulerResponse> {
    const { partition, topicId, request } = call;
    const { time, messages, allowedKeys } = request;
    const keys = pendingKeys(
      topicId,
      messages.map(({ id }) => id),
    );
    const dueMs = 'atMs' in time ? time.atMs : (await this.startOfDelay()) + time.delayMs;
    const isAllowed = filterOf(allowedKeys);
    const isForeign = (stored: Stored): boolean => !isAllowed(stored);
    const read = allowedKeys ? keys : NO_KEYS;
    // Wait for a read that an earlier request has started, so as not to overtake that request.
    for (let usage = this.usageReads.get(topicId); ; usage = this.readUsage(partition, topicId)) {
      const elsewhere = usage && (await usage);
      const response = await this.withStored(read, isForeign, (foreign) =>
        this.store(call, { keys, dueMs, foreign, elsewhere }),
      );
      if (response === undefined) continue;
      await this.log.committed();
      return response;
    }
  }

  /** Returns undefined, and stores nothing, if it needs `elsewhere`. */
  private store(
    { partition: own, topicId, request, version, replaced }: Call<'schedule'>,
    known: {
      readonly keys: ReadonlyMap<string, Uint8Array>;
      readonly dueMs: number;
      readonly foreign: ReadonlySet<string>;
      readonly elsewhere: Usage | undefined;
    },
  ): SchedulerResponse | undefined {
    const { topic, requestId, time, messages } = request;
    const { keys, dueMs, foreign, elsewhere } = known;
    const { state } = this;
    this.requireOpen(topicId);
    const all = inBatches(messages).map((batch, at) => {
      const token = batchToken(requestId, at);
      return { batch, token, storedVersion: state.versionOfToken(token) };
    });
    // If this request is a retry, skip the batches that an earlier attempt already wrote. Their
    // records might have been delivered since then, so scheduling them again would create
    // duplicates.
    const batches = all.filter(({ storedVersion }) => storedVersion === undefined);
    for (const { id, hasNewId, afterRequest } of batches.flatMap(({ batch }) => batch)) {
      if (foreign.has(id)) throw idTaken(id, topic);
      if (afterRequest !== undefined) this.requireStored(afterRequest);
      // Version 0 is from before finalizing, and is too late once the id may have been reserved.
      if (!hasNewId && !state.reservations.isReserved(topicId, id, version))
        return { conflict: version || 1 };
    }
    const mayBeLate = !('atMs' in time) && this.modules.clusterTime.isOpen;
    const headers = mayBeLate ? lateDelayHeaders(time.delayMs) : [];
    if (replaced.records > 0) headers.push(REPLACES);
    const writes = batches.map(({ batch, token }) => ({
      batch,
      changes: batch.map((message, at) => ({
        key: keys.get(message.id)!,
        value: encodeStored({ dueMs, topic, token: at === 0 ? token : '', version }, message),
        headers,
      })),
    }));
    const growth = {
      topicId,
      topic,
      version,
      replaced,
      changes: writes.flatMap(({ changes }) => changes),
    };
    if (!this.capacity.admit(state, growth, elsewhere)) {
      // Start the read before any later request can be stored.
      void this.readUsage(own, topicId);
      return undefined;
    }
    for (const { batch, changes } of writes) {
      state.write(changes);
      for (const partition of new Set(batch.map((message) => message.partition))) {
        this.dispatcher!.wake(state.target(topicId, partition));
      }
    }
    this.lateDelays!.watch();
    if (version === 0) return {};
    return { versions: all.flatMap((one) => one.batch.map(() => one.storedVersion ?? version)) };
  }

  private readUsage(partition: number, topicId: string): Promise<Usage> {
    const { usageReads, modules } = this;
    const usage =
      usageReads.get(topicId) ??
      modules.usageElsewhere(partition, topicId).finally(() => usageReads.delete(topicId));
    usageReads.set(topicId, usage);
    return usage;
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

  private async reserve(call: Call<'reserve'>): Promise<SchedulerResponse> {
    const { state, log } = this;
    const { index, reservations } = state;
    const { topicId, ownIds, otherRequestIds, version } = call;
    const { topic, requestId, ids, allowedKeys } = call.request;
    const conflict = reservations.reserve(topicId, ids.concat(ownIds), version);
    if (conflict !== undefined) return { conflict };
    // Records with the other ids can arrive during a read, so a read must watch all of them.
    const mustRead = pendingKeys(topicId, ids, index).size > 0;
    const keys = mustRead ? pendingKeys(topicId, ids) : NO_KEYS;
    const isAllowed = filterOf(allowedKeys);
    const hold = (stored: Stored, entry: Entry, id: string): true => {
      if (!isAllowed(stored)) throw idTaken(id, topic);
      if (stored.heldBy >= version || !index.isCurrent(entry)) return true;
      this.requireOpen(topicId);
      // The id may soon be in another partition too. A version makes a cancellation look there.
      const fields = { ...stored, token: '', version: stored.version || 1, heldBy: version };
      const late = state.lateDelays.get(entry.slot);
      const headers = late === undefined ? [] : lateDelayHeaders(late.delayMs);
      const key = keys.get(id)!;
      state.write([{ key, value: encodeRewritten(fields, entry.offset), headers }]);
      reservations.hold(index.find(key)!);
      return true;
    };
    const found = await this.withStored(keys, hold, (pending) =>
      [...pending].map((id) => ({ id, bytes: index.bytesOf(index.find(keys.get(id)!)!) })),
    );
    const isStoredById = [requestId, ...otherRequestIds].some((id) =>
      state.hasToken(batchToken(id, 0)),
    );
    // A deposed leader would miss the records that the new leader has accepted, and a record is
    // still pending if its tombstone is lost in a failover.
    await Promise.all([log.replica.confirmLeadership(), log.committed()]);
    return { found, isStoredById };
  }

  /** A request that follows a failed one must fail too, or the retry would be stored after it. */
  private requireStored(requestId: string): void {
    // Below this level, the records of one key may be in different partitions.
    if (this.modules.image().level < SCHEDULE_BY_KEY_LEVEL) return;
    if ([requestId, `${requestId}/k`].some((id) => this.state.hasToken(batchToken(id, 0)))) return;
    throw new BrokerError('REQUEST_TIMED_OUT', {
      message: 'An earlier request with the same key is not stored yet; try again.',
      reason: 'out-of-order',
    });
  }

  private async fence({ topicId, ids, version }: Call<'fence'>): Promise<SchedulerResponse> {
    const { state, log } = this;
    state.reservations.fence(topicId, ids, version);
    const versions = ids.map((id) => state.versionOfReplacement(topicId, id));
    await Promise.all([log.replica.confirmLeadership(), log.committed()]);
    return { versions };
  }

  private async remove({ topicId, records }: Call<'remove'>): Promise<SchedulerResponse> {
    const versions = new Map(records.map(({ id, version }) => [id, version]));
    const keys = pendingKeys(topicId, [...versions.keys()]);
    await this.log.replica.confirmLeadership();
    const isOlder = ({ version }: Stored, _: Entry, id: string) => version < versions.get(id)!;
    await this.withStored(keys, isOlder, (older) => {
      this.requireOpen(topicId);
      if (older.size > 0)
        this.state.write([...older].map((id) => ({ key: keys.get(id)!, value: null })));
    });
    await this.log.committed();
    return {};
  }

  private async cancel(call: Call<'cancel'>): Promise<readonly string[]> {
    const { state } = this;
    const { topicId, onlyUnversioned } = call;
    const { requestId, ids, allowedKeys } = call.request;
    const keys = pendingKeys(topicId, ids);
    // Confirm leadership first, because a deposed leader would miss the records that the new leader
    // has accepted.
    await this.log.replica.confirmLeadership();
    const read = allowedKeys || onlyUnversioned ? keys : NO_KEYS;
    const isAllowed = filterOf(allowedKeys);
    const mustStay = (stored: Stored) =>
      !isAllowed(stored) || (onlyUnversioned && stored.version > 0);
    const cancelled = await this.withStored(read, mustStay, (staying) => {
      // Ignore a request that was already handled. Suppose that a cancel request is delayed, its
      // retry succeeds, and the client then schedules a new record with the same id. When the
      // delayed request arrives, it must not cancel the new record.
      if (state.hasToken(requestId)) return state.cancelledBy(requestId);
      this.requireOpen(topicId);
      const found = [...keys].filter(([id, key]) => !staying.has(id) && state.index.find(key));
      const headers = cancelHeaders(requestId);
      if (found.length > 0) state.write(found.map(([, key]) => ({ key, value: null, headers })));
      state.addToken(requestId);
      return found.map(([id]) => id);
    });
    await this.log.committed();
    return cancelled;
  }

  /**
   * Reads the pending records with these ids, and calls `change` with the ids of those that match.
   * There is no await between the last check and that call, so the ids cannot be stale.
   */
  private async withStored<Result>(
    keys: ReadonlyMap<string, Uint8Array>,
    matches: (stored: Stored, entry: Entry, id: string) => boolean,
    change: (matching: ReadonlySet<string>) => Result,
  ): Promise<Result> {
    const matching = new Set<string>();
    const readOffsets = new Set<number>();
    for (let round = 0; round < READ_ROUNDS_MAX; round += 1) {
      const unread: (Entry & { id: string })[] = [];
      for (const [id, key] of keys) {
        const entry = this.state.index.find(key);
        if (entry === undefined) matching.delete(id);
        else if (!readOffsets.has(entry.offset)) unread.push({ id, ...entry });
      }
      if (unread.length === 0) return change(matching);
      for await (const [entry, record] of this.log.read(unread)) {
        const { id, offset } = entry;
        readOffsets.add(offset);
        if (record?.value != null && matches(decodeStored(record.value), entry, id))
          matching.add(id);
        else matching.delete(id);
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
    const entries = this.state.index.earliest(heaps, allowedKeys ? SEARCHED_MAX : limit);
    const isAllowed = keyFilter(allowedKeys);
    // The read is in offset order, which differs for rewritten records.
    const records: (PendingRecord | undefined)[] = entries.map(() => undefined);
    for await (const [{ at }, record] of this.log.read(
      entries.map((one, at) => ({ ...one, at })),
    )) {
      if (record?.value == null) continue;
      const stored = decodeStored(record.value);
      const { id, partition, key, value } = messageOf(stored);
      if (!isAllowed(key)) continue;
      records[at] = {
        id,
        dueMs: stored.dueMs,
        partition,
        key: key && new Uint8Array(key.subarray(0, LISTED_KEY_BYTES_MAX)),
        valueBytes: value?.length ?? 0,
      };
    }
    const listed = records.filter((one) => one !== undefined);
    if (total > SEARCHED_MAX && allowedKeys && listed.length < limit) {
      throw new BrokerError(
        'POLICY_VIOLATION',
        'The topic has too many scheduled records to search them for the keys of this token; list them with one that may read all keys.',
      );
    }
    return { total, records: listed.toSorted((a, b) => a.dueMs - b.dueMs).slice(0, limit) };
  }
}

/** A client can modify a scheduled record only if its record key is in `allowedKeys`. */
function filterOf(allowedKeys: AllowedKeys | undefined): (stored: Stored) => boolean {
  const isAllowed = keyFilter(allowedKeys);
  return (stored) => allowedKeys === undefined || isAllowed(messageOf(stored).key);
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
