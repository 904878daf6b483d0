/**
 * Serves one partition to one share group. An instance runs on the partition's leader and lasts for
 * at most one term. It connects the delivery state machine to the rest of the broker: it loads the
 * stored state, hands out records, sends each change to the coordinator to be stored, and writes
 * dead letters.
 *
 *   opening --> open --> closed (after a leader change, a reset, or a period without fetches)
 *
 * Closing discards the locks that were not stored. The next fetch creates a new instance.
 */
import type { GroupConfig } from '../../metadata/group-configs.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Waiter } from '../../partition/delayed-fetches.ts';
import { Condition } from '../../platform/timers.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import type { Opened } from '../groups/state/share/coordinator-rpc-codec.ts';
import {
  DeliveryTracker,
  type DeliveryRules,
  type Detachment,
  type Ending,
  type Lease,
  type Loss,
  type Renewer,
} from './state/delivery-tracker.ts';
import { mayRedeliver, type FetchBudget } from './state/fetch-budget.ts';
import type { SuspectLoad } from './state/suspect-limit.ts';
import type { ClusterTime } from '../../cluster/time/cluster-time.ts';
import type { Acknowledgement, FetchRequest, Obstacle } from '../../api/share/requests.ts';
import {
  encodeDelivery,
  encodePages,
  decodeDelivery,
  decodePages,
  type StoredDelivery,
} from '../groups/state/share/persisted-delivery-state.ts';
import { acquire, type FetchedRecords } from './acquire-records.ts';
import type { DeadLetterCopies } from './dead-letter-copies.ts';
import { DeadLetterWriter } from './dead-letter-writer.ts';
import { BatchReader, type RecentBatches } from './batch-cache.ts';
import type { CallCoordinator, PreparedWrite, StatePersister, Writer } from './state-persister.ts';
import { FetchWaitQueue } from './fetch-wait-queue.ts';
import { readableStart, archiveTooSlow, confirmedStart } from '../../partition/remote-log.ts';
import { LeaderTerm } from '../../cluster/leader-term.ts';
import { findCommitted } from '../../partition/reader.ts';
import { highWatermark } from '../../partition/kafka-offsets.ts';

export interface SharePartitionKey extends TopicPartition {
  readonly groupId: string;
  readonly topicId: Uuid;
}

export interface SharePartitionModules {
  readonly clock: Clock;
  readonly clusterTime: ClusterTime;
  readonly logger: Logger;
  readonly configOf: (groupId: string) => GroupConfig['share'];
  readonly metadataCaughtUp: () => Promise<void>;
  readonly callCoordinator: CallCoordinator;
  readonly writes: StatePersister;
  readonly recent: RecentBatches;
  /**
   * Returns the next value of a counter. The values serve as logical timestamps for ordering events
   * on this broker.
   */
  readonly nextStamp: () => number;
  readonly sendDeadLetters: (
    topic: string,
    from: TopicPartition,
    batch: Uint8Array,
  ) => Promise<void>;
  readonly copiesOf: (place: SharePartitionKey) => DeadLetterCopies;
  readonly ended: (ending: Ending) => void;
  readonly lost: (how: Loss, count: number) => void;
}

/**
 * The details of a share fetch request that decide which records the member is allowed to acquire.
 */
export interface Fetcher {
  /**
   * The logical time (from `nextStamp`) of the member's first request on its current connection.
   * After this time, the broker must confirm with the coordinator that its delivery state is up to
   * date. Until it has done so, the member gets no records.
   *
   * Suppose that an operator resets the group's offsets and then starts a consumer. Without this
   * check, the consumer could get records based on the old offsets.
   */
  readonly stamp: number;
  readonly takesLast: boolean;
  readonly suspects: SuspectLoad;
  readonly prefersCommitted: boolean;
}

const STORE_MS_MAX = 5000;
const REOPEN_MS = 200;
/** Locks that expire within this time of each other are expired together. */
const TIMER_MS_MIN = 5;
const UNFINISHED_MAX_WHEN_FULL = 50;
/**
 * The maximum number of records that may be waiting for their retry delay to expire. The limit
 * exists because each such record takes memory here, and about 15 bytes of the coordinator's state.
 */
const DELAYED_MAX = 10_000;
const LOSS_EVENTS = { dropped: 'share-record-dropped', removed: 'share-records-removed' } as const;
const REJECTIONS: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'POLICY_VIOLATION']);

export class SharePartition implements Writer {
  readonly place: SharePartitionKey;
  readonly groupId: string;
  /** The delivery state of the partition's records. Undefined while the partition is opening. */
  delivery: DeliveryTracker | undefined;
  /** The error with which the coordinator rejected the request to open this share partition. */
  refusal: BrokerError | undefined;
  usedAtMs: number;
  private readonly replica: Replica;
  private readonly term: LeaderTerm;
  private readonly modules: SharePartitionModules;
  private readonly reader: BatchReader;
  private readonly readers: FetchWaitQueue;
  private readonly storedChanged: Condition;
  private letters: DeadLetterWriter | undefined;
  private token = '';
  /**
   * The logical time (from `nextStamp`) at which the coordinator last confirmed this leader's
   * delivery state.
   *
   * Suppose that an operator then resets the group's offsets, and a member connects. This leader
   * still has the old offsets. So a member that connected after this time gets no records until the
   * coordinator confirms the state again.
   */
  private confirmedStamp = 0;
  /**
   * True once this broker's metadata has caught up, so that it includes all share group config
   * changes that were made before the first fetch.
   */
  private knowsConfig = false;
  /**
   * True if any member has asked for read-committed isolation. Unless the group config sets an
   * isolation level, read-committed then applies to all members, because they share one read
   * position.
   */
  private prefersCommitted = false;
  private isCoordinatorFull = false;
  private writeFault: string | undefined;
  private acquisitions: Promise<unknown> = Promise.resolve();
  private timer: { readonly dueMs: number; readonly timer: Timer } | undefined;
  private waiter: Waiter | undefined;

  constructor(place: SharePartitionKey, replica: Replica, modules: SharePartitionModules) {
    this.place = place;
    this.groupId = place.groupId;
    this.replica = replica;
    this.term = new LeaderTerm(replica);
    this.modules = modules;
    this.reader = new BatchReader(replica, modules.recent);
    this.readers = new FetchWaitQueue(modules.clock);
    this.storedChanged = new Condition(modules.clock);
    this.usedAtMs = modules.clock.monotonic();
    void this.open();
  }

  get isCurrent(): boolean {
    return this.term.isActive;
  }

  /**
   * True if this share partition can be closed without losing anything: the coordinator has stored
   * every change, no dead letters are waiting to be written, and no deadline is pending.
   */
  get isAtRest(): boolean {
    const { delivery } = this;
    if (delivery === undefined) return true;
    const isStored = delivery.version === delivery.storedVersion;
    return isStored && !delivery.hasLetters && delivery.deadlineMs === Number.POSITIVE_INFINITY;
  }

  /** True if no member could get a record or an error. This is much cheaper than `hasRecordsFor`. */
  get isDrained(): boolean {
    const { delivery, replica } = this;
    if (delivery === undefined || delivery.hasAvailable) return false;
    return delivery.nextOffset >= replica.highWatermark && this.isCurrent && replica.isServing;
  }

  /** Why delivery is blocked. */
  get obstacle(): Obstacle {
    const { delivery, writeFault, letters } = this;
    if (writeFault !== undefined) return { obstacle: writeFault, obstacleKind: 'coordinator' };
    if (letters?.obstacle !== undefined) return letters.obstacle;
    if (delivery?.hasRoom !== false) return { obstacle: undefined };
    const limit = this.isCoordinatorFull
      ? 'while the coordinator is full; delay fewer records, delete unused groups, or raise peer.frame.max.bytes'
      : `(share.partition.max.record.locks); new ones wait for them`;
    const full = `${delivery.unfinished.size} records are unfinished, the maximum ${limit}.`;
    return {
      obstacle: full,
      obstacleKind: this.isCoordinatorFull ? 'coordinator' : 'record-locks',
    };
  }

  /**
   * True if a fetch can be answered now, because there are records to deliver, there is an error to
   * report, or this share partition has closed.
   */
  hasRecordsFor(fetcher: Fetcher): boolean {
    const { delivery, end } = this;
    if (!this.isCurrent || this.refusal !== undefined) return true;
    if (delivery === undefined) return false;
    if (this.confirmedStamp < fetcher.stamp) return false;
    delivery.beginAt(readableStart(this.replica));
    if (this.reader.isWaitingForDownload) return false;
    if (delivery.hasRoom && delivery.nextOffset < end) return true;
    const { attemptsMax } = this.rules();
    for (const [offset, record] of delivery.retries()) {
      if (offset < end && mayRedeliver(record, fetcher, attemptsMax)) return true;
    }
    return false;
  }

  /**
   * Call this for each fetch. When a new member fetches, this asks the coordinator whether the
   * leader's delivery state is still current.
   *
   * Suppose that an operator has reset the group's offsets. The leader normally finds out when it
   * next stores its state. But a leader with no records to deliver stores nothing, so without this
   * check it would never find out.
   */
  visit({ stamp, prefersCommitted }: Fetcher): void {
    this.prefersCommitted ||= prefersCommitted;
    this.usedAtMs = this.modules.clock.monotonic();
    if (this.confirmedStamp < stamp) this.confirm();
  }

  /**
   * Queues a write to the share coordinator, to check that this leader's delivery state is still
   * current. The coordinator rejects the write if this leader's fencing token for the partition is
   * no longer valid.
   */
  confirm(): void {
    if (this.delivery !== undefined) this.modules.writes.add(this);
  }

  /**
   * Calls `wake` when `hasRecordsFor` becomes true for this fetcher. Returns a function that stops
   * watching.
   */
  watch(fetcher: Fetcher, wake: () => void): () => void {
    const stop = this.readers.add({ hasRecords: () => this.hasRecordsFor(fetcher), wake });
    this.watchLog();
    return stop;
  }

  /**
   * Acquires records for a fetch and adds them to `collected`. Concurrent calls are serialized, so
   * that two fetches never read the same records. Rejects with a BrokerError on failure.
   */
  acquire(
    fetch: { budget: FetchBudget; lease: Lease; isWanted: () => boolean },
    collected: FetchedRecords,
  ): Promise<void> {
    const isWanted = (): boolean => this.isCurrent && fetch.isWanted();
    const run = async (): Promise<void> => {
      const { delivery, reader, end, readCommitted, modules } = this;
      if (delivery === undefined || !isWanted()) return;
      const nowMs = (): number => modules.clock.monotonic();
      try {
        await acquire(
          { ...fetch, delivery, reader, end, readCommitted, nowMs, isWanted },
          collected,
        );
      } catch (error) {
        // Retention deleted the records before they could be read. The next fetch begins at the new
        // log start.
        if (!(error instanceof BrokerError) || error.errorName !== 'OFFSET_OUT_OF_RANGE')
          throw error;
      } finally {
        this.changed();
      }
    };
    const done = this.acquisitions.then(run);
    this.acquisitions = done.catch(() => undefined);
    return done;
  }

  /**
   * Applies the acknowledgements synchronously, and resolves when the coordinator has stored the
   * change.
   */
  async acknowledge(
    memberId: string,
    acknowledgements: readonly Acknowledgement[],
    renewer?: Renewer,
  ): Promise<void> {
    const { delivery, modules } = this;
    if (delivery === undefined) throw holdsNothing(this.place);
    const before = delivery.version;
    delivery.beginAt(readableStart(this.replica));
    this.usedAtMs = modules.clock.monotonic();
    delivery.acknowledge(memberId, acknowledgements, this.usedAtMs, renewer);
    this.changed();
    const { version } = delivery;
    if (version === before) return;
    if (await this.stored(STORE_MS_MAX)) return;
    const [name, why] = this.term.isClosed
      ? (['NOT_LEADER_OR_FOLLOWER', 'its delivery state was reset'] as const)
      : (['REQUEST_TIMED_OUT', 'the coordinator does not respond'] as const);
    throw new BrokerError(
      name,
      `Records of ${showTopicPartition(this.place)} may be redelivered although they were acknowledged: ${why}.`,
    );
  }

  /**
   * See RedeliverRequest. Resolves with false if this instance has closed before the change was
   * stored. Waits until `deadlineMs` for the members to make room.
   */
  async redeliver(offsets: readonly number[], deadlineMs: number): Promise<boolean> {
    const { clock } = this.modules;
    const name = showTopicPartition(this.place);
    // A dead letter is visible before its record is finished.
    const isArchiving = (offset: number): boolean =>
      this.delivery!.unfinished.get(offset)?.state === 'archiving';
    const hasRoom = (): boolean =>
      this.delivery!.unfinished.size + offsets.length <= this.rules().delayedMax;
    const isReady = (): boolean =>
      this.delivery !== undefined && !offsets.some(isArchiving) && hasRoom();
    this.usedAtMs = clock.monotonic();
    this.confirm();
    while (!isReady() && !this.term.isClosed && clock.monotonic() < deadlineMs) {
      await this.storedChanged.wait({ timeoutMs: deadlineMs - clock.monotonic() });
    }
    if (this.refusal !== undefined) throw this.refusal;
    if (!this.isCurrent) return false;
    const { delivery } = this;
    if (delivery === undefined || offsets.some(isArchiving)) throw stillLoading(this.place);
    if (!hasRoom()) {
      throw new BrokerError(
        'POLICY_VIOLATION',
        this.isCoordinatorFull
          ? 'The coordinator is full. Delete unused groups, or raise peer.frame.max.bytes.'
          : `${name} has ${delivery.unfinished.size} unfinished records, and no room for more retries. Retry the rest when the workers have caught up.`,
      );
    }
    const [start, end] = [readableStart(this.replica), this.replica.highWatermark];
    const missing = offsets.find((offset) => offset < start || offset >= end);
    if (missing !== undefined) {
      throw new BrokerError('OFFSET_OUT_OF_RANGE', `${name} has no record at offset ${missing}.`);
    }
    delivery.redeliver(offsets, clock.monotonic());
    this.changed();
    if (await this.stored(STORE_MS_MAX)) return true;
    if (this.term.isClosed) return false;
    throw new BrokerError('REQUEST_TIMED_OUT', 'The coordinator did not store the retry in time.');
  }

  /**
   * Resolves with true once the coordinator has stored all changes so far, or with false if that
   * has not happened within `msMax`.
   */
  async stored(msMax: number): Promise<boolean> {
    const delivery = this.delivery!;
    const { version } = delivery;
    const isOver = (): boolean => this.term.isClosed || delivery.storedVersion >= version;
    if (!isOver()) await this.storedChanged.wait({ until: isOver, timeoutMs: msMax });
    return delivery.storedVersion >= version;
  }

  release(holder: Lease['holder'], cause?: Detachment): void {
    this.delivery?.release(holder, cause);
    this.changed();
  }

  takeBack(holder: Lease['holder'], serial: number): void {
    this.delivery?.takeBack(holder, serial);
    this.changed();
  }

  takeBackLost({ memberId, firstLostFetch, fetchNumber = 0 }: FetchRequest): void {
    if (firstLostFetch === undefined) return;
    this.delivery?.takeBackLost(memberId, firstLostFetch, fetchNumber);
    this.changed();
  }

  /** Counts the unfinished records that are no longer in the log as lost. */
  dropRemoved(): void {
    this.delivery?.beginAt(readableStart(this.replica));
    this.changed();
  }

  prepareWrite(): PreparedWrite | undefined {
    const { delivery, token } = this;
    if (this.term.isClosed || delivery === undefined) return undefined;
    const { topicId, partition } = this.place;
    const { version } = delivery;
    const stored = version > delivery.storedVersion ? delivery.toStored() : undefined;
    const options = { withReasons: !this.isCoordinatorFull };
    const state = stored && encodeDelivery(stored, options);
    const pages = stored && encodePages(stored, options);
    const stamp = this.modules.nextStamp();
    return {
      write: { topicId, partition, token, version, state, pages },
      done: (isTaken, isCoordinatorFull) => {
        if (!isTaken) return this.close();
        delivery.storedVersion = version;
        this.confirmedStamp = stamp;
        this.isCoordinatorFull = isCoordinatorFull;
        this.writeFault = undefined;
        this.storedChanged.notifyAll();
        this.letters?.start();
        this.notifyReaders();
      },
      failed: (error) => {
        const why = error instanceof BrokerError ? error.message : String(error);
        this.writeFault = `The coordinator cannot store acknowledgements: ${why}`;
      },
    };
  }

  close(): void {
    if (this.term.isClosed) return;
    this.term.close();
    this.timer?.timer.cancel();
    if (this.waiter !== undefined) this.replica.waiters.leave(this.waiter);
    this.reader.clear();
    this.storedChanged.notifyAll();
    this.readers.wakeAll();
  }

  private async open(): Promise<void> {
    const { modules, groupId, place } = this;
    const { clock } = modules;
    const stamp = modules.nextStamp();
    const { topicId, partition } = place;
    const open = () =>
      modules.callCoordinator(groupId, { kind: 'open', topicId, partition }) as Promise<Opened>;
    // Start loading the group config, but do not await it yet. Loading needs a metadata leader,
    // which may be unavailable, and a group that has stored state can open without the config.
    const config = this.currentConfig();
    config.catch(() => undefined);
    try {
      const currentConfig = () => config;
      const begun = await loadDeliveryState(this.replica, {
        open,
        currentConfig,
        nowMs: clock.now(),
      });
      const { stored } = begun;
      const { clusterTime } = modules;
      const hasDelays = stored.paged !== undefined || stored.writtenAtMs !== undefined;
      const { earliestMs } = hasDelays ? await clusterTime.read() : clusterTime.estimate();
      if (this.term.isClosed) return;
      const delivery = new DeliveryTracker(
        stored,
        {
          // A delay is stored with the latest time and loaded with the earliest, so it never shrinks.
          clock: { now: () => clusterTime.estimate().latestMs, monotonic: () => clock.monotonic() },
          rules: () => this.rules(),
          ended: modules.ended,
          lost: (how, firstOffset, count) => this.lost(how, firstOffset, count),
        },
        earliestMs,
      );
      delivery.endAt(begun.logEnd);
      this.token = begun.token;
      this.delivery = delivery;
      this.letters = this.lettersOf(delivery);
      if (begun.isNew) delivery.version += 1;
      if (delivery.version === 0) this.confirmedStamp = stamp;
      // Ask the coordinator to confirm that the loaded delivery state is still current. A member
      // whose first fetch arrived while the partition was opening gets no records until then.
      this.confirm();
      this.dropRemoved();
    } catch (error) {
      if (this.term.isClosed) return;
      if (error instanceof BrokerError && REJECTIONS.has(error.errorName)) this.refusal = error;
      else if (!(error instanceof BrokerError)) this.warn('share-open-failed', String(error));
      this.timer = { dueMs: 0, timer: clock.setTimer(REOPEN_MS, () => this.close()) };
      this.readers.wakeAll();
    }
  }

  /**
   * Returns the share group's config. The first call waits for the local metadata to catch up, and
   * throws a BrokerError if that fails.
   */
  private async currentConfig(): Promise<GroupConfig['share']> {
    if (!this.knowsConfig) await this.modules.metadataCaughtUp();
    this.knowsConfig = true;
    return this.modules.configOf(this.groupId);
  }

  private lettersOf(delivery: DeliveryTracker): DeadLetterWriter {
    const { modules, place } = this;
    return new DeadLetterWriter({
      ...place,
      delivery,
      clock: modules.clock,
      isOpen: () => this.isCurrent,
      destination: async () => (await this.currentConfig()).deadLetters,
      recordAt: (offset) => this.recordAt(offset),
      copies: modules.copiesOf(place),
      post: (topic, batch) => modules.sendDeadLetters(topic, place, batch),
      changed: () => this.changed(),
      failed: (obstacle) => this.warn('dead-letters-failed', obstacle),
    });
  }

  private async recordAt(offset: number): Promise<RecordView | undefined> {
    if (offset < readableStart(this.replica)) return undefined;
    const { reader } = this;
    const batch = reader.known(offset, false) ?? (await reader.read(offset, false));
    // The record is in the archive and has not been downloaded yet. Throw, so that its dead letter
    // is tried again later. Returning undefined would mean that the record is gone.
    if (batch === undefined && offset < this.replica.log.logStartOffset)
      throw archiveTooSlow(this.replica);
    return batch?.recordAt(offset);
  }

  private get readCommitted(): boolean {
    return this.modules.configOf(this.groupId).readCommitted ?? this.prefersCommitted;
  }

  private get end(): number {
    return this.readCommitted ? this.replica.lastStableOffset : this.replica.highWatermark;
  }

  private rules(): DeliveryRules {
    const { deliveryCountLimit, recordLocksMax, deadLetters } = this.modules.configOf(this.groupId);
    const locksMax = this.isCoordinatorFull ? UNFINISHED_MAX_WHEN_FULL : recordLocksMax;
    return {
      attemptsMax: deliveryCountLimit,
      unfinishedMax: Math.min(recordLocksMax, locksMax),
      delayedMax: this.isCoordinatorFull ? 0 : DELAYED_MAX,
      hasDeadLetters: deadLetters !== undefined || !this.knowsConfig,
    };
  }

  /** Call this after each change of the delivery state. */
  private changed(): void {
    const { delivery, modules } = this;
    if (this.term.isClosed) return this.reader.clear();
    if (delivery === undefined) return;
    if (delivery.version > delivery.storedVersion) modules.writes.add(this);
    const dueMs = delivery.deadlineMs;
    if (dueMs < (this.timer?.dueMs ?? Number.POSITIVE_INFINITY)) {
      this.timer?.timer.cancel();
      const delayMs = Math.max(Math.ceil(dueMs - modules.clock.monotonic()), TIMER_MS_MIN);
      const timer = modules.clock.setTimer(delayMs, () => {
        this.timer = undefined;
        delivery.expire(modules.clock.monotonic());
        this.changed();
      });
      this.timer = { dueMs, timer };
    }
    this.notifyReaders();
  }

  private notifyReaders(): void {
    if (this.isCurrent) this.readers.wakeSome();
    else this.readers.wakeAll();
    if (this.readers.size > 0) this.watchLog();
  }

  /**
   * Asks the replica for a callback when the high watermark advances, in order to wake the waiting
   * share fetches. The replica limits the number of such callbacks. If it is at that limit, the
   * fetches see new records only when they time out.
   */
  private watchLog(): void {
    if (this.waiter !== undefined || this.term.isClosed) return;
    const wake = (): void => {
      this.waiter = undefined;
      // Notify the readers in a microtask, because the replica calls `wake` while it is iterating
      // over its waiters.
      void Promise.resolve().then(() => this.notifyReaders());
    };
    const waiter = { after: this.replica.highWatermark, isReader: true, wake };
    if (this.replica.waiters.enter(waiter)) this.waiter = waiter;
  }

  private lost(how: Loss, firstOffset: number, count: number): void {
    const partition = showTopicPartition(this.place);
    this.modules.lost(how, count);
    this.modules.writes.add(this);
    this.modules.logger.warn(LOSS_EVENTS[how], {
      groupId: this.groupId,
      partition,
      firstOffset,
      count,
    });
  }

  private warn(event: string, reason: string): void {
    const partition = showTopicPartition(this.place);
    this.modules.logger.warn(event, { groupId: this.groupId, partition, reason });
  }
}

export function holdsNothing(tp: TopicPartition): BrokerError {
  return new BrokerError(
    'INVALID_RECORD_STATE',
    `The member holds no records of ${showTopicPartition(tp)}: it has acquired none, or another leader delivers them again.`,
  );
}

export function stillLoading(tp: TopicPartition): BrokerError {
  return new BrokerError(
    'LEADER_NOT_AVAILABLE',
    `The leader of ${showTopicPartition(tp)} is still loading the state of the group.`,
  );
}

interface LoadedState {
  readonly token: string;
  readonly stored: StoredDelivery;
  /**
   * True if this delivery state was just created, and the coordinator has not stored it yet. It
   * must be stored before the first delivery. Otherwise, if the group starts at `latest`, the next
   * leader could choose a later start offset and skip records.
   */
  readonly isNew: boolean;
  /**
   * The high watermark, read after the state was loaded. If the group's stored offset is higher, it
   * is moved back to this offset.
   */
  readonly logEnd: number;
}

interface LoadOptions {
  readonly open: () => Promise<Opened>;
  /**
   * Returns the group's config. It must include every change that was committed before the fetch
   * arrived, because a stale config could select the wrong start offset and skip records
   * permanently.
   */
  readonly currentConfig: () => Promise<GroupConfig['share']>;
  readonly nowMs: number;
}

/** Loads or initializes the delivery state when a partition leader starts serving a share group. */
async function loadDeliveryState(
  replica: Replica,
  { open, currentConfig, nowMs }: LoadOptions,
): Promise<LoadedState> {
  // `open` makes the coordinator issue a new fencing token for this partition, which invalidates
  // the previous token. Confirm leadership first, so that a deposed leader does not keep
  // invalidating the new leader's token.
  const endBefore = highWatermark(await replica.confirmLeadership());
  const { token, state, pages = [], begins } = await open();
  const logEnd = highWatermark(await replica.confirmLeadership());
  if (state !== undefined) {
    const stored = { ...decodeDelivery(state), pages: decodePages(pages) };
    return { token, stored, isNew: false, logEnd };
  }
  const defaultStart = begins === undefined ? 'latest' : 'earliest';
  const reset = begins === 'start' ? undefined : (await currentConfig()).offsetReset;
  let nextOffset =
    (reset?.kind ?? defaultStart) === 'earliest' ? await confirmedStart(replica) : endBefore;
  if (reset?.kind === 'by-duration') {
    const found = await findCommitted(replica, Math.max(0, nowMs - reset.durationMs), endBefore);
    nextOffset = found?.offset ?? endBefore;
  }
  return { token, stored: { nextOffset, unfinished: [] }, isNew: true, logEnd };
}
