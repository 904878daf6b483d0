/**
 * Decides whether a client's byte rate quota allows a produce or fetch request to be executed.
 *
 * Delaying responses is not enough, because the delay must stay below the client's timeout and the
 * client can pipeline. The session cannot stop reading as a Kafka listener does, because heartbeats
 * share the connection. So it rejects requests while the throttle time exceeds `THROTTLE_MS_MAX`.
 *
 * The first rejected request for a partition makes a reservation: it is charged at once, and its
 * retry waits only for the usage before it. Otherwise the retries of all partitions and connections
 * would race, and some would keep losing until their delivery timeout.
 */
import {
  THROTTLE_MS_MAX,
  type ClientQuotas,
  type QuotaClient,
} from '../../broker/access-control/quotas/client-quotas.ts';
import { BrokerError, ERRORS } from '../../model/errors.ts';
import type { QuotaLimit } from '../../model/quotas.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import {
  BATCH_HEADER_BYTES,
  baseSequenceAt,
  producerEpochAt,
  producerIdAt,
  type BatchProducer,
} from '../../record/batch-header.ts';
import type { QuotaThrottle } from '../quota-throttle.ts';

interface Charge {
  readonly client: QuotaClient;
  readonly limit: QuotaLimit;
  /** 0 for a fetch, which is charged when the size of its response is known. */
  readonly bytes: number;
}

interface Reservation extends Charge {
  /** When the retry may be executed, on the monotonic clock. */
  readonly dueMs: number;
  /** Set while a rejection is delayed. Later requests share it, so that they cannot overtake. */
  rejection?: Promise<never> | undefined;
  /** The first batch of the last rejection, and how long its retry is expected. */
  expected?: (BatchProducer & { readonly untilMs: number }) | undefined;
}

export type Admission =
  | { readonly kind: 'admitted'; readonly charge: Charge; readonly throttleMs: number }
  | { readonly kind: 'rejected'; readonly rejection: Promise<never> };

/** Beyond this many on a connection, a request is rejected at once and reserves nothing. */
const RESERVATIONS_MAX = 1024;
/** A retry that takes longer than this may have gone to another broker. */
const RETRY_MS_MAX = 5000;
/** Longer than the name of any valid partition. The topic has not been validated yet. */
const NAME_LENGTH_MAX = 300;

export class QuotaAdmission {
  private readonly quotas: ClientQuotas;
  private readonly clock: Clock;
  private readonly throttle: QuotaThrottle;
  private readonly reservations = new Map<string, Reservation>();

  constructor(quotas: ClientQuotas, clock: Clock, throttle: QuotaThrottle) {
    this.quotas = quotas;
    this.clock = clock;
    this.throttle = throttle;
  }

  /** False if every request can skip `admit`. */
  get isNeeded(): boolean {
    return this.throttle.hasQuotas || this.reservations.size > 0;
  }

  /** `partition` is undefined for share fetches and scheduled records. */
  admit(charge: Charge, partition: TopicPartition | undefined, batch?: Uint8Array): Admission {
    const { quotas, reservations } = this;
    const { limit, bytes } = charge;
    const name = partition ? showTopicPartition(partition) : '';
    const key = name.length > NAME_LENGTH_MAX ? limit : `${limit} ${name}`;
    let reservation = reservations.get(key);
    if (reservation?.rejection) return { kind: 'rejected', rejection: reservation.rejection };
    const { client } = reservation ?? charge;
    const nowMs = this.clock.monotonic();
    if (reservation && overtakes(producerOf(batch), reservation, nowMs)) throw quotaExceeded(limit);
    // Check the throttle time even with a reservation, because the quota may have been raised.
    const waitMs = Math.min(
      quotas.throttleMs(client, limit) - THROTTLE_MS_MAX,
      Math.ceil((reservation?.dueMs ?? Infinity) - nowMs),
    );
    if (waitMs <= 0) {
      reservations.delete(key);
      quotas.use(client, limit, bytes - (reservation?.bytes ?? 0));
      const throttleMs = bytes > 0 ? quotas.throttleMs(client, limit) : 0;
      return { kind: 'admitted', charge: { client, limit, bytes }, throttleMs };
    }
    if (reservation === undefined) {
      if (reservations.size >= RESERVATIONS_MAX) throw quotaExceeded(limit);
      reservation = { ...charge, dueMs: nowMs + waitMs };
      reservations.set(key, reservation);
      quotas.use(client, limit, bytes);
    }
    const producer = producerOf(batch);
    const untilMs = nowMs + Math.min(waitMs, THROTTLE_MS_MAX) + RETRY_MS_MAX;
    reservation.expected = producer && { ...producer, untilMs };
    return { kind: 'rejected', rejection: this.rejectLater(reservation, waitMs) };
  }

  /** Refunds an admitted request that has certainly written nothing. */
  failed(charge: Charge, error: BrokerError): void {
    if (ERRORS[error.errorName].written === 'no') this.refund(charge);
  }

  stop(): void {
    for (const reservation of this.reservations.values()) this.refund(reservation);
    this.reservations.clear();
  }

  private refund({ client, limit, bytes }: Charge): void {
    this.quotas.use(client, limit, -bytes);
  }

  /** The delay keeps the client from using up its retries and from resending in a tight loop. */
  private rejectLater(reservation: Reservation, waitMs: number): Promise<never> {
    const delay = new Promise<void>((resolve) => this.throttle.delay(waitMs, resolve));
    reservation.rejection = delay.then(() => {
      reservation.rejection = undefined;
      throw quotaExceeded(reservation.limit);
    });
    return reservation.rejection;
  }
}

/** The batch has not been validated yet. */
function producerOf(batch: Uint8Array | undefined): BatchProducer | undefined {
  if (batch === undefined || batch.length < BATCH_HEADER_BYTES) return undefined;
  return {
    id: producerIdAt(batch),
    epoch: producerEpochAt(batch),
    baseSequence: baseSequenceAt(batch),
  };
}

/**
 * True for a batch that was sent before its producer received the rejection of an earlier one. It
 * must not use up the reservation. Also, the leader has not seen the earlier batch, so it might
 * accept this one as the producer's first (`UnknownProducers`).
 */
function overtakes(
  batch: BatchProducer | undefined,
  { expected }: Reservation,
  nowMs: number,
): boolean {
  if (batch === undefined || expected === undefined || nowMs >= expected.untilMs) return false;
  return (
    batch.id === expected.id &&
    batch.epoch === expected.epoch &&
    batch.baseSequence > expected.baseSequence
  );
}

/** Clients look for the name in parentheses (`isOverQuota`, `isThrottled`), so keep it. */
function quotaExceeded(limit: QuotaLimit): BrokerError {
  return new BrokerError(
    'THROTTLING_QUOTA_EXCEEDED',
    `This client has exceeded its quota (${limit}), so the request was not executed; try again later.`,
  );
}
