/** The transactions of one producer, one after the other. */
import type { Cluster } from '../../cluster/cluster.ts';
import { deferred } from '../../deferred.ts';
import { KafkaJSNonRetriableError } from '../../errors.ts';
import { within } from '../../retry.ts';
import type { Transaction } from '../../types/producer.ts';
import { CoordinatorLink } from './coordinator-link.ts';
import { OpenTransaction, type TransactionOptions } from './open-transaction.ts';

export interface TransactionsOptions extends TransactionOptions {
  readonly cluster: Cluster;
  readonly transactionalId: string;
}

export class Transactions {
  private readonly options: TransactionsOptions;
  private readonly link: CoordinatorLink;
  private last: OpenTransaction | undefined;
  private isBeginning = false;
  /** Resolves when all calls of `run` so far have ended. */
  private runs = Promise.resolve();
  private runsCount = 0;
  /** The transaction that `finish` has aborted last. */
  private interrupted: Transaction | undefined;

  constructor(options: TransactionsOptions) {
    this.options = options;
    this.link = new CoordinatorLink(options.cluster, options.settings, options.transactionalId);
  }

  async begin(): Promise<Transaction> {
    const { last, link, options } = this;
    if (this.isBeginning || last?.state === 'open' || last?.state === 'committing') {
      throw new KafkaJSNonRetriableError(
        'There is already an ongoing transaction for this producer. Please end the transaction before beginning another.',
      );
    }
    // With the next epoch, the coordinator no longer tells what became of a commit in doubt.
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

  /** Calls take turns: the handlers of two partitions may share a producer. A call inside another one waits in vain. */
  async run<Result>(work: (transaction: Transaction) => Result | Promise<Result>): Promise<Result> {
    const { runs: before, options } = this;
    const own = deferred<void>();
    this.runs = before.then(() => own.promise);
    this.runsCount += 1;
    try {
      if (this.runsCount > 1) {
        const msMax = options.settings.deliveryTimeoutMs;
        const late = new KafkaJSNonRetriableError(
          `The transaction before this one has not ended within ${msMax} ms; a producer has one at a time.`,
        );
        await within(options.cluster.options.platform.clock, msMax, before, late);
      }
      return await this.runNow(work);
    } finally {
      this.runsCount -= 1;
      own.resolve();
    }
  }

  /** `work` may also end the transaction itself. */
  private async runNow<Result>(
    work: (transaction: Transaction) => Result | Promise<Result>,
  ): Promise<Result> {
    const transaction = await this.begin();
    try {
      const result = await work(transaction);
      // The commit of an interrupted transaction rejects.
      if (transaction.isActive() || transaction === this.interrupted) await transaction.commit();
      return result;
    } catch (error) {
      // The first error says more. The next transaction repeats what the abort could not do, or reports the fence.
      if (transaction.isActive()) await transaction.abort().catch(() => undefined);
      throw error;
    }
  }

  async flush(): Promise<void> {
    await this.last?.sender.flush();
  }

  open(): void {
    this.link.open();
  }

  /** Lets a commit end. Aborts what stays open, because readers would wait for its time-out. Never rejects. */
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
  }
}
