/**
 * A member of a consumer group. It is the client's consumer with `concurrency`, whose handler sends
 * the record and returns when the socket has acknowledged it.
 */
import { FlotillaConsumer } from '../client/consumer/consumer.ts';
import { createConsumerContext } from '../client/consumer/consumer-context.ts';
import { installGroupCodec } from '../client/group-codec.ts';
import type { KafkaBatch } from '../client/consumer/kafka-batch.ts';
import { groupOwnership } from '../client/consumer/select-group-protocol.ts';
import type { ConsumerConfig, EachMessagePayload } from '../client/types/consumer.ts';
import { HttpError } from '../gateway/http/response-builders.ts';
import { toBase64 } from '../gateway/http/topics/read-records.ts';
import { BrokerError } from '../model/errors.ts';
import type { Timer } from '../platform/clock.ts';
import { Condition, withTimeout } from '../platform/timers.ts';
import { READ_BYTES_MAX } from '../record/decompression-budget.ts';
import { jsonLineOf } from '../record/json-line.ts';
import type { EmbeddedClient } from './embedded-client.ts';
import { parseAck } from './requests.ts';
import type { Role, RoleHost } from './role.ts';

export interface MemberOptions {
  readonly topic: string;
  readonly groupId: string;
  readonly window: number;
}

interface Unacknowledged {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

const KIB = 1024;
const ACK_MS_MAX = 60_000;
/** How long the last commit and leaving the group may take. */
const LEAVE_MS_MAX = 5000;
const PREFETCH_BYTES_MIN = 64 * KIB;
const PREFETCH_BYTES_PER_RECORD = 2 * KIB;
/** Decoding a batch of this size in memory blocks the broker for about a millisecond. */
const CHEAP_BATCH_BYTES_MAX = 1024 * KIB;
/** A revoked partition frees its batches without notice. */
const RECHECK_MS = 1000;
const NOT_ACKNOWLEDGED = new Error('The socket ended before it acknowledged the record.');

export class Member implements Role {
  readonly isFull = false;
  private readonly host: RoleHost;
  private readonly options: MemberOptions;
  private readonly client: EmbeddedClient;
  private readonly consumer: FlotillaConsumer;
  private readonly heldBytesMax: number;
  private readonly freed: Condition;
  /** By ack, oldest first. */
  private readonly unacknowledged = new Map<string, Unacknowledged>();
  /** When the oldest unacknowledged record became the oldest. */
  private oldestSinceMs = 0;
  private timer: Timer | undefined;
  /** The memory of a batch that is being decoded, which the consumer does not count yet. */
  private decodingBytes = 0;
  private waitingBatches = 0;
  private isFinishing = false;

  constructor(host: RoleHost, options: MemberOptions) {
    const maxBytes = Math.max(PREFETCH_BYTES_MIN, options.window * PREFETCH_BYTES_PER_RECORD);
    const config: ConsumerConfig = {
      groupId: options.groupId,
      groupProtocol: 'consumer',
      sessionTimeout: 10_000,
      heartbeatInterval: 2000,
      rebalanceTimeout: ACK_MS_MAX,
      gapPolicy: 'continue',
      maxBytes,
      maxBytesPerPartition: maxBytes / 2,
      allowAutoTopicCreation: false,
      retry: { restartOnFailure: async () => false },
    };
    installGroupCodec();
    this.host = host;
    this.options = options;
    this.heldBytesMax = 4 * maxBytes;
    this.freed = new Condition(host.call.clock);
    this.client = host.embed({
      // Each partition may exceed its credit by a batch, so the credit alone is no bound.
      isFull: () => this.heldBytes > this.heldBytesMax,
      // Otherwise the member would wait in silence, because a consumer retries without a limit.
      isolated: (error) => host.fail(error),
    });
    const context = createConsumerContext(this.client.context, config);
    this.consumer = new FlotillaConsumer(context, config, groupOwnership);
    // A frame would break the clients that acknowledge whatever they receive.
    context.emitter.on('consumer.gap', ({ payload }) =>
      host.logger.warn('group-skipped-records', { groupId: options.groupId, ...payload }),
    );
  }

  get heldBytes(): number {
    return this.consumer.heldBytes + this.decodingBytes;
  }

  /** Rejects if the consumer fails. */
  async run(): Promise<void> {
    const { consumer, options } = this;
    await consumer.connect();
    await consumer.subscribe({ topics: [options.topic], fromBeginning: true });
    if (this.isFinishing) return;
    await consumer.runChecked({
      concurrency: options.window,
      eachMessage: (payload) => this.deliver(payload),
      batchHooks: { prepare: (batch) => this.prepare(batch), ended: () => this.released() },
    });
    await consumer.closed.promise;
  }

  frame(frame: Uint8Array): void {
    const ack = parseAck(frame);
    const { unacknowledged } = this;
    const record = unacknowledged.get(ack);
    if (record === undefined) return;
    if (ack === this.oldestAck) this.oldestSinceMs = this.host.call.clock.monotonic();
    unacknowledged.delete(ack);
    record.resolve();
  }

  async finish(ackMsMax: number): Promise<void> {
    this.isFinishing = true;
    const closed = this.client.close(ackMsMax + LEAVE_MS_MAX);
    if (ackMsMax > 0) await withTimeout(this.host.call.clock, ackMsMax, closed, () => undefined);
    this.abort();
    await closed;
  }

  /** The consumer is stopping, so it neither retries nor commits the records that fail here. */
  abort(): void {
    this.isFinishing = true;
    this.client.close(LEAVE_MS_MAX).catch(this.host.guard.fail);
    this.timer?.cancel();
    for (const { reject } of this.unacknowledged.values()) reject(NOT_ACKNOWLEDGED);
    this.unacknowledged.clear();
  }

  private get oldestAck(): string | undefined {
    return this.unacknowledged.keys().next().value;
  }

  private deliver(payload: EachMessagePayload): Promise<void> {
    const { host, unacknowledged } = this;
    if (this.isFinishing) return Promise.reject(NOT_ACKNOWLEDGED);
    if (!host.hasRoom) {
      return host
        .roomChanged()
        .then(payload.heartbeat)
        .then(() => this.deliver(payload));
    }
    let ack = `${payload.partition}-${payload.message.offset}`;
    // A recreated topic repeats its offsets.
    while (unacknowledged.has(ack)) ack += '+';
    return new Promise((resolve, reject) => {
      if (unacknowledged.size === 0) this.oldestSinceMs = host.call.clock.monotonic();
      unacknowledged.set(ack, { resolve, reject });
      this.timer ??= host.call.clock.setTimer(ACK_MS_MAX, () => this.checkOldest());
      host.send([frameOf(payload, ack)]);
    });
  }

  private checkOldest(): void {
    const { host, oldestAck: ack } = this;
    const { clock } = host.call;
    this.timer = undefined;
    if (ack === undefined) return;
    const leftMs = this.oldestSinceMs + ACK_MS_MAX - clock.monotonic();
    if (leftMs > 0) {
      this.timer = clock.setTimer(leftMs, () => this.checkOldest());
      return;
    }
    const reason = `A record was not acknowledged within ${ACK_MS_MAX / 1000} seconds; send {"ack":"${ack}"} when you have handled it.`;
    host.fail(new HttpError(504, 'ACK_TIMED_OUT', reason));
  }

  private prepare(batch: KafkaBatch): Promise<void> | undefined {
    const isCheap = !batch.isCompressed && batch.decodedBytes <= CHEAP_BATCH_BYTES_MAX;
    // Cheap batches would otherwise take all the room that the others wait for.
    if (isCheap && this.waitingBatches === 0) return undefined;
    this.waitingBatches += 1;
    return this.decodeInTurn(batch).finally(() => (this.waitingBatches -= 1));
  }

  /** The credit counts compressed bytes, so it does not bound what the batches expand to. */
  private async decodeInTurn(batch: KafkaBatch): Promise<void> {
    const { memory, call } = this.host;
    const { signal } = call;
    const until = (): boolean => this.consumer.extraBytes <= this.heldBytesMax;
    let isDecoded: boolean | undefined;
    while (!isDecoded && !signal.aborted) {
      if (!(await this.freed.wait({ until, timeoutMs: RECHECK_MS, signal }))) continue;
      // Another partition may have taken the room while this one waited for its turn.
      isDecoded = await memory.inTurn(signal, async () => {
        if (!until()) return false;
        await this.decode(batch);
        return true;
      });
    }
    if (signal.aborted) throw NOT_ACKNOWLEDGED;
  }

  /** Counts a batch before it is decoded, because its records may take far more memory. */
  private async decode(batch: KafkaBatch): Promise<void> {
    const { host } = this;
    try {
      await batch.decompress(READ_BYTES_MAX);
      if (batch.decodedBytes > host.memory.bytesMax) throw new Error('It has too many records.');
      this.decodingBytes = batch.decodedBytes;
      host.update();
      if (!this.isFinishing) void batch.messages;
    } catch (error) {
      const { topic, partition, endOffset } = batch;
      const reason = `The broker cannot decode the batch before offset ${endOffset} of ${topic}/${partition}: ${(error as Error).message} Consume it with another client, or skip it with flotilla group seek.`;
      host.fail(new BrokerError('INVALID_RECORD', reason));
    } finally {
      this.decodingBytes = 0;
    }
  }

  private released(): void {
    this.host.update();
    this.client.resume();
    this.freed.notifyAll();
  }
}

function frameOf({ topic, partition, message }: EachMessagePayload, ack: string): string {
  const { key, value } = message;
  const headers = Object.entries(message.headers).flatMap(([name, values]) =>
    [values].flat().map((one) => ({ key: name, value: one ?? null })),
  );
  const position = { offset: Number(message.offset), timestampMs: Number(message.timestamp) };
  const line = jsonLineOf({ topic, partition }, { ...position, key, value, headers }, toBase64);
  return `${line.slice(0, -1)},"ack":"${ack}"}`;
}
