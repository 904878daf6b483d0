/**
 * The state machine of one transaction, from `producer.transaction()` to its end.
 *
 * A transaction starts in the state `open`, and `abort` ends it. `commit` moves it to `committing`,
 * which has three possible outcomes. The transaction may end. It may return to `open` with an
 * error, after which it can only be aborted. Or it may become `in-doubt`, because the result of the
 * commit is unknown. An in-doubt transaction can be committed again until the next transaction
 * begins.
 */
import type { ProducerIdentity } from '../../../model/transaction-types.ts';
import { FlotillaOutcomeUnknown, KafkaJSNonRetriableError } from '../../errors.ts';
import type { LocalMembers } from '../../local-members.ts';
import type { Sender, Transaction } from '../../types/producer.ts';
import { ValidatingSender, type ValidatingSenderOptions } from '../validating-sender.ts';
import type { RecordSender } from '../record-sender.ts';
import type { CoordinatorClient } from './coordinator-client.ts';
import { OffsetCommits } from './offset-commits.ts';
import { throwWithCallers } from '../send-errors.ts';

export interface TransactionOptions extends ValidatingSenderOptions {
  readonly members: LocalMembers;
}

const byMethods = new WeakMap<Transaction, OpenTransaction>();

export function openTransactionOf(transaction: Transaction): OpenTransaction {
  const open = byMethods.get(transaction);
  if (open) return open;
  throw new KafkaJSNonRetriableError(
    'transaction must be one that producer.transaction() has begun.',
  );
}

export class OpenTransaction {
  /**
   * The transaction's public methods. As in kafkajs, they do not use `this`, so an application can
   * destructure them.
   */
  readonly methods: Transaction;
  readonly sender: RecordSender;
  readonly topics = new Set<string>();
  state: 'open' | 'committing' | 'in-doubt' | 'ended' = 'open';
  /** Resolves when all `commit` and `abort` calls so far have succeeded or failed. */
  settled: Promise<unknown> = Promise.resolve();
  private readonly link: CoordinatorClient;
  private readonly offsets: OffsetCommits;
  private readonly checked: ValidatingSender;
  private readonly inFlight = new Set<Promise<void>>();
  /** Settles when the latest call of `sendWhenReady` has sent. */
  private lastReady: Promise<unknown> | undefined;
  /** The error that prevents a commit. */
  private failure: Error | undefined;
  /** The error that left the commit's outcome unknown. */
  private ambiguousError: Error | undefined;

  constructor(link: CoordinatorClient, identity: ProducerIdentity, options: TransactionOptions) {
    const transaction = { transactionalId: link.transactionalId, addsPartition: true };
    this.link = link;
    this.sender = options.sender.inEpoch(identity, () => link.use(), this.topics);
    this.offsets = new OffsetCommits(link, { ...transaction, ...identity }, options.members);
    const checked = new ValidatingSender({ ...options, sender: this.sender, transaction });
    this.checked = checked;
    this.methods = {
      send: (record) => this.track(() => checked.send(record)),
      sendBatch: (batch) => this.track(() => checked.sendBatch(batch)),
      sendOffsets: (offsets) => this.track(() => this.offsets.send(offsets)),
      commit: () => this.ending(this.commit()),
      abort: () => this.ending(this.abort()),
      isActive: () => this.state === 'open',
    };
    byMethods.set(this.methods, this);
  }

  /**
   * Sends messages that must be encoded first. The calls stay in order, and `commit` waits for them
   * and fails with them, as for any other send.
   */
  sendWhenReady<Ready, Result>(
    prepare: () => Promise<Ready>,
    send: (sender: Sender, ready: Ready) => Promise<Result>,
  ): Promise<Result> {
    const { checked } = this;
    const sender: Sender = {
      send: (record) => checked.send(record),
      sendBatch: (batch) => checked.sendBatch(batch),
    };
    return this.track(async () => {
      const turn = Promise.all([prepare(), this.lastReady]).then(([ready]) => ({
        sent: send(sender, ready),
      }));
      this.lastReady = turn;
      return (await turn).sent;
    });
  }

  /** Resolves when all earlier sends have an outcome, including those that are being encoded. */
  async flush(): Promise<void> {
    if (this.lastReady) await this.lastReady.catch(() => undefined);
    await this.sender.flush();
  }

  /**
   * Starts a send and remembers its error if it fails. `commit` then reports that error, so the
   * application does not have to await each send.
   */
  private track<T>(start: () => Promise<T>): Promise<T> {
    if (this.state !== 'open') {
      const rejected = Promise.reject(this.notOpen());
      rejected.catch(() => undefined);
      return rejected;
    }
    const work = this.failure ? Promise.reject(onlyAbort(this.failure)) : start();
    const done = work
      .catch((error: unknown) => {
        this.failure ??= error instanceof Error ? error : new Error(String(error));
      })
      .then(() => void this.inFlight.delete(done));
    this.inFlight.add(done);
    // The handler that prevents an unhandled rejection is added late, because it hides the callers.
    const result: Promise<T> = work.catch((error: unknown) => {
      try {
        return throwWithCallers(error);
      } finally {
        result.catch(() => undefined);
      }
    });
    return result;
  }

  private async ending(work: Promise<void>): Promise<void> {
    this.offsets.close();
    this.settled = Promise.allSettled([this.settled, work]).then(() => undefined);
    await work;
  }

  private async commit(): Promise<void> {
    if (this.state !== 'open' && this.state !== 'in-doubt') throw this.notOpen();
    this.state = 'committing';
    try {
      if (!this.failure) await Promise.all([this.sender.flush(), ...this.inFlight]);
      if (this.failure) throw onlyAbort(this.failure);
      // A member would deliver its records again if this call failed, so the outcome must be known.
      await this.link.commit(this.ambiguousError !== undefined, () => this.offsets.hasMembers);
    } catch (error) {
      this.ambiguousError = error instanceof FlotillaOutcomeUnknown ? error : undefined;
      if (this.ambiguousError) this.offsets.leftInDoubt();
      else this.failure ??= error as Error;
      this.state = this.ambiguousError ? 'in-doubt' : 'open';
      throw error;
    }
    this.ambiguousError = undefined;
    this.state = 'ended';
    this.offsets.ended(true);
  }

  /**
   * Does not wait for sends in flight, because the abort bumps the producer epoch, which fences
   * them.
   */
  private async abort(): Promise<void> {
    if (this.state !== 'open') throw this.notOpen();
    this.state = 'ended';
    this.sender.close(new KafkaJSNonRetriableError('The transaction was aborted.'));
    this.offsets.ended(false);
    await this.link.abort();
  }

  private notOpen(): Error {
    return (
      this.ambiguousError ??
      new KafkaJSNonRetriableError('Cannot continue to use transaction once ended')
    );
  }
}

function onlyAbort(cause: Error): Error {
  return new KafkaJSNonRetriableError(`The transaction cannot commit; abort it. ${cause.message}`, {
    cause,
  });
}
