/**
 * Validates requests about scheduled records and routes them. Scheduled records are stored in an
 * internal topic, and a record's id determines its partition in that topic.
 */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { requireLevel, SCHEDULING_LEVEL } from '../../metadata/metadata-feature-level.ts';
import { rejectWriteToStreams } from '../../metadata/durable-stream-topics.ts';
import { topicConfigOf } from '../../metadata/topic-configs.ts';
import type { Clock } from '../../platform/clock.ts';
import { partitionForKey, type StateTopic } from '../../cluster/coordinator/state-topic.ts';
import { rejectWriteToInternalTopic, unknownTopic } from '../../cluster/topic-errors.ts';
import type {
  CancelRequest,
  ListRequest,
  PendingList,
  SchedulerCall,
  ScheduleRequest,
  SchedulerResponse,
  Scheduling,
} from './requests.ts';
import { checkIds, checkListLimit, checkSchedule } from './validate-schedule-requests.ts';
import { BrokerError } from '../../model/errors.ts';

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

  constructor(modules: ScheduleRouterModules) {
    this.modules = modules;
  }

  async schedule(request: ScheduleRequest): Promise<void> {
    const { config, clock, image, send } = this.modules;
    rejectWriteToInternalTopic(request.topic);
    const { topicId, partitions, configs } = await this.findTopic(request.topic);
    rejectWriteToStreams(image().topicById(topicId));
    requireLevel(image(), SCHEDULING_LEVEL, 'Scheduled records work');
    const target = { partitionCount: partitions.length, config: topicConfigOf(configs, config) };
    checkSchedule(request, target, clock.now());
    if (request.messages.length === 0) return;
    const store = await this.modules.store.ensure();
    await allSettled(
      divide(store, request.messages, ({ id }) => id).map(([partition, messages]) =>
        send(store, { kind: 'schedule', partition, topicId, request: { ...request, messages } }),
      ),
    );
  }

  async cancel(request: CancelRequest): Promise<readonly string[]> {
    checkIds(request.requestId, request.ids);
    const { topicId } = await this.findTopic(request.topic);
    const store = this.findStore();
    if (store === undefined) return [];
    const { send } = this.modules;
    const responses = await allSettled(
      divide(store, request.ids, (id) => id).map(([partition, ids]) =>
        send(store, { kind: 'cancel', partition, topicId, request: { ...request, ids } }),
      ),
    );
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

function divide<Item>(
  store: Topic,
  items: readonly Item[],
  idOf: (item: Item) => string,
): [partition: number, items: Item[]][] {
  const parts = new Map<number, Item[]>();
  for (const item of items) {
    const partition = partitionForKey(idOf(item), store.partitions.length);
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
