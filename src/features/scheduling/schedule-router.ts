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
import { partitionForKey, type StateTopic } from '../../cluster/coordinator/state-topic.ts';
import { rejectWriteToInternalTopic, unknownTopic } from '../../cluster/topic-errors.ts';
import type {
  CancelRequest,
  ListRequest,
  PendingList,
  ScheduledMessage,
  SchedulerCall,
  ScheduleRequest,
  SchedulerResponse,
  Scheduling,
} from './requests.ts';
import { checkIds, checkListLimit, checkSchedule } from './validate-schedule-requests.ts';
import { BrokerError } from '../../model/errors.ts';
import { murmur2 } from '../../record/murmur2.ts';
import { RequestOrder } from './request-order.ts';

export interface ScheduleRouterModules {
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly image: () => MetadataImage;
  readonly metadataCaughtUp: () => Promise<void>;
  readonly store: StateTopic;
  /**
   * Sends a request to the scheduler that runs on the leader of the request's partition in the
   * internal topic `store`.
   */
  readonly send: (store: Topic, call: SchedulerCall) => Promise<SchedulerResponse>;
}

export class ScheduleRouter implements Scheduling {
  private readonly modules: ScheduleRouterModules;
  private readonly order = new RequestOrder();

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
    const store = await this.modules.store.ensure();
    if (image().level < SCHEDULE_BY_KEY_LEVEL) return this.scheduleById(store, topicId, request);
    // The last message with an id replaces the earlier ones.
    const latest = new Map(request.messages.map((message) => [message.id, message]));
    const messages = request.messages.filter((message) => latest.get(message.id) === message);
    await this.order.run(topicId, [...latest.keys()], (inTurn) =>
      this.scheduleByKey(store, topicId, { ...request, messages }, inTurn),
    );
  }

  /** Until the upgrade is finalized, older brokers look for an id only in the partition of its hash. */
  private async scheduleById(
    store: Topic,
    topicId: string,
    request: ScheduleRequest,
  ): Promise<void> {
    await allSettled(
      divide(request.messages, ({ id }) => partitionOfId(store, id)).map(([partition, messages]) =>
        this.modules.send(store, {
          kind: 'schedule',
          partition,
          topicId,
          request: { ...request, messages },
        }),
      ),
    );
  }

  /**
   * Finds the records that have the request's ids, stores the new ones, and only then cancels those
   * in other partitions. A request that is rejected or interrupted therefore loses no record.
   */
  private async scheduleByKey(
    store: Topic,
    topicId: string,
    request: ScheduleRequest,
    inTurn: () => Promise<void>,
  ): Promise<void> {
    const { send } = this.modules;
    const { topic, requestId, allowedKeys } = request;
    const find = { topic, requestId, allowedKeys, ids: request.messages.map(({ id }) => id) };
    const responses = await allSettled(
      store.partitions.map((_, partition) =>
        send(store, { kind: 'find', partition, topicId, request: find }),
      ),
    );
    const found = responses.map((response) => response.found!);
    await inTurn();
    // Only the partitions of the first attempt can recognize a retry.
    if (found.some(({ isStoredById }) => isStoredById))
      return this.scheduleById(store, topicId, request);
    // The suffix tells these batches from those of an attempt that was stored by id.
    const byKey = { ...request, requestId: requestId === '' ? '' : `${requestId}/k` };
    const parts = divide(request.messages, (message) => partitionOfMessage(store, message));
    await allSettled(
      parts.map(async ([partition, messages]) => {
        await send(store, {
          kind: 'schedule',
          partition,
          topicId,
          request: { ...byKey, messages },
        });
        const stored = new Set(messages.map(({ id }) => id));
        await allSettled(
          found.map(async ({ ids, beforeOffset }, other) => {
            const replaced = { ...find, requestId: '', ids: ids.filter((id) => stored.has(id)) };
            if (other === partition || replaced.ids.length === 0) return;
            await send(store, {
              kind: 'cancel',
              partition: other,
              topicId,
              request: replaced,
              beforeOffset,
            });
          }),
        );
      }),
    );
  }

  async cancel(request: CancelRequest): Promise<readonly string[]> {
    checkIds(request.requestId, request.ids);
    const { topicId } = await this.findTopic(request.topic);
    const store = this.findStore();
    if (store === undefined) return [];
    const { image, send } = this.modules;
    const parts =
      image().level < SCHEDULE_BY_KEY_LEVEL
        ? divide(request.ids, (id) => partitionOfId(store, id))
        : store.partitions.map((_, partition) => [partition, request.ids] as const);
    const responses = await this.order.run(topicId, request.ids, async (inTurn) => {
      await inTurn();
      return allSettled(
        parts.map(([partition, ids]) =>
          send(store, { kind: 'cancel', partition, topicId, request: { ...request, ids } }),
        ),
      );
    });
    const cancelled = new Set(responses.flatMap((response) => response.cancelled ?? []));
    return [...new Set(request.ids)].filter((id) => cancelled.has(id));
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

  private findStore(): Topic | undefined {
    const { image, store } = this.modules;
    return image().level < SCHEDULING_LEVEL ? undefined : store.known;
  }
}

function partitionOfId(store: Topic, id: string): number {
  return partitionForKey(id, store.partitions.length);
}

function partitionOfMessage(store: Topic, { id, key }: ScheduledMessage): number {
  if (key === null) return partitionOfId(store, id);
  // Use other bits than the default partitioner, so that every scheduler serves every partition.
  return (murmur2(key) >>> 16) % store.partitions.length;
}

function divide<Item>(
  items: readonly Item[],
  partitionOf: (item: Item) => number,
): [partition: number, items: Item[]][] {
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
