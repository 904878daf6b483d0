/**
 * Writes each frame as a record, through an idempotent producer, so that a failover neither
 * duplicates nor reorders them. Receipts follow the order of the frames.
 */
import { createProducer } from '../client/producer/producer.ts';
import type { IHeaders, Producer, RecordMetadata } from '../client/types/producer.ts';
import { checkPartition, describeTopic } from '../gateway/http/topics/topic-lookup.ts';
import { BrokerError } from '../model/errors.ts';
import { keyFilter, keyNotAllowed } from '../record/key-filter.ts';
import type { RecordHeader } from '../record/record-cursor.ts';
import { Condition } from '../platform/timers.ts';
import { EmbeddedClient } from './embedded-client.ts';
import { errorFrame } from './failure.ts';
import { FrameError, type FrameId, parseWrite } from './requests.ts';
import type { Role, RoleHost } from './role.ts';

export interface WriterOptions {
  readonly topic: string;
  readonly partitionCount: number;
  readonly bytesMax: number;
  readonly needsKeys: boolean;
}

interface Pending {
  readonly bytes: number;
  /** The receipt or the error, once it is known. */
  response: string | undefined;
}

const PENDING_FRAMES_MAX = 1000;
const PENDING_BYTES_MAX = 1024 * 1024;
/** An estimate for the promises and objects of a pending frame. */
const FRAME_OVERHEAD_BYTES = 500;
/** After this long, the client should try another broker. */
const DELIVERY_MS_MAX = 30_000;
/** One record for a partition that has lost its leader ends the socket, and lookups are local. */
const METADATA_AGE_MS_MAX = 1000;

export class Writer implements Role {
  heldBytes = 0;
  private readonly host: RoleHost;
  private readonly options: WriterOptions;
  private readonly client: EmbeddedClient;
  private readonly producer: Producer;
  private readonly pending = new Set<Pending>();
  private readonly answered: Condition;
  private partitionCount: number;
  /** Set while a frame's partition or date is looked up. Later frames wait for it, and fail with it. */
  private lookup: Promise<void> | undefined;
  private isFinishing = false;

  constructor(host: RoleHost, options: WriterOptions) {
    this.host = host;
    this.options = options;
    this.partitionCount = options.partitionCount;
    this.answered = new Condition(host.call.clock);
    this.client = new EmbeddedClient(host);
    this.producer = createProducer(this.client.context, {
      allowAutoTopicCreation: false,
      metadataMaxAge: METADATA_AGE_MS_MAX,
      deliveryTimeoutMs: DELIVERY_MS_MAX,
    });
  }

  get isFull(): boolean {
    const { pending, heldBytes, host } = this;
    if (pending.size >= PENDING_FRAMES_MAX || heldBytes >= PENDING_BYTES_MAX) return true;
    return !host.hasRoom || (pending.size > 0 && host.modules.memory.isFull(host));
  }

  start(): Promise<void> {
    return this.producer.connect();
  }

  frame(frame: Uint8Array): void {
    if (this.isFinishing) return;
    const { host, options } = this;
    const { topic } = options;
    const { clock } = host.call;
    const [nowMs, jump] = [clock.now(), clock.checkJump?.()];
    const { id, record, partition } = parseWrite(frame, options.bytesMax, nowMs);
    const { key, value, headers, timestampMs } = record;
    this.checkKey(id, key);
    if (partition !== undefined && partition >= this.partitionCount) this.lookUp(partition);
    if (jump !== undefined) this.holdFrames(() => jump);
    const entry: Pending = { bytes: frame.length + FRAME_OVERHEAD_BYTES, response: undefined };
    this.pending.add(entry);
    this.heldBytes += entry.bytes;
    // To the producer, the number 0 means the current time.
    const timestamp = timestampMs === 0 ? '0' : timestampMs;
    const message = { key, value, timestamp, ...(headers && { headers: byName(headers) }) };
    const send = (): Promise<RecordMetadata[]> => {
      if (jump !== undefined && timestampMs === nowMs) message.timestamp = clock.now();
      const messages = [partition === undefined ? message : { ...message, partition }];
      return this.producer.send({ topic, messages });
    };
    const sent = this.lookup ? this.lookup.then(send) : send();
    sent
      .then(
        ([receipt]) => {
          const { partition: written, baseOffset } = receipt!;
          const offset = baseOffset === undefined ? null : Number(baseOffset);
          this.respond(entry, JSON.stringify({ id, partition: written, offset }));
        },
        (cause: unknown) => {
          const error = new FrameError(id, cause);
          host.fail(error, true);
          this.respond(entry, errorFrame(error));
        },
      )
      .catch(host.guard.fail);
  }

  async finish(): Promise<void> {
    this.isFinishing = true;
    await this.answered.wait({ until: () => this.pending.size === 0 });
  }

  closed(): void {
    this.isFinishing = true;
    this.client.close(0).catch(this.host.guard.fail);
  }

  /** The broker would reject the whole batch of a missing or forbidden key, and with it other frames. */
  private checkKey(id: FrameId, key: Uint8Array | null): void {
    const { topic, needsKeys } = this.options;
    if (needsKeys && key === null) {
      const reason = `The topic ${topic} is compacted, so each record needs a "key".`;
      throw new FrameError(id, new BrokerError('INVALID_RECORD', reason));
    }
    const allowed = this.host.call.access.allowedKeys('write', topic);
    if (allowed && !keyFilter(allowed)(key))
      throw new FrameError(id, keyNotAllowed(topic, allowed));
  }

  /** The partition may have been added since the socket opened. */
  private lookUp(partition: number): void {
    const { topic } = this.options;
    this.holdFrames(async () => {
      if (partition >= this.partitionCount) {
        this.partitionCount = (await describeTopic(this.host.call, topic)).partitions.length;
      }
      checkPartition(topic, partition, this.partitionCount);
    });
  }

  private holdFrames(step: () => Promise<void>): void {
    const lookup = Promise.resolve(this.lookup).then(step);
    this.lookup = lookup;
    lookup.then(
      () => {
        if (this.lookup === lookup) this.lookup = undefined;
      },
      () => undefined,
    );
  }

  private respond(entry: Pending, response: string): void {
    entry.response = response;
    const responses: string[] = [];
    for (const oldest of this.pending) {
      if (oldest.response === undefined) break;
      responses.push(oldest.response);
      this.pending.delete(oldest);
      this.heldBytes -= oldest.bytes;
    }
    if (responses.length === 0) return;
    this.host.send(responses);
    this.answered.notifyAll();
  }
}

function byName(headers: readonly RecordHeader[]): IHeaders {
  const values = Object.create(null) as Record<string, (Uint8Array | null)[]>;
  for (const { key, value } of headers) (values[key] ??= []).push(value);
  return values as IHeaders;
}
