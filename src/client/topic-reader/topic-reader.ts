/**
 * Reads all partitions of a topic in parallel, without a group: first the existing records, then
 * new ones. Each partition is read by a `PartitionFetcher`, a subscription that survives reconnects.
 * The caller pulls batches, so memory use stays within the subscriptions' flow-control limits.
 */
import { deletedMessage } from '../../api/read-range.ts';
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import type { Uuid } from '../../model/ids.ts';
import { isGranted } from '../../model/token-permission-restrictions.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Timer } from '../../platform/clock.ts';
import { sleep } from '../../platform/timers.ts';
import type { ClientCluster } from '../cluster/client-cluster.ts';
import { asKafkaJSError } from '../consumer/consumer-context.ts';
import { typeOf } from '../consumer/kafka-error-name.ts';
import { KafkaBatch } from '../consumer/kafka-batch.ts';
import {
  type FeedLink,
  type FeedListener,
  type Gap,
  PartitionFetcher,
} from '../consumer/partition-fetcher.ts';
import { type ClientContext, createParts } from '../client-context.ts';
import { type Deferred, deferred } from '../deferred.ts';
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from '../errors.ts';
import { protocolError, toKafkaJSError } from '../error-mapping.ts';
import type { LoginListener } from '../login/authenticator.ts';
import { isLoginRejected } from '../login/is-authentication-error.ts';
import { type Session, SessionEnded } from '../login/sasl-exchange.ts';
import { claimsOf, type TokenClaims } from '../login/token-claims.ts';
import { pauseBefore, unlessAborted } from '../retry.ts';
import type { Logger } from '../types/config.ts';
import { GAP_ADVICE, listerOf, outOfRange, type Span, spanOf } from './offset-range.ts';
import { watchTransactions } from './open-transactions.ts';
import { failsOnGaps, type WantedRecords } from './read-options.ts';
import {
  areSameKeys,
  FlotillaGrantsChanged,
  isVisible,
  overlap,
  type VisibleKeys,
  visibleKeys,
} from './visible-keys.ts';
import { reasonOf } from '../../model/problem.ts';

interface ReaderOptions {
  /** Called once the start of every partition is fixed. */
  readonly started?: () => void;
  readonly table?: {
    /** The reader has failed. One that begins with `token` replaces it, and `kept` rows may stay. */
    readonly reload: (token: string | undefined, kept: VisibleKeys) => void;
    /** The reader has failed, because the user may read nothing. */
    readonly revoke: (error: Error) => void;
    readonly logStartsAt: (partition: number, offset: number) => void;
  };
  /** The token to assume until a broker has accepted one. */
  readonly token?: string | undefined;
  /** A connection that the caller closes. If it is open, the start waits out any outage. */
  readonly cluster?: ClientCluster;
}

interface PartitionState {
  readonly tp: TopicPartition;
  readonly feed: PartitionFetcher;
  /** The partition's end offset (exclusive) when reading started. */
  readonly end: number;
  /** The offset up to which the caller has taken the records. Undefined until the start is known. */
  position?: number;
  /** The end of the last gap. The position moves there once the records before it are taken. */
  gapEnd?: number;
}

/**
 * How many bytes the broker may send ahead of the reader (its flow-control credit), summed over all
 * partitions. Each partition can exceed its part of this limit by one batch.
 */
const CREDIT_BYTES_ALL = 10 * 1024 * 1024;
const CREDIT_BYTES_MAX = 1024 * 1024;
const CREDIT_BYTES_MIN = 16 * 1024;
const CREDIT_RECORDS = 100_000;
/**
 * How often to check whether partitions have been added to the topic, unless the broker reports
 * them. Records in a new partition are not read until the next check.
 */
const NEW_PARTITIONS_MS = 10_000;
/** The broker's keep-alives come this much sooner than the client would probe it. */
const KEEP_ALIVE_SHARE = 0.9;
/**
 * The maximum backoff between subscribe attempts. It is short, so that reading resumes soon after a
 * partition has a leader again.
 */
const BACKOFF_MS_MAX = 5000;
const RELOAD_BACKOFF_MS = 500;

export class TopicReader {
  protected readonly context: ClientContext;
  private readonly topic: string;
  private readonly wanted: WantedRecords;
  protected readonly cluster: ClientCluster;
  private readonly logger: Logger;
  private readonly states = new Map<number, PartitionState>();
  /** Partitions with buffered records, in round-robin order. */
  private readonly readable = new Set<PartitionState>();
  /** Partitions that have not reached their `end`. */
  private readonly behind = new Set<PartitionState>();
  /** The calls of `sync` that wait for a partition to reach an offset. */
  private readonly syncs = new Set<{ state: PartitionState; end: number; done: () => void }>();
  private readonly given: ReaderOptions;
  /** The keys that the reader began with. Undefined without a token. */
  private firstKeys: VisibleKeys | undefined;
  /** The keys and the claims of the present token. */
  private keys: VisibleKeys | undefined;
  private claims: TokenClaims | undefined;
  /**
   * The subject for which a broker has last started a subscription. If another claim names the user,
   * a connection outlasts a change of subject, so the reader has to subscribe again.
   */
  private servedSubject: unknown;
  /** True from a `reauthenticate` that got no token until there is one. */
  private isUserUnknown = false;
  private isOver = false;
  /** Aborted when the reader has caught up or ended. */
  private readonly catchingUp = new AbortController();
  /** The partitions whose start is not fixed yet. */
  private readonly starting = new Set<number>();
  private topicId: Uuid | undefined;
  private creditBytes = CREDIT_BYTES_MAX;
  private failure: Error | undefined;
  /** Resolves when the reader's state changes. */
  private change: Deferred<void> = deferred();
  private timer: Timer | undefined;
  /** The partition count that the broker has reported, and will report again if it changes. */
  private reportedCount: number | undefined;

  constructor(
    context: ClientContext,
    topic: string,
    wanted: WantedRecords,
    given: ReaderOptions = {},
  ) {
    this.given = given;
    this.context = context;
    this.topic = topic;
    this.wanted = wanted;
    this.cluster = given.cluster ?? readerCluster(context);
    this.logger = this.cluster.options.logger;
    this.accept(given.token);
  }

  /**
   * Yields the topic's batches, in order within each partition. A batch counts against the
   * flow-control limit until the caller requests the next one.
   *
   * If the `marksNow` option is set, this method also yields the string 'current' once it has
   * delivered all records that existed when the read began.
   *
   * Throws kafkajs errors, or the signal's abort reason.
   */
  async *batches(signal: AbortSignal): AsyncGenerator<KafkaBatch | 'current', void, undefined> {
    let unlisten = (): void => undefined;
    try {
      await this.start(signal);
      for (const state of this.behind) {
        this.watchTransactions(state, this.catchingUp.signal).catch((error: unknown) => {
          if (this.behind.has(state)) this.fail(error);
        });
      }
      unlisten = this.cluster.onConnection({
        connected: (link) => {
          if (this.accept(link.login?.token)) this.attach(link);
        },
        login: this.loginListener(),
        refused: (error) =>
          error.cause instanceof SessionEnded ? this.revoke(error) : this.fail(error),
      });
      yield* this.follow(signal);
    } finally {
      this.isOver = true;
      this.catchingUp.abort();
      unlisten();
      this.timer?.cancel();
      for (const { feed } of this.states.values()) feed.close();
      if (!this.given.cluster) await this.cluster.disconnect();
    }
  }

  /** The caller subscribes this to `Logins.onSession`. */
  sessionChanged(session: Session): void {
    // The reader has nothing yet, or the listener ignores tokens.
    if (this.claims === undefined) return;
    this.change.resolve();
    if (session instanceof SessionEnded) this.revoke(toKafkaJSError(session));
    else if (!session) this.isUserUnknown = true;
    else if (this.accept(session) && this.isUserInDoubt())
      this.attach(this.cluster.currentConnection());
  }

  /** While this is true, the records that have arrived must wait. Ask again after `changed`. */
  mustWait(): boolean {
    return this.isHeld() || this.isUserInDoubt();
  }

  private isHeld(): boolean {
    return !this.failure && this.claims !== undefined && this.context.logins.holdsReaders;
  }

  private isUserInDoubt(): boolean {
    return !this.failure && (this.isUserUnknown || needsBroker(this.claims, this.servedSubject));
  }

  /** True if the present token allows a key that may have arrived under an earlier one. */
  allows(key: Uint8Array | null): boolean {
    if (this.failure) throw this.failure;
    return this.keys === undefined || isVisible(this.keys, key);
  }

  async changed(signal: AbortSignal): Promise<void> {
    await unlessAborted(this.change.promise, signal);
    this.change = deferred();
  }

  /** The exclusive end of the requested range. */
  endOf(partition: number): number {
    return this.wanted.isBounded ? this.states.get(partition)!.end : Infinity;
  }

  /**
   * Resolves when the caller has taken every record that was acknowledged before this call. Call it
   * only after the first batch or mark.
   */
  async sync(signal: AbortSignal): Promise<void> {
    const { syncs } = this;
    await unlessAborted(this.addNewPartitions(), signal);
    const synced = new AbortController();
    const unlisten = listenForAbort(signal, () => synced.abort(signal.reason));
    const waits = [...this.states.values()].map(async (state) => {
      const end = await this.latestOffset(state.tp, signal);
      if (end <= (state.position ?? 0)) return;
      const { promise, resolve, reject } = deferred<void>();
      const sync = { state, end, done: resolve };
      syncs.add(sync);
      this.watchTransactions({ tp: state.tp, end }, synced.signal).catch(reject);
      await unlessAborted(promise, synced.signal).finally(() => syncs.delete(sync));
    });
    try {
      await Promise.all([...waits, unlessAborted(this.requireSameTopic(), signal)]);
    } finally {
      unlisten();
      synced.abort();
    }
  }

  protected watchTransactions(
    range: Pick<PartitionState, 'tp' | 'end'>,
    signal: AbortSignal,
  ): Promise<void> {
    return watchTransactions(this.context, this.cluster, range, signal);
  }

  /**
   * The request also makes the broker report a filtered subscription's position up to that offset,
   * so it has to use the same connection.
   */
  private async latestOffset(tp: TopicPartition, signal: AbortSignal): Promise<number> {
    const { cluster } = this;
    const connection = cluster.currentConnection();
    // The last stable offset would miss a committed transaction whose marker is still on its way.
    const { offset = 0 } = await cluster.request(
      'ListOffsets',
      (broker) => broker.listOffsets({ ...tp, at: { kind: 'latest' } }),
      { signal },
    );
    return connection === cluster.currentConnection() ? offset : this.latestOffset(tp, signal);
  }

  /** The offsets of a recreated topic may be below the positions, which are those of the old one. */
  private async requireSameTopic(): Promise<void> {
    const { topic, topicId, cluster } = this;
    if (topicId === undefined) return;
    if (!(await cluster.request('Metadata', () => cluster.topics.isDeleted(topic, topicId))))
      return;
    throw protocolError('UNKNOWN_TOPIC_OR_PARTITION', `The topic ${topic} has been deleted.`);
  }

  private async start(signal: AbortSignal): Promise<void> {
    const { cluster } = this;
    while (this.given.cluster?.isOpen()) {
      try {
        return await this.open(signal);
      } catch (error) {
        if (!(error instanceof KafkaJSNumberOfRetriesExceeded)) throw error;
        await sleep(this.context.platform.clock, RELOAD_BACKOFF_MS, signal);
      }
    }
    await cluster.untilReachable(async () => {
      await cluster.connect({ signal });
      await this.open(signal);
    });
  }

  private attach(link: FeedLink | undefined): void {
    this.reportedCount = undefined;
    for (const { feed } of this.states.values()) feed.attach(this.withOptions(link));
  }

  /**
   * The broker applies a token before it responds. So a reader unsubscribes while the broker checks
   * one that it cannot continue with, and resumes if that token is rejected.
   */
  private loginListener(): LoginListener {
    const { cluster } = this;
    let pausedOn: object | undefined;
    return {
      received: (token, client?: object) => {
        if (
          !client ||
          client !== cluster.currentConnection() ||
          this.canContinue(this.keysOf(token))
        )
          return;
        pausedOn = client;
        this.attach(undefined);
      },
      renewed: (client: object, error) => {
        const link = cluster.currentConnection();
        if (link === undefined || link !== client) return;
        const wasPaused = pausedOn === client;
        pausedOn = undefined;
        // Without a response, it is unknown which token the connection has.
        const isInDoubt = wasPaused && error && !isLoginRejected(error);
        if (isInDoubt || reasonOf(error) === 'other-user') void link.close();
        else if (this.accept(link.login?.token) && (wasPaused || this.isUserInDoubt()))
          this.attach(link);
      },
    };
  }

  private keysOf(token: string | undefined): VisibleKeys | undefined {
    return visibleKeys(token, this.topic, this.wanted.keys);
  }

  /** A table or a read with `until` promises all records of its keys. A live read does not. */
  private canContinue(keys: VisibleKeys | undefined): boolean {
    const { firstKeys } = this;
    if (firstKeys === undefined || keys === undefined) return true;
    if (this.wanted.marksNow) return areSameKeys(firstKeys, keys);
    return firstKeys.length === 0 || overlap(firstKeys, keys);
  }

  /**
   * Called with each token that a broker has accepted, or that `reauthenticate` has got. Returns
   * false if the reader has failed.
   */
  private accept(token: string | undefined): boolean {
    const { topic, given } = this;
    const [claims, keys] = [claimsOf(token), this.keysOf(token)];
    // The broker may not notice before the next record, and a table would keep its rows until then.
    if (this.firstKeys && !isGranted(claims?.grants, 'read', { kind: 'topic', name: topic })) {
      const message = `The new token has no grant to read ${topic}.`;
      this.revoke(protocolError('TOPIC_AUTHORIZATION_FAILED', message));
    }
    if (this.failure) return false;
    const keepsNoRow = given.table && this.claims && needsBroker(claims, this.claims.subject);
    if (keepsNoRow || !this.canContinue(keys)) {
      const message = `The new token is for other keys of ${topic}; start a new read.`;
      this.fail(new FlotillaGrantsChanged(message));
      given.table?.reload(token, keepsNoRow ? [] : keys!);
      return false;
    }
    if (!this.firstKeys?.length) this.firstKeys = keys;
    this.keys = keys;
    this.claims = claims;
    this.isUserUnknown = false;
    this.change.resolve();
    return true;
  }

  private revoke(error: Error): void {
    this.fail(error);
    this.given.table?.revoke(error);
  }

  private async *follow(
    signal: AbortSignal,
  ): AsyncGenerator<KafkaBatch | 'current', void, undefined> {
    let isCurrent = !this.wanted.marksNow;
    for (;;) {
      signal?.throwIfAborted();
      if (this.failure) throw this.failure;
      if (!isCurrent && this.behind.size === 0) {
        isCurrent = true;
        this.catchingUp.abort();
        yield 'current';
        if (this.wanted.isBounded) return;
      }
      const [next] = this.readable;
      if (next && !this.isHeld()) yield* this.take(next);
      else await this.changed(signal);
    }
  }

  private async *take(state: PartitionState): AsyncGenerator<KafkaBatch, void, undefined> {
    const { tp, feed } = state;
    this.readable.delete(state);
    const taken = feed.take(this.creditBytes / 2);
    if (taken === undefined) return;
    const batch = new KafkaBatch(tp, taken, this.context.platform.toBytes);
    await batch.decompress();
    yield batch;
    feed.putBack(taken, batch.endOffset);
    // Put this partition at the back of the queue, so that other partitions are served first.
    if (feed.isReadable) this.readable.add(state);
    const gapEnd = feed.heldBytes === 0 ? (state.gapEnd ?? 0) : 0;
    this.reached(state, Math.max(batch.endOffset, gapEnd));
  }

  private reached(state: PartitionState, offset: number): void {
    state.position = offset;
    for (const sync of this.syncs) {
      if (sync.state === state && sync.end <= offset && this.syncs.delete(sync)) sync.done();
    }
    if (offset < state.end || !this.behind.delete(state)) return;
    if (this.wanted.isBounded) {
      state.feed.close();
      this.readable.delete(state);
    }
    this.change.resolve();
  }

  private async open(signal: AbortSignal): Promise<void> {
    const spans = await this.spans(signal);
    const share = Math.floor(CREDIT_BYTES_ALL / spans.length);
    this.creditBytes = Math.max(CREDIT_BYTES_MIN, Math.min(CREDIT_BYTES_MAX, share));
    for (const [partition, span] of spans)
      this.starting.add(this.add(partition, span).tp.partition);
    if (this.wanted.partition === undefined && !this.wanted.isBounded) this.scheduleRefresh();
  }

  /** Returns each partition to read, with its range. */
  protected async spans(signal: AbortSignal): Promise<[number, Span][]> {
    const { topic, wanted, cluster } = this;
    const found = await unlessAborted(cluster.topics.renewed(topic), signal);
    const partitions = found
      .map(({ partitionId }) => partitionId)
      .filter((partition) => partition === (wanted.partition ?? partition));
    if (partitions.length === 0 && wanted.partition !== undefined) {
      throw protocolError(
        'UNKNOWN_TOPIC_OR_PARTITION',
        `There is no partition ${wanted.partition} of ${topic}; it has 0 to ${found.length - 1}.`,
      );
    }
    return Promise.all(
      partitions.map(async (partition) => {
        const tp = { topic, partition };
        return [partition, await spanOf(listerOf(cluster, tp, signal), tp, wanted)];
      }),
    );
  }

  private scheduleRefresh(): void {
    const { clock } = this.context.platform;
    this.timer = clock.setTimer(NEW_PARTITIONS_MS, () => {
      if (this.reportedCount === this.states.size) return this.scheduleRefresh();
      void this.refresh().then(() => {
        if (!this.isOver) this.scheduleRefresh();
      });
    });
  }

  /** Refreshes the topic's metadata, and starts reading any new partitions from their beginning. */
  private async addNewPartitions(): Promise<void> {
    for (const { partitionId } of await this.cluster.topics.renewed(this.topic)) {
      if (!this.isOver && this.isNew(partitionId)) this.addPartition(partitionId, 'earliest');
    }
  }

  protected isNew(partition: number): boolean {
    return !this.states.has(partition) && this.wanted.partition === undefined;
  }

  /** Adds a partition to a read that has begun, and that has no end. */
  addPartition(partition: number, start: Span['start']): void {
    const { feed } = this.add(partition, { start, end: 0 });
    feed.attach(this.withOptions(this.cluster.currentConnection()));
  }

  /** Never rejects. */
  private async refresh(): Promise<void> {
    try {
      await this.addNewPartitions();
    } catch (error) {
      // Fail the reader only if the topic no longer exists. Any other error can be ignored here,
      // because each partition's reader retries by itself.
      if (typeOf(error) === 'UNKNOWN_TOPIC_OR_PARTITION') this.fail(error);
    }
  }

  /**
   * Asks the broker to filter records by key, and to save an idle reader its polls. The client must
   * still filter the records itself, because older brokers ignore some of these options.
   */
  protected withOptions(link: FeedLink | undefined): FeedLink | undefined {
    const { keys } = this.wanted;
    const more = {
      ...(keys && { keyPrefix: keys.prefix, isExactKey: keys.isWhole }),
      keepAliveMs: Math.floor(KEEP_ALIVE_SHARE * this.cluster.options.probeIntervalMs),
      onPartitionCount: (count: number): void => {
        this.reportedCount = count;
        if (this.timer && count !== this.states.size) void this.refresh();
      },
    };
    return link && { subscribe: (options) => link.subscribe({ ...options, ...more }) };
  }

  private add(partition: number, { start, end }: Span): PartitionState {
    const tp = { topic: this.topic, partition };
    const { context } = this;
    const { clock, random } = context.platform;
    const feed = new PartitionFetcher(
      {
        tp,
        start,
        creditBytes: this.creditBytes,
        creditRecords: CREDIT_RECORDS,
        gapPolicy: 'continue',
        resetTo: 'earliest',
        clock,
        backOffMs: (retry) => Math.min(pauseBefore(retry, context.retry, random), BACKOFF_MS_MAX),
      },
      this.listenerFor(tp),
    );
    const state: PartitionState = { tp, end, feed };
    this.states.set(partition, state);
    if (this.wanted.marksNow && end > 0) this.behind.add(state);
    return state;
  }

  protected listenerFor(tp: TopicPartition): FeedListener {
    const { cluster } = this;
    const about = showTopicPartition(tp);
    const state = (): PartitionState => this.states.get(tp.partition)!;
    const advanceTo = (offset: number): void => {
      if (state().feed.heldBytes === 0) this.reached(state(), offset);
    };
    return {
      readable: () => {
        this.readable.add(state());
        this.change.resolve();
      },
      started: (_, at) => {
        cluster.pushed(about);
        this.servedSubject = this.claims?.subject;
        this.change.resolve();
        advanceTo(at);
      },
      identified: (topicId) => {
        this.topicId ??= topicId;
        // Only now is it known that the start offset is not gone.
        const isLast = this.starting.delete(tp.partition) && this.starting.size === 0;
        if (isLast && !this.failure) this.given.started?.();
      },
      logStartsAt: (offset) => this.given.table?.logStartsAt(tp.partition, offset),
      received: () => cluster.pushed(about),
      gap: (gap) => {
        if (gap.kind !== 'gap') return this.fail(logChangedError(tp, gap));
        if (gap.from >= this.endOf(tp.partition)) return;
        if (this.failsOn(tp, gap)) return this.fail(this.deletedError(tp, gap.from, gap.to));
        this.skipped(tp, gap.from, gap.to);
        state().gapEnd = gap.to;
        advanceTo(gap.to);
      },
      refused: (error, startedMs) => {
        this.logger.debug('The broker cannot serve the partition', {
          ...tp,
          error: error.message,
        });
        cluster.refused(error, { startedMs, about });
        if (error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') void this.refresh();
      },
      failed: (error) => this.fail(asKafkaJSError(error)),
    };
  }

  private failsOn({ partition }: TopicPartition, { from }: Gap): boolean {
    const { since, gapPolicy } = this.wanted;
    const start = since.kind === 'offsets' && since.of(partition);
    const isStartGone = typeof start === 'object' && start.offset === from;
    return failsOnGaps(this.wanted) || (isStartGone && gapPolicy === undefined);
  }

  protected deletedError(tp: TopicPartition, from: number, to: number): Error {
    return outOfRange(tp, deletedMessage(tp, from, to) + GAP_ADVICE);
  }

  protected skipped(tp: TopicPartition, from: number, to: number): void {
    const gap = { kind: 'gap', from, to };
    this.logger.warn('Records were deleted before they were read', { ...tp, ...gap });
  }

  private fail(error: unknown): void {
    this.failure ??= asKafkaJSError(error);
    this.change.resolve();
  }
}

/** Without grants, only the broker knows whether a user may read what `subject` has read. */
function needsBroker(claims: TokenClaims | undefined, subject: unknown): boolean {
  return claims !== undefined && !claims.grants && claims.subject !== subject;
}

export function readerCluster(context: ClientContext): ClientCluster {
  return createParts(context, { namespace: 'reader', config: {} }).cluster;
}

/** It has the name by which applications recognize an operation that they have canceled. */
export function closedError(what: string): Error {
  return Object.assign(new KafkaJSNonRetriableError(`${what} was closed.`), { name: 'AbortError' });
}

/**
 * Builds the error for a log that was truncated, or a topic that was recreated, during the read.
 * The read must fail, because continuing would repeat records or mix records from the old and the
 * new topic.
 */
function logChangedError(tp: TopicPartition, { from }: Gap): Error {
  return outOfRange(
    tp,
    `${showTopicPartition(tp)} has no offset ${from}: the log is shorter, or the topic was recreated; read it again from its beginning.`,
  );
}
