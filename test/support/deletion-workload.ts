/** The applications that keep running while deletion-scenario.ts deletes and restores their topic. */
import type { Kafka } from '../../src/client/kafka.ts';
import type { SimRandom } from '../../src/sim/sim-random.ts';
import type { ArchiveWorld } from './archive-world.ts';
import { clientIn } from './sim-clients.ts';

// Clients cannot load modules in virtual time.
await import('../../src/client/consumer/lazy-features.ts');
await import('../../src/client/share/index.ts');
await import('../../src/client/producer/scheduled-records.ts');

export const TOPIC = 'jobs';
export const BYSTANDER = 'other';
export const GROUPS = ['classic', 'consumer', 'queue'] as const;

export type Group = (typeof GROUPS)[number];

export class Workload {
  /** The time of each acknowledgement: of a send, a commit or a call to `schedule`. */
  readonly acked = new Map<string, number>();
  readonly aborted = new Set<string>();
  readonly handled: { readonly group: Group; readonly value: string; readonly atMs: number }[] = [];
  private readonly world: ArchiveWorld;
  private readonly random: SimRandom;
  private writers: Promise<unknown> = Promise.resolve();
  private isStopped = false;

  constructor(world: ArchiveWorld) {
    this.world = world;
    this.random = world.simulation.random('workload');
  }

  async start(): Promise<void> {
    for (const group of GROUPS) await this.consume(group);
    this.writers = Promise.all([this.produce(), this.schedule(), this.transact()]);
  }

  async stopWriters(): Promise<void> {
    this.isStopped = true;
    await this.writers;
  }

  private client(host: string): Kafka {
    return clientIn(this.world, { host });
  }

  /** Like a service, it carries on after any error. */
  private async repeat(name: string, pauseMs: number, step: (value: string) => Promise<unknown>) {
    for (let n = 0; !this.isStopped; n += 1) {
      await step(`${name}-${n}`).catch(() => undefined);
      await this.world.sleep(this.random.integer(1, pauseMs));
    }
  }

  private async produce(): Promise<void> {
    const producer = this.client('producer').producer();
    await producer.connect();
    await this.repeat('sent', 120, async (value) => {
      await producer.send({ topic: TOPIC, messages: [{ key: value, value }] });
      this.acked.set(value, this.world.nowMs);
    });
  }

  private async schedule(): Promise<void> {
    const producer = this.client('scheduler').producer();
    await producer.connect();
    await this.repeat('scheduled', 300, async (value) => {
      const topic = this.random.chance(0.8) ? TOPIC : BYSTANDER;
      const delay = this.random.integer(0, this.random.chance(0.7) ? 500 : 12_000);
      await producer.schedule({ topic, delay, messages: [{ key: value, value }] });
      if (topic === TOPIC) this.acked.set(value, this.world.nowMs);
    });
  }

  private async transact(): Promise<void> {
    const kafka = this.client('transactor');
    await this.repeat('transaction', 400, async (value) => {
      const producer = kafka.producer({ transactionalId: 'writer' });
      try {
        await producer.connect();
        const transaction = await producer.transaction();
        for (const topic of [BYSTANDER, TOPIC])
          await transaction.send({ topic, messages: [{ key: value, value }] });
        await this.world.sleep(this.random.integer(0, this.random.chance(0.8) ? 300 : 10_000));
        if (this.random.chance(0.2)) {
          this.aborted.add(value);
          return await transaction.abort();
        }
        await transaction.commit();
        this.acked.set(value, this.world.nowMs);
      } finally {
        await producer.disconnect();
      }
    });
    // This aborts a transaction that an error has left open.
    const last = kafka.producer({ transactionalId: 'writer' });
    await last.connect();
    await (await last.transaction()).abort();
  }

  private async consume(group: Group): Promise<void> {
    const kafka = this.client(group);
    const subscription = { topics: [TOPIC], fromBeginning: true };
    const handle = async (value: unknown): Promise<void> =>
      void this.handled.push({ group, value: String(value), atMs: this.world.nowMs });
    if (group === 'queue') {
      const worker = kafka.shareConsumer({ groupId: group });
      await worker.subscribe(subscription);
      return worker.run((job) => handle(job.value));
    }
    const consumer = kafka.consumer({ groupId: group, groupProtocol: group });
    await consumer.connect();
    await consumer.subscribe(subscription);
    await consumer.run({ eachMessage: ({ message }) => handle(message.value) });
  }
}
