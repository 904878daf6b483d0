/**
 * Runs the fetches for all subscriptions of a listener. Subscriptions at the same offset share one
 * fetch. It also holds what else the listener's readers share.
 */
import type { BrokerApi, FetchRequest } from '../../api/broker-api.ts';
import { sizeOf } from '../../partition/reader.ts';
import type { Clock } from '../../platform/clock.ts';
import { DeliveryQueue } from '../../platform/delivery-queue.ts';
import { KeyCache, type KeyCacheOptions } from '../key-filters/key-cache.ts';
import type { FilterModules } from '../key-filters/partition-tail.ts';
import { SharedScans } from '../key-filters/shared-scans.ts';
import { ListedOffsets } from './listed-offsets.ts';
import { ResponseMemory } from '../memory/response-memory.ts';
import { SearchQueue } from './search-queue.ts';
import { fetchInTime, fetchKey, type FetchReceiver, type FetchSource } from './shared-fetches.ts';
import { SharedTimers } from '../shared-timers.ts';
import { StartPacer } from './start-pacer.ts';
import { PushFrames } from '../ws/push-frames.ts';

/** What a session needs to read for its subscriptions. */
export type Fetcher = Pick<
  FanOut,
  'fetch' | 'frames' | 'filters' | 'timers' | 'starts' | 'searches' | 'memory'
>;

export class FanOut {
  readonly frames = new PushFrames();
  readonly filters: FilterModules;
  readonly timers: SharedTimers;
  readonly starts: StartPacer;
  readonly searches: SearchQueue;
  readonly memory: ResponseMemory;
  private readonly broker: Pick<BrokerApi, 'fetch'>;
  private readonly clock: Clock;
  private readonly inFlight = new Map<string, FetchReceiver[]>();
  /**
   * Caches the most recently requested fetch. Consecutive subscribers usually request the same one,
   * so this avoids building its key for each of them.
   */
  private latest: { request: FetchRequest; receivers: FetchReceiver[] } | undefined;
  private readonly deliveries: DeliveryQueue;

  constructor(
    broker: Pick<BrokerApi, 'fetch' | 'describeTopics'>,
    clock: Clock,
    keyCache: KeyCacheOptions = {},
    memory = new ResponseMemory(clock),
  ) {
    this.memory = memory;
    this.broker = broker;
    this.clock = clock;
    this.deliveries = new DeliveryQueue(clock);
    this.timers = new SharedTimers(clock, this.deliveries);
    this.starts = new StartPacer(clock, this.deliveries);
    this.searches = new SearchQueue(clock, this.deliveries);
    const cache = new KeyCache(broker, clock, keyCache);
    this.filters = {
      source: this,
      clock,
      deliveries: this.deliveries,
      cache,
      scans: new SharedScans(this.searches),
      tails: new Map(),
      listed: new ListedOffsets(),
    };
  }

  /**
   * Fetches records for `receiver`, or joins an identical fetch that is already in flight. A
   * subscription that wants only some keys passes its `FilteredReader`, which decides what to fetch.
   * Permissions are checked in subscription-reads.ts, not here.
   */
  fetch(request: FetchRequest, receiver: FetchReceiver, filtered?: FetchSource): void {
    if (filtered) return filtered.fetch(request, receiver);
    if (this.latest === undefined || !isSameFetch(this.latest.request, request)) {
      const key = fetchKey(request);
      this.latest = {
        request,
        receivers: this.inFlight.get(key) ?? this.start(key, request, receiver),
      };
    }
    this.latest.receivers.push(receiver);
  }

  private start(key: string, request: FetchRequest, first: FetchReceiver): FetchReceiver[] {
    const receivers: FetchReceiver[] = [];
    this.inFlight.set(key, receivers);
    const endRead = request.waitMsMax === 0 ? this.filters.listed.startRead(request) : undefined;
    const isSearch = request.waitMsMax === 0 && first.decodesBatches;
    const deliverSearch = isSearch ? this.searches.track(request) : undefined;
    let listedOffset: number | undefined;
    const complete = (deliver: (receiver: FetchReceiver) => void, bytes: number): void => {
      listedOffset = endRead?.();
      this.inFlight.delete(key);
      if (this.latest?.receivers === receivers) this.latest = undefined;
      deliverSearch?.(
        receivers.filter((one) => one.decodesBatches),
        deliver,
        bytes,
      );
      const rest = isSearch ? receivers.filter((one) => !one.decodesBatches) : receivers;
      // If only one subscriber is waiting for this fetch, deliver the result immediately. The queue
      // exists to keep many deliveries from blocking the event loop. One delivery costs less than
      // the fetch did, so queuing it would only slow down that subscriber.
      if (rest.length === 1 && !rest[0]!.decodesBatches) return deliver(rest[0]!);
      this.deliveries.add(`${request.partition} ${request.topic}`, rest, deliver, bytes);
    };
    fetchInTime(this.broker, this.clock, request).then(
      (result) =>
        complete((receiver) => receiver.fetched(result, listedOffset), sizeOf(result.batches)),
      (error: unknown) => complete((receiver) => receiver.failed(error), 0),
    );
    return receivers;
  }
}

/** True if two requests can share one fetch. It compares the same fields that `fetchKey` uses. */
function isSameFetch(a: FetchRequest, b: FetchRequest): boolean {
  return (
    a.offset === b.offset &&
    a.partition === b.partition &&
    a.topicId === b.topicId &&
    a.topic === b.topic &&
    a.lastFetchedEpoch === b.lastFetchedEpoch &&
    a.bytesMax === b.bytesMax &&
    a.waitMsMax === b.waitMsMax &&
    a.readUncommitted === b.readUncommitted &&
    a.takesMarkers === b.takesMarkers &&
    a.omitsRecords === b.omitsRecords
  );
}
