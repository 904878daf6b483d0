/** The records that a worker has acquired over one connection. Their locks end with it, so they are acknowledged over it too. */
import { BrokerError, ERRORS } from '../../model/errors.ts';
import type { FetchedPartition, FetchResponse } from '../../share/requests.ts';
import { typeOf } from '../consumer/error-type.ts';
import { reasonOf } from '../consumer/failed-handler.ts';
import { KafkaJSError } from '../errors.ts';
import type { FlotillaConnection } from '../open-connection.ts';
import { Acknowledgements, type Entry, keyOf, type Verdict } from './acknowledgements.ts';
import { acquiredIn } from './acquired.ts';
import { askShare } from './ask.ts';
import type { MemberContext } from './context.ts';
import { Delivery, retryOf } from './delivery.ts';

const GAP: Verdict = { type: 'gap' };
const FETCH_BYTES_MAX = 8 * 1024 * 1024;
/** A broker acquires no more of a partition in any case. */
const RECORDS_MAX = 10_000;
const WAIT_MS_MAX = 5000;
/** The lock outlasts the handler's time by this, so that the worker can say why the attempt failed. */
const LOCK_MARGIN_MS = 5000;
const INT32_MAX = 0x7fff_ffff;

export interface Fetched {
  readonly deliveries: readonly Delivery[];
  /** The time for their handlers. */
  readonly timeoutMs: number;
  /** What a partition was refused with. */
  readonly refusal: BrokerError | undefined;
}

interface Held {
  readonly delivery: Delivery;
  /** The last fetch that brought the record. */
  fetchNumber: number;
}

export class Holdings {
  readonly connection: FlotillaConnection;
  /** The answer to the last fetch is still on its way, or came after the stop. The caller of `fetch` keeps this. */
  ignoresLastFetch = false;
  private readonly context: MemberContext;
  private readonly changed: () => void;
  private readonly acknowledgements: Acknowledgements;
  /**
   * For unstarted records, which need no write. Among the others they would wait for a coordinator that is away, and be repeated
   * when the worker holds them again.
   */
  private readonly returns: Acknowledgements;
  /** Those without a verdict, by partition and offset. */
  private readonly held = new Map<string, Held>();
  private isClosed = false;

  /** `changed`: an acknowledgement has its outcome, or the connection has ended. */
  constructor(context: MemberContext, connection: FlotillaConnection, changed: () => void) {
    this.context = context;
    this.connection = connection;
    this.changed = changed;
    this.acknowledgements = new Acknowledgements(context, connection, changed);
    this.returns = new Acknowledgements(context, connection, changed);
    void connection.closed.then((reason) =>
      this.close(new KafkaJSError(`The record's lock ended with the connection: ${reason}.`)),
    );
  }

  get isOpen(): boolean {
    return !this.isClosed;
  }

  /** The verdicts that further fetches should wait for. */
  get backlog(): number {
    return this.acknowledgements.backlog;
  }

  get unconfirmed(): number {
    return this.acknowledgements.size + this.returns.size;
  }

  get isEmpty(): boolean {
    return this.held.size === 0 && this.unconfirmed === 0;
  }

  async fetch(recordsMax: number, aheadMax: number, fetchNumber: number): Promise<Fetched> {
    const { handlerTimeout, platform } = this.context;
    const { lockMs, partitions } = await this.acquire(
      Math.min(recordsMax, RECORDS_MAX),
      Math.min(aheadMax, RECORDS_MAX),
      fetchNumber,
    );
    const untilMs = platform.clock.monotonic() + lockMs;
    const deliveries: Delivery[] = [];
    for (const fetched of partitions)
      await this.receive(fetched, { untilMs, fetchNumber }, deliveries);
    const problems = partitions.flatMap(({ error }) => error ?? []);
    const problem = problems.find(({ name }) => !ERRORS[name].retriable) ?? problems[0];
    // The broker may allow less than was asked for.
    const timeoutMs = Math.min(handlerTimeout, Math.max(lockMs - LOCK_MARGIN_MS, lockMs / 2));
    return {
      deliveries,
      timeoutMs,
      refusal: problem && new BrokerError(problem.name, problem.message),
    };
  }

  /** Gives back all that is left, and ends a fetch that waits. Never rejects. */
  async release(why: Error): Promise<void> {
    if (this.isClosed) return;
    this.close(why);
    const { cluster, groupId, memberId } = this.context;
    const request = {
      kind: 'release',
      groupId,
      memberId,
      ignoresLastFetch: this.ignoresLastFetch,
    } as const;
    await cluster
      .send('ShareAcknowledge', this.connection, (broker) => askShare(broker, request))
      .catch(() => this.connection.close());
  }

  private async acquire(
    recordsMax: number,
    aheadMax: number,
    fetchNumber: number,
  ): Promise<FetchResponse> {
    const { cluster, groupId, memberId, topics, handlerTimeout } = this.context;
    const request = {
      ...{ kind: 'fetch' as const, groupId, memberId, topics, recordsMax, aheadMax },
      ...{ bytesMax: FETCH_BYTES_MAX, waitMsMax: WAIT_MS_MAX, fetchNumber },
      prefersCommitted: true,
      lockMs: Math.min(Math.ceil(handlerTimeout) + LOCK_MARGIN_MS, INT32_MAX),
    };
    try {
      return await cluster.send('ShareFetch', this.connection, (broker) =>
        askShare<'fetch'>(broker, request),
      );
    } catch (error) {
      // It may hold records of which it does not know. Only the end of the connection frees them for sure.
      if (typeOf(error) === 'REQUEST_TIMED_OUT') void this.connection.close();
      throw error;
    }
  }

  private async receive(
    fetched: FetchedPartition,
    { untilMs, fetchNumber }: { readonly untilMs: number; readonly fetchNumber: number },
    deliveries: Delivery[],
  ): Promise<void> {
    const { context } = this;
    const { topic, partition, topicId } = fetched;
    const place = { topic, partition, topicId };
    const records = await acquiredIn(fetched, context.platform.toBytes);
    if (this.isClosed) return;
    for (const { offset, attempt, message, error } of records) {
      const key = `${keyOf(place)}/${offset}`;
      const held = this.held.get(key);
      if (held !== undefined) {
        // A new leader has forgotten the lock. The handler that is at work may use the new one.
        held.fetchNumber = fetchNumber;
        continue;
      }
      const acknowledge = (verdict: Verdict): Promise<boolean> => {
        // A job that is done is done, whichever attempt the leader counts by now.
        const isFailure = verdict.type === 'release' || verdict.type === 'reject';
        const upToFetch = isFailure ? (this.held.get(key)?.fetchNumber ?? fetchNumber) : undefined;
        this.held.delete(key);
        return this.acknowledge({ partition: place, offset, verdict, upToFetch, untilMs });
      };
      if (message !== undefined) {
        const delivery = new Delivery(context, { topic, partition, attempt, message, acknowledge });
        this.held.set(key, { delivery, fetchNumber });
        deliveries.push(delivery);
      } else if (error === undefined) void acknowledge(GAP);
      else {
        // Another worker may have the codec that this one lacks.
        context.logger.error(reasonOf(error), { topic, partition, offset: String(offset) });
        void acknowledge(retryOf(context, attempt, error));
      }
    }
  }

  private acknowledge({
    partition,
    offset,
    verdict,
    upToFetch,
    untilMs,
  }: Omit<Entry, 'done'>): Promise<boolean> {
    return new Promise((resolve) => {
      const done = (isStored: boolean): void => {
        resolve(isStored);
        this.changed();
      };
      const entry = { partition, offset, verdict, upToFetch, untilMs, done };
      if (verdict.isUnstarted) this.returns.add(entry);
      else this.acknowledgements.add(entry);
    });
  }

  private close(why: Error): void {
    if (this.isClosed) return;
    this.isClosed = true;
    for (const { delivery } of this.held.values()) delivery.abort(why);
    this.held.clear();
    this.acknowledgements.close();
    this.returns.close();
    this.changed();
  }
}
