/**
 * Scheduled records are stored in an internal topic. This file runs one scheduler for each
 * partition of that topic that this broker leads. Nothing runs until the topic exists.
 */
import { SCHEDULE_REPLICATION_FACTOR } from '../../metadata/internal-topic-growth.ts';
import { SCHEDULING_LEVEL } from '../../metadata/metadata-feature-level.ts';
import { BrokerError } from '../../model/errors.ts';
import {
  partitionKey,
  SCHEDULE_TOPIC,
  showTopicPartition,
  type PartitionId,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import { STATE_COSTS } from '../../model/state-costs.ts';
import { startAtZero } from '../../platform/metrics.ts';
import { SCHEDULER_COUNT } from '../../record/schedule-placement.ts';
import { StateTopic } from '../../cluster/coordinator/state-topic.ts';
import type { LimitMonitor } from '../../cluster/limit-monitor.ts';
import { appendOnce } from './append-once.ts';
import type { Fence } from './due-record-delivery.ts';
import type {
  Overdue,
  SchedulerCall,
  SchedulerHost,
  SchedulerResponse,
  Usage,
} from './requests.ts';
import { ScheduleRouter } from './schedule-router.ts';
import { schedulerCall } from './scheduler-call.ts';
import { Scheduler, type SchedulerModules } from './scheduler.ts';
import type { BrokerQuery } from '../../cluster/broker-query.ts';
import type { ClusterContext } from '../../cluster/context.ts';

const STORE = {
  name: SCHEDULE_TOPIC,
  partitionCount: SCHEDULER_COUNT,
  replicationFactor: SCHEDULE_REPLICATION_FACTOR,
  segmentBytes: 16 * 1024 * 1024,
  configs: {
    'cleanup.policy': 'compact',
    // Keep recent records uncompacted, because a new leader needs their request ids to recognize
    // retries.
    'min.compaction.lag.ms': '300000',
    // Remove tombstones after 10 minutes, because a new leader has to read all of them.
    'delete.retention.ms': '600000',
    'segment.ms': '3600000',
  },
};

/** From this many records on, a broker asks for the other partitions' counts instead of guessing. */
const COUNTED_RECORDS_MIN = 1000;
const COUNT_INTERVAL_MS = 5000;

export class Schedulers implements SchedulerHost {
  readonly schedule: SchedulerHost['schedule'] = (request) => this.router.schedule(request);
  readonly cancel: SchedulerHost['cancel'] = (request) => this.router.cancel(request);
  readonly list: SchedulerHost['list'] = (request) => this.router.list(request);
  private readonly cluster: ClusterContext;
  private readonly shared: SchedulerModules;
  private readonly router: ScheduleRouter;
  private readonly running = new Map<number, Scheduler>();
  /** The number of records that each partition has last reported. */
  private readonly counts = new Map<number, number>();
  private countAtMs = 0;
  private stopListening: (() => void) | undefined;
  private isStopped = false;

  constructor(cluster: ClusterContext) {
    const { brokersExpected } = cluster;
    this.cluster = cluster;
    const outcomes = cluster.meter.counter(
      'flotilla_scheduled_records_total',
      'Scheduled records that this broker has handled, by outcome: delivered, dropped, postponed or unverified.',
      ['outcome'],
    );
    startAtZero(outcomes, 'outcome', ['delivered', 'dropped', 'postponed', 'unverified']);
    this.shared = {
      ...cluster,
      usageElsewhere: (partition, topicId) => this.usageElsewhere(partition, topicId),
      fenceElsewhere: (partition, call) => this.fenceElsewhere(partition, call),
      image: () => cluster.metadata.image,
      count: (outcome, records) => outcomes.add(records, { outcome }),
      append: (request) => this.callLeader(request, appendOnce, request),
    };
    this.router = new ScheduleRouter({
      ...this.shared,
      store: new StateTopic({ ...STORE, brokersExpected }, cluster),
      send: ({ name, topicId }, call) =>
        this.callLeader({ topic: name, topicId, partition: call.partition }, schedulerCall, call),
    });
    this.registerGauges();
    cluster.stateMemory.track('scheduled-records', () => this.memoryBytes());
  }

  async handle(call: SchedulerCall): Promise<SchedulerResponse> {
    this.update();
    const scheduler = this.running.get(call.partition);
    if (scheduler === undefined) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
    return scheduler.handle(call);
  }

  mostOverdue(): Overdue | undefined {
    return [...this.running.values()]
      .flatMap(({ log, mostOverdue }) => (log.isActive && mostOverdue) || [])
      .toSorted((a, b) => b.ms - a.ms)[0];
  }

  metadataChanged(): void {
    this.update();
    for (const scheduler of this.running.values()) scheduler.metadataChanged();
  }

  stop(): void {
    this.isStopped = true;
    this.stopListening?.();
    for (const scheduler of this.running.values()) scheduler.stop();
    this.running.clear();
  }

  private update(): void {
    const { host, metadata } = this.cluster;
    const store = metadata.image.topic(SCHEDULE_TOPIC);
    if (store === undefined || metadata.image.level < SCHEDULING_LEVEL || this.isStopped) return;
    const { topicId } = store;
    this.stopListening ??= host.leadership.onChange((row) => {
      if (row.id.topicId === topicId) this.update();
    });
    for (const partition of store.partitions.keys()) {
      const replica = host.replica(partitionKey({ topicId, partition }));
      const known = this.running.get(partition);
      if (known?.log.isActive === true && known.log.replica === replica) continue;
      known?.stop();
      if (replica?.isLeader !== true) this.running.delete(partition);
      else this.running.set(partition, new Scheduler(replica, this.shared));
    }
  }

  private async callLeader<Requested, Own>(
    place: TopicPartition & PartitionId,
    query: BrokerQuery<Requested, Own>,
    requested: Requested,
  ): Promise<Own> {
    const { lookup, askBroker } = this.cluster;
    const waitMs = this.shared.config.raftElectionTimeoutMaxMs;
    const leader =
      lookup.known(place) ?? (await lookup.find(place, waitMs, showTopicPartition(place)));
    return askBroker(leader, query, requested);
  }

  /** A partition that does not respond counts as empty, so that an election rejects no record. */
  private async usageElsewhere(own: number, topicId: string): Promise<Usage> {
    const store = this.cluster.metadata.image.topic(SCHEDULE_TOPIC)!;
    const total = { records: 0, bytes: 0 };
    await Promise.allSettled(
      store.partitions.map(async (_, partition) => {
        if (partition === own) return;
        const place = { topic: store.name, topicId: store.topicId, partition };
        const call = { kind: 'usage', partition, topicId } as const;
        const { records, bytes } = (await this.callLeader(place, schedulerCall, call)).usage!;
        this.counts.set(partition, records);
        total.records += records;
        total.bytes += bytes;
      }),
    );
    return total;
  }

  private async fenceElsewhere(own: number, fence: Fence): Promise<number[]> {
    const { name, topicId, partitions } = this.cluster.metadata.image.topic(SCHEDULE_TOPIC)!;
    const responses = await Promise.all(
      [...partitions.keys()]
        .filter((partition) => partition !== own)
        .map((partition) =>
          this.callLeader({ topic: name, topicId, partition }, schedulerCall, {
            kind: 'fence',
            partition,
            ...fence,
          }),
        ),
    );
    return fence.ids.map((_, at) => Math.max(...responses.map(({ versions }) => versions![at]!)));
  }

  watchLimit(limits: LimitMonitor): void {
    limits.watch('scheduled-records', this.shared.config.scheduledRecordsMax, () =>
      this.estimateCounts().reduce((sum, count) => sum + count, 0),
    );
  }

  /** Only a leader has an index, but a follower needs room for it when it takes over. */
  private memoryBytes(): number {
    const { metadata, self } = this.cluster;
    const partitions = metadata.image.topic(SCHEDULE_TOPIC)?.partitions ?? [];
    const held = this.estimateCounts().filter((_, partition) =>
      partitions[partition]?.some(({ nodeId }) => nodeId === self),
    );
    return held.reduce((sum, count) => sum + count, 0) * STATE_COSTS.scheduledRecord;
  }

  /**
   * The number of records in each partition. One that another broker leads counts like the average
   * one here, until it has reported its number. One key may fill a single partition.
   */
  private estimateCounts(): number[] {
    const { running, counts } = this;
    if (running.size === 0) return [];
    const led = [...running.values()].reduce((sum, { pending }) => sum + pending, 0);
    const nowMs = this.cluster.clock.monotonic();
    if (led < COUNTED_RECORDS_MIN) counts.clear();
    else if (running.size < SCHEDULER_COUNT && nowMs >= this.countAtMs) {
      this.countAtMs = nowMs + COUNT_INTERVAL_MS;
      void this.usageElsewhere(running.keys().next().value!, '');
    }
    const average = Math.ceil(led / running.size);
    return Array.from(
      { length: SCHEDULER_COUNT },
      (_, partition) => running.get(partition)?.pending ?? counts.get(partition) ?? average,
    );
  }

  private registerGauges(): void {
    const { meter } = this.cluster;
    const active = (): Scheduler[] => [...this.running.values()].filter(({ log }) => log.isActive);
    meter.gauge(
      'flotilla_scheduled_records_pending',
      'Scheduled records that are not due yet or await delivery, in the partitions that this broker leads.',
      [],
      () => [{ labels: {}, value: active().reduce((sum, { pending }) => sum + pending, 0) }],
    );
    meter.gauge(
      'flotilla_scheduled_records_overdue_seconds',
      'How long the earliest pending scheduled record has been overdue.',
      [],
      () => [{ labels: {}, value: (this.mostOverdue()?.ms ?? 0) / 1000 }],
    );
  }
}
