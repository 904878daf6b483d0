/**
 * Manages a producer's transactional id: it holds the producer id and epoch, and sends the
 * coordinator requests that change them. Each transaction has its own epoch (KIP-890), so requests
 * can be retried, and a delayed request cannot affect the next transaction.
 */
import { listenForAbort } from '../../../base/abort-signal-listeners.ts';
import { errorNameOf, ERRORS } from '../../../model/errors.ts';
import type { ProducerIdentity, TransactionOutcome } from '../../../model/transaction-types.ts';
import { sleep } from '../../../platform/timers.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ApiName } from '../../cluster/request-observer.ts';
import {
  FlotillaOutcomeUnknown,
  KafkaJSError,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
} from '../../errors.ts';
import type { FlotillaConnection } from '../../connection/open-connection.ts';
import { isRetriable, retry } from '../../retry.ts';
import type { ProducerSettings } from '../producer-settings.ts';
import { expired, timedOut } from '../classify-error.ts';
import { typeOf } from '../../consumer/kafka-error-name.ts';

const REPEAT_MS = 1000;
/** An idle transactional id expires after a week, or after six hours if its coordinator is full. */
export const RENEW_MS = 3_600_000;

export class CoordinatorClient {
  readonly transactionalId: string;
  private readonly cluster: Cluster;
  private readonly settings: ProducerSettings;
  /** The producer id and epoch. Undefined before the first transaction. */
  private identity: ProducerIdentity | undefined;
  /**
   * True if the next transaction can use the current producer id and epoch without initializing
   * again. That requires that nothing was written with them, and that the coordinator has no open
   * transaction for them.
   */
  private isFresh = false;
  /**
   * The fencing error, once another producer has taken over the transactional id. This producer
   * must not initialize again, because that would fence the other one.
   */
  private fenced: Error | undefined;
  /** Identifies this producer until it has an id (`InitRequest.token`). */
  private token = 0;
  /** When the coordinator last confirmed the id. The monotonic clock stops while a machine sleeps. */
  private confirmedDateMs = 0;
  private renewal: Promise<void> | undefined;
  private lifetime = new AbortController();

  constructor(cluster: Cluster, settings: ProducerSettings, transactionalId: string) {
    this.cluster = cluster;
    this.settings = settings;
    this.transactionalId = transactionalId;
  }

  open(): void {
    if (this.lifetime.signal.aborted) this.lifetime = new AbortController();
  }

  /** Ends all retries. */
  close(error: Error): void {
    this.lifetime.abort(error);
  }

  /**
   * Returns the producer id and epoch for the next transaction. The coordinator first ends any
   * transaction that is still open under this transactional id.
   */
  async next(): Promise<ProducerIdentity> {
    if (this.renewal) await this.renewal;
    if (this.fenced) throw this.fenced;
    // Renewals have been missed, so the id may have expired.
    if (this.idleMs > 2 * RENEW_MS) this.isFresh = false;
    if (!this.isFresh) await this.init().catch((error: Error) => this.rejected(error));
    return this.identity!;
  }

  get idleMs(): number {
    return this.cluster.options.platform.clock.now() - this.confirmedDateMs;
  }

  /**
   * Keeps the id from expiring, after which the coordinator would give it to any producer, even a
   * replaced one. That one learns here that it is fenced. This bumps the epoch, so no transaction
   * may be open. Resolves with true if it has failed, and another attempt may succeed.
   */
  async renew(): Promise<boolean> {
    if (this.identity === undefined || this.fenced || this.renewal) return false;
    this.isFresh = false;
    let hasFailed = false;
    this.renewal = this.next()
      .catch(() => (hasFailed = true))
      .then(() => (this.renewal = undefined));
    await this.renewal;
    return hasFailed && !this.fenced && !this.lifetime.signal.aborted;
  }

  /**
   * Marks the transaction as started. Call this before the transaction's first write. If it has not
   * been called, `commit` and `abort` send no request, because the coordinator has no transaction
   * to end.
   */
  use(): void {
    this.isFresh = false;
  }

  /**
   * Commits the transaction. Rejects with FlotillaOutcomeUnknown if the transaction may have
   * committed. Any other error means that it has not committed. `wasTried` is true if an earlier
   * call ended with an unknown outcome. While `outlastsOutage` is true, a commit that has been sent
   * is repeated until a coordinator responds or the producer closes.
   */
  async commit(wasTried: boolean, outlastsOutage: () => boolean): Promise<void> {
    if (this.isFresh) return;
    let tries = wasTried ? 1 : 0;
    let hasWaited = false;
    const end = async (outcome: TransactionOutcome): Promise<ProducerIdentity> => {
      const { platform, logger } = this.cluster.options;
      for (;;) {
        try {
          return await this.end(outcome, () => (tries += 1));
        } catch (error) {
          const isOutage = error instanceof KafkaJSNumberOfRetriesExceeded;
          if (!outlastsOutage() || !isOutage || tries === 0) throw error;
          if (!hasWaited) {
            logger.warn(
              `The commit is in doubt; repeating it until a broker responds. ${error.message}`,
            );
          }
          hasWaited = true;
          await sleep(platform.clock, REPEAT_MS, this.lifetime.signal);
        }
      }
    };
    try {
      this.adopt(await end('commit'));
    } catch (cause) {
      const error = cause as Error;
      if (tries === 0 || (tries === 1 && !wasTried && isRejection(error))) throw error;
      // The commit might have succeeded. Even if the coordinator rejected the last attempt, it
      // might have accepted an earlier one.
      //
      // After such a rejection, try to abort the transaction to find out. A successful abort proves
      // that it was not committed, so throw the original error. In all other cases, the outcome is
      // still unknown.
      //
      // The producer keeps its old epoch, although the response has a new one. The application may
      // still call `abort`, which the coordinator then accepts as a retry of this one.
      if (isRejection(error) && (await end('abort').catch(() => false))) {
        // The rejection itself is not retriable, and would stop the consumer.
        throw hasWaited ? new KafkaJSError('The transaction timed out during an outage.') : error;
      }
      throw new FlotillaOutcomeUnknown(
        `The transaction may or may not have committed; call commit() again to find out, or resume from the committed offsets. ${error.message}`,
        { cause },
      );
    }
  }

  async abort(): Promise<void> {
    if (this.isFresh) return;
    try {
      this.adopt(await this.end('abort'));
    } catch (error) {
      if (typeOf(error) !== 'INVALID_PRODUCER_ID_MAPPING') this.rejected(error as Error);
      // The transactional id expired while the producer was idle. Initialize it again, which fails
      // if another producer has taken it over.
      await this.next();
    }
  }

  /**
   * Sends a request to the transaction coordinator. Like a produce request, it is retried through
   * failovers until `deliveryTimeoutMs` has passed.
   */
  async request<T>(api: ApiName, call: (broker: FlotillaConnection) => Promise<T>): Promise<T> {
    const { cluster, settings } = this;
    const { platform } = cluster.options;
    const deadlineMs = platform.clock.monotonic() + settings.deliveryTimeoutMs;
    const ended = new AbortController();
    const { signal } = ended;
    let failure = expired(timedOut(settings.deliveryTimeoutMs));
    const attempt = (retryCount: number): Promise<T> =>
      cluster.request(api, call, { retry: false, signal }).catch((error: unknown) => {
        if (!isRetriable(error)) throw error;
        failure = expired(error, retryCount);
        throw platform.clock.monotonic() < deadlineMs ? error : failure;
      });
    const { signal: lifetime } = this.lifetime;
    lifetime.throwIfAborted();
    const unlisten = listenForAbort(lifetime, () => ended.abort(lifetime.reason));
    const timer =
      settings.deadlineMs === Infinity
        ? undefined
        : platform.clock.setTimer(settings.deadlineMs, () => ended.abort(failure));
    try {
      return await retry(platform, settings.retry, attempt, signal);
    } finally {
      timer?.cancel();
      unlisten();
    }
  }

  private async init(): Promise<void> {
    const { transactionalId, identity } = this;
    const timeoutMs = Math.min(this.settings.transactionTimeout, 2 ** 31 - 1);
    const { random } = this.cluster.options.platform;
    this.token ||= random.uint32() * 2 ** 20 + random.integer(1, 2 ** 20 - 1);
    const sender = identity === undefined ? { token: this.token } : { current: identity };
    this.adopt(
      await this.request('InitProducerId', (broker) =>
        broker.transaction<'init'>({ kind: 'init', transactionalId, timeoutMs, ...sender }),
      ),
    );
  }

  private end(outcome: TransactionOutcome, leaving?: () => void): Promise<ProducerIdentity> {
    const producer = { ...this.identity!, transactionalId: this.transactionalId };
    return this.request('EndTxn', (broker) => {
      leaving?.();
      return broker.transaction<'end'>({ kind: 'end', ...producer, outcome, raisesEpoch: true });
    });
  }

  private adopt({ producerId, producerEpoch }: ProducerIdentity): void {
    this.identity = { producerId, producerEpoch };
    this.isFresh = true;
    this.confirmedDateMs = this.cluster.options.platform.clock.now();
  }

  /**
   * Rethrows the error, and marks the producer as fenced if the error is PRODUCER_FENCED.
   *
   * Do not use this for a failed commit. A commit also gets PRODUCER_FENCED if the transaction
   * timed out, and in that case the producer is not really fenced.
   */
  private rejected(error: Error): never {
    if (typeOf(error) === 'PRODUCER_FENCED') this.fenced = error;
    throw error;
  }
}

/** True if the coordinator responded and this attempt changed nothing. */
function isRejection(error: Error): boolean {
  return error instanceof KafkaJSProtocolError && ERRORS[errorNameOf(error.code)].written === 'no';
}
