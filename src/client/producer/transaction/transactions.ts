/** Runs the transactions of one producer, one at a time. */
import type { Timer } from '../../../platform/clock.ts';
import { backoffMs, withTimeout } from '../../../platform/timers.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { deferred } from '../../deferred.ts';
import { KafkaJSNonRetriableError } from '../../errors.ts';
import type { Transaction } from '../../types/producer.ts';
import { CoordinatorClient, RENEW_MS } from './coordinator-client.ts';
import { OpenTransaction, type TransactionOptions } from './open-transaction.ts';

export interface TransactionsOptions extends TransactionOptions {
  readonly cluster: Cluster;
  readonly transactionalId: string;
}

/** A renewal makes the outcome of a commit in doubt unknowable, so it waits this long. */
const IN_DOUBT_MS_MAX = 24 * RENEW_MS;
/** A failed renewal is repeated with backoff, because the process may not be awake an hour later. */
const RENEWAL_BACKOFF = { initialMs: 1000, maxMs: RENEW_MS };

export class Transactions {
  private readonly options: TransactionsOptions;
  private readonly link: CoordinatorClient;
  private last: OpenTransaction | undefined;
  private isBeginning = false;
  /** Resolves when all calls of `run` so far have ended. */
  private runs = Promise.resolve();
  private runsCount = 0;
  /** The most recent transaction that `finish` aborted because the producer was shutting down. */
  private interrupted: Transaction | undefined;
  private renewTimer: Timer | undefined;

  constructor(options: TransactionsOptions) {
    this.options = options;
    this.link = new CoordinatorClient(options.cluster, options.settings, options.transactionalId);
  }

  async begin(): Promise<Transaction> {
    const { last, link, options } = this;
    if (this.isBeginning || last?.state === 'open' || last?.state === 'committing') {
      throw new KafkaJSNonRetriableError(
        'There is already an ongoing transaction for this producer. Please end the transaction before beginning another.',
      );
    }
    // Mark the previous transaction as ended, even if the outcome of its commit is still unknown.
    // The new transaction bumps the producer epoch, and after that the coordinator can no longer
    // report that outcome.
    if (last) last.state = 'ended';
    this.isBeginning = true;
    try {
      await last?.settled;
      const identity = await link.next();
      options.checkState();
      this.last = new OpenTransaction(link, identity, options);
      return this.last.methods;
    } finally {
      this.isBeginning = false;
    }
  }

  /**
   * Runs `work` in a transaction. Concurrent calls are queued, so the handlers of two partitions
   * can share a producer. Do not call `run` from inside `work`: the inner call waits for the outer
   * one and times out.
   */
  async run<Result>(work: (transaction: Transaction) => Result | Promise<Result>): Promise<Result> {
    const { runs: before, options } = this;
    const own = deferred<void>();
    this.runs = before.then(() => own.promise);
    this.runsCount += 1;
    try {
      if (this.runsCount > 1) {
        const msMax = options.settings.deliveryTimeoutMs;
        await withTimeout(options.cluster.options.platform.clock, msMax, before, () => {
          throw new KafkaJSNonRetriableError(
            `The previous transaction did not end within ${msMax} ms; a producer has one at a time.`,
          );
        });
      }
      return await this.runNow(work);
    } finally {
      this.runsCount -= 1;
      own.resolve();
    }
  }

  /** Runs `work` in a new transaction. `work` may also commit or abort the transaction itself. */
  private async runNow<Result>(
    work: (transaction: Transaction) => Result | Promise<Result>,
  ): Promise<Result> {
    const transaction = await this.begin();
    const { cluster, transactionalId } = this.options;
    const scope = cluster.options.platform.ownTransactions;
    const own = { transactionalId, topics: this.last!.topics, isActive: transaction.isActive };
    try {
      const result = await (scope
        ? scope.run([...(scope.getStore() ?? []), own], () => work(transaction))
        : work(transaction));
      // If a producer shutdown has aborted the transaction (`interrupted`), call `commit` anyway.
      // The call rejects, so the caller learns that nothing was committed.
      if (transaction.isActive() || transaction === this.interrupted) await transaction.commit();
      return result;
    } catch (error) {
      // Ignore a failed abort, so that the caller gets the original error. The next transaction
      // will either complete the abort or report that the producer is fenced.
      if (transaction.isActive()) await transaction.abort().catch(() => undefined);
      throw error;
    }
  }

  async flush(): Promise<void> {
    await this.last?.flush();
  }

  open(): void {
    this.link.open();
    // Some programs call `connect` before each send, or in a health check.
    if (this.renewTimer === undefined) this.renewLater();
  }

  /**
   * Waits for a commit in progress. Aborts an open transaction, because readers would otherwise
   * wait for its timeout. Never rejects.
   */
  async finish(): Promise<void> {
    const { last } = this;
    await last?.settled;
    if (last?.state !== 'open') return;
    this.interrupted = last.methods;
    await last.methods.abort().catch(() => undefined);
  }

  close(error: Error): void {
    this.link.close(error);
    this.last?.sender.close(error);
    this.renewTimer?.cancel();
    this.renewTimer = undefined;
  }

  private renewLater(failures = 0): void {
    const delayMs = failures > 0 ? backoffMs(failures - 1, RENEWAL_BACKOFF) : RENEW_MS;
    const { backgroundClock, realClock, clock } = this.options.cluster.options.platform;
    this.renewTimer?.cancel();
    this.renewTimer = (backgroundClock ?? realClock ?? clock).setTimer(delayMs, () => {
      this.renewLater();
      void this.renewIfIdle(failures);
    });
  }

  private async renewIfIdle(failures: number): Promise<void> {
    const { last, link } = this;
    if (last?.state === 'in-doubt' && link.idleMs > IN_DOUBT_MS_MAX) last.state = 'ended';
    if (last?.state !== 'ended') return;
    // An abort may still be in flight.
    await last.settled;
    if (last === this.last && !this.isBeginning && (await link.renew()))
      this.renewLater(failures + 1);
  }
}
