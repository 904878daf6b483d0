/**
 * Lets the clients of a gateway share fetches. Consumers at the same offset of a partition share
 * one fetch, so a hundred consumers at the end of a log cause one long poll, one hop to the leader,
 * and one copy of each batch.
 */
import type { BrokerApi, FetchRequest, FetchResult } from '../../api/broker-api.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import { withTimeout } from '../../platform/timers.ts';

/**
 * A fetch times out this long after its maximum wait time. This is more than enough to find and
 * reach the leader, so a longer delay indicates a stalled disk.
 */
const LATE_MS = 5000;

/**
 * Receives the outcome of a fetch. Exactly one of the two methods is called for each fetch. Neither
 * method may throw.
 */
export interface FetchReceiver {
  /** True if `fetched` may take long, so that it must run in a slice of the `DeliveryQueue`. */
  readonly decodesBatches?: boolean;
  /** `listedOffset` is an end offset that may be newer than the result. See listed-offsets.ts. */
  fetched(result: FetchResult, listedOffset?: number): void;
  /** `dueMs` is when the leader should have responded, if the request does not imply that. */
  failed(error: unknown, dueMs?: number): void;
}

export interface FetchSource {
  fetch(request: FetchRequest, receiver: FetchReceiver): void;
}

export class SharedFetches {
  private readonly broker: Pick<BrokerApi, 'fetch'>;
  private readonly clock: Clock;
  private readonly inFlight = new Map<string, Promise<FetchResult>>();

  constructor(broker: Pick<BrokerApi, 'fetch'>, clock: Clock) {
    this.broker = broker;
    this.clock = clock;
  }

  fetch(request: FetchRequest): Promise<FetchResult> {
    const key = fetchKey(request);
    const shared = this.inFlight.get(key);
    if (shared !== undefined) return shared;
    const own = fetchInTime(this.broker, this.clock, request).finally(() =>
      this.inFlight.delete(key),
    );
    this.inFlight.set(key, own);
    return own;
  }
}

/** Fetches with the same key have the same result. */
export function fetchKey(request: FetchRequest): string {
  const { topic, topicId, partition, offset, lastFetchedEpoch, bytesMax, waitMsMax } = request;
  const { readUncommitted, takesMarkers, omitsRecords } = request;
  return `${readUncommitted} ${takesMarkers} ${omitsRecords} ${partition} ${offset} ${lastFetchedEpoch} ${bytesMax} ${waitMsMax} ${topicId} ${topic}`;
}

/**
 * Fetches with a timeout. If this broker's disk stalls, the fetch hangs, and another broker may
 * become the leader in the meantime. The timeout makes the consumer retry, so that it reaches the
 * new leader.
 */
export function fetchInTime(
  broker: Pick<BrokerApi, 'fetch'>,
  clock: Clock,
  request: FetchRequest,
): Promise<FetchResult> {
  return withTimeout(clock, request.waitMsMax + LATE_MS, broker.fetch(request), () => {
    throw new BrokerError(
      'REQUEST_TIMED_OUT',
      `The records of ${showTopicPartition(request)} could not be read in time; try again.`,
    );
  });
}
