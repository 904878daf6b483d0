/**
 * The state machine of a consumer group member. It takes events and returns effects. It does no I/O
 * and has no clock; classic-member.ts executes the effects.
 *
 *   outside -> joining -> (assigning, as the leader) -> syncing -> stable -> revoking -> joining ...
 *                 ^______________________ backing-off, after a failure
 *
 * Any state can go to `left` (on request) or `failed` (a retry cannot help).
 *
 * An offset commit needs the member's generation. The generation is available only in the `stable`
 * and `revoking` states, and only until the member learns that it was fenced. After that, the
 * member commits nothing.
 *
 * Heartbeats have their own timer and continue while partitions are being revoked.
 */
import type {
  GroupProtocol,
  HeartbeatRequest,
  JoinedMember,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  MemberIdentity,
  SyncGroupRequest,
  SyncGroupResponse,
} from '../../api/group/requests.ts';
import type { KafkaJSError } from '../errors.ts';
import { typeOf } from './kafka-error-name.ts';

export interface ClassicMembershipOptions {
  readonly groupId: string;
  /** The id under which the coordinator may still know this member. */
  readonly memberId?: string | undefined;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /**
   * The maximum number of consecutive retries. If the last retry fails too, the member enters the
   * `failed` state.
   */
  readonly retriesMax: number;
  /** The backoff before the n-th retry, counting from 1. */
  readonly backOffMs: (retry: number) => number;
  /**
   * Returns the protocols and subscription to send in a JoinGroup request. It is called for each
   * request, because the subscription can change.
   */
  readonly protocols: () => readonly GroupProtocol[];
}

/**
 * The input events of the state machine. In a response event, `request` is the number of the
 * request that it responds to. Only the response to the latest request of each kind is used.
 */
export type MemberInput =
  | { readonly kind: 'start' }
  | { readonly kind: 'joined'; readonly request: number; readonly response: JoinGroupResponse }
  | {
      readonly kind: 'assigned';
      readonly request: number;
      readonly assignments: SyncGroupRequest['assignments'];
    }
  | { readonly kind: 'synced'; readonly request: number; readonly response: SyncGroupResponse }
  | { readonly kind: 'beaten'; readonly request: number }
  /** A join, assignment, sync or heartbeat failed. */
  | { readonly kind: 'refused'; readonly request: number; readonly error: KafkaJSError }
  /** A commit was rejected because its generation has ended. */
  | { readonly kind: 'fenced'; readonly generationId: number; readonly error: KafkaJSError }
  /** All partitions have been released. */
  | { readonly kind: 'revoked' }
  /** The subscribed topics or their partitions have changed. */
  | { readonly kind: 'subscription-changed'; readonly topicsDiffer: boolean }
  | { readonly kind: 'tick' }
  | { readonly kind: 'leave'; readonly failure?: string | undefined };

export type MemberEffect =
  | { readonly kind: 'join'; readonly request: number; readonly body: JoinGroupRequest }
  | {
      readonly kind: 'assign';
      readonly request: number;
      readonly protocolName: string;
      readonly members: readonly JoinedMember[];
    }
  | { readonly kind: 'sync'; readonly request: number; readonly body: SyncGroupRequest }
  | { readonly kind: 'heartbeat'; readonly request: number; readonly body: HeartbeatRequest }
  | { readonly kind: 'leave'; readonly body: LeaveGroupRequest }
  /** Start consuming the partitions of this generation. */
  | { readonly kind: 'adopt'; readonly generation: Generation }
  /**
   * Tells the caller to release all partitions and then report 'revoked' to the state machine. If
   * `reason` is 'lost', other members might already own the partitions.
   */
  | { readonly kind: 'revoke'; readonly reason: 'rebalance' | 'lost' }
  /** `retries` is the number of failed attempts, or 0 if the error is not retriable. */
  | { readonly kind: 'fail'; readonly error: KafkaJSError; readonly retries: number };

export interface Generation extends MemberIdentity {
  readonly leader: string;
  readonly protocolName: string;
  readonly assignment: Uint8Array;
}

type State =
  | { readonly kind: 'outside' | 'joining' | 'left' | 'failed' }
  | { readonly kind: 'assigning' | 'syncing'; readonly joined: JoinGroupResponse }
  | { readonly kind: 'backing-off'; readonly untilMs: number }
  | { readonly kind: 'stable'; readonly generation: Generation }
  | { readonly kind: 'revoking'; readonly generation: Generation | undefined };

/**
 * The longest time to wait before retrying a failed heartbeat. It is short because the session
 * timeout keeps running while the coordinator is unavailable.
 */
const HEARTBEAT_RETRY_MS = 1000;

const GENERATION_OVER: ReadonlySet<string> = new Set(['ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID']);

export class ClassicMembership {
  /** Empty until the coordinator has assigned an id. */
  memberId: string;
  private readonly options: ClassicMembershipOptions;
  private state: State = { kind: 'outside' };
  private retries = 0;
  private lastRequest = 0;
  private heartbeatDueMs = 0;
  private heartbeatInFlight = 0;
  /**
   * Records that the subscribed topics or their partitions changed after the member sent JoinGroup.
   * The rebalance in progress cannot include that change, so the member handles it once the
   * rebalance has completed.
   */
  private missedChange: 'none' | 'partitions' | 'topics' = 'none';
  private effects: MemberEffect[] = [];

  constructor(options: ClassicMembershipOptions) {
    this.options = options;
    this.memberId = options.memberId ?? '';
  }

  /** The current generation, or undefined if the member must not commit offsets right now. */
  get generation(): Generation | undefined {
    return this.state.kind === 'stable' || this.state.kind === 'revoking'
      ? this.state.generation
      : undefined;
  }

  step(input: MemberInput, nowMs: number): readonly MemberEffect[] {
    this.effects = [];
    const { kind } = this.state;
    // A failed member may still be in the group. The only thing it can do is leave.
    if (kind === 'failed' && input.kind === 'leave') this.leave(input.failure);
    else if (kind !== 'failed' && kind !== 'left') this.take(input, nowMs);
    return this.effects;
  }

  /** When the next 'tick' input is due. */
  nextTickMs(): number | undefined {
    if (this.state.kind === 'backing-off') return this.state.untilMs;
    return this.generation !== undefined && this.heartbeatInFlight === 0
      ? this.heartbeatDueMs
      : undefined;
  }

  describe(): object {
    const { memberId, retries } = this;
    return { state: this.state.kind, memberId, retries, generation: this.generation?.generationId };
  }

  private take(input: MemberInput, nowMs: number): void {
    switch (input.kind) {
      case 'start':
        return this.join();
      case 'joined':
        return this.joined(input);
      case 'assigned':
        return this.assigned(input);
      case 'synced':
        return this.synced(input, nowMs);
      case 'beaten':
        return this.heartbeatEnded(input.request, nowMs);
      case 'refused':
        return this.rejected(input, nowMs);
      case 'fenced':
        if (input.generationId === this.generation?.generationId) this.generationOver(input.error);
        return;
      case 'revoked':
        if (this.state.kind === 'revoking') this.join();
        return;
      case 'subscription-changed':
        return this.subscriptionChanged(input.topicsDiffer);
      case 'tick':
        return this.tick(nowMs);
      case 'leave':
        return this.leave(input.failure);
    }
  }

  private tick(nowMs: number): void {
    if (this.state.kind === 'backing-off') {
      if (nowMs >= this.state.untilMs) this.join();
      return;
    }
    const { generation } = this;
    if (generation === undefined || this.heartbeatInFlight !== 0) return;
    if (nowMs < this.heartbeatDueMs) return;
    const request = this.nextRequest();
    this.heartbeatInFlight = request;
    const body = { kind: 'heartbeat' as const, ...this.identity(generation.generationId) };
    this.effects.push({ kind: 'heartbeat', request, body });
  }

  private join(): void {
    this.state = { kind: 'joining' };
    this.heartbeatInFlight = 0;
    this.missedChange = 'none';
    const { groupId, groupInstanceId, clientId } = this.options;
    const body: JoinGroupRequest = {
      kind: 'join',
      groupId,
      memberId: this.memberId,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
      clientId,
      clientHost: '',
      sessionTimeoutMs: this.options.sessionTimeoutMs,
      rebalanceTimeoutMs: this.options.rebalanceTimeoutMs,
      protocolType: 'consumer',
      protocols: this.options.protocols(),
      requiresKnownMemberId: groupInstanceId === undefined,
    };
    this.effects.push({ kind: 'join', request: this.nextRequest(), body });
  }

  private joined(input: MemberInput & { kind: 'joined' }): void {
    if (this.state.kind !== 'joining' || input.request !== this.lastRequest) return;
    const { response } = input;
    this.memberId = response.memberId;
    if (response.isMemberIdRequired) return this.join();
    if (response.leader !== response.memberId || response.skipAssignment) {
      return this.sync(response, []);
    }
    this.state = { kind: 'assigning', joined: response };
    const { protocolName, members } = response;
    this.effects.push({ kind: 'assign', request: this.nextRequest(), protocolName, members });
  }

  private assigned(input: MemberInput & { kind: 'assigned' }): void {
    if (this.state.kind !== 'assigning' || input.request !== this.lastRequest) return;
    this.sync(this.state.joined, input.assignments);
  }

  private sync(joined: JoinGroupResponse, assignments: SyncGroupRequest['assignments']): void {
    this.state = { kind: 'syncing', joined };
    const { protocolType, protocolName, generationId } = joined;
    const body: SyncGroupRequest = {
      kind: 'sync',
      ...this.identity(generationId),
      protocolType,
      protocolName,
      assignments,
    };
    this.effects.push({ kind: 'sync', request: this.nextRequest(), body });
  }

  private synced(input: MemberInput & { kind: 'synced' }, nowMs: number): void {
    if (this.state.kind !== 'syncing' || input.request !== this.lastRequest) return;
    const { generationId, leader, protocolName } = this.state.joined;
    // A view would keep the response's read buffer alive for the whole generation.
    const assignment = new Uint8Array(input.response.assignment);
    const generation = { ...this.identity(generationId), leader, protocolName, assignment };
    this.state = { kind: 'stable', generation };
    this.retries = 0;
    this.heartbeatDueMs = nowMs + this.options.heartbeatIntervalMs;
    this.effects.push({ kind: 'adopt', generation });
    if (this.missedChange !== 'none') this.subscriptionChanged(this.missedChange === 'topics');
  }

  private rejected(input: MemberInput & { kind: 'refused' }, nowMs: number): void {
    const { request, error } = input;
    if (request === this.heartbeatInFlight) {
      this.heartbeatEnded(request, nowMs);
      this.heartbeatRejected(error, nowMs);
      return;
    }
    const { kind } = this.state;
    const isAwaited = kind === 'joining' || kind === 'assigning' || kind === 'syncing';
    if (!isAwaited || request !== this.lastRequest) return;
    const name = typeOf(error);
    if (name === 'UNKNOWN_MEMBER_ID') this.memberId = '';
    // The coordinator has restarted the rebalance. That is normal, and the group is waiting for
    // this member, so rejoin without a backoff.
    if (name === 'REBALANCE_IN_PROGRESS') return this.join();
    if (!GENERATION_OVER.has(name) && !error.retriable) return this.fail(error);
    this.retries += 1;
    if (this.retries > this.options.retriesMax) return this.fail(error, this.retries);
    this.state = { kind: 'backing-off', untilMs: nowMs + this.options.backOffMs(this.retries) };
  }

  private heartbeatEnded(request: number, nowMs: number): void {
    if (request !== this.heartbeatInFlight) return;
    this.heartbeatInFlight = 0;
    this.heartbeatDueMs = nowMs + this.options.heartbeatIntervalMs;
  }

  private heartbeatRejected(error: KafkaJSError, nowMs: number): void {
    const name = typeOf(error);
    if (name === 'REBALANCE_IN_PROGRESS') return this.revoke('rebalance');
    // The coordinator is down or unreachable, so retry the heartbeat soon and keep the current
    // generation. If that generation has ended, the coordinator rejects commits that use it, which
    // does no harm. `SessionLease` stops the handlers before that can happen.
    if (error.retriable && !GENERATION_OVER.has(name)) {
      this.heartbeatDueMs = Math.min(this.heartbeatDueMs, nowMs + HEARTBEAT_RETRY_MS);
      return;
    }
    this.generationOver(error);
  }

  private generationOver(error: KafkaJSError): void {
    const name = typeOf(error);
    if (name === 'REBALANCE_IN_PROGRESS') return this.revoke('rebalance');
    if (!GENERATION_OVER.has(name)) return this.fail(error);
    if (name === 'UNKNOWN_MEMBER_ID') this.memberId = '';
    this.revoke('lost');
  }

  private revoke(reason: 'rebalance' | 'lost'): void {
    const { generation } = this;
    if (this.state.kind === 'revoking') {
      if (reason === 'lost') this.state = { kind: 'revoking', generation: undefined };
      return;
    }
    this.state = { kind: 'revoking', generation: reason === 'lost' ? undefined : generation };
    this.effects.push({ kind: 'revoke', reason });
  }

  /**
   * Rejoins the group when the subscribed topics change or gain partitions. For new partitions,
   * only the group leader rejoins. The coordinator would not start a rebalance if another member
   * rejoined with an unchanged subscription.
   */
  private subscriptionChanged(topicsDiffer: boolean): void {
    if (this.state.kind !== 'stable') {
      if (topicsDiffer) this.missedChange = 'topics';
      else if (this.missedChange === 'none') this.missedChange = 'partitions';
      return;
    }
    if (topicsDiffer || this.state.generation.leader === this.memberId) this.revoke('rebalance');
  }

  private leave(failure: string | undefined): void {
    const { groupId, groupInstanceId } = this.options;
    // A static member does not leave. It stays in the group until its session times out (KIP-345).
    if (this.memberId !== '' && groupInstanceId === undefined) {
      const members = [{ memberId: this.memberId, reason: failure ?? 'the consumer is stopping' }];
      this.effects.push({ kind: 'leave', body: { kind: 'leave', groupId, members } });
    }
    this.state = { kind: 'left' };
  }

  private fail(error: KafkaJSError, retries = 0): void {
    this.state = { kind: 'failed' };
    this.effects.push({ kind: 'fail', error, retries });
  }

  private identity(generationId: number): MemberIdentity {
    const { groupId, groupInstanceId } = this.options;
    const identity = { groupId, generationId, memberId: this.memberId };
    return groupInstanceId === undefined ? identity : { ...identity, groupInstanceId };
  }

  private nextRequest(): number {
    this.lastRequest += 1;
    return this.lastRequest;
  }
}
