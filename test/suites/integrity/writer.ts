/** The only producer of a topic with one partition, and the model of what that topic must hold. */
import type { Kafka, Producer, Transaction } from 'kafkajs';
import { setTimeout as sleep } from 'node:timers/promises';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import type { SecureCluster } from '../archive/secure-cluster.ts';
import { clientOf, type Protocol } from './clients.ts';
import { encodeValue, HEADER_BYTES } from './records.ts';

/** Sizes are uniform in their logarithm, so about 60 % of the sends are small enough for the journal. */
const SEND_BYTES = { min: 100, max: 1_000_000 };
const RECORDS_MAX = 16;
/** The most sends in a transaction, or between two waits for all acknowledgements. */
const SENDS_AT_ONCE_MAX = 16;
const ABORT_CHANCE = 0.2;
const FAILURES_IN_A_ROW_MAX = 10;

export interface Send {
  readonly firstSequence: number;
  readonly count: number;
  readonly bytes: number;
  baseOffset?: number;
  outcome: 'acknowledged' | 'aborted' | 'unknown';
}

export class Writer {
  readonly topic: string;
  readonly number: number;
  readonly protocol: Protocol;
  readonly isTransactional: boolean;
  readonly sends: Send[] = [];
  acknowledgedBytes = 0;
  /** The transactions that were aborted on purpose, after their records had been written. */
  aborts = 0;
  private readonly kafka: Kafka;
  private readonly random: SimRandom;
  private producer: Producer | undefined;
  private nextSequence = 0;

  constructor(
    cluster: SecureCluster,
    number: number,
    protocol: Protocol,
    isTransactional: boolean,
  ) {
    this.topic = `${protocol}-${isTransactional ? 'transactional' : 'idempotent'}-${number}`;
    this.number = number;
    this.protocol = protocol;
    this.isTransactional = isTransactional;
    this.kafka = clientOf(cluster, protocol, this.topic);
    this.random = new SimRandom(number, 'integrity');
  }

  /** Writes until `acknowledgedBytes` has reached `bytes`. A new producer replaces one that fails. */
  async writeUpTo(bytes: number): Promise<void> {
    for (let failures = 0; this.acknowledgedBytes < bytes;) {
      try {
        this.producer ??= await this.connect();
        if (this.isTransactional) await this.transact(this.producer);
        else this.acknowledge(await this.sendSome(this.producer));
        failures = 0;
      } catch (cause) {
        failures += 1;
        if (failures === FAILURES_IN_A_ROW_MAX)
          throw new Error(`${this.topic} cannot be written`, { cause });
        console.log(`        ${this.topic} replaces its producer after: ${String(cause)}`);
        await this.disconnect();
        await sleep(500);
      }
    }
  }

  async disconnect(): Promise<void> {
    await this.producer?.disconnect().catch(() => undefined);
    this.producer = undefined;
  }

  private async connect(): Promise<Producer> {
    const producer = this.kafka.producer({
      idempotent: true,
      ...(this.isTransactional && { transactionalId: this.topic }),
      ...(this.protocol === 'kafka' && { maxInFlightRequests: 1 }),
    });
    await producer.connect();
    return producer;
  }

  private async transact(producer: Producer): Promise<void> {
    const transaction = await producer.transaction();
    const sends = await this.sendSome(transaction);
    if (this.random.chance(ABORT_CHANCE)) {
      await transaction.abort();
      this.aborts += 1;
      return;
    }
    for (const send of sends) send.outcome = 'unknown';
    await transaction.commit();
    this.acknowledge(sends);
  }

  private async sendSome(sender: Producer | Transaction): Promise<Send[]> {
    const sends: Promise<Send>[] = [];
    for (let left = this.random.integer(1, SENDS_AT_ONCE_MAX); left > 0; left -= 1) {
      sends.push(this.send(sender));
      // kafkajs writes each record once only if it has one send in flight.
      if (this.protocol === 'kafka') await sends.at(-1);
    }
    await Promise.allSettled(sends);
    return await Promise.all(sends);
  }

  private async send(sender: Producer | Transaction): Promise<Send> {
    const { random, nextSequence: firstSequence } = this;
    const { min, max } = SEND_BYTES;
    const count = random.integer(1, RECORDS_MAX);
    const wantedBytes = min * (max / min) ** (random.integer(0, 1000) / 1000);
    const valueBytes = Math.max(HEADER_BYTES, Math.floor(wantedBytes / count));
    const messages = Array.from({ length: count }, (_, at) => ({
      partition: 0,
      value: encodeValue(this.number, firstSequence + at, valueBytes, random),
    }));
    // Until its commit is requested, a transaction can only end in an abort.
    const outcome = this.isTransactional ? 'aborted' : 'unknown';
    const send: Send = { firstSequence, count, bytes: count * valueBytes, outcome };
    this.sends.push(send);
    this.nextSequence += count;
    const [receipt] = await sender.send({ topic: this.topic, acks: -1, messages });
    const baseOffset = Number(receipt?.baseOffset);
    if (baseOffset >= 0) send.baseOffset = baseOffset;
    if (!this.isTransactional) send.outcome = 'acknowledged';
    return send;
  }

  private acknowledge(sends: readonly Send[]): void {
    for (const send of sends) {
      send.outcome = 'acknowledged';
      this.acknowledgedBytes += send.bytes;
    }
  }
}
