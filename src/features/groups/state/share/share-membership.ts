/**
 * Tracks which members of one share group are alive. The list of members itself is stored in the
 * coordinator's log.
 *
 * Members do not own partitions exclusively, so a membership change needs no rebalance. The
 * coordinator just bumps the group epoch, and each member gets its new assignment with its next
 * heartbeat.
 */
import { BrokerError } from '../../../../model/errors.ts';
import type {
  HeartbeatRequest,
  HeartbeatResponse,
  MemberDescription,
  TopicShare,
} from '../../../../api/share/requests.ts';
import type { Loss } from '../coordinator-result.ts';
import type { MemberSigns } from '../../../../api/group/requests.ts';
import { assignShares } from './assignor.ts';
import { shareRecord, type StoredMember } from './records.ts';
import type { ShareStep } from './share-step.ts';

interface Presence {
  heardAtMs: number;
  /**
   * The member epochs in the last heartbeat (`asked`) and in its response (`returned`). The next
   * heartbeat can use either one, because the response might have been lost. Undefined until the
   * member contacts this coordinator.
   */
  epochs: { readonly asked: number; readonly returned: number } | undefined;
}

const LEAVES = -1;

export class ShareMembership {
  readonly id: string;
  /** When to check for expired member sessions next. No session expires before this time. */
  wakeAtMs: number;
  private readonly present = new Map<string, Presence>();
  private assigned: { epoch: number; shares: ReturnType<typeof assignShares> } | undefined;

  /**
   * Restarts the session timeout of every member, because a new coordinator does not know when the
   * members last sent a heartbeat.
   */
  constructor(groupId: string, memberIds: Iterable<string>, nowMs: number) {
    this.id = groupId;
    this.wakeAtMs = nowMs;
    for (const id of memberIds) this.present.set(id, { heardAtMs: nowMs, epochs: undefined });
  }

  get isEmpty(): boolean {
    return this.present.size === 0;
  }

  heartbeat(share: ShareStep, request: HeartbeatRequest): HeartbeatResponse {
    const { memberId, memberEpoch: asked } = request;
    const { heartbeatIntervalMs, sessionTimeoutMs } = share.clusterContext.timesOf(this.id);
    if (asked !== 0) this.checkEpoch(share, request);
    if (asked === LEAVES) {
      this.remove(share, memberId, 'left');
      return { kind: 'heartbeat', memberEpoch: LEAVES, heartbeatIntervalMs };
    }
    subscribe(share, request);
    const { epoch } = share;
    const isKnown = asked === epoch && this.present.get(memberId)?.epochs !== undefined;
    const { nowMs } = share.step;
    this.present.set(memberId, { heardAtMs: nowMs, epochs: { asked, returned: epoch } });
    this.wakeAtMs = Math.min(this.wakeAtMs, nowMs + sessionTimeoutMs);
    const assignment =
      isKnown && request.topics === undefined ? undefined : this.sharesOf(share, memberId);
    return { kind: 'heartbeat', memberEpoch: epoch, heartbeatIntervalMs, assignment };
  }

  /**
   * Removes expired members. If this call to the coordinator runs out of time, the remaining ones
   * are removed at the next tick.
   */
  expire(share: ShareStep): void {
    const { sessionTimeoutMs } = share.clusterContext.timesOf(this.id);
    const { step } = share;
    this.wakeAtMs = Number.POSITIVE_INFINITY;
    for (const [memberId, { heardAtMs }] of this.present) {
      const endsAtMs = heardAtMs + sessionTimeoutMs;
      if (endsAtMs <= step.nowMs && !step.isLong) this.remove(share, memberId, 'session');
      else this.wakeAtMs = Math.min(this.wakeAtMs, endsAtMs);
    }
  }

  describe(share: ShareStep): MemberDescription[] {
    return Array.from(share.all('member'), ([memberId, member]) => ({
      memberId,
      memberEpoch: this.present.get(memberId)?.epochs?.returned ?? share.epoch,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rackId: member.rackId,
      topics: member.topics,
      assignment: this.sharesOf(share, memberId),
    }));
  }

  signs(sessionTimeoutMs: number, members: ReadonlyMap<string, StoredMember>): MemberSigns[] {
    return Array.from(this.present, ([memberId, { heardAtMs }]) => ({
      memberId,
      heardAtMs,
      sessionTimeoutMs,
      rebalanceTimeoutMs: 0,
      isAwaited: false,
      topics: members.get(memberId)?.topics ?? [],
    }));
  }

  private checkEpoch(share: ShareStep, { memberId, memberEpoch }: HeartbeatRequest): void {
    const presence = this.present.get(memberId);
    if (presence === undefined) throw new BrokerError('UNKNOWN_MEMBER_ID');
    const { epochs } = presence;
    const counts =
      epochs === undefined
        ? memberEpoch <= share.epoch
        : memberEpoch === epochs.returned || memberEpoch === epochs.asked;
    if (counts || memberEpoch === LEAVES) return;
    throw new BrokerError(
      'FENCED_MEMBER_EPOCH',
      `The member has the epoch ${epochs?.returned ?? share.epoch}, not ${memberEpoch}; join again.`,
    );
  }

  private sharesOf(share: ShareStep, memberId: string): readonly TopicShare[] {
    const { epoch } = share;
    if (this.assigned?.epoch !== epoch) {
      this.assigned = { epoch, shares: assignShares(share.all('member'), share.all('topic')) };
    }
    return this.assigned.shares.get(memberId) ?? [];
  }

  private remove(share: ShareStep, memberId: string, loss: Loss): void {
    const { clientId, clientHost } = share.all('member').get(memberId)!;
    const { heardAtMs } = this.present.get(memberId)!;
    this.present.delete(memberId);
    share.write('member', memberId, null);
    const why = loss === 'left' ? 'it left' : 'its session timed out';
    const member = { groupId: this.id, memberId, clientId, clientHost };
    share.step.note({ kind: 'member-removed', ...member, why, loss, heardAtMs });
  }
}

/** Adds the member or updates its subscription. Performs all checks before it writes anything. */
function subscribe(share: ShareStep, request: HeartbeatRequest): void {
  const { groupId, memberId, clientId, clientHost } = request;
  const before = share.all('member').get(memberId);
  const isJoin = before === undefined || request.memberEpoch === 0;
  const topics = request.topics && [...new Set(request.topics)].toSorted();
  const member: StoredMember = isJoin
    ? {
        clientId,
        clientHost,
        rackId: request.rackId,
        topics: topics ?? [],
        fromBeginning: request.fromBeginning ?? false,
        takesAll: request.takesAll ?? false,
      }
    : { ...before, topics: topics ?? before.topics };
  if (before !== undefined && isSame(before, member)) return findTopics(share, member);
  const { groupSizeMax } = share.step.settings;
  if (before === undefined && share.all('member').size >= groupSizeMax) {
    throw new BrokerError(
      'GROUP_MAX_SIZE_REACHED',
      `Share group "${groupId}" has ${groupSizeMax} members, the maximum (group.max.size).`,
    );
  }
  requireCapacityFor(share, memberId, member);
  // Always let the first member join an existing group, even if the coordinator has reached its
  // state size limit. The group's stored state shrinks only as members process its records, so
  // without a member the group could never free any space.
  if (!share.exists || share.all('member').size > 0) share.requireCapacity();
  // Call `findAwaitedTopics` first. Suppose that another member subscribed to a topic before the
  // topic was created. The group must then read that topic from the beginning, and
  // `findAwaitedTopics` records this. If `findTopics` ran first, it would treat the topic as one
  // that existed before the subscription, and the group could skip its first records.
  findAwaitedTopics(share, member.topics);
  findTopics(share, member, true);
  share.write('member', memberId, member);
  if (before === undefined) {
    share.step.note({ kind: 'member-joined', groupId, memberId, clientId, clientHost });
  }
}

function requireCapacityFor(
  { step, groupId }: ShareStep,
  name: string,
  member: StoredMember,
): void {
  const bytes = shareRecord({ kind: 'member', groupId, name }, member).value!.length;
  const { memberBytesMax } = step.settings;
  if (bytes > memberBytesMax) {
    throw new BrokerError(
      'INVALID_REQUEST',
      `The subscription of a member has more than ${memberBytesMax} bytes.`,
    );
  }
  if (step.state.ahead.shares.bytesOfOthers(groupId, name) + bytes <= step.membersBytesMax) return;
  throw new BrokerError(
    'GROUP_MAX_SIZE_REACHED',
    `The subscriptions of share group "${groupId}" would exceed ${step.membersBytesMax} bytes, the limit for one group.`,
  );
}

function isSame(a: StoredMember, b: StoredMember): boolean {
  const fields = ['clientId', 'clientHost', 'rackId', 'fromBeginning', 'takesAll'] as const;
  const hasSameTopics =
    a.topics.length === b.topics.length && a.topics.every((name, at) => name === b.topics[at]);
  return hasSameTopics && fields.every((field) => a[field] === b[field]);
}

/**
 * A member can subscribe to a topic before it exists. This function finds the subscribed topics
 * that have since been created, and adds them to the group's stored state.
 *
 * If `among` is given, the function does nothing unless at least one topic in `among` exists and is
 * not stored yet.
 */
export function findAwaitedTopics(share: ShareStep, among?: readonly string[]): void {
  const isNew = (name: string): boolean => {
    const topicId = share.clusterContext.topic(name)?.topicId;
    return topicId !== undefined && !share.all('topic').has(topicId);
  };
  if (among?.some(isNew) === false) return;
  const awaited = new Set([...share.all('member').values()].flatMap(({ topics }) => topics));
  findTopics(share, { topics: [...awaited], fromBeginning: false });
}

/**
 * Stores the partition count of each subscribed topic that is new to the group or has gained
 * partitions. The stored count is never lowered, because a lower count might come from stale
 * metadata on this broker.
 */
function findTopics(
  share: ShareStep,
  { topics, fromBeginning }: Pick<StoredMember, 'topics' | 'fromBeginning'>,
  isNewSubscription = false,
): void {
  for (const name of topics) {
    const found = share.clusterContext.topic(name);
    if (found === undefined) continue;
    const { topicId, partitionCount } = found;
    const known = share.all('topic').get(topicId);
    if (known !== undefined && known.partitionCount >= partitionCount) continue;
    if (share.step.isHalfFull) return;
    const oldPartitions = isNewSubscription ? partitionCount : 0;
    const begun = known ?? { name, oldPartitions, fromBeginning };
    share.write('topic', topicId, { ...begun, partitionCount });
  }
}
