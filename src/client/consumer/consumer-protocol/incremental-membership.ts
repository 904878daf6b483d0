/**
 * The state machine of a group member that uses the new consumer protocol (KIP-848). It takes
 * events and returns effects, which incremental-member.ts executes. It does no I/O and has no clock.
 *
 *   outside -> joining -> member -> dropping (fenced: all partitions are lost) -> joining ...
 *
 * Any state can go to `ended` (the member left, failed, or must use the classic protocol).
 *
 * When a new assignment arrives, the member revokes the partitions that are not in it, and reports
 * this in its next heartbeat. Then it starts reading the added partitions. Heartbeats are long
 * polls, so a new assignment arrives immediately.
 */
import type {
  AssignedTopic,
  ConsumerHeartbeatRequest,
  ConsumerHeartbeatResponse,
  MemberIdentity,
  PartitionsOfTopic,
} from '../../../api/group/requests.ts';
import type { Uuid } from '../../../model/ids.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import { type KafkaJSError, KafkaJSNumberOfRetriesExceeded } from '../../errors.ts';
import { typeOf } from '../kafka-error-name.ts';
import type { ClassicMembershipOptions } from '../classic-membership.ts';

export interface IncrementalOptions extends Omit<
  ClassicMembershipOptions,
  'protocols' | 'memberId'
> {
  readonly memberId: string;
  readonly topics: () => readonly string[];
}

export interface Grant extends TopicPartition {
  readonly topicId: Uuid;
}

/**
 * The events that the state machine handles. Each heartbeat has a `request` number, which the
 * 'answered' or 'refused' event for that heartbeat repeats. Responses to any heartbeat but the
 * latest are ignored.
 */
export type MemberInput =
  | { readonly kind: 'start' | 'tick' | 'leave' }
  | {
      readonly kind: 'answered';
      readonly request: number;
      readonly response: ConsumerHeartbeatResponse;
    }
  | { readonly kind: 'refused'; readonly request: number; readonly error: KafkaJSError }
  /**
   * The topics or the connection changed, or a commit was rejected. The member sends a full
   * heartbeat to resynchronize with the coordinator.
   */
  | { readonly kind: 'doubt' }
  /**
   * Reports that the consumer has given up the partitions that the last `release` or `drop` effect
   * told it to give up.
   */
  | { readonly kind: 'released' | 'dropped' };

export type MemberEffect =
  | {
      readonly kind: 'heartbeat';
      readonly request: number;
      readonly body: ConsumerHeartbeatRequest;
    }
  | { readonly kind: 'leave'; readonly body: ConsumerHeartbeatRequest }
  | { readonly kind: 'adopt' | 'release'; readonly partitions: readonly Grant[] }
  /**
   * `settled` means that the member has its whole target assignment. `drop` means that it must give
   * up its partitions at once, because other members may already own them.
   */
  | { readonly kind: 'joined' | 'settled' | 'drop' }
  | { readonly kind: 'use-classic' | 'fail'; readonly error: Error };

const JOIN = 0;
const LEAVE = -1;
const STATIC_LEAVE = -2;
/**
 * The maximum delay after a failed heartbeat, unless the heartbeat interval is shorter. It is short
 * because the session timeout keeps running while the coordinator is unavailable.
 */
const RETRY_MS = 1000;

const FENCED: ReadonlySet<string> = new Set([
  'FENCED_MEMBER_EPOCH',
  'UNKNOWN_MEMBER_ID',
  'GROUP_ID_NOT_FOUND',
]);
const CLASSIC_ONLY: ReadonlySet<string> = new Set(['UNSUPPORTED_VERSION', 'GROUP_ID_NOT_FOUND']);

export class IncrementalMembership {
  private readonly options: IncrementalOptions;
  private state: 'outside' | 'joining' | 'member' | 'dropping' | 'failed' | 'ended' = 'outside';
  private epoch = JOIN;
  /**
   * The partitions that this member owns, including those that it is still starting to read or is
   * giving up.
   */
  private readonly owned = new Map<string, Grant>();
  private assigned = new Map<string, Grant>();
  private releasing: readonly Grant[] = [];
  private isPending = false;
  private needsFull = true;
  private intervalMs: number;
  private retries = 0;
  private joiningSinceMs = 0;
  private lastRequest = 0;
  private isRequesting = false;
  private dueMs = 0;
  private effects: MemberEffect[] = [];

  constructor(options: IncrementalOptions) {
    this.options = options;
    this.intervalMs = options.heartbeatIntervalMs;
  }

  /**
   * The member id and epoch to send with offset commits. Undefined unless this client is currently
   * a member.
   */
  get identity(): MemberIdentity | undefined {
    if (this.state !== 'member') return undefined;
    const { groupId, memberId, groupInstanceId } = this.options;
    const instance = groupInstanceId === undefined ? {} : { groupInstanceId };
    return { groupId, memberId, generationId: this.epoch, ...instance };
  }

  step(input: MemberInput, nowMs: number): readonly MemberEffect[] {
    this.effects = [];
    // Handle 'leave' even in the 'failed' state, because the coordinator might still count this
    // member as part of the group.
    if (input.kind === 'leave') this.leave();
    else if (this.state !== 'failed' && this.state !== 'ended') this.take(input, nowMs);
    return this.effects;
  }

  /** When the next 'tick' input is due. */
  nextTickMs(): number | undefined {
    return this.isBeating && !this.isRequesting ? this.dueMs : undefined;
  }

  private get isBeating(): boolean {
    return this.state === 'joining' || this.state === 'member';
  }

  private take(input: MemberInput, nowMs: number): void {
    switch (input.kind) {
      case 'start':
      case 'dropped':
        return this.join(nowMs);
      case 'tick':
        if (nowMs >= (this.nextTickMs() ?? Infinity)) this.beat(nowMs);
        return;
      case 'answered':
        if (this.isAwaited(input.request)) this.answered(input.response, nowMs);
        return;
      case 'refused':
        if (this.isAwaited(input.request)) this.rejected(input.error, nowMs);
        return;
      case 'released':
        return this.released(nowMs);
      case 'doubt':
        this.needsFull = true;
        if (this.state === 'member') this.beat(nowMs);
        return;
      case 'leave':
        return;
    }
  }

  /**
   * True if the member is still waiting for the response to this heartbeat. False if a later
   * heartbeat has superseded it, or if the membership has ended.
   */
  isAwaited(request: number): boolean {
    return this.isBeating && this.isRequesting && request === this.lastRequest;
  }

  private join(nowMs: number): void {
    this.state = 'joining';
    this.joiningSinceMs = nowMs;
    this.beat(nowMs);
  }

  private beat(nowMs: number): void {
    const { rebalanceTimeoutMs, sessionTimeoutMs, topics } = this.options;
    // A heartbeat is normally incremental. If the previous heartbeat is still in flight, this one
    // supersedes it and the previous response will be ignored, so this one must carry the member's
    // full state.
    const isFull = this.needsFull || this.isRequesting || this.state === 'joining';
    const all = () => ({ rebalanceTimeoutMs, topics: topics(), owned: byTopicId(this.owned) });
    const body = {
      ...this.heartbeat(this.epoch),
      sessionTimeoutMs,
      ...(isFull ? all() : { waitMs: Math.ceil(this.intervalMs) }),
    };
    this.needsFull = false;
    this.isRequesting = true;
    this.lastRequest += 1;
    // The coordinator normally holds a heartbeat until something changes. If it responds early, the
    // member waits for the rest of the interval before sending the next one.
    this.dueMs = isFull ? nowMs : nowMs + this.intervalMs;
    this.effects.push({ kind: 'heartbeat', request: this.lastRequest, body });
  }

  private answered(response: ConsumerHeartbeatResponse, nowMs: number): void {
    const { memberEpoch, assignment, heartbeatIntervalMs } = response;
    this.isRequesting = false;
    this.retries = 0;
    // The session lease counts from the start of a long poll, and must outlast the next one.
    const { heartbeatIntervalMs: wantedMs, sessionTimeoutMs } = this.options;
    this.intervalMs = Math.max(Math.min(wantedMs, heartbeatIntervalMs, sessionTimeoutMs / 3), 1);
    if (memberEpoch !== this.epoch || assignment !== undefined) this.dueMs = nowMs;
    this.epoch = memberEpoch;
    this.isPending = response.isPending === true;
    if (this.state === 'joining') this.effects.push({ kind: 'joined' });
    this.state = 'member';
    if (assignment !== undefined) this.assigned = grantsOf(assignment);
    this.reconcile();
  }

  /**
   * Brings the owned partitions in line with the assignment. Revoked partitions are released before
   * new ones are started. The order matters for a recreated topic, whose old and new partitions
   * have the same topic name and numbers.
   */
  private reconcile(): void {
    if (this.releasing.length > 0) return;
    this.releasing = without(this.owned, this.assigned);
    if (this.releasing.length > 0) {
      this.effects.push({ kind: 'release', partitions: this.releasing });
      return;
    }
    const partitions = without(this.assigned, this.owned);
    for (const grant of partitions) this.owned.set(keyOf(grant), grant);
    if (partitions.length > 0) {
      this.needsFull = true;
      this.effects.push({ kind: 'adopt', partitions });
    }
    if (!this.isPending) this.effects.push({ kind: 'settled' });
  }

  private released(nowMs: number): void {
    if (this.state !== 'member') return;
    for (const grant of this.releasing) this.owned.delete(keyOf(grant));
    this.releasing = [];
    this.reconcile();
    this.needsFull = true;
    this.beat(nowMs);
  }

  private rejected(error: KafkaJSError, nowMs: number): void {
    this.isRequesting = false;
    this.needsFull = true;
    const name = typeOf(error);
    if (this.state === 'joining') return this.joinRejected(error, nowMs);
    if (FENCED.has(name)) return this.drop();
    if (!error.retriable) return this.fail(error);
    // The coordinator is down or unreachable. The member keeps its partitions, and consumes them
    // until its `SessionLease` expires.
    this.retries += 1;
    const pauseMs = Math.min(this.options.backOffMs(Math.min(this.retries, 10)), RETRY_MS);
    this.dueMs = nowMs + Math.min(pauseMs, this.intervalMs);
  }

  private joinRejected(error: KafkaJSError, nowMs: number): void {
    const name = typeOf(error);
    const { retriesMax, backOffMs, sessionTimeoutMs } = this.options;
    if (CLASSIC_ONLY.has(name)) {
      this.state = 'ended';
      this.effects.push({ kind: 'use-classic', error });
      return;
    }
    // Keep retrying for up to two session timeouts. A static member that was killed holds its
    // instance id until its session expires, and a coordinator failover restarts that session's
    // timer.
    if (name === 'UNRELEASED_INSTANCE_ID' && nowMs - this.joiningSinceMs < 2 * sessionTimeoutMs) {
      this.dueMs = nowMs + RETRY_MS;
      return;
    }
    if (!error.retriable && !FENCED.has(name)) return this.fail(error);
    this.retries += 1;
    if (this.retries <= retriesMax) this.dueMs = nowMs + backOffMs(this.retries);
    else
      this.fail(
        new KafkaJSNumberOfRetriesExceeded(error, { retryCount: retriesMax, retryTime: 0 }),
      );
  }

  private drop(): void {
    this.state = 'dropping';
    this.epoch = JOIN;
    this.retries = 0;
    this.owned.clear();
    this.assigned.clear();
    this.releasing = [];
    this.effects.push({ kind: 'drop' });
  }

  private leave(): void {
    if (this.state !== 'outside' && this.state !== 'ended') {
      const epoch = this.options.groupInstanceId === undefined ? LEAVE : STATIC_LEAVE;
      this.effects.push({ kind: 'leave', body: this.heartbeat(epoch) });
    }
    this.state = 'ended';
  }

  private fail(error: Error): void {
    this.state = 'failed';
    this.effects.push({ kind: 'fail', error });
  }

  private heartbeat(memberEpoch: number): ConsumerHeartbeatRequest {
    const { groupId, memberId, groupInstanceId, clientId } = this.options;
    const instance = groupInstanceId === undefined ? {} : { groupInstanceId };
    const member = { groupId, memberId, memberEpoch, ...instance };
    return { kind: 'consumer-heartbeat', ...member, clientId, clientHost: '' };
  }
}

function keyOf({ topicId, partition }: Grant): string {
  return `${topicId}/${partition}`;
}

function grantsOf(assignment: readonly AssignedTopic[]): Map<string, Grant> {
  const grants = assignment.flatMap(({ topic, topicId, partitions }) =>
    partitions.map((partition) => ({ topic, topicId, partition })),
  );
  return new Map(grants.map((grant) => [keyOf(grant), grant]));
}

function without(these: Map<string, Grant>, those: Map<string, Grant>): Grant[] {
  return [...these].filter(([key]) => !those.has(key)).map(([, grant]) => grant);
}

function byTopicId(grants: Map<string, Grant>): PartitionsOfTopic[] {
  const topics = new Map<Uuid, number[]>();
  for (const { topicId, partition } of grants.values()) {
    const partitions = topics.get(topicId) ?? [];
    topics.set(topicId, partitions);
    partitions.push(partition);
  }
  return [...topics].map(([topicId, partitions]) => ({ topicId, partitions }));
}
