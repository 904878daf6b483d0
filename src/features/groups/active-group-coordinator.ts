/**
 * The group coordinator for one leadership term. It handles requests in arrival order, and appends
 * the resulting state changes to the log without waiting for earlier ones to commit. Each response
 * is held back until all changes up to that point are committed and applied locally.
 *
 * If a commit times out, only that request fails, with an unknown outcome. The coordinator stays
 * active, because either the batch will still commit or this broker will lose leadership.
 *
 * If leadership is lost or an append fails, the in-memory state contains changes that might never
 * commit. So the coordinator shuts down, and all waiting clients get a retriable error. `onFailure`
 * then creates the next coordinator from the committed state.
 */
import { onAbort } from '../../base/abort-signal-listeners.ts';
import { uuidToText } from '../../base/kafka-uuid-base64url.ts';
import {
  type AssignedPartition,
  type CoordinatorRequest,
  GroupCoordinator,
} from './state/group-coordinator.ts';
import type { GroupImage } from './state/group-image.ts';
import type { ConsumerGroupContext } from './state/consumer-protocol/coordinator-context.ts';
import type { GroupEvent, Outcome, Reply, TransactionalBatch } from './state/coordinator-result.ts';
import type { GroupListing, GroupResponse, MemberSigns } from '../../api/group/requests.ts';
import type { GroupSettings } from './state/coordinator-settings.ts';
import type { ShareGroupContext } from './state/share/share-step.ts';
import type { PartitionAge } from './state/coordinator-step.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Term } from '../../model/ids.ts';
import { GROUPS_TOPIC, type TopicPartition } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import { refusalOfAppend } from '../../partition/rejection-errors.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Random } from '../../platform/random.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import { encodeTransactionMarker } from '../../record/transaction-marker.ts';
import { commitTimedOut, tooManyWaiting } from '../../cluster/coordinator/errors.ts';
import { PendingWrites } from '../../cluster/coordinator/pending-writes.ts';
import { WaitingRequests } from '../../cluster/coordinator/waiting-requests.ts';
import { CoordinatorTasks } from './coordinator-tasks.ts';
import { RetryReports } from './retry-reports.ts';

export interface ActiveGroupCoordinatorOptions {
  readonly settings: GroupSettings;
  /** offsets.commit.timeout.ms: how long a request waits for its commit. */
  readonly commitMsMax: number;
  readonly consumers?: ConsumerGroupContext;
  readonly shares?: ShareGroupContext;
}

export interface ActiveGroupCoordinatorModules {
  readonly clock: Clock;
  readonly random: Random;
  readonly observer: GroupObserver;
  readonly addedAtMs: PartitionAge;
  /**
   * Returns how many milliseconds the wall clock has skipped by jumping forward since `dateMs` (see
   * `ClockJumps`). The skipped time does not count toward the age of committed offsets.
   */
  readonly skippedSince?: ((dateMs: number) => number) | undefined;
  /** Called when the coordinator has failed and has closed itself. */
  readonly onFailure: (reason: string) => void;
}

/** The callbacks are invoked once the changes that they report are committed. */
export interface GroupObserver {
  onEvent(event: GroupEvent): void;
  onOffsetsCommitted(count: number): void;
}

interface PendingRequest {
  readonly resolve: (response: GroupResponse) => void;
  readonly reject: (error: BrokerError) => void;
}

/** The responses and events that are held back until a write is committed. */
interface Deferred {
  readonly replies: Reply[];
  readonly events: GroupEvent[];
}

/**
 * The maximum number of waiting requests. This covers JoinGroup and SyncGroup requests that wait
 * for other members, and any request that waits for a commit or for room in the log.
 */
const WAITING_MAX = 20_000;
const MEMBER_ID_BYTES = 16;
/**
 * The requests that are exempt from the commit timeout:
 *
 * - JoinGroup and SyncGroup wait for other members, and some clients accept only a few error codes
 * in their responses.
 * - A classic Heartbeat gets its response immediately, unless it is rejected. A rejection waits for
 * a commit.
 * - ConsumerGroupHeartbeat (KIP-848) can be a long poll that waits for an update for the member.
 */
const UNTIMED_REQUESTS: ReadonlySet<string> = new Set([
  'join',
  'sync',
  'heartbeat',
  'consumer-heartbeat',
]);
const READ_ONLY_REQUESTS: ReadonlySet<string> = new Set(['describe', 'list']);

export class ActiveGroupCoordinator {
  readonly term: Term;
  private readonly replica: Replica;
  private readonly options: ActiveGroupCoordinatorOptions;
  private readonly modules: ActiveGroupCoordinatorModules;
  private readonly coordinator: GroupCoordinator;
  private readonly retryReports = new RetryReports();
  private readonly waiting = new Map<number, PendingRequest>();
  private readonly writes: PendingWrites<Deferred>;
  private readonly held: WaitingRequests;
  private nextToken = 1;
  private topicDeletions = 0;
  private readonly tasks: CoordinatorTasks;
  private isClosed = false;

  /**
   * This leader's entire log must already have been applied to `image`, the committed group state.
   */
  constructor(
    replica: Replica,
    image: GroupImage,
    options: ActiveGroupCoordinatorOptions,
    modules: ActiveGroupCoordinatorModules,
  ) {
    const { clock, random } = modules;
    this.replica = replica;
    this.term = replica.raft.currentTerm;
    this.options = options;
    this.modules = modules;
    this.writes = new PendingWrites(this.term, {
      replica,
      onCommitted: (deferred) => this.complete(deferred),
      onFailure: (reason) => this.fail(reason),
    });
    const blockedReason = () => this.blockedReason();
    this.held = new WaitingRequests(GROUPS_TOPIC, { clock, replica, blockedReason });
    this.tasks = new CoordinatorTasks({
      clock,
      canWrite: () => this.blockedReason() === undefined,
      decide: (decision) => this.decide(decision),
      tick: (nowMs) => this.coordinator.tick(nowMs),
      nextDeadlineMs: () => this.coordinator.nextDeadlineMs(),
    });
    this.coordinator = new GroupCoordinator({
      image,
      settings: options.settings,
      consumers: options.consumers,
      mayLagBehind: true,
      shares: options.shares,
      randomId: () => uuidToText(random.bytes(MEMBER_ID_BYTES)),
      addedAtMs: modules.addedAtMs,
      skippedSince: modules.skippedSince,
      clockAheadMs: () => this.clockDifferenceMs(),
      nowMs: this.nowMs(),
    });
    this.tasks.setTimer();
  }

  /**
   * Handles one request. Requests are processed in arrival order, and before this method returns
   * unless they have to wait for room in the log.
   */
  handle(request: CoordinatorRequest, signal?: AbortSignal): Promise<GroupResponse> {
    const deadlineMs = this.modules.clock.monotonic() + this.options.commitMsMax;
    if (request.kind === 'heartbeat') return this.process(request, deadlineMs, signal);
    const count = this.waiting.size + this.held.size;
    if (count >= WAITING_MAX) return Promise.reject(tooManyWaiting(count));
    if (!this.held.mustWait) return this.process(request, deadlineMs, signal);
    // This stops the coordinator's clock, so that members do not expire while their requests wait.
    this.tasks.runPostponed();
    const { topicDeletions } = this;
    return this.held.run(deadlineMs, () => {
      if (this.topicDeletions === topicDeletions) return this.process(request, deadlineMs, signal);
      // The request could bring back an offset that the deletion has removed.
      const message = 'A topic was deleted while the request was waiting; send it again.';
      throw new BrokerError('COORDINATOR_NOT_AVAILABLE', message);
    });
  }

  private process(
    request: CoordinatorRequest,
    deadlineMs: number,
    signal: AbortSignal | undefined,
  ): Promise<GroupResponse> {
    this.tasks.runPostponed();
    const rejection = this.rejection(request);
    if (rejection !== undefined) return Promise.reject(rejection);
    const token = this.nextToken;
    this.nextToken += 1;
    const response = new Promise<GroupResponse>((resolve, reject) => {
      this.waiting.set(token, { resolve, reject });
    });
    const isHeartbeat = request.kind === 'heartbeat' || request.kind === 'consumer-heartbeat';
    if (isHeartbeat && this.retryReports.concerns(request)) {
      response.then(() => this.retryReports.note(request)).catch(() => undefined);
    }
    const mayWait = request.kind === 'commit-offsets' && request.mayWait === true;
    this.decide((nowMs) => this.coordinator.handle(request, token, nowMs), mayWait);
    if (!this.waiting.has(token)) return response;
    if (!UNTIMED_REQUESTS.has(request.kind))
      return this.withCommitTimeout(response, token, deadlineMs);
    return signal === undefined ? response : this.withDisconnect(response, token, signal);
  }

  topicsChanged(): void {
    this.coordinator.topicsChanged(this.nowMs());
    this.tasks.setTimer();
  }

  metadataCaughtUp(): void {
    this.coordinator.metadataCaughtUp(this.nowMs());
    this.tasks.setTimer();
  }

  evictIdle(usedUntilMs: number): void {
    this.coordinator.evictIdle(usedUntilMs);
    this.tasks.setTimer();
  }

  topicDeleted(topic: string): void {
    this.topicDeletions += 1;
    this.tasks.submit(topic, (nowMs) => this.coordinator.topicDeleted(topic, nowMs));
  }

  /**
   * Removes a deleted topic's share group state, but keeps its consumer group offsets
   * (`topicDeleted` removes both). The topic might have been re-created, and the offsets would then
   * belong to the new topic.
   */
  sharedTopicDeleted(topic: string): void {
    this.topicDeletions += 1;
    this.tasks.submit(`shared ${topic}`, (nowMs) =>
      this.coordinator.sharedTopicDeleted(topic, nowMs),
    );
  }

  /**
   * Lists the groups for the metrics. The list includes state changes that are not committed yet.
   */
  listings(): readonly GroupListing[] {
    const { replies } = this.coordinator.handle({ kind: 'list' }, 0, this.nowMs());
    const [reply] = replies;
    if (reply === undefined || !('response' in reply) || reply.response.kind !== 'list') return [];
    return reply.response.groups;
  }

  assignedTo(groupId: string): Iterable<AssignedPartition> {
    return this.coordinator.assignedTo(groupId);
  }

  signsOf(groupId: string): readonly MemberSigns[] {
    return this.coordinator.signsOf(groupId).map((one) => this.retryReports.addTo(groupId, one));
  }

  repeatedAtMs(groupId: string, tp: TopicPartition): number | undefined {
    return this.coordinator.repeatedAtMs(groupId, tp);
  }

  get state(): Pick<GroupCoordinator, 'ahead' | 'groupCount'> {
    return this.coordinator;
  }

  memberCounts(): ReadonlyMap<string, number> {
    return this.coordinator.memberCounts();
  }

  /** The current time in epoch milliseconds, from a clock that never jumps. */
  nowMs(): number {
    return this.tasks.nowMs();
  }

  /**
   * Returns how far the wall clock is ahead of the coordinator's own clock (`nowMs`), or 0 if it is
   * not ahead. The wall clock can get ahead when the machine is suspended or the system time is
   * changed. In that case, the coordinator timestamps its records with the wall clock.
   */
  clockAheadMs(): number {
    return Math.max(0, this.clockDifferenceMs());
  }

  private clockDifferenceMs(): number {
    return Math.floor(this.modules.clock.now()) - this.nowMs();
  }

  /** Call this after the batch has been applied to the committed group state (the image). */
  applied(batch: Uint8Array): void {
    this.writes.applied(batch);
  }

  /**
   * Fails all pending requests so that their clients retry. The requests may or may not take
   * effect.
   */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.tasks.close();
    this.writes.close();
    const waiting = [...this.waiting.values()];
    this.waiting.clear();
    for (const { reject } of waiting) reject(new BrokerError('NOT_COORDINATOR'));
  }

  private rejection({ kind }: CoordinatorRequest): BrokerError | undefined {
    // Always accept heartbeats: they write nothing, and a member whose heartbeats are rejected
    // would be considered dead.
    if (kind === 'heartbeat' && !this.isClosed) return undefined;
    const blockedReason = this.blockedReason();
    if (this.isClosed || blockedReason?.errorName === 'NOT_LEADER_OR_FOLLOWER') {
      return new BrokerError(
        'NOT_COORDINATOR',
        'The coordinator is moving to another broker; try again.',
      );
    }
    if (blockedReason?.errorName !== 'KAFKA_STORAGE_ERROR') return blockedReason;
    if (READ_ONLY_REQUESTS.has(kind)) return undefined;
    return new BrokerError('COORDINATOR_NOT_AVAILABLE', blockedReason.message);
  }

  /**
   * Checks whether the log would accept a large batch right now. Returns the error if it would not.
   * "Large" means `batchBytesMax` or half of `uncommittedBytesMax`, whichever is smaller.
   */
  private blockedReason(): BrokerError | undefined {
    const { batchBytesMax } = this.options.settings;
    const { uncommittedBytesMax } = this.replica.options;
    return refusalOfAppend(this.replica, Math.min(batchBytesMax, uncommittedBytesMax / 2));
  }

  private decide(decision: (nowMs: number) => Outcome, mayWait = false): void {
    if (this.isClosed) return;
    let outcome: Outcome;
    try {
      outcome = decision(this.nowMs());
    } catch (error) {
      return this.fail(`the coordinator failed: ${String(error)}`);
    }
    this.execute(outcome, mayWait);
    this.tasks.setTimer();
  }

  private execute({ replies, records, transactional, events }: Outcome, mayWait: boolean): void {
    if (records.length > 0) this.append(batchOf(records, this.nowMs()), mayWait);
    if (transactional !== undefined) this.append(transactionalBatchOf(transactional, this.nowMs()));
    if (this.isClosed) return;
    const { last } = this.writes;
    if (last === undefined) return this.complete({ replies, events });
    const dependent = replies.filter((reply) => !isIndependentOfLog(reply));
    if (dependent.length > 0 && !mayWait) this.replica.hurry();
    last.replies.push(...dependent);
    for (const event of events) last.events.push(event);
    this.complete({ replies: replies.filter(isIndependentOfLog), events: [] });
  }

  private append(batch: Uint8Array, mayWait = false): void {
    this.writes.append([batch], { replies: [], events: [] }, mayWait);
  }

  private complete({ replies, events }: Pick<Outcome, 'replies' | 'events'>): void {
    const { observer } = this.modules;
    for (const event of events) observer.onEvent(event);
    for (const reply of replies) {
      const waiting = this.waiting.get(reply.token);
      this.waiting.delete(reply.token);
      if ('error' in reply) {
        waiting?.reject(reply.error);
        continue;
      }
      const { response } = reply;
      if (response.kind === 'commit-offsets') observer.onOffsetsCommitted(countCommitted(response));
      waiting?.resolve(response);
    }
  }

  private fail(reason: string): void {
    if (this.isClosed) return;
    this.close();
    this.modules.onFailure(reason);
  }

  /**
   * Fails the request if its records are not committed in time. The state change is not rolled
   * back, and might still be committed later.
   */
  private withCommitTimeout(
    response: Promise<GroupResponse>,
    token: number,
    deadlineMs: number,
  ): Promise<GroupResponse> {
    const { clock } = this.modules;
    const timer = clock.setTimer(Math.max(deadlineMs - clock.monotonic(), 0), () => {
      const waiting = this.waiting.get(token);
      this.waiting.delete(token);
      waiting?.reject(commitTimedOut());
    });
    return response.finally(() => timer.cancel());
  }

  private withDisconnect(
    response: Promise<GroupResponse>,
    token: number,
    signal: AbortSignal,
  ): Promise<GroupResponse> {
    const forget = (): void => {
      const waiting = this.waiting.get(token);
      this.waiting.delete(token);
      waiting?.reject(new BrokerError('NETWORK_EXCEPTION', 'The client disconnected.'));
      this.tasks.submit(token, (nowMs) => this.coordinator.forget(token, nowMs));
    };
    return response.finally(onAbort(signal, forget));
  }
}

function batchOf(
  records: Outcome['records'],
  timestampMs: number,
  builder = new BatchBuilder(),
): Uint8Array {
  for (const { key, value } of records) builder.append({ key, value, timestampMs });
  return builder.finish();
}

function transactionalBatchOf(batch: TransactionalBatch, timestampMs: number): Uint8Array {
  if ('marker' in batch) return encodeTransactionMarker(batch.marker, timestampMs);
  const { producerId: id, producerEpoch: epoch } = batch.producer;
  const producer = { id, epoch, baseSequence: 0 };
  return batchOf(batch.records, timestampMs, new BatchBuilder({ kind: 'transactional', producer }));
}

/**
 * True if the reply can be sent without waiting for pending writes to be committed. A successful
 * classic heartbeat response or a REBALANCE_IN_PROGRESS error stays valid whether or not those
 * writes are committed.
 */
function isIndependentOfLog(reply: Reply): boolean {
  if ('response' in reply) return reply.response.kind === 'heartbeat';
  return reply.error.errorName === 'REBALANCE_IN_PROGRESS';
}

function countCommitted({
  partitions,
}: Extract<GroupResponse, { kind: 'commit-offsets' }>): number {
  return partitions.filter(({ error }) => error === undefined).length;
}
