import { memberRecordBytes, type RecordedMember } from './records.ts';
import type { GroupProtocol, JoinGroupRequest, MemberSigns } from '../../../api/group/requests.ts';

/** A member's request that is waiting for the other members. */
export interface WaitingRequest {
  readonly kind: 'join' | 'sync';
  readonly token: number;
}

interface MemberOptions {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly sessionDeadlineMs: number;
}

/**
 * The estimated fixed memory cost of one member. It is added to the size of the member's protocol
 * metadata.
 */
const OVERHEAD_BYTES = 64;
const NO_BYTES = new Uint8Array();

/**
 * One member of a group: its metadata, its assignment, and what the group is waiting for it to do.
 */
export class Member {
  readonly memberId: string;
  readonly groupInstanceId: string | undefined;
  clientId = '';
  clientHost = '';
  sessionTimeoutMs = 0;
  rebalanceTimeoutMs = 0;
  protocols: readonly GroupProtocol[] = [];
  /**
   * True for a member that was restored from the log and has not rejoined yet. Its full list of
   * protocols is unknown, because the log stores only the protocol that the group chose.
   */
  hasUnknownProtocols = false;
  assignment: Uint8Array = NO_BYTES;
  /** The size of this member's entry in the group metadata record, excluding its assignment. */
  neededBytes = 0;
  waiting: WaitingRequest | undefined;
  /**
   * True until the client has been told its member id. Without that id, the client cannot send a
   * heartbeat or rejoin.
   */
  isNew = false;
  /**
   * True if the connection broke while the member's JoinGroup request was waiting for its response.
   * All other members may now be waiting for this member to rejoin.
   */
  hasLostJoin = false;
  /** True if the member joined the current generation but has not fetched its assignment. */
  awaitsSync = false;
  /**
   * When the member's session times out. While the member is waiting for a response from the
   * coordinator, this deadline normally does not apply (see `deadlineMs`).
   */
  sessionDeadlineMs: number;
  /** When the member joined. Undefined if that was before this coordinator became active. */
  joinedAtMs: number | undefined;
  heardAtMs = 0;
  private beatAtMs: number | undefined;
  /**
   * The longest interval seen between two consecutive heartbeats of this member. An interval during
   * which the member rejoined is ignored. Undefined until one interval has been measured.
   */
  heartbeatMs: number | undefined;
  /** How and when the member's connection ended. Cleared by the member's next request. */
  connection: MemberSigns['connection'];

  constructor({ memberId, groupInstanceId, sessionDeadlineMs }: MemberOptions) {
    this.memberId = memberId;
    this.groupInstanceId = groupInstanceId;
    this.sessionDeadlineMs = sessionDeadlineMs;
  }

  static restored(recorded: RecordedMember, protocolName: string, nowMs: number): Member {
    const { memberId, groupInstanceId, sessionTimeoutMs } = recorded;
    const member = new Member({
      memberId,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
      sessionDeadlineMs: nowMs + sessionTimeoutMs,
    });
    member.heardAtMs = nowMs;
    member.clientId = recorded.clientId;
    member.clientHost = recorded.clientHost;
    member.sessionTimeoutMs = sessionTimeoutMs;
    member.rebalanceTimeoutMs = recorded.rebalanceTimeoutMs;
    member.protocols = [{ name: protocolName, metadata: recorded.subscription }];
    member.hasUnknownProtocols = true;
    member.assignment = recorded.assignment;
    member.neededBytes = neededBytesOf(member);
    return member;
  }

  /**
   * Stores the contents of a join request. The bytes are copied, because they may be views of a
   * large frame.
   */
  describeAs(request: JoinGroupRequest): void {
    this.clientId = request.clientId;
    this.clientHost = request.clientHost;
    this.sessionTimeoutMs = request.sessionTimeoutMs;
    // Clients that use the first version of the protocol have no rebalance timeout.
    this.rebalanceTimeoutMs =
      request.rebalanceTimeoutMs > 0 ? request.rebalanceTimeoutMs : request.sessionTimeoutMs;
    this.protocols = request.protocols.map(({ name, metadata }) => ({
      name,
      metadata: new Uint8Array(metadata),
    }));
    this.hasUnknownProtocols = false;
    this.neededBytes = neededBytesOf(this);
    this.beatAtMs = undefined;
  }

  beat(nowMs: number): void {
    if (this.beatAtMs !== undefined) {
      this.heartbeatMs = Math.max(this.heartbeatMs ?? 0, nowMs - this.beatAtMs);
    }
    this.beatAtMs = nowMs;
  }

  /** Records that a request from this member has arrived. */
  markAlive(nowMs: number): void {
    this.heardAtMs = nowMs;
    this.connection = undefined;
    this.hasLostJoin = false;
  }

  get isJoining(): boolean {
    return this.waiting?.kind === 'join';
  }

  /**
   * True if the member's subscription is unknown. This happens when the member is loaded from
   * __consumer_offsets, where subscriptions are sometimes omitted to save space.
   */
  get lacksSubscription(): boolean {
    return (
      this.hasUnknownProtocols && this.protocols.every(({ metadata }) => metadata.length === 0)
    );
  }

  /**
   * When the member's session expires. A member that is waiting for a response from the coordinator
   * normally does not expire.
   *
   * A new member does expire during its first JoinGroup. It does not know its member id yet, so if
   * it has disconnected, it can never return under that id.
   */
  get deadlineMs(): number {
    return this.waiting !== undefined && !this.isNew
      ? Number.POSITIVE_INFINITY
      : this.sessionDeadlineMs;
  }

  /** The size of the member's metadata. */
  get bytes(): number {
    return bytesOf(this.protocols) + OVERHEAD_BYTES;
  }

  metadataFor(protocolName: string): Uint8Array {
    return this.protocols.find(({ name }) => name === protocolName)?.metadata ?? NO_BYTES;
  }

  recorded(protocolName: string): RecordedMember {
    const { memberId, groupInstanceId, clientId, clientHost } = this;
    return {
      memberId,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
      clientId,
      clientHost,
      rebalanceTimeoutMs: this.rebalanceTimeoutMs,
      sessionTimeoutMs: this.sessionTimeoutMs,
      subscription: this.metadataFor(protocolName),
      assignment: this.assignment,
    };
  }
}

/**
 * Removes the subscription from a dynamic member's record to save space. A dynamic member sends its
 * subscription again whenever it rejoins.
 *
 * A static member keeps its subscription, because it can stay in the group through a rebalance
 * without rejoining. The group leader still needs that subscription, even after a coordinator
 * failover.
 */
export function withoutSubscription(recorded: RecordedMember): RecordedMember {
  return recorded.groupInstanceId === undefined
    ? { ...recorded, subscription: NO_BYTES }
    : recorded;
}

function neededBytesOf(member: Member): number {
  const sizes = member.protocols.map(({ name }) =>
    memberRecordBytes(withoutSubscription({ ...member.recorded(name), assignment: NO_BYTES })),
  );
  return Math.max(...sizes);
}

export function bytesOf(protocols: readonly GroupProtocol[]): number {
  return protocols.reduce((sum, { name, metadata }) => sum + name.length + metadata.length, 0);
}
