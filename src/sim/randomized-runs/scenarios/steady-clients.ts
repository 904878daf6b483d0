/**
 * Producers and a consumer group of `flotilla/client` with default settings. They write to every
 * partition at a steady rate, and report to the progress checker how long they have been waiting.
 */
import type { Consumer } from '../../../client/types/consumer.ts';
import { TOPIC } from '../plan.ts';
import { acknowledged, ClientWorkload } from '../client-workload.ts';
import { noteBroken, pause, type SwarmWorld } from '../shared-simulation-state.ts';
import { producerValue } from '../unique-record-values.ts';

/** A fault, and how long a client may wait while it lasts. */
export interface WaitLimit {
  readonly fault: string;
  readonly ms: number;
}

const PRODUCERS = 3;
const CONSUMERS = 2;
const CHECK_MS = 100;
const START_LIMIT: WaitLimit = { fault: 'no fault', ms: 30_000 };

export class SteadyClients {
  private readonly world: SwarmWorld;
  /** When each record was sent, and when it was acknowledged, until it moves on from that state. */
  private readonly unacknowledged = new Map<string, number>();
  private readonly undelivered = new Map<string, number>();
  private readonly delivered = new Set<string>();
  private limit = START_LIMIT;
  private isWriting = true;

  constructor(world: SwarmWorld) {
    this.world = world;
  }

  /** Starts the clients, runs `faults` once the group is stable, and stops the clients. */
  async during(faults: () => Promise<void>): Promise<void> {
    const consumers = await Promise.all(
      Array.from({ length: CONSUMERS }, (_, n) => this.consume(n)),
    );
    const producers = Array.from({ length: PRODUCERS }, (_, n) =>
      this.produce(n).catch((error: unknown) => noteBroken(this.world, error)),
    );
    await this.check(5000);
    await this.drain();
    await faults();
    this.isWriting = false;
    await this.drain();
    await Promise.all([...producers, ...consumers.map((consumer) => consumer.disconnect())]);
  }

  /** Lets `ms` pass, and checks that no client waits longer than the limit. */
  async check(ms: number, limit = this.limit): Promise<void> {
    const { simulation, checks } = this.world;
    this.limit = limit;
    for (const endMs = simulation.now + ms; simulation.now < endMs;) {
      await pause(this.world, CHECK_MS);
      if (this.world.broken !== undefined) throw this.world.broken;
      for (const [state, records] of [
        ['acknowledged', this.unacknowledged],
        ['delivered', this.undelivered],
      ] as const) {
        const [oldest] = records;
        if (oldest === undefined) continue;
        checks.progress.waiting(`${oldest[0]} is not ${state}`, simulation.now - oldest[1], limit);
      }
    }
  }

  /** Waits until everything that was sent so far has been delivered. */
  private async drain(): Promise<void> {
    const sent = [...this.unacknowledged.keys(), ...this.undelivered.keys()];
    const isPending = (name: string): boolean =>
      this.unacknowledged.has(name) || this.undelivered.has(name);
    while (sent.some(isPending)) await this.check(CHECK_MS);
  }

  private async produce(number: number): Promise<void> {
    const { world } = this;
    const { simulation } = world;
    const random = simulation.random(`swarm/steady-producer-${number}`);
    const producer = new ClientWorkload(world, `producer-${number}`).kafka.producer();
    await producer.connect();
    for (let n = 0; this.isWriting; n += 1) {
      const partition = n % world.plan.partitions;
      const value = producerValue(number, n, random);
      const name = nameOf(value, partition);
      const history = world.histories[partition]!;
      const endWhenSent = history.acknowledgedEnd;
      history.sending([value]);
      this.unacknowledged.set(name, simulation.now);
      producer
        .send({ topic: TOPIC, messages: [{ value, partition }] })
        .then((receipts) => {
          acknowledged(history, { value, endWhenSent, receipts });
          this.unacknowledged.delete(name);
          if (!this.delivered.has(name)) this.undelivered.set(name, simulation.now);
        })
        .catch((error: unknown) => noteBroken(world, error));
      await pause(world, random.integer(100, 400));
    }
    await producer.disconnect();
  }

  private async consume(number: number): Promise<Consumer> {
    const { kafka } = new ClientWorkload(this.world, `consumer-${number}`);
    const consumer = kafka.consumer({ groupId: 'steady' });
    await consumer.connect();
    await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
    const decoder = new TextDecoder();
    await consumer.run({
      eachMessage: async ({ partition, message }) => {
        const name = nameOf(decoder.decode(message.value ?? undefined), partition);
        this.delivered.add(name);
        this.undelivered.delete(name);
      },
    });
    return consumer;
  }
}

function nameOf(value: string, partition: number): string {
  return `${value.slice(0, value.lastIndexOf('-'))} of ${TOPIC}/${partition}`;
}
