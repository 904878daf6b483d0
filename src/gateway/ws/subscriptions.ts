/**
 * Schedules the reads of one client's subscriptions. Subscriptions that are behind the log end take
 * turns, one read at a time.
 *
 * These reads pause when about `pushBytesMax` bytes are waiting to be sent. That is far below the
 * limit at which the session stops accepting requests, so busy subscriptions do not block the
 * client's other requests.
 */
import type { Access } from '../../broker/access-control/authorizer-types.ts';
import type { BrokerApi, FetchResult } from '../../api/broker-api.ts';
import {
  subscribeRequestFromWire,
  subscribeResponseToWire,
} from '../../api/wire/partition-subscription-codec.ts';
import type { Continuity } from '../../model/offset-gaps.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Offset } from '../../model/ids.ts';
import type { Clock } from '../../platform/clock.ts';
import { encodeResponse, type ClientFrame } from '../../protocol/client-frame.ts';
import type { ConnectionGuard } from '../../platform/connection-guard.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import type { Allowance, SessionLimits } from './limits.ts';
import type { ResponseChunks } from './execute-request.ts';
import { ConnectionReaders } from '../key-filters/connection-readers.ts';
import type { Reservation, ResponseMemory } from '../memory/response-memory.ts';
import { IdleNotices, type NotifiedSession } from './idle-notices.ts';
import { ReadPosition } from '../reading/read-position.ts';
import type { Fetcher } from '../reading/fan-out.ts';
import { SubscriptionReads } from '../reading/subscription-reads.ts';
import { READ_BYTES_MAX, Subscription, type SubscriptionOutput } from './subscription.ts';

export interface SubscriptionModules {
  readonly broker: BrokerApi;
  readonly access: Access;
  readonly clock: Clock;
  readonly limits: SessionLimits;
  /**
   * `fanOut` lets subscriptions at the same offset share one fetch, and `allowance` limits the
   * total number of subscriptions. All sessions of a gateway share both.
   */
  readonly fanOut: Fetcher;
  readonly allowance: Allowance;
}

/** What the subscriptions need from their session. */
export interface SubscriptionSession extends NotifiedSession {
  readonly quotaBytesPerSecond: number;
  /**
   * Whether the connection's send buffer has space for `bytes` more, in addition to the data that
   * is already queued.
   */
  hasBufferSpace(bytes: number): boolean;
  /** Like `hasBufferSpace`, but false while the client waits for its quota. */
  hasCapacityWith(bytes: number): boolean;
  /**
   * Signals that a subscription has records to push but the send buffer is full. Either `resume` is
   * called when there is space, or the client is disconnected as a slow reader.
   */
  awaitCapacity(): void;
  push(frame: ResponseChunks, batches: readonly Uint8Array[]): void;
  stalled(id: number, cause: unknown, stalledMs: number): void;
  ended(id: number, cause: unknown, nextOffset: Offset): void;
}

/**
 * How many ended subscriptions are remembered, so that late client messages for them are not
 * treated as errors.
 */
const ENDED_IDS_MAX = 1024;
/** How many searches a connection has in the `SearchQueue` or in progress. */
const SEARCHES_MAX = 2;

export class Subscriptions implements SubscriptionOutput {
  readonly filtered: ConnectionReaders;
  private readonly modules: SubscriptionModules;
  private readonly session: SubscriptionSession;
  private readonly active = new Map<number, Subscription>();
  /** The ids of subscriptions that ended because of an error, newest last. */
  private readonly endedIds = new Set<number>();
  /** The subscriptions that wait to read, in round-robin order, and whether that is a search. */
  private readonly waiting = new Map<Subscription, boolean>();
  /** Those in `waiting` whose subscribe request has no response yet. */
  private readonly starting = new Set<Subscription>();
  /**
   * Searches wait here, and then in the `SearchQueue`. They join `waiting` only after that, so that
   * they do not hold up the connection's other subscriptions. Most connections never have any.
   */
  private searches: { readonly queued: Set<Subscription>; running: number } | undefined;
  /** The send buffer space that is reserved for the results of the log reads in flight. */
  private reservedBytes = 0;
  /** Set while the next read waits for the broker's memory for responses. */
  private stopWaiting: (() => void) | undefined;
  private notices: IdleNotices | undefined;

  constructor(modules: SubscriptionModules, session: SubscriptionSession) {
    this.modules = modules;
    this.session = session;
    this.filtered = new ConnectionReaders(modules.fanOut, modules.access);
  }

  has(id: number): boolean {
    return this.active.has(id);
  }

  /**
   * Creates a subscription and returns the encoded response. On failure, the promise rejects with a
   * BrokerError and no subscription is created.
   */
  async subscribe(
    id: number,
    wire: flotilla.v1.SubscribeRequest.$Properties,
  ): Promise<ResponseChunks> {
    const wanted = subscribeRequestFromWire(wire);
    const { partition, keyPrefix, isExactKey = false, keepAliveMs } = wanted;
    const { allowance, broker, clock, fanOut, limits } = this.modules;
    if (this.active.size >= limits.subscriptionsMax) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `This connection has ${this.active.size} subscriptions; the maximum is reached, so end some first.`,
      );
    }
    if (!allowance.take()) throw new BrokerError('THROTTLING_QUOTA_EXCEEDED', allowance.refusal);
    const reads = new SubscriptionReads(fanOut, this.filtered, {
      tp: partition,
      filter: keyPrefix && { bytes: keyPrefix, isExact: isExactKey },
      mayCommit: keyPrefix === undefined && keepAliveMs === undefined,
    });
    const position = new ReadPosition(partition, broker, reads, wanted.readUncommitted);
    const subscription = new Subscription(id, wanted, position, { clock, output: this });
    this.active.set(id, subscription);
    this.endedIds.delete(id);
    this.starting.add(subscription);
    this.wantTurn(subscription);
    try {
      const start = await subscription.started;
      if (keepAliveMs !== undefined && this.active.get(id) === subscription) {
        this.notices ??= new IdleNotices(broker, fanOut.timers, this.session);
        this.notices.add(id, partition.topic, keepAliveMs);
      }
      return encodeResponse(id, { subscribe: subscribeResponseToWire(start) });
    } catch (error) {
      subscription.end();
      this.forget(subscription);
      throw error;
    }
  }

  /**
   * Starts pushing records to the subscriber. Call this after the subscribe response has been sent.
   */
  run(id: number): void {
    this.active.get(id)?.run();
  }

  /**
   * Adds flow-control credit to a subscription. On failure it throws a BrokerError, which also ends
   * the subscription if it exists.
   */
  addCredit({ addCredit }: ClientFrame): void {
    const { subscription: id, bytes, records } = addCredit!;
    const subscription = this.find(id ?? 0);
    if (subscription === undefined) return;
    try {
      subscription.addCredit({ bytes: bytes ?? 0, records: records ?? 0 });
    } catch (error) {
      subscription.end();
      this.ended(subscription, error);
      throw error;
    }
  }

  /** Ends a subscription, which then pushes no more records. Throws a BrokerError on failure. */
  unsubscribe({ unsubscribe }: ClientFrame): void {
    const subscription = this.find(unsubscribe!.subscription ?? 0);
    if (subscription === undefined) return;
    subscription.end();
    this.forget(subscription);
  }

  /** Called when the connection's send buffer may have space again. */
  resume(): void {
    if (this.waiting.size > 0) this.takeTurns();
  }

  stop(): void {
    this.stopWaiting?.();
    this.searches?.queued.clear();
    for (const subscription of this.active.values()) {
      subscription.end();
      this.forget(subscription);
    }
  }

  get guard(): ConnectionGuard {
    return this.session.guard;
  }

  get memory(): ResponseMemory {
    return this.modules.fanOut.memory;
  }

  get pushBytes(): number {
    return this.session.quotaBytesPerSecond;
  }

  get isFree(): boolean {
    return this.waiting.size === 0 && this.session.hasCapacityWith(this.reservedBytes);
  }

  get isBacklogged(): boolean {
    return this.waiting.size > 0 || !this.hasRoom;
  }

  get hasRoom(): boolean {
    return this.session.hasCapacityWith(0);
  }

  push(
    { id }: Subscription,
    result: FetchResult,
    continuity: Continuity,
    batches: readonly Uint8Array[],
  ): void {
    const frame = this.modules.fanOut.frames.encode(id, result, continuity, batches);
    this.session.push(frame, batches);
  }

  wantTurn(subscription: Subscription): void {
    if (!subscription.position.isSearching) return this.enqueue(subscription, false);
    this.searches ??= { queued: new Set(), running: 0 };
    this.searches.queued.add(subscription);
    this.startSearches();
  }

  stalled({ id }: Subscription, cause: unknown, stalledMs: number): void {
    this.session.stalled(id, cause, stalledMs);
  }

  ended(subscription: Subscription, cause: unknown): void {
    this.forget(subscription);
    this.endedIds.add(subscription.id);
    if (this.endedIds.size > ENDED_IDS_MAX) {
      const [oldest] = this.endedIds;
      this.endedIds.delete(oldest!);
    }
    this.session.ended(subscription.id, cause, subscription.nextOffset);
  }

  /**
   * Looks up an active subscription, and throws if the id is unknown. If the subscription recently
   * ended with an error, this returns undefined rather than throwing, because the client might not
   * have received that error yet.
   */
  private find(id: number): Subscription | undefined {
    const subscription = this.active.get(id);
    if (subscription === undefined && !this.endedIds.has(id)) {
      throw new BrokerError(
        'INVALID_REQUEST',
        `There is no subscription ${id} on this connection.`,
      );
    }
    return subscription;
  }

  private forget(subscription: Subscription): void {
    if (this.active.get(subscription.id) !== subscription) return;
    this.active.delete(subscription.id);
    this.searches?.queued.delete(subscription);
    const isSearch = this.waiting.get(subscription);
    this.waiting.delete(subscription);
    this.starting.delete(subscription);
    this.notices?.delete(subscription.id, subscription.topic);
    this.modules.allowance.giveBack();
    if (isSearch) this.endSearch();
  }

  private startSearches(): void {
    const searches = this.searches!;
    for (const next of searches.queued) {
      if (searches.running === SEARCHES_MAX) return;
      searches.queued.delete(next);
      searches.running += 1;
      const read = (): void => {
        if (this.active.get(next.id) === next) this.enqueue(next, true);
        else this.endSearch();
      };
      this.modules.fanOut.searches.add(next.position.tp, this.guard.wrap(read));
    }
  }

  private endSearch(): void {
    this.searches!.running -= 1;
    this.startSearches();
  }

  private enqueue(subscription: Subscription, isSearch: boolean): void {
    this.waiting.set(subscription, isSearch);
    this.takeTurns();
  }

  /** `admitted` is the reservation for which the connection has waited. */
  private takeTurns(admitted?: Reservation): void {
    while (this.session.hasBufferSpace(this.reservedBytes)) {
      // A quota or a lack of memory delays only the records. A delayed response would make the
      // request time out.
      const mayPush = !this.stopWaiting && this.session.hasCapacityWith(0);
      const [next] = mayPush ? this.waiting.keys() : this.starting;
      if (next === undefined) break;
      const isStarting = this.starting.has(next);
      const { isFiltered } = next.position;
      let reservation: Reservation | undefined;
      // A search usually finds little, and takes too long to hold memory that others wait for.
      if (!isStarting && (!isFiltered || next.wasRefused)) {
        reservation = admitted ?? this.reserve();
        admitted = undefined;
        if (reservation === undefined) continue;
      }
      const isSearch = this.waiting.get(next)!;
      this.waiting.delete(next);
      this.starting.delete(next);
      this.reservedBytes += READ_BYTES_MAX;
      if (isStarting || (!isSearch && isFiltered)) this.givePacedTurn(next, reservation);
      else this.giveTurn(next, isSearch, reservation);
    }
    admitted?.close();
    if (this.waiting.size > 0 && !this.session.hasCapacityWith(0)) this.session.awaitCapacity();
  }

  /** Returns undefined if the connection has to wait. It then takes turns again when it may. */
  private reserve(): Reservation | undefined {
    const reservation = this.memory.tryReserve();
    if (reservation !== undefined) return reservation;
    this.stopWaiting = this.memory.wait(
      this.guard.wrap((admitted: Reservation) => {
        this.stopWaiting = undefined;
        this.takeTurns(admitted);
      }),
    );
    return undefined;
  }

  private givePacedTurn(subscription: Subscription, reservation: Reservation | undefined): void {
    const { starts, searches } = this.modules.fanOut;
    const { isFiltered, tp } = subscription.position;
    const read = this.guard.wrap(() => this.giveTurn(subscription, false, reservation));
    const step = isFiltered ? () => searches.addUrgent(tp, read) : read;
    if (starts.admit()) step();
    else starts.wait(step);
  }

  private giveTurn(
    subscription: Subscription,
    isSearch: boolean,
    reservation: Reservation | undefined,
  ): void {
    const { clock } = this.modules;
    const turn = { isOver: false, reservation };
    const end = (): void => {
      if (turn.isOver) return;
      turn.isOver = true;
      this.reservedBytes -= READ_BYTES_MAX;
      this.takeTurns();
      if (isSearch) this.endSearch();
    };
    const timer = clock.setTimer(subscription.turnMs, end);
    const finish = (): void => {
      timer.cancel();
      reservation?.close();
      end();
    };
    subscription.turn(turn).then(finish).catch(this.guard.fail);
  }
}
