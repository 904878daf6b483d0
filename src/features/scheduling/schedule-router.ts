/**
 * Validates requests about scheduled records and routes them. Scheduled records are stored in an
 * internal topic. A record's key determines its partition in that topic, so that one scheduler
 * delivers all records of a key in order. An id can therefore be in any partition.
 */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import {
  requireLevel,
  SCHEDULE_BY_KEY_LEVEL,
  SCHEDULING_LEVEL,
} from '../../metadata/metadata-feature-level.ts';
import { rejectWriteToStreams } from '../../metadata/durable-stream-topics.ts';
import { topicConfigOf } from '../../metadata/topic-configs.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Random } from '../../platform/random.ts';
import { sleep } from '../../platform/timers.ts';
import type { StateTopic } from '../../cluster/coordinator/state-topic.ts';
import { rejectWriteToInternalTopic, unknownTopic } from '../../cluster/topic-errors.ts';
import {
  NO_USAGE,
  type CancelRequest,
  type ListRequest,
  type PendingList,
  type ScheduledMessage,
  type SchedulerCall,
  type ScheduleRequest,
  type SchedulerResponse,
  type Scheduling,
} from './requests.ts';
import {
  checkIds,
  checkListLimit,
  checkSchedule,
  COUNT_MAX,
} from './validate-schedule-requests.ts';
import { BrokerError } from '../../model/errors.ts';
import { looksGenerated, schedulerOf, schedulerOfId } from '../../record/schedule-placement.ts';
import { RequestOrder, type Turn } from './request-order.ts';
import { versionAfter } from './reservations.ts';

export interface ScheduleRouterModules {
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly image: () => MetadataImage;
  readonly metadataCaughtUp: () => Promise<void>;
  readonly store: StateTopic;
  /**
   * Sends a request to the scheduler that runs on the leader of the request's partition in the
   * internal topic `store`.
   */
  readonly send: (store: Topic, call: SchedulerCall) => Promise<SchedulerResponse>;
}

interface Reservation {
  readonly version: number;
  /** The records with these ids in partitions that must give them up. */
  readonly found: readonly { id: string; bytes: number; partition: number }[];
  readonly isStoredById: boolean;
}

interface SharedReservation {
  readonly topicId: string;
  readonly requests: ScheduleRequest[];
  ids: number;
  readonly reservation: Promise<Reservation>;
}

/** How long a request with ids starts new attempts, which is enough for an election. */
const ATTEMPTS_MS_MAX = 8000;
const PAUSE_MS_MAX = 250;

const placeById = ({ id }: ScheduledMessage): number => schedulerOfId(id);
const placeByKey = ({ id, key }: ScheduledMessage): number => schedulerOf(id, key);

export class ScheduleRouter implements Scheduling {
  private readonly modules: ScheduleRouterModules;
  private readonly order = new RequestOrder();
  /** By group of requests (request-order.ts). */
  private readonly reservations = new WeakMap<object, Promise<Reservation>>();
  /** The reservation that requests can still join. */
  private nextReservation: SharedReservation | undefined;
  /** The highest version that this broker has used or met. */
  private version = 0;
  /**
   * Set while this broker creates the internal topic. Every schedule and cancel request awaits it,
   * or the topic, exactly once, so that none overtakes another on its way to `order`.
   */
  private creation: Promise<Topic> | undefined;

  constructor(modules: ScheduleRouterModules) {
    this.modules = modules;
  }

  async schedule(request: ScheduleRequest): Promise<void> {
    const { config, clock, image } = this.modules;
    rejectWriteToInternalTopic(request.topic);
    const { topicId, partitions, configs } = await this.findTopic(request.topic);
    rejectWriteToStreams(image().topicById(topicId));
    requireLevel(image(), SCHEDULING_LEVEL, 'Scheduled records work');
    const target = { partitionCount: partitions.length, config: topicConfigOf(configs, config) };
    checkSchedule(request, target, clock.now());
    if (request.messages.length === 0) return;
    const store = await this.ensureStore();
    if (image().level < SCHEDULE_BY_KEY_LEVEL) return this.scheduleById(store, topicId, request);
    const isNew = ({ id, key, hasNewId }: ScheduledMessage): boolean =>
      hasNewId === true && schedulerOfId(id) === schedulerOf(id, key);
    if (request.messages.every(isNew)) {
      if (this.order.isIdle) return this.scheduleById(store, topicId, request);
      return this.order.run(topicId, { ids: [], keys: keysOf(request) }, async (turn) => {
        await turn.begun;
        return this.scheduleById(store, topicId, request, turn);
      });
    }
    // The last message with an id replaces the earlier ones.
    const latest = new Map(request.messages.map((message) => [message.id, message]));
    const messages = request.messages
      .filter((message) => latest.get(message.id) === message)
      .map((message) => (message.hasNewId ? { ...message, hasNewId: isNew(message) } : message));
    const requestId = request.requestId || this.modules.random.bytes(8).join('.');
    const unique = { ...request, requestId, messages };
    await this.order.run(
      topicId,
      { ids: [...latest.keys()], keys: keysOf(request), placement: placementOf(unique) },
      (turn) => this.scheduleByKey(store, topicId, unique, turn),
      (turn, group) => this.scheduleInGroup(store, topicId, unique, turn, group),
    );
  }

  /**
   * Stores each record in the partition of its id's hash. That is also its key's partition if the
   * producer has generated the id. Brokers below level 13 look for an id nowhere else.
   */
  private async scheduleById(
    store: Topic,
    topicId: string,
    request: ScheduleRequest,
    turn?: Turn,
  ): Promise<void> {
    const call = { kind: 'schedule', topicId, version: 0, replaced: NO_USAGE } as const;
    const parts = divide(request.messages, placeById).map(([partition, messages]) =>
      this.sendVersioned(store, { ...call, partition, request: { ...request, messages } }),
    );
    turn?.pass();
    await allSettled(parts);
  }

  /** Repeats the attempt after a conflict with another request, and while a leader is missing. */
  private async scheduleByKey(
    store: Topic,
    topicId: string,
    request: ScheduleRequest,
    turn: Turn,
  ): Promise<void> {
    const { clock, random } = this.modules;
    const deadlineMs = clock.monotonic() + ATTEMPTS_MS_MAX;
    for (let pauseMsMax = 1; ; pauseMsMax = Math.min(4 * pauseMsMax, PAUSE_MS_MAX)) {
      try {
        // A later attempt runs alone, so that one request's conflicts cannot fail another.
        const reservation = await (pauseMsMax === 1
          ? this.reserveTogether(store, topicId, request)
          : this.reserve(store, topicId, [request]));
        return await this.replace(store, topicId, request, turn, reservation);
      } catch (error) {
        if (!isRetriable(error) || clock.monotonic() >= deadlineMs) throw error;
      }
      await sleep(clock, random.integer(0, pauseMsMax));
    }
  }

  /**
   * Makes one attempt with the reservation of the group's first request. Each request still stores
   * its own records, because their tokens identify its retries. Resolves with false if it needs
   * another attempt.
   */
  private async scheduleInGroup(
    store: Topic,
    topicId: string,
    request: ScheduleRequest,
    turn: Turn,
    group: object,
  ): Promise<boolean> {
    const { topic, requestId, messages } = request;
    const shared = this.reservations.get(group);
    const reserving = shared ?? this.reserve(store, topicId, [request]);
    this.reservations.set(group, reserving);
    try {
      let reservation = await reserving;
      if (shared !== undefined) {
        // Reserving no ids only asks whether this request was stored by id.
        const call = {
          kind: 'reserve',
          topicId,
          version: reservation.version,
          ownIds: [],
          otherRequestIds: [],
        } as const;
        const responses = await allSettled(
          divide(messages, placeById).map(([partition]) =>
            this.sendVersioned(store, {
              ...call,
              partition,
              request: { topic, requestId, ids: [] },
            }),
          ),
        );
        reservation = { ...reservation, isStoredById: responses.some((one) => one.isStoredById) };
      }
      await this.replace(store, topicId, request, turn, reservation);
      return true;
    } catch (error) {
      if (isRetriable(error)) return false;
      throw error;
    }
  }

  /**
   * A reservation takes a call to every partition, so requests that get here at the same moment
   * share one. `order` ensures that their ids differ.
   */
  private async reserveTogether(
    store: Topic,
    topicId: string,
    request: ScheduleRequest,
  ): Promise<Reservation> {
    const alone = (): Promise<Reservation> => this.reserve(store, topicId, [request]);
    if (request.allowedKeys !== undefined) return alone();
    let next = this.nextReservation;
    if (next?.topicId !== topicId || next.ids + request.messages.length > COUNT_MAX) {
      const requests: ScheduleRequest[] = [];
      const reservation = Promise.resolve().then(() => {
        this.nextReservation = undefined;
        return this.reserve(store, topicId, requests);
      });
      next = this.nextReservation = { topicId, requests, ids: 0, reservation };
    }
    next.requests.push(request);
    next.ids += request.messages.length;
    const reservation = await next.reservation;
    // The responses do not say which of the requests was stored by id.
    return reservation.isStoredById && next.requests.length > 1 ? alone() : reservation;
  }

  /** Reserves the ids in all partitions, with a new version. */
  private async reserve(
    store: Topic,
    topicId: string,
    requests: readonly ScheduleRequest[],
    place = placeByKey,
  ): Promise<Reservation> {
    const { topic, requestId, allowedKeys } = requests[0]!;
    const otherRequestIds = requests.slice(1).map((one) => one.requestId);
    const version = (this.version = versionAfter(this.version, this.modules.clock));
    const given = requests.flatMap(({ messages }) => messages.filter((one) => !one.hasNewId));
    const places = given.map(place);
    const reserved = await allSettled(
      store.partitions.map((_, partition) => {
        const [ids, ownIds]: [string[], string[]] = [[], []];
        given.forEach(({ id }, at) => (places[at] === partition ? ownIds : ids).push(id));
        const call = {
          kind: 'reserve',
          partition,
          topicId,
          version,
          ownIds,
          otherRequestIds,
        } as const;
        return this.sendVersioned(store, {
          ...call,
          request: { topic, requestId, allowedKeys, ids },
        });
      }),
    );
    const found = reserved.flatMap((response, partition) =>
      (response.found ?? []).map((one) => ({ ...one, partition })),
    );
    return { version, found, isStoredById: reserved.some(({ isStoredById }) => isStoredById) };
  }

  /**
   * Stores the records, and only then removes the older ones from other partitions. A request that
   * is rejected or interrupted therefore loses no record.
   */
  private async replace(
    store: Topic,
    topicId: string,
    request: ScheduleRequest,
    turn: Turn,
    reservation: Reservation,
  ): Promise<void> {
    await turn.begun;
    // Only the partitions of the first attempt can recognize a retry.
    const { isStoredById } = reservation;
    const { version, found } = isStoredById
      ? await this.reserve(store, topicId, [request], placeById)
      : reservation;
    // The suffix tells these batches from those of an attempt that was stored by id.
    const requestId = isStoredById ? request.requestId : `${request.requestId}/k`;
    const parts = divide(request.messages, isStoredById ? placeById : placeByKey);
    const stored = parts.map(async ([partition, messages]) => {
      const positions = new Map(found.length > 0 ? messages.map(({ id }, at) => [id, at]) : []);
      const old = found.filter(({ id }) => positions.has(id));
      const { versions = [] } = await this.sendVersioned(store, {
        kind: 'schedule',
        partition,
        topicId,
        request: { ...request, requestId, messages },
        version,
        replaced: { records: old.length, bytes: old.reduce((sum, { bytes }) => sum + bytes, 0) },
      });
      await allSettled(
        divide(old, (one) => one.partition).map(([other, some]) => {
          const records = some.map(({ id }) => ({ id, version: versions[positions.get(id)!]! }));
          return this.modules.send(store, { kind: 'remove', partition: other, topicId, records });
        }),
      );
    });
    turn.pass();
    await allSettled(stored);
  }

  private async sendVersioned(store: Topic, call: SchedulerCall): Promise<SchedulerResponse> {
    const response = await this.modules.send(store, call);
    if (response.conflict === undefined) return response;
    this.version = Math.max(this.version, response.conflict);
    throw new BrokerError(
      'REQUEST_TIMED_OUT',
      'Other requests keep scheduling these ids; try again later.',
    );
  }

  async cancel(request: CancelRequest): Promise<readonly string[]> {
    checkIds(request.requestId, request.ids);
    const { topicId } = await this.findTopic(request.topic);
    const store = await (this.creation ?? this.findStore());
    if (store === undefined) return [];
    const { image, send } = this.modules;
    const ids = [...new Set(request.ids)];
    const cancelled = new Set<string>();
    const cancelIn = async (parts: Parts<string>, requestId: string, onlyUnversioned = false) => {
      const call = { kind: 'cancel', topicId, onlyUnversioned } as const;
      const responses = await allSettled(
        parts.map(([partition, some]) =>
          send(store, { ...call, partition, request: { ...request, requestId, ids: some } }),
        ),
      );
      for (const id of responses.flatMap((response) => response.cancelled ?? [])) cancelled.add(id);
    };
    await this.order.run(topicId, { ids, keys: [] }, async () => {
      let { requestId } = request;
      const byId = divide(ids, schedulerOfId);
      if (image().level < SCHEDULE_BY_KEY_LEVEL) return cancelIn(byId, requestId);
      // A record with a generated id is the only one with that id, as long as it has no version.
      if (ids.every(looksGenerated)) {
        await cancelIn(byId, requestId, true);
        requestId &&= `${requestId}/k`;
      }
      const left = ids.filter((id) => !cancelled.has(id));
      if (left.length === 0) return;
      await cancelIn(
        store.partitions.map((_, partition) => [partition, left]),
        requestId,
      );
    });
    return ids.filter((id) => cancelled.has(id));
  }

  async list(request: ListRequest): Promise<PendingList> {
    checkListLimit(request.limit);
    const { topicId } = await this.findTopic(request.topic);
    const store = this.findStore();
    const unlisted: number[] = [];
    const responses = await Promise.all(
      (store?.partitions ?? []).map((_, partition) =>
        this.modules
          .send(store!, { kind: 'list', partition, topicId, request })
          .catch((error: unknown): SchedulerResponse => {
            const isDown =
              error instanceof BrokerError && error.errorName === 'LEADER_NOT_AVAILABLE';
            if (!isDown || !request.allowsPartial) throw error;
            unlisted.push(partition);
            return {};
          }),
      ),
    );
    const total = responses.reduce((sum, { list }) => sum + (list?.total ?? 0), 0);
    const records = responses.flatMap(({ list }) => list?.records ?? []);
    return {
      total: request.allowedKeys === undefined ? total : undefined,
      records: records.toSorted((a, b) => a.dueMs - b.dueMs).slice(0, request.limit),
      ...(unlisted.length > 0 && { unlisted }),
    };
  }

  /**
   * Looks up the topic after catching up with the metadata. If the topic was just deleted and
   * re-created, stale metadata would return the old topic, and records would be scheduled for it.
   */
  private async findTopic(name: string): Promise<Topic> {
    await this.modules.metadataCaughtUp();
    const topic = this.modules.image().topic(name);
    if (topic === undefined) throw unknownTopic(this.modules.image(), name);
    return topic;
  }

  private ensureStore(): Topic | Promise<Topic> {
    const { store } = this.modules;
    const known = this.creation ?? store.known;
    if (known !== undefined) return known;
    const ended = (): void => void (this.creation = undefined);
    this.creation = store.ensure();
    this.creation.then(ended, ended);
    return this.creation;
  }

  private findStore(): Topic | undefined {
    const { image, store } = this.modules;
    return image().level < SCHEDULING_LEVEL ? undefined : store.known;
  }
}

function keysOf({ messages }: ScheduleRequest): Uint8Array[] {
  return messages.map(({ key }) => key).filter((key) => key !== null);
}

/**
 * Undefined if the request must run alone. With `allowedKeys`, a scheduler reads the record that it
 * replaces, and concurrent writes would keep invalidating that read.
 */
function placementOf({ messages, allowedKeys }: ScheduleRequest): string | undefined {
  if (allowedKeys !== undefined || messages.some(({ hasNewId }) => hasNewId)) return undefined;
  return JSON.stringify(messages.map(({ id, key }) => [id, schedulerOf(id, key)]));
}

/** Only the client can repeat the earlier request that an out-of-order one lacks. */
function isRetriable(error: unknown): boolean {
  return error instanceof BrokerError && error.retriable && error.reason !== 'out-of-order';
}

type Parts<Item> = [partition: number, items: Item[]][];

function divide<Item>(items: readonly Item[], partitionOf: (item: Item) => number): Parts<Item> {
  const parts = new Map<number, Item[]>();
  for (const item of items) {
    const partition = partitionOf(item);
    const part = parts.get(partition);
    if (part === undefined) parts.set(partition, [item]);
    else part.push(item);
  }
  return [...parts];
}

/**
 * Like `Promise.all`, but waits for every promise to settle before it rejects. This ensures that no
 * part of a failed request is still in flight when the caller sends its next request.
 */
async function allSettled<Result>(parts: readonly Promise<Result>[]): Promise<Result[]> {
  await Promise.allSettled(parts);
  return Promise.all(parts);
}
