/**
 * A test harness for share groups on simulated brokers. The test drives each group member one
 * request at a time.
 */
import { changeGroupConfigs } from '../../src/broker/admin-operations/group-configs.ts';
import type { TopicPartition } from '../../src/model/topic-partition.ts';
import { iterateRecords } from '../../src/record/iterate-records.ts';
import type {
  Acknowledgement,
  AcknowledgeType,
  FetchRequest,
  HeartbeatRequest,
  HeartbeatResponse,
  PartitionProgress,
} from '../../src/api/share/requests.ts';
import { batchOf } from './sim-broker.ts';
import { A, onStage, type Stage, type StageOptions } from './transaction-stage.ts';

export const QUEUE = 'jobs';
export const LETTERS = { topic: 'dlq.jobs', partition: 0 };

export interface Job extends TopicPartition {
  readonly offset: number;
  readonly attempt: number;
  readonly value: string;
}

const decoder = new TextDecoder();

/**
 * Runs `script` on a simulated cluster that is set up as in transaction-stage.ts. Broker 2 leads
 * orders/0 (`A`). Broker 3 leads orders/1 (`B`) and is the coordinator.
 */
export function onShareStage(
  options: StageOptions,
  script: (queue: ShareStage, stage: Stage) => Promise<void>,
): Promise<void> {
  const settings = {
    'group.share.min.record.lock.duration.ms': 100,
    'group.share.min.partition.max.record.locks': 1,
    ...options.settings,
  };
  return onStage({ ...options, settings }, (stage) => script(new ShareStage(stage), stage));
}

export class ShareStage {
  private readonly stage: Stage;

  constructor(stage: Stage) {
    this.stage = stage;
  }

  /** Produces the values in one batch. */
  async add(values: readonly string[], tp: TopicPartition = A): Promise<void> {
    const { stage } = this;
    await stage.insist(() =>
      stage.broker.produce({ ...tp, acks: -1, timeoutMs: 5000, records: batchOf(...values) }),
    );
  }

  async join(
    memberId: string,
    gateway = 1,
    wishes: Partial<HeartbeatRequest> = {},
  ): Promise<Member> {
    const member = new Member(this.stage, memberId, gateway);
    const join = { memberEpoch: 0, topics: [A.topic], fromBeginning: true, ...wishes };
    await this.stage.insist(() => member.heartbeat(join));
    return member;
  }

  async configure(changes: Readonly<Record<string, string | null>>): Promise<void> {
    await this.stage.broker.ask(changeGroupConfigs, { groupId: QUEUE, changes });
    await this.stage.pause(200);
  }

  async useDeadLetters(configs: Readonly<Record<string, string>> = {}): Promise<void> {
    const enabled = { 'errors.deadletterqueue.group.enable': 'true', ...configs };
    await this.stage.broker.createTopic({
      name: LETTERS.topic,
      partitionCount: 1,
      configs: enabled,
    });
    await this.configure({
      'errors.deadletterqueue.topic.name': LETTERS.topic,
      'errors.deadletterqueue.copy.record.enable': 'true',
    });
  }

  /**
   * Reads the dead-letter topic, and returns one object per record with the record's value and
   * headers. The `__dlq.errors.` prefix is stripped from the header names.
   */
  async letters(): Promise<Record<string, string>[]> {
    const wanted = { ...LETTERS, offset: 0, bytesMin: 0, bytesMax: 1 << 24, waitMsMax: 0 };
    const { batches } = await this.stage.broker.fetch(wanted);
    return batches
      .flatMap((batch) => [...iterateRecords(batch)])
      .map(({ value, headers }) => ({
        value: decoder.decode(value ?? undefined),
        ...Object.fromEntries(
          headers
            .filter((one) => one.key !== '__dlq.source.timestamp')
            .map((one) => [
              one.key.replace('__dlq.errors.', ''),
              decoder.decode(one.value ?? undefined),
            ]),
        ),
      }));
  }

  async progress(tp: TopicPartition = A): Promise<PartitionProgress | undefined> {
    const { stage } = this;
    const ask = () => stage.broker.share({ kind: 'offsets', groupId: QUEUE, withRecords: true });
    const { partitions } = await stage.insist(ask);
    return partitions.find(
      ({ topic, partition }) => topic === tp.topic && partition === tp.partition,
    );
  }
}

export class Member {
  readonly identity: { readonly groupId: string; readonly memberId: string };
  /** The latest heartbeat response. */
  heard: HeartbeatResponse | undefined;
  connection = new AbortController();
  private readonly stage: Stage;
  private readonly gateway: number;

  constructor(stage: Stage, memberId: string, gateway: number) {
    this.stage = stage;
    this.identity = { groupId: QUEUE, memberId };
    this.gateway = gateway;
  }

  get broker(): Stage['broker'] {
    return this.stage.cluster.broker(this.gateway);
  }

  async heartbeat(fields: Partial<HeartbeatRequest> = {}): Promise<HeartbeatResponse> {
    const memberEpoch = this.heard?.memberEpoch ?? 0;
    const usual = {
      kind: 'heartbeat',
      clientId: 'test',
      clientHost: '/host',
      memberEpoch,
    } as const;
    this.heard = await this.broker.share({ ...this.identity, ...usual, ...fields });
    return this.heard;
  }

  /** Fetches by partition like a Kafka client if `partitions` is given, and otherwise by topic. */
  async fetch(recordsMax = 10, fields: Partial<FetchRequest> = {}): Promise<Job[]> {
    const { broker } = this;
    const usual = fields.partitions ? {} : { topics: [A.topic] };
    const request = { ...this.identity, recordsMax, bytesMax: 1 << 20, waitMsMax: 500, ...usual };
    const { partitions } = await (fields.partitions ? broker.own : broker).share(
      { kind: 'fetch', ...request, ...fields },
      this.connection,
    );
    return partitions.flatMap(({ topic, partition, batches, acquired }) =>
      batches
        .flatMap((batch) => [...iterateRecords(batch)])
        .flatMap(({ offset, value }) => {
          const range = acquired.find(
            (one) => one.firstOffset <= offset && offset <= one.lastOffset,
          );
          const text = decoder.decode(value ?? undefined);
          if (range === undefined) return [];
          const job = { topic, partition, offset, attempt: range.attempt, value: text };
          return { job, rank: range.rank ?? 0 };
        })
        .toSorted((a, b) => a.rank - b.rank)
        .map(({ job }) => job),
    );
  }

  /**
   * Acknowledges the given records, which must all be from the same partition. Returns the name of
   * the error, if there is one.
   */
  async tell(
    type: AcknowledgeType,
    jobs: readonly (TopicPartition & { readonly offset: number })[],
    fields: Partial<Acknowledgement> = {},
  ): Promise<string | undefined> {
    const { topic, partition } = jobs[0]!;
    const acknowledgements = jobs.map(({ offset }) => {
      return { firstOffset: offset, lastOffset: offset, types: [type], ...fields };
    });
    const { partitions } = await this.broker.share(
      {
        kind: 'acknowledge',
        ...this.identity,
        partitions: [{ topic, partition, acknowledgements }],
      },
      this.connection,
    );
    return partitions[0]!.error?.name;
  }

  reconnect(): void {
    this.connection.abort();
    this.connection = new AbortController();
  }

  async leave(): Promise<void> {
    await this.broker.share({ kind: 'release', ...this.identity }, this.connection);
    await this.heartbeat({ memberEpoch: -1 });
  }
}

/** Formats each job as "value#attempt". */
export function seen(jobs: readonly Job[]): string[] {
  return jobs.map(({ value, attempt }) => `${value}#${attempt}`);
}

export function numbered(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `j${at}`);
}
