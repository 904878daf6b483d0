/**
 * Coordinates the groups whose records are in one partition of __consumer_offsets. It runs on the
 * leader of that partition.
 *
 * A new coordinator starts from the state that was replayed from the log (the image). It applies
 * each decision in memory immediately, but acknowledges the decision only once its records are
 * committed. If an append fails or leadership is lost, the in-memory state is discarded, and the
 * broker fails all waiting requests with NOT_COORDINATOR.
 *
 * The coordinator uses two clocks. `nowMs` starts at the wall-clock time and then advances
 * monotonically, so it never jumps. Record timestamps use `dateMs`, which is the later of `nowMs`
 * and the wall-clock time (coordinator-step.ts).
 */
import { invariant, unreachable } from '../../../base/invariant.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import type { TransactionMarker } from '../../../model/transaction-types.ts';
import { DeadlineQueue } from './deadline-queue.ts';
import { commitInTransaction, commitOffsets, type AdmittedCommit } from './commit-offsets.ts';
import { deleteGroups } from './delete-groups.ts';
import { deleteOffsets } from './delete-offsets.ts';
import { describeGroups, listGroups } from './describe.ts';
import { GroupEviction } from './evict-groups.ts';
import { dropTopic, expireOffsets } from './expire-offsets.ts';
import { heartbeat } from './classic-heartbeat-handler.ts';
import type { GroupImage } from './group-image.ts';
import { clientOfMemberGone, noteReturn, signsOf } from './member-diagnostics.ts';
import { checkKeyLimits, noteKeyLimits } from './key-limits.ts';
import { joinGroup } from './join-group.ts';
import { leaveGroup } from './leave-group.ts';
import {
  classicHeartbeat,
  classicJoin,
  classicLeave,
  classicSync,
} from './consumer-protocol/classic-members.ts';
import type { ConsumerGroup } from './consumer-protocol/consumer-group-state.ts';
import { downgradeEmpty } from './consumer-protocol/classic-group-migration.ts';
import { consumerHeartbeat, type GuardedHeartbeat } from './consumer-protocol/heartbeat.ts';
import { forgetHeld } from './consumer-protocol/long-poll-heartbeats.ts';
import { restoreTargets } from './consumer-protocol/restore.ts';
import type { ConsumerGroupContext } from './consumer-protocol/coordinator-context.ts';
import { checkTopics, wakeConsumers } from './consumer-protocol/timeouts.ts';
import type { Outcome } from './coordinator-result.ts';
import { clientGone } from './rebalance.ts';
import type { GroupRequest, GroupRequestOf, MemberSigns } from '../../../api/group/requests.ts';
import { restoreGroups } from './restore.ts';
import type { GroupSettings } from './coordinator-settings.ts';
import { ShareGroupCoordinator } from './share/share-group-coordinator.ts';
import type { ShareGroupContext } from './share/share-step.ts';
import { assignedPartitions } from './decode-member-metadata.ts';
import { syncGroup } from './sync-group.ts';
import { expire } from './timeouts.ts';
import { type CoordinatorState, type PartitionAge, CoordinatorStep } from './coordinator-step.ts';
import { checkGroupId, checkJoin } from './validate-requests.ts';

/**
 * The requests that the coordinator handles. Two read-only requests bypass it. Offset fetches are
 * served from the state replayed from the log (fetch-offsets.ts). `inspect` requests get their
 * diagnostic details about members by calling `signsOf` directly.
 */
export type CoordinatorRequest =
  | Exclude<GroupRequest, { kind: 'fetch-offsets' | 'inspect' | 'consumer-heartbeat' }>
  | GuardedHeartbeat
  | AdmittedCommit
  /**
   * Asks the coordinator to write a transaction's commit or abort marker. There is no dedicated
   * response type, so the coordinator returns an empty offset commit response.
   */
  | { readonly kind: 'end-transaction'; readonly marker: TransactionMarker };

export interface AssignedPartition extends TopicPartition {
  readonly groupId: string;
}

export interface CoordinatorOptions {
  /** The state committed before this leader's term. The coordinator copies it. */
  readonly image: GroupImage;
  readonly settings: GroupSettings;
  /** Generates the unique suffix of a member id. */
  readonly randomId: () => string;
  readonly addedAtMs: PartitionAge;
  /**
   * Returns how far the wall clock is currently ahead of the coordinator's clock (`nowMs`).
   * Negative if it is behind.
   */
  readonly clockAheadMs?: () => number;
  /**
   * Returns how many milliseconds the wall clock has skipped by jumping forward since `dateMs`.
   * That time does not count toward the age of a committed offset.
   */
  readonly skippedSince?: ((dateMs: number) => number) | undefined;
  readonly nowMs: number;
  /**
   * The settings and topic metadata for groups that use the new consumer protocol (KIP-848). If it
   * is omitted, requests of that protocol are rejected.
   */
  readonly consumers?: ConsumerGroupContext | undefined;
  /**
   * If true, this broker's metadata may be stale until `metadataCaughtUp` is called, so a topic
   * that is missing from it may still exist.
   */
  readonly mayLagBehind?: boolean;
  readonly shares?: ShareGroupContext | undefined;
}

/**
 * Background work on one group. It is done in short steps, because thousands of groups may be due
 * at once.
 */
type Task =
  | { readonly kind: 'expire-offsets'; readonly groupId: string }
  | { readonly kind: 'drop-topic'; readonly groupId: string; readonly topic: string };

const KAFKA_METADATA_BYTES_MAX = 32_767;
/**
 * The maximum number of background tasks that one call to the coordinator runs. A limit on written
 * records is not enough, because many tasks only scan their group's offsets and write nothing.
 */
const TASKS_AT_ONCE = 200;
/**
 * After a topic changes, the coordinator waits this long and then has every group recheck its
 * topics. The delay lets one check cover a burst of topic creations.
 */
const TOPICS_SETTLE_MS = 50;

/** The requests that can meet a limit on the coordinator's state. */
const ADDING_REQUESTS: ReadonlySet<CoordinatorRequest['kind']> = new Set([
  'join',
  'sync',
  'consumer-heartbeat',
  'commit-offsets',
  'commit-in-transaction',
  'share',
]);

/** Every request needs a group id, except a commit without a member id. */
function needsGroupId(request: CoordinatorRequest): boolean {
  return request.kind !== 'commit-offsets' || request.memberId !== '';
}

export class GroupCoordinator {
  private readonly state: CoordinatorState;
  private tasks: Task[] = [];
  private retentionCheckAtMs: number;
  private topicsCheckAtMs = Number.POSITIVE_INFINITY;
  private readonly alarms = new DeadlineQueue();
  private readonly eviction = new GroupEviction();

  constructor(options: CoordinatorOptions) {
    const { image, settings, randomId, addedAtMs, nowMs } = options;
    const { clockAheadMs = () => 0, skippedSince = () => 0 } = options;
    invariant(
      settings.offsetMetadataBytesMax <= KAFKA_METADATA_BYTES_MAX,
      'the metadata of an offset fits into a string of its record',
    );
    const tally = { bytes: 0 };
    const groups = restoreGroups(image, tally, nowMs, options.consumers);
    const ahead = image.copy();
    this.state = {
      settings,
      randomId,
      addedAtMs,
      clockAheadMs,
      skippedSince,
      ahead,
      repeatedAtMs: new WeakMap(),
      groups,
      waiting: new Map(),
      tally,
      held: new Map(),
      cluster: options.consumers,
      isMetadataCurrent: !options.mayLagBehind,
      shares: new ShareGroupCoordinator(ahead.shares, nowMs, options.shares),
    };
    this.retentionCheckAtMs = nowMs + settings.offsetsRetentionCheckMs;
    for (const group of groups.values()) this.alarms.set(group);
  }

  /**
   * Handles one request. `token` is a number that the caller chooses to match the request with its
   * reply, which may be returned by this call or by a later one. It must be unique among the
   * requests that are waiting for a reply.
   */
  handle(request: CoordinatorRequest, token: number, nowMs: number): Outcome {
    invariant(!this.state.waiting.has(token), 'a token names one request');
    const step = new CoordinatorStep(this.state, nowMs);
    try {
      if ('groupId' in request) checkGroupId(request.groupId, needsGroupId(request));
      if ('groupId' in request) this.state.shares.rejectOthers(request);
      if ('offsets' in request) this.dropFirst(step, request.groupId);
      if ('groupId' in request && ADDING_REQUESTS.has(request.kind)) {
        const mayCreate = request.kind !== 'sync' && request.kind !== 'share';
        this.eviction.makeRoom(step, request.groupId, mayCreate);
      }
      dispatchIfSameKeys(step, request, token);
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
      if (error.errorName === 'UNKNOWN_MEMBER_ID' && 'memberId' in request) {
        noteReturn(step, request);
      }
      step.refuse(token, error);
    }
    return this.finish(step);
  }

  /**
   * Handles session, rebalance and other timeouts, and offset expiry. Safe to call when nothing is
   * due.
   */
  tick(nowMs: number): Outcome {
    const step = new CoordinatorStep(this.state, nowMs);
    if (nowMs >= this.topicsCheckAtMs) {
      this.topicsCheckAtMs = Number.POSITIVE_INFINITY;
      for (const group of this.state.groups.values()) {
        if (group.consumers) checkTopics(step, group.consumers);
        this.alarms.set(group);
      }
    }
    // Handle the groups whose timers have expired, up to a limit. If any are left over, the next
    // deadline is already in the past, so the broker calls `tick` again immediately.
    for (let woken = 0; woken < TASKS_AT_ONCE && !step.isLong && step.hasCapacityForGeneration;) {
      const groupId = this.alarms.take(nowMs);
      if (groupId === undefined) break;
      const group = step.group(groupId);
      if (group?.consumers) {
        // Limit how many groups of the new consumer protocol are handled in one tick. Such a group
        // can do expensive work, such as scanning all its partitions, without writing any records.
        // The loop's other limits count only written records, so they would miss that work.
        woken += 1;
        wakeConsumers(step, group.consumers);
      }
      if (group !== undefined) expire(step, group);
    }
    this.state.shares.tick(step);
    if (nowMs >= this.retentionCheckAtMs) {
      this.retentionCheckAtMs = nowMs + this.state.settings.offsetsRetentionCheckMs;
      for (const groupId of this.state.groups.keys()) {
        this.tasks.push({ kind: 'expire-offsets', groupId });
      }
    }
    this.eviction.run(step);
    this.workOff(step);
    return this.finish(step);
  }

  /** Makes the next ticks delete the idle groups that were last used at or before this date. */
  evictIdle(usedUntilMs: number): void {
    this.eviction.request(usedUntilMs);
  }

  /**
   * Returns the time at which `tick` should next be called. That time can be in the past, and it
   * can change after any call to the coordinator.
   */
  nextDeadlineMs(): number {
    if (this.tasks.length > 0 || this.eviction.hasWork) return 0;
    return Math.min(
      this.alarms.nextMs,
      this.retentionCheckAtMs,
      this.topicsCheckAtMs,
      this.state.shares.nextDeadlineMs,
    );
  }

  /**
   * Call this when a client disconnects while its request is waiting for a response. `token`
   * identifies the request, which then gets no response.
   */
  forget(token: number, nowMs: number): Outcome {
    const step = new CoordinatorStep(this.state, nowMs);
    forgetHeld(step, token);
    const waiting = this.state.waiting.get(token);
    if (waiting !== undefined) {
      this.state.waiting.delete(token);
      step.touched.add(waiting.group);
      clientGone(step, waiting.group, waiting.member);
    }
    return this.finish(step);
  }

  /**
   * Call this when topics were created, deleted or given more partitions. It only schedules a check
   * of the topics, which a later call to `tick` performs.
   */
  topicsChanged(nowMs: number): void {
    this.topicsCheckAtMs = Math.min(this.topicsCheckAtMs, nowMs + TOPICS_SETTLE_MS);
  }

  /**
   * Call this once the broker has all the metadata that was committed before the coordinator became
   * active.
   */
  metadataCaughtUp(nowMs: number): void {
    this.state.isMetadataCurrent = true;
    for (const group of this.state.groups.values()) restoreTargets(group);
    if (this.state.ahead.consumers.sizeBytes > 0) this.topicsChanged(nowMs);
  }

  /**
   * Deletes the topic's committed offsets. Work that would take too long is left to the next ticks.
   */
  topicDeleted(topic: string, nowMs: number): Outcome {
    const step = new CoordinatorStep(this.state, nowMs);
    this.state.shares.topicDeleted(topic);
    for (const groupId of this.state.groups.keys()) {
      if (this.state.ahead.hasTopic(groupId, topic)) {
        this.tasks.push({ kind: 'drop-topic', groupId, topic });
      }
    }
    this.workOff(step);
    return this.finish(step);
  }

  sharedTopicDeleted(topic: string, nowMs: number): Outcome {
    this.state.shares.topicDeleted(topic);
    return this.finish(new CoordinatorStep(this.state, nowMs));
  }

  /**
   * The partitions assigned to a group's current members, or to its last members if it is empty.
   * Includes decisions that are not committed yet.
   */
  *assignedTo(groupId: string): Generator<AssignedPartition, void, undefined> {
    for (const assignment of this.state.groups.get(groupId)?.past?.assignments ?? []) {
      for (const tp of assignedPartitions(assignment)) yield { groupId, ...tp };
    }
  }

  /** The state as it will be once all pending writes are committed. */
  get ahead(): GroupImage {
    return this.state.ahead;
  }

  /** Includes the groups that have no record yet. */
  get groupCount(): number {
    return this.state.groups.size;
  }

  /** Returns diagnostic details about the group's members. Has no side effects. */
  signsOf(groupId: string): readonly MemberSigns[] {
    const group = this.state.groups.get(groupId);
    return group === undefined ? this.state.shares.signsOf(groupId) : signsOf(group);
  }

  /**
   * Returns the time at which a client last repeated its commit of the partition's current offset.
   * The coordinator accepts a repeated commit without writing a record, so this time is not in the
   * log. This method has no side effects.
   */
  repeatedAtMs(groupId: string, { topic, partition }: TopicPartition): number | undefined {
    const { ahead, repeatedAtMs } = this.state;
    const recorded = ahead.offset(groupId, topic, partition);
    return recorded && repeatedAtMs.get(recorded);
  }

  /**
   * The number of members in each group, by group id. An empty group either has a count of 0 or is
   * missing from the map.
   */
  memberCounts(): ReadonlyMap<string, number> {
    const counts = new Map(this.state.shares.memberCounts());
    for (const { id, size, consumers } of this.state.groups.values())
      counts.set(id, consumers?.members.size ?? size);
    return counts;
  }

  /**
   * Runs the group's queued tasks that remove the offsets of deleted topics. Call this before
   * storing new offsets. Suppose that a topic was deleted and then recreated with the same name. If
   * the task ran after an offset commit, it would remove the new topic's offsets too.
   */
  private dropFirst(step: CoordinatorStep, groupId: string): void {
    this.tasks = this.tasks.filter((task) => {
      const isMeant = task.kind === 'drop-topic' && task.groupId === groupId;
      return !isMeant || !runTask(step, task);
    });
  }

  private workOff(step: CoordinatorStep): void {
    let done = 0;
    const end = Math.min(this.tasks.length, TASKS_AT_ONCE);
    while (done < end && !step.isLong) {
      if (!runTask(step, this.tasks[done]!)) break;
      done += 1;
    }
    this.tasks = this.tasks.slice(done);
  }

  private finish(step: CoordinatorStep): Outcome {
    const { groups, ahead } = this.state;
    for (const group of step.touched) {
      const isOfUse = group.phase.kind !== 'Empty' || group.pendingCount > 0 || ahead.has(group.id);
      if (isOfUse) this.alarms.set(group);
      else {
        groups.delete(group.id);
        this.alarms.clear(group.id);
      }
    }
    const { replies, records, transactional, events } = step;
    return { replies, records, events, ...(transactional && { transactional }) };
  }
}

function runTask(step: CoordinatorStep, task: Task): boolean {
  const group = step.group(task.groupId);
  if (group === undefined) return true;
  if (task.kind === 'expire-offsets') return expireOffsets(step, group);
  return dropTopic(step, group, task.topic);
}

type ClassicRequest = GroupRequestOf<'join' | 'sync' | 'heartbeat' | 'leave'>;

function dispatchClassic(step: CoordinatorStep, request: ClassicRequest, token: number): void {
  const consumers = consumersFor(step, request);
  switch (request.kind) {
    case 'join':
      return consumers
        ? classicJoin(step, consumers, request, token)
        : joinGroup(step, request, token);
    case 'sync':
      return consumers
        ? classicSync(step, consumers, request, token)
        : syncGroup(step, request, token);
    case 'heartbeat':
      return consumers
        ? classicHeartbeat(step, consumers, request, token)
        : heartbeat(step, request, token);
    case 'leave':
      return consumers
        ? classicLeave(step, consumers, request, token)
        : leaveGroup(step, request, token);
    default:
      return unreachable(request);
  }
}

/**
 * Decides which protocol handles a request from a classic client. Returns the group if it uses the
 * new consumer protocol (KIP-848), and undefined if it is a classic group.
 *
 * A JoinGroup request for an empty KIP-848 group first downgrades the group to classic, so the
 * result is undefined.
 */
function consumersFor(step: CoordinatorStep, request: ClassicRequest): ConsumerGroup | undefined {
  const group = step.group(request.groupId);
  if (group?.consumers === undefined || !group.isEmpty || request.kind !== 'join')
    return group?.consumers;
  checkJoin(request, step.settings);
  if (request.memberId !== '' && !group.isPending(request.memberId))
    throw new BrokerError('UNKNOWN_MEMBER_ID');
  downgradeEmpty(step, group.consumers);
  return undefined;
}

function dispatchIfSameKeys(
  step: CoordinatorStep,
  request: CoordinatorRequest,
  token: number,
): void {
  if (!('groupId' in request && 'keyLimits' in request) || request.keyLimits === undefined)
    return dispatch(step, request, token);
  const before = step.group(request.groupId);
  checkKeyLimits(step.state.ahead, request, before);
  const wasEmpty = before?.isEmpty ?? true;
  dispatch(step, request, token);
  const group = step.group(request.groupId);
  if (group?.isEmpty === false) noteKeyLimits(group, request.keyLimits, wasEmpty);
}

function dispatch(step: CoordinatorStep, request: CoordinatorRequest, token: number): void {
  switch (request.kind) {
    case 'join':
    case 'sync':
    case 'heartbeat':
    case 'leave':
      return dispatchClassic(step, request, token);
    case 'consumer-heartbeat':
      return consumerHeartbeat(step, request, token);
    case 'commit-offsets':
      return commitOffsets(step, request, token);
    case 'commit-in-transaction':
      return commitInTransaction(step, request, token);
    case 'end-transaction':
      step.writeMarker(request.marker);
      return step.answer(token, { kind: 'commit-offsets', partitions: [] });
    case 'describe':
      return describeGroups(step, request, token);
    case 'list':
      return listGroups(step, request, token);
    case 'delete':
      return deleteGroups(step, request, token);
    case 'delete-offsets':
      return deleteOffsets(step, request, token);
    case 'share': {
      const answer = step.state.shares.answer(step, request.groupId, request.call);
      return step.answer(token, { kind: 'share', answer });
    }
    case 'client-gone':
      return clientOfMemberGone(step, request, token);
    default:
      return unreachable(request);
  }
}
