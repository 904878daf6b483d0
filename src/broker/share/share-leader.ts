/** What the broker that has a client's connection asks of a broker that leads partitions. That may be itself. */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import type {
  AcknowledgeRequest,
  AcknowledgeResponse,
  FetchRequest,
  FetchResponse,
  PartitionProgress,
  Problem,
} from '../../share/requests.ts';

/** A member on one connection: the broker that has the connection, and its number for the two. */
export interface WorkerId {
  readonly broker: NodeId;
  readonly worker: number;
}

export interface WorkerFetch extends WorkerId {
  /** Counts the worker's acquisitions. */
  readonly serial: number;
  /** See share/portion.ts. */
  readonly takesLast: boolean;
  /** With `partitions`. */
  readonly request: FetchRequest;
}

/** `from` is set if the member keeps its locks: renewed locks then belong to that worker. */
export type WorkerAcknowledge = AcknowledgeRequest & { readonly from?: WorkerId | undefined };

export interface Acquired {
  readonly response: FetchResponse;
  /** It is one record, at its last attempt, that may have killed its consumers. */
  readonly isLast: boolean;
}

export interface ShareLeader {
  /** Does not wait for records. */
  acquire(fetch: WorkerFetch): Promise<Acquired>;
  /** Resolves when `acquire` may find something, or after `waitMsMax`. A worker may wait at many leaders, as this locks nothing. */
  ready(fetch: WorkerFetch): Promise<void>;
  acknowledge(request: WorkerAcknowledge): Promise<AcknowledgeResponse>;
  /** Everything of the worker, or of one acquisition whose answer was lost, even if that still runs. */
  release(worker: WorkerId, serial?: number): Promise<void>;
  /** Adds what only the leader knows, in the same order. */
  measure(
    groupId: string,
    stored: readonly PartitionProgress[],
  ): Promise<readonly PartitionProgress[]>;
}

export function problemOf(error: unknown): Problem {
  if (error instanceof BrokerError) return { name: error.errorName, message: error.message };
  throw error;
}
