/**
 * A member of a consumer group. It is the client's consumer with `concurrency`, whose handler sends
 * the record and returns when the socket has acknowledged it.
 */
import { FlotillaConsumer } from '../client/consumer/consumer.ts';
import { createConsumerContext } from '../client/consumer/consumer-context.ts';
import { installGroupCodec } from '../client/group-codec.ts';
import { deadLetterError } from '../client/consumer/handler-failure-policy.ts';
import { groupOwnership } from '../client/consumer/select-group-protocol.ts';
import type { ConsumerConfig, EachMessagePayload } from '../client/types/consumer.ts';
import { HttpError, invalidRequest } from '../gateway/http/response-builders.ts';
import { describeTopic } from '../gateway/http/topics/topic-lookup.ts';
import { BrokerError } from '../model/errors.ts';
import type { Timer } from '../platform/clock.ts';
import { sleep, withTimeout } from '../platform/timers.ts';
import { jsonLineOf } from '../record/json-line.ts';
import { EmbeddedClient } from './embedded-client.ts';
import { type MemberRequest, parseAck } from './requests.ts';
import type { Role, RoleHost } from './role.ts';
import { unlessUnavailable } from '../api/stale-descriptions.ts';

interface Unacknowledged {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/** How long the last commit and leaving the group may take. */
const LEAVE_MS_MAX = 5000;
const READ_AHEAD_BYTES_MIN = 32 * 1024;
const READ_AHEAD_BYTES_PER_RECORD = 512;
/** Frames of this length are sent at once, so that `hasRoom` overlooks little. */
const UNSENT_LENGTH_MAX = 16 * 1024;
const TOPIC_CHECK_MS = 5000;
const ISOLATED_MS = 30_000;
const ISOLATED = new BrokerError(
  'LEADER_NOT_AVAILABLE',
  `This broker has not reached a leader or the group's coordinator for ${ISOLATED_MS / 1000} seconds; connect again, to another broker if there is one.`,
);
const FENCED = new HttpError(
  503,
  'FENCED_MEMBER_EPOCH',
  "The member's session has ended, so the group may give its records to another member; drop them and connect again.",
);
const NOT_ACKNOWLEDGED = new Error('The socket ended before it acknowledged the record.');

export class Member implements Role {
  private readonly host: RoleHost;
  private readonly options: MemberRequest;
  private readonly client: EmbeddedClient;
  private readonly consumer: FlotillaConsumer;
  /** By ack, oldest first. */
  private readonly unacknowledged = new Map<string, Unacknowledged>();
  /** When the oldest unacknowledged record became the oldest. */
  private oldestSinceMs = 0;
  /** The frames of records that start together, which are sent together. */
  private readonly unsent: string[] = [];
  private unsentLength = 0;
  private timer: Timer | undefined;
  private leaseTimer: Timer | undefined;
  private isFinishing = false;

  constructor(host: RoleHost, options: MemberRequest) {
    const { groupId, window, ackMsMax } = options;
    const maxBytes = Math.max(READ_AHEAD_BYTES_MIN, window * READ_AHEAD_BYTES_PER_RECORD);
    const config: ConsumerConfig = {
      groupId,
      groupProtocol: 'consumer',
      sessionTimeout: 10_000,
      heartbeatInterval: 2000,
      // The socket's own deadline ends first, even if each record of the window takes all of it.
      rebalanceTimeout: Math.ceil(window * ackMsMax) + 60_000,
      maxBytes,
      maxBytesPerPartition: maxBytes,
      allowAutoTopicCreation: false,
      retry: { restartOnFailure: async () => false },
    };
    installGroupCodec();
    this.host = host;
    this.options = options;
    this.client = new EmbeddedClient(host, {
      isolatedMs: ISOLATED_MS,
      isolated: (partition) => this.unreachable(partition),
      leased: (untilMs) => this.watchLease(untilMs),
    });
    const context = createConsumerContext(this.client.context, config);
    this.consumer = new FlotillaConsumer(context, config, groupOwnership);
    // A frame would break the clients that acknowledge whatever they receive.
    context.emitter.on('consumer.gap', ({ payload }) =>
      host.modules.logger.warn('group-skipped-records', { groupId, ...payload }),
    );
  }

  /**
   * A consumer retries without a limit, so the socket ends if another broker may do better. None
   * does for a partition that is down, and reconnecting would only rebalance the group.
   */
  private unreachable(partition: string): void {
    const { broker, logger } = this.host.modules;
    if (partition === '' || broker.connectivity?.().isPartial()) this.host.close(ISOLATED);
    else logger.warn('group-partition-unavailable', { groupId: this.options.groupId, partition });
  }

  get heldBytes(): number {
    return this.consumer.heldBytes + this.client.bufferedBytes;
  }

  get hasOwnDeadline(): boolean {
    return this.unacknowledged.size > 0;
  }

  /** Rejects if the consumer fails or the topic is deleted. */
  async run(): Promise<void> {
    await Promise.race([this.consume(), this.watchTopic()]);
  }

  frame(frame: Uint8Array): void {
    const { ack, rejection } = parseAck(frame);
    if (rejection !== undefined && !this.options.hasDeadLetters) {
      throw invalidRequest('To reject records, add deadLetters=true to the URL.');
    }
    const { unacknowledged } = this;
    const record = unacknowledged.get(ack);
    if (record === undefined) return;
    if (ack === this.oldestAck) this.oldestSinceMs = this.host.call.clock.monotonic();
    unacknowledged.delete(ack);
    if (rejection === undefined)
      this.host.modules.acks.add('acks', [record], (one) => one.resolve());
    else record.reject(deadLetterError(rejection));
  }

  async finish(ackMsMax: number): Promise<void> {
    this.isFinishing = true;
    // The group must not move a partition while its records are on an open socket.
    if (ackMsMax === 0 && this.hasOwnDeadline) return;
    const closed = this.client.close(ackMsMax + LEAVE_MS_MAX);
    await withTimeout(this.host.call.clock, ackMsMax || LEAVE_MS_MAX, closed, () => undefined);
  }

  /** The consumer is stopping, so it neither retries nor commits the records that fail here. */
  closed(): void {
    this.isFinishing = true;
    this.client.close(LEAVE_MS_MAX).catch(this.host.guard.fail);
    this.timer?.cancel();
    this.leaseTimer?.cancel();
    for (const { reject } of this.unacknowledged.values()) reject(NOT_ACKNOWLEDGED);
    this.unacknowledged.clear();
  }

  private async consume(): Promise<void> {
    const { consumer, options } = this;
    await consumer.connect();
    await consumer.subscribe({ topics: [options.topic], fromBeginning: true });
    if (this.isFinishing) return;
    await consumer.runChecked({
      concurrency: options.window,
      eachMessage: (payload) => this.deliver(payload),
      // The retry topic is only for the dead letters that an operator retries.
      ...(options.hasDeadLetters && { retryLater: { delays: [0] } }),
      topicRun: {
        deadLetters: options.hasDeadLetters,
        isPaused: () => this.isFinishing,
        started() {},
      },
    });
    await consumer.closed.promise;
  }

  /** A consumer would wait for the topic to be created again. */
  private async watchTopic(): Promise<never> {
    const { call } = this.host;
    for (;;) {
      await sleep(call.clock, TOPIC_CHECK_MS, call.signal);
      await describeTopic(call, this.options.topic).catch(unlessUnavailable);
    }
  }

  /** The consumer delivers nothing without a lease, but the client would go on with what it has. */
  private watchLease(untilMs: number): void {
    const { host } = this;
    const { clock } = host.call;
    const expired = (): void => void (this.hasOwnDeadline && host.close(FENCED));
    const leftMs = untilMs - clock.monotonic();
    this.leaseTimer?.cancel();
    if (leftMs <= 0) expired();
    else if (this.hasOwnDeadline || !this.isFinishing)
      this.leaseTimer = clock.setTimer(leftMs, expired);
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
      if (this.timer === undefined) this.checkOldestIn(this.options.ackMsMax);
      this.send(frameOf(payload, ack));
    });
  }

  private send(frame: string): void {
    this.unsentLength += frame.length;
    if (this.unsent.push(frame) === 1)
      Promise.resolve().then(this.flush).catch(this.host.guard.fail);
    if (this.unsentLength >= UNSENT_LENGTH_MAX) this.flush();
  }

  private readonly flush = (): void => {
    this.unsentLength = 0;
    if (this.unsent.length > 0) this.host.send(this.unsent.splice(0));
  };

  /** A callback that `deliver` created would keep its record in memory until the timer fires. */
  private checkOldestIn(delayMs: number): void {
    this.timer = this.host.call.clock.setTimer(delayMs, () => this.checkOldest());
  }

  private checkOldest(): void {
    const { host, oldestAck: ack } = this;
    const { clock } = host.call;
    const { ackMsMax } = this.options;
    this.timer = undefined;
    if (ack === undefined) return;
    const leftMs = this.oldestSinceMs + ackMsMax - clock.monotonic();
    if (leftMs > 0) return this.checkOldestIn(leftMs);
    const reason = `A record was not acknowledged within ${ackMsMax / 1000} s; send {"ack":"${ack}"} when you have handled it, or raise "ackTimeout".`;
    // A client that blocks may never read the error, so the group's history gets it too.
    this.consumer.drain(reason).catch(host.guard.fail);
    host.close(new HttpError(504, 'ACK_TIMED_OUT', reason));
  }
}

function frameOf({ topic, partition, message }: EachMessagePayload, ack: string): string {
  const { key, value } = message;
  const headers = Object.entries(message.headers).flatMap(([name, values]) =>
    [values].flat().map((one) => ({ key: name, value: one ?? null })),
  );
  const [offset, timestampMs] = [Number(message.offset), Number(message.timestamp)];
  const record = { offset, timestampMs, key, value, headers };
  const line = jsonLineOf({ topic, partition }, record);
  return `${line.slice(0, -1)},"ack":"${ack}"}`;
}
