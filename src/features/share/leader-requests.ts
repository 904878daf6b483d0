/**
 * The share group calls that a broker makes to a partition leader on behalf of a connected client.
 * The leader can be the same broker.
 */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import type {
  AcknowledgeRequest,
  AcknowledgeResponse,
  FetchRequest,
  FetchResponse,
  PartitionProgress,
  Problem,
  RedeliverRequest,
  SharedPartition,
} from '../../api/share/requests.ts';
import type { SuspectLoad } from './state/suspect-limit.ts';
import { detailOf } from '../../model/problem.ts';

/**
 * Identifies a worker, which is a share group member on one client connection. `broker` is the
 * broker that the client is connected to, and `worker` is the number that this broker gave the
 * worker.
 */
export interface WorkerId {
  readonly broker: NodeId;
  readonly worker: number;
}

export interface WorkerFetch extends WorkerId {
  /**
   * The sequence number of this fetch, counted separately for each share group member on each
   * connection.
   */
  readonly serial: number;
  /**
   * True if the worker may be given a record that is on its last delivery attempt and is suspected
   * of crashing earlier consumers. See features/share/state/fetch-budget.ts.
   */
  readonly takesLast: boolean;
  readonly suspects: SuspectLoad;
  /** The worker's fetch request. Its `partitions` field must be set. */
  readonly request: FetchRequest;
}

/**
 * An acknowledge request as the partition leader receives it.
 *
 * `from` identifies the member and its current connection. It is set only for members whose record
 * locks survive a reconnect (`keepsLocks`). When such a member renews a lock, the leader moves the
 * lock to that connection.
 */
export type WorkerAcknowledge = AcknowledgeRequest & { readonly from?: WorkerId | undefined };

export interface Acquired {
  readonly response: FetchResponse;
  /**
   * True if the response holds just one record, which is on its last delivery attempt and is
   * suspected of crashing the consumers that received it before.
   */
  readonly isLast: boolean;
}

export interface ShareLeader {
  /** Acquires the records that are available now, without waiting for more. */
  acquire(fetch: WorkerFetch): Promise<Acquired>;
  /**
   * Resolves when `acquire` may find records, or after `waitMsMax`. Waiting locks no records, so a
   * share consumer can wait on many partition leaders at once.
   */
  ready(fetch: WorkerFetch): Promise<void>;
  acknowledge(request: WorkerAcknowledge): Promise<AcknowledgeResponse>;
  /**
   * Releases all records that are locked by `worker` (a share group member on one connection).
   *
   * If `serial` is given, releases only the records of the acquire request with that number, even
   * if the request is still running. Use this when the member will never get that request's
   * response.
   */
  release(worker: WorkerId, serial?: number): Promise<void>;
  redeliver(request: RedeliverRequest): Promise<void>;
  /**
   * Takes a group's progress in each partition, as stored by the coordinator, and adds the details
   * that only the partition leader knows. The results are in the same order as `stored`.
   */
  measure(
    groupId: string,
    stored: readonly PartitionProgress[],
  ): Promise<readonly PartitionProgress[]>;
}

export function problemOf(error: unknown): Problem {
  if (error instanceof BrokerError) return { name: error.errorName, ...detailOf(error) };
  throw error;
}

export function areSamePartitions(
  now: readonly SharedPartition[],
  before: readonly SharedPartition[] | undefined,
): boolean {
  if (now === before) return true;
  return (
    now.length === before?.length &&
    now.every(({ topic, topicId, partition }, at) => {
      const other = before[at]!;
      return partition === other.partition && topicId === other.topicId && topic === other.topic;
    })
  );
}
