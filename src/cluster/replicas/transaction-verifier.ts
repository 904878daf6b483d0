/**
 * Transaction verification (KIP-890). A transaction's first batch for a partition waits until the
 * transaction coordinator has confirmed that the transaction may write to that partition. Later
 * batches of the same producer queue behind it to preserve their order. See also
 * partition/transactions/producer-verifications.ts.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Writer } from '../../partition/transactions/producer-verifications.ts';
import { sleep } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import type { AdmitRequest } from '../../api/transaction/requests.ts';

export type Verification = Omit<AdmitRequest, 'kind'>;

/**
 * Asks the transaction coordinator, which may be another broker, to verify a producer's
 * transaction. Resolves with the transaction's number. The transactions of each transactional id
 * are numbered consecutively.
 */
export type Admit = (verification: Verification) => Promise<number>;

interface PendingBatch {
  readonly verification: Verification;
  /** When the batch stops waiting for verification, on the monotonic clock. */
  readonly deadlineMs: number;
  readonly resolve: (verified: Writer) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The longest time that a batch waits for verification. Long enough for several leader elections.
 */
const VERIFY_MS_MAX = 5000;
const RETRY_MS = 20;

export class TransactionVerifier {
  private readonly clock: Clock;
  private readonly admit: Admit;
  /**
   * The batches that are waiting for verification, by producer id. The gateways limit how many
   * there can be.
   */
  private readonly pending = new WeakMap<Replica, Map<number, PendingBatch[]>>();

  constructor(clock: Clock, admit: Admit) {
    this.clock = clock;
    this.admit = admit;
  }

  /**
   * Returns the partition's verification of this producer's transaction, or a promise for it if the
   * coordinator has to be asked first.
   */
  verify(
    replica: Replica,
    verification: Verification,
    timeoutMs: number,
  ): Writer | Promise<Writer> {
    const queues = this.pending.get(replica) ?? new Map<number, PendingBatch[]>();
    const waiting = queues.get(verification.producerId);
    const verified = replica.producers?.admissions.get(verification);
    if (waiting === undefined && verified !== undefined) return verified;
    replica.refuseUnlessReadable();
    const deadlineMs = this.clock.monotonic() + Math.min(timeoutMs, VERIFY_MS_MAX);
    return new Promise((resolve, reject) => {
      const batch = { verification, deadlineMs, resolve, reject };
      if (waiting !== undefined) return void waiting.push(batch);
      const queue = [batch];
      this.pending.set(replica, queues.set(verification.producerId, queue));
      void this.drain(replica, queue, () => queues.delete(verification.producerId));
    });
  }

  private async drain(replica: Replica, queue: PendingBatch[], close: () => void): Promise<void> {
    while (queue.length > 0) {
      const { verification } = queue[0]!;
      const queuedBefore = queue.length;
      try {
        const verified =
          replica.producers?.admissions.get(verification) ??
          (await this.askCoordinator(replica, queue[0]!));
        queue.shift()!.resolve(verified);
      } catch (error) {
        // Verification failed, so reject this batch. Reject the batches queued behind it as well,
        // because appending them would leave a gap in the sequence numbers.
        //
        // There is one exception. After a non-retriable error, the batches that arrived during the
        // verification stay in the queue, because they might belong to the producer's next
        // transaction.
        let left = error instanceof BrokerError && error.retriable ? queue.length : queuedBefore;
        for (; left > 0 && isSameProducer(queue[0]!.verification, verification); left -= 1) {
          queue.shift()!.reject(error);
        }
      }
    }
    close();
  }

  private async askCoordinator(
    replica: Replica,
    { verification, deadlineMs }: PendingBatch,
  ): Promise<Writer> {
    const { admissions } = replica.producers!;
    for (let reason = 'the transaction has already ended'; ;) {
      replica.refuseUnlessReadable();
      try {
        const transactionNumber = await this.admit(verification);
        replica.refuseUnlessReadable();
        admissions.admit(verification, transactionNumber);
        const verified = admissions.get(verification);
        if (verified !== undefined) return verified;
      } catch (error) {
        if (!(error instanceof BrokerError) || !error.retriable) throw asProduceError(error);
        reason = error.message;
      }
      if (this.clock.monotonic() >= deadlineMs) {
        replica.refuseUnlessReadable();
        // NOT_ENOUGH_REPLICAS is used because all producers retry the batch after that error.
        throw new BrokerError(
          'NOT_ENOUGH_REPLICAS',
          `The coordinator has not confirmed the transaction: ${reason}`,
        );
      }
      await sleep(this.clock, RETRY_MS);
    }
  }
}

function isSameProducer(a: Verification, b: Verification): boolean {
  return a.producerEpoch === b.producerEpoch && a.transactionalId === b.transactionalId;
}

/** Producers expect INVALID_PRODUCER_EPOCH, not PRODUCER_FENCED, in a produce response. */
function asProduceError(error: unknown): unknown {
  const isFenced = error instanceof BrokerError && error.errorName === 'PRODUCER_FENCED';
  return isFenced ? new BrokerError('INVALID_PRODUCER_EPOCH', error) : error;
}
