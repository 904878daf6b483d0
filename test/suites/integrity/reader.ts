/** A read-committed consumer of one topic, which checks every record against its writer's model. */
import assert from 'node:assert/strict';
import type { Consumer, ConsumerConfig, KafkaMessage } from 'kafkajs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SecureCluster } from '../archive/secure-cluster.ts';
import { clientOf, type Protocol } from './clients.ts';
import { decodeValue } from './records.ts';
import type { Writer } from './writer.ts';

/**
 * Slow readers stop for the first half of each period. They resume together, so that they fetch the
 * same offsets from the disk, which fills the broker's read cache.
 */
const STALL_PERIOD_MS = 6000;

export interface ReaderOptions {
  readonly name: string;
  readonly writer: Writer;
  readonly protocol: Protocol;
  readonly isSlow?: boolean;
  readonly fail: (error: Error) => void;
}

export class Reader {
  readonly name: string;
  stalls = 0;
  private readonly options: ReaderOptions;
  private readonly consumer: Consumer;
  /** The offset of each record that was read, by its sequence number. */
  private readonly offsets: (number | undefined)[] = [];

  constructor(cluster: SecureCluster, options: ReaderOptions) {
    const { name, writer, protocol } = options;
    this.name = `the ${name} ${protocol} reader of ${writer.topic}`;
    this.options = options;
    const id = `${name}-${writer.topic}`;
    // Only kafkajs needs a group. After a kill it can join as a new member, which then waits for the
    // old member's session to end.
    const group = {
      groupId: id,
      sessionTimeout: 10_000,
      heartbeatInterval: 1000,
      maxWaitTimeInMs: 500,
    };
    const config = protocol === 'kafka' ? group : {};
    this.consumer = clientOf(cluster, protocol, id).consumer(config as ConsumerConfig);
  }

  get isAtEnd(): boolean {
    const last = this.options.writer.sends.findLast(({ outcome }) => outcome === 'acknowledged')!;
    return this.offsets.length >= last.firstSequence + last.count;
  }

  async start(): Promise<void> {
    const { consumer } = this;
    const { writer, isSlow, fail } = this.options;
    consumer.on(consumer.events.CRASH, ({ payload }) => {
      if (!payload.restart) fail(new Error(`${this.name} crashed`, { cause: payload.error }));
    });
    await consumer.connect();
    await consumer.subscribe({ topics: [writer.topic], fromBeginning: true });
    await consumer.run({
      eachBatch: async ({ batch }) => {
        for (const message of batch.messages) {
          try {
            this.receive(message);
          } catch (cause) {
            fail(new Error(`${this.name}, at offset ${message.offset}`, { cause }));
          }
        }
        const stallMs = STALL_PERIOD_MS / 2 - (Date.now() % STALL_PERIOD_MS);
        if (isSlow !== true || stallMs <= 0) return;
        this.stalls += 1;
        await sleep(stallMs);
      },
    });
  }

  /** Asserts that it has read every acknowledged record at its offset, and no aborted one. */
  compare(): void {
    for (const { firstSequence, count, baseOffset, outcome } of this.options.writer.sends) {
      for (let at = 0; at < count; at += 1) {
        const offset = this.offsets[firstSequence + at];
        const isRight =
          offset === undefined
            ? outcome !== 'acknowledged'
            : outcome !== 'aborted' && offset === (baseOffset ?? offset - at) + at;
        if (isRight) continue;
        const record = `record ${firstSequence + at} (${outcome}, base offset ${baseOffset})`;
        assert.fail(`${this.name} has ${record} at offset ${offset}`);
      }
    }
  }

  stop(): Promise<void> {
    return this.consumer.disconnect();
  }

  private receive(message: KafkaMessage): void {
    const { offsets } = this;
    const { writer, protocol } = this.options;
    const [sequence, offset] = [decodeValue(writer.number, message.value), Number(message.offset)];
    // A member that joins its group again continues from the committed offset.
    if (protocol === 'kafka' && offsets[sequence] === offset) return;
    assert.ok(sequence >= offsets.length, `record ${sequence} is a duplicate or out of order`);
    assert.ok(offset > (offsets.at(-1) ?? -1), 'the offset does not increase');
    while (offsets.length < sequence) offsets.push(undefined);
    offsets.push(offset);
  }
}
