/** The processes of the accounting test. Each has its own client, and uses only the public API. */
import { z } from 'zod';
import type { Kafka, TopicConsumerOptions, TopicRecord } from '../../../src/client/index.ts';
import type { SimulatedCluster } from '../../../src/testing/simulated-cluster.ts';
import type { Ledger, Order } from './ledger.ts';

export const FORMS = ['loop', 'run', 'concurrent', 'batch'] as const;
export const ENDINGS = ['topic.close', 'kafka.close', 'signal', 'crash'] as const;
export type Form = (typeof FORMS)[number];
export type Ending = (typeof ENDINGS)[number];

export interface Shop {
  readonly cluster: SimulatedCluster;
  readonly orders: Ledger;
  /** The group that reads `orders` reads this topic too. */
  readonly refunds: Ledger;
  readonly jobs: Ledger;
  readonly options: Pick<TopicConsumerOptions, 'groupProtocol' | 'deadLetters' | 'retryLater'>;
  /** The readers of `refunds` store their own offsets for `startAt`, if the options allow that. */
  readonly stored: StoredOffsets | undefined;
  /** The member that is handling each key. */
  readonly handling: Map<string, Pick<Member, 'hasCrashed'>>;
  /** Each record fails by chance at most once. */
  readonly failedOnce: Set<number>;
  /** Errors that ended a consumer or a worker. */
  readonly failures: unknown[];
  isFixed: boolean;
  /** True after the last step. Slow members then hurry, because a replay would take them an hour. */
  isSettling: boolean;
  /** True while every handler of the consumer group fails. */
  isDown: boolean;
}

interface StoredOffsets {
  readonly next: Map<number, number>;
  /** Orders up to this id are in a deleted topic. */
  lastDeletedId: number;
}

export const CONCURRENCY = 4;
export const OUTAGE = 'The database is down.';
const SLOW_HANDLER_MS = 4000;
const RETRIES = 5;

/** A process that handles records. */
export interface Member {
  readonly hasCrashed: boolean;
  end(how: Ending): Promise<void>;
}

export class Application implements Member {
  /** Resolves when the application has joined its group. */
  readonly started: Promise<void>;
  private readonly shop: Shop;
  private readonly kafka: Kafka;
  private readonly topic;
  private readonly ledger: Ledger;
  private readonly stored: StoredOffsets | undefined;
  private readonly stop = new AbortController();
  private isClosing = false;
  hasCrashed = false;

  constructor(shop: Shop, form: Form | 'worker', topic: 'orders' | 'refunds' = 'orders') {
    const name = form === 'worker' ? 'jobs' : topic;
    this.shop = shop;
    this.ledger = shop[name];
    this.stored = name === 'refunds' ? shop.stored : undefined;
    this.kafka = shop.cluster.kafka({ logLevel: 2, logCreator: () => this.readLog });
    const flaw = z.enum(['invalid', 'poison']).optional();
    const schema = z
      .object({ id: z.number(), flaw })
      .refine((order) => order.flaw !== 'invalid' || shop.isFixed);
    this.topic = this.kafka.topic(name, { schema });
    this.started = this.start(form).catch((error: unknown) => this.failed(error));
  }

  async end(how: Ending): Promise<void> {
    this.isClosing = true;
    if (how === 'signal') return this.stop.abort();
    if (how === 'topic.close') return this.topic.close();
    this.hasCrashed = how === 'crash';
    await this.kafka.close(this.hasCrashed ? { graceMs: 0 } : {});
  }

  private async start(form: Form | 'worker'): Promise<void> {
    const { signal } = this.stop;
    const { stored } = this;
    const startAt = async ({ partition }: { partition: number }) => {
      await this.shop.cluster.sleep(30);
      if (this.shop.isDown) throw new Declined(OUTAGE);
      return stored!.next.get(partition);
    };
    const options = {
      ...this.shop.options,
      groupId: 'billing',
      signal,
      ...(stored && { startAt }),
    };
    if (form === 'loop') return void this.loop(options).catch((error) => this.failed(error));
    if (form === 'worker') {
      const retryDelay = (): number => 500;
      const worker = this.topic.worker({ groupId: 'mailer', attempts: 2, retryDelay, signal });
      return worker.run((job) => this.handle([job]));
    }
    const consumer = this.topic.consumer({
      ...options,
      ...(form !== 'run' && !stored && { concurrency: CONCURRENCY }),
    });
    consumer.closed.catch((error: unknown) => this.failed(error));
    if (form !== 'batch') return consumer.run((record) => this.handle([record]));
    return consumer.runBatch((records) => this.handle(records), { maxRecords: 8 });
  }

  /** Starts again after each `break` and each exception. */
  private async loop({ retryLater, ...options }: TopicConsumerOptions): Promise<void> {
    const { cluster } = this.shop;
    const deadLetters = Boolean(options.deadLetters ?? retryLater);
    while (!this.isClosing) {
      try {
        for await (const record of this.topic.consume({ ...options, deadLetters })) {
          // A loop cannot give up on a record, so it treats poison as the fixed handlers do.
          await this.handle([{ ...record, value: { id: record.value.id } }]);
          if (cluster.random.integer(0, 59) === 0) break;
        }
      } catch (error) {
        if (!(error instanceof Declined)) throw error;
      }
    }
  }

  private async handle(records: (TopicRecord<Order> & { attempt: number })[]): Promise<void> {
    const { ledger } = this;
    const { cluster, handling, failedOnce, options, isFixed } = this.shop;
    const isOrdered = ledger !== this.shop.jobs;
    const keys = records.filter(({ value }) => isOrdered && !this.mayBeMoved(value));
    for (const { key, value } of keys) {
      const other = handling.get(key!);
      if (other && !other.hasCrashed) ledger.overlaps.push(`${key}: ${value.id} overlaps`);
    }
    for (const { key } of keys) handling.set(key!, this);
    const isSlow = cluster.random.integer(0, 14) === 0;
    await cluster.sleep(cluster.random.integer(1, isSlow ? SLOW_HANDLER_MS : 60));
    for (const { key } of keys) if (handling.get(key!) === this) handling.delete(key!);
    if (this.hasCrashed) return new Promise(() => undefined);
    const isDown = this.shop.isDown && isOrdered;
    for (const { value, attempt } of records) {
      const isUnlucky = !failedOnce.has(value.id) && cluster.random.integer(0, 49) === 0;
      if (!isUnlucky && !isDown && (isFixed || value.flaw !== 'poison')) continue;
      failedOnce.add(value.id);
      const mayMove = options.retryLater || (options.deadLetters && attempt > RETRIES);
      if (mayMove && records.length === 1) ledger.moved.add(value.id);
      throw new Declined(isDown ? OUTAGE : 'Declined.');
    }
    for (const { key, value, partition, offset } of records) {
      ledger.effects.push({ key: key!, id: value.id });
      if (this.stored && value.id > this.stored.lastDeletedId)
        this.stored.next.set(partition, Number(offset) + 1);
    }
  }

  private mayBeMoved({ id, flaw }: Order): boolean {
    return flaw !== undefined || this.ledger.moved.has(id);
  }

  private failed(error: unknown): void {
    if (!this.isClosing) this.shop.failures.push(error);
  }

  private readonly readLog = ({ log }: { log: Record<string, unknown> }): void => {
    const { topic, partition, offset, reason, kind, from, to } = log;
    const { ledger } = this;
    if (topic !== this.topic.name || ledger === this.shop.jobs) return;
    if (kind === 'gap') ledger.reportGap(Number(partition), Number(from), Number(to));
    const at = `${Number(partition)}/${String(offset)}`;
    if (typeof reason === 'string' && !ledger.parked.has(at)) ledger.parked.set(at, reason);
  };
}

class Declined extends Error {}
