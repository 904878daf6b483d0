/** A service that consumes one topic in one of the forms of a typed topic, and notes every call. */
import { z } from 'zod';
import type { TopicConsumerOptions } from '../../src/client/index.ts';
import type { Kafka } from '../../src/client/kafka.ts';
import type { ConsumedRecord } from '../../src/client/topic/types.ts';
import type { ClientWorld } from './client-world.ts';

const Order = z.object({ id: z.number() });
type Order = ConsumedRecord<z.infer<typeof Order>>;

export interface Setup {
  readonly form: 'run' | 'runBatch' | 'loop';
  readonly options: Omit<TopicConsumerOptions, 'groupId'>;
  /** The service stores its own offsets, and passes them to `startAt`. */
  readonly storesOffsets?: boolean;
}

export const BATCH_RECORDS = 4;

export class FailingService {
  /** The name of both its topic and its group. */
  readonly name: string;
  readonly setup: Setup;
  /** The ids of the calls that have succeeded, in order. */
  readonly done: number[] = [];
  /** The id and attempt of each record in each call. */
  readonly calls: { readonly id: number; readonly attempt: number }[] = [];
  readonly logs: string[] = [];
  readonly errors: Error[] = [];
  readonly offsets = new Map<number, number>();
  /** Earlier ids are those of a deleted topic, whose offsets are not stored. */
  firstId = 0;
  crashes = 0;
  /** Runs before a record succeeds. A batch succeeds only as a whole. */
  before: (order: Order) => unknown = () => undefined;
  private readonly world: ClientWorld;

  constructor(world: ClientWorld, name: string, setup: Setup) {
    this.world = world;
    this.name = name;
    this.setup = setup;
  }

  /** An id from 100 to 199 goes to partition 1. The key is the remainder of the id by `keys`. */
  async send(ids: readonly (number | string)[], keys = 3): Promise<void> {
    await using topic = this.world.kafka().topic(this.name);
    const partitionOf = (id: unknown): number => (Math.floor(Number(id) / 100) === 1 ? 1 : 0);
    await topic.send(
      ids.map((id) => ({
        key: `k${Number(id) % keys}`,
        value: { id },
        partition: partitionOf(id),
      })),
    );
  }

  /** Starts a process, and returns its client. */
  start(): Kafka {
    const logCreator = () => (entry: { log: object }) => this.logs.push(JSON.stringify(entry.log));
    const kafka = this.world.kafka({ config: { logLevel: 2, logCreator } });
    this.consume(kafka).catch((error: Error) => {
      if (!error.message.endsWith('is closed.')) this.errors.push(error);
    });
    return kafka;
  }

  callsOf(id: number): number {
    return this.calls.filter((call) => call.id === id).length;
  }

  async deadLetters(): Promise<unknown[]> {
    await using admin = this.world.kafka().admin();
    await admin.connect();
    const topics = await admin.listTopics();
    if (!topics.includes(`${this.name}.parked`)) return [];
    const letters = await admin.listDeadLetters({ groupId: this.name, withRecords: true });
    return letters.map(({ record }) => (JSON.parse(String(record!.value)) as { id: unknown }).id);
  }

  private async consume(kafka: Kafka): Promise<void> {
    const { form } = this.setup;
    const options = { groupId: this.name, fromBeginning: true, ...this.setup.options };
    if (this.setup.storesOffsets) options.startAt = ({ partition }) => this.offsets.get(partition);
    const topic = kafka.topic(this.name, { schema: Order });
    if (form === 'loop') {
      // As under a process manager, the loop starts again after its body has thrown.
      for (;;) {
        try {
          for await (const order of topic.consume(options)) await this.handle([order]);
          return;
        } catch (error) {
          if (!(error instanceof Declined)) throw error;
          await this.world.pause(500);
        }
      }
    }
    const consumer = topic.consumer(options);
    consumer.on('consumer.crash', () => void (this.crashes += 1));
    if (form === 'run') await consumer.run((order) => this.handle([order]));
    else await consumer.runBatch((orders) => this.handle(orders), { maxRecords: BATCH_RECORDS });
    await consumer.closed;
  }

  private async handle(orders: readonly Order[]): Promise<void> {
    const ids = orders.map(({ value }) => value.id);
    for (const { value, attempt } of orders) {
      this.calls.push({ id: value.id, attempt });
      // The next call must not see this.
      value.id += 1000;
    }
    for (const [at, order] of orders.entries()) {
      await this.before(Object.assign(order, { value: { id: ids[at]! } }));
    }
    this.done.push(...ids);
    const { partition, offset } = orders.at(-1)!;
    if (ids[0]! >= this.firstId) this.offsets.set(partition, Number(offset) + 1);
  }
}

export class Declined extends Error {}
