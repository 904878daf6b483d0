/** The subscriptions of one connection, by the correlation id of their request. */
import {
  subscribeRequestToWire,
  subscribeResponseFromWire,
  stateFromWire,
} from '../../api/wire/partition-subscription-codec.ts';
import { errorResponseFromWire } from '../../api/wire/responses.ts';
import { BrokerError } from '../../model/errors.ts';
import { offset, type Offset } from '../../model/ids.ts';
import type { Request, ServerFrame } from '../../protocol/client-frame.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../record/batch-header.ts';
import { splitBatches } from './split-batches.ts';
import type {
  SubscribeOptions,
  Subscription,
  SubscriptionStart,
} from './partition-subscription.ts';

/** The methods that a subscription uses to send requests over its connection. */
export interface SubscriptionRequests {
  /** Sends the request synchronously, or throws. */
  subscribe(request: flotilla.v1.SubscribeRequest.$Properties): {
    readonly id: number;
    readonly answer: Promise<unknown>;
  };
  unsubscribe(id: number): Promise<unknown>;
  /** Sends a request that has no response. */
  post(request: Request): void;
}

interface Active {
  readonly options: SubscribeOptions;
  /** The offset of the next record to receive. Undefined until the subscription has started. */
  next: Offset | undefined;
  start: SubscriptionStart | undefined;
}

const NO_BYTES = new Uint8Array();

export class SubscriptionRegistry {
  private readonly requests: SubscriptionRequests;
  private readonly active = new Map<number, Active>();

  constructor(requests: SubscriptionRequests) {
    this.requests = requests;
  }

  get size(): number {
    return this.active.size;
  }

  has(id: number): boolean {
    return this.active.has(id);
  }

  open(options: SubscribeOptions): Subscription {
    let id: number;
    let answer: Promise<unknown>;
    try {
      ({ id, answer } = this.requests.subscribe(requestOf(options)));
    } catch (error) {
      return { started: Promise.reject(error), addCredit: () => {}, close: async () => {} };
    }
    const subscription: Active = { options, next: undefined, start: undefined };
    this.active.set(id, subscription);
    const started = answer.then(
      () => subscription.start!,
      (error: unknown) => {
        this.active.delete(id);
        // Unsubscribe after a timeout. The broker might still start the subscription later, and
        // would then send records that nobody reads.
        if (isTimeout(error)) void this.requests.unsubscribe(id).catch(() => undefined);
        throw error;
      },
    );
    const isActive = (): boolean => this.active.get(id) === subscription;
    return {
      started,
      addCredit: (bytes, records) => {
        if (isActive()) this.requests.post({ addCredit: { subscription: id, bytes, records } });
      },
      close: async () => {
        if (!isActive()) return;
        this.active.delete(id);
        // Prevent an unhandled rejection, because the caller may stop awaiting `started` after
        // `close`.
        started.catch(() => undefined);
        await this.requests.unsubscribe(id).catch(() => undefined);
      },
    };
  }

  /**
   * Called for every frame. Returns a description of the problem if the frame violates the
   * protocol.
   */
  receive(frame: ServerFrame): string | undefined {
    const subscription = this.active.get(frame.correlationId);
    // The broker may still send frames for a subscription that the client has closed.
    if (subscription === undefined) return undefined;
    try {
      this.take(subscription, frame);
      return undefined;
    } catch (error) {
      if (error instanceof BrokerError) return error.message;
      throw error;
    }
  }

  private take(subscription: Active, frame: ServerFrame): void {
    if (frame.subscribe) {
      subscription.start = subscribeResponseFromWire(frame.subscribe);
      subscription.next = subscription.start.startOffset;
    } else if (frame.subscribedRecords) {
      deliver(subscription, frame.subscribedRecords);
    } else if (frame.subscriptionStalled) {
      const { error, stalledMs } = frame.subscriptionStalled;
      subscription.options.onStalled?.(errorResponseFromWire(error ?? {}), stalledMs ?? 0);
    } else if (frame.response === 'partitionCount') {
      subscription.options.onPartitionCount?.(frame.partitionCount!);
    } else if (frame.subscriptionEnded) {
      this.active.delete(frame.correlationId);
      const { error, nextOffset } = frame.subscriptionEnded;
      const cause = errorResponseFromWire(error ?? {});
      subscription.options.onEnded(cause, offset(nextOffset ?? 0));
    }
  }

  /**
   * Ends every started subscription with `error` when the connection is lost. A subscription that
   * has not started is skipped, because its pending subscribe request fails with the error.
   */
  endAll(error: BrokerError): void {
    for (const [id, { options, next }] of this.active) {
      if (next === undefined) continue;
      this.active.delete(id);
      options.onEnded(error, next);
    }
  }
}

function isTimeout(error: unknown): boolean {
  return error instanceof BrokerError && error.errorName === 'REQUEST_TIMED_OUT';
}

function deliver(subscription: Active, wire: flotilla.v1.SubscribedRecords.$Properties): void {
  const batches = splitBatches(wire.records ?? NO_BYTES);
  const info = stateFromWire(wire);
  const { continuity } = info;
  if (continuity.kind === 'gap') subscription.next = continuity.to;
  if (continuity.kind === 'truncated') subscription.next = continuity.from;
  const last = batches.at(-1);
  if (last !== undefined)
    subscription.next = offset(baseOffsetAt(last) + lastOffsetDeltaAt(last) + 1);
  subscription.options.onRecords(batches, info);
}

function requestOf(options: SubscribeOptions): flotilla.v1.SubscribeRequest.$Properties {
  const { topic, partition, start, lastEpoch, topicId, creditBytes, creditRecords } = options;
  return subscribeRequestToWire({
    ...options,
    partition: { topic, partition },
    from:
      typeof start === 'string'
        ? { kind: start }
        : { kind: 'offset', offset: offsetFrom(start.offset), lastEpoch, topicId },
    credit: { bytes: creditBytes, records: creditRecords },
    tellStalls: options.onStalled !== undefined,
  });
}

function offsetFrom(value: number): Offset {
  if (Number.isSafeInteger(value) && value >= 0) return offset(value);
  throw new BrokerError('INVALID_REQUEST', `${value} is not a valid offset; offsets start at 0.`);
}
