/**
 * The share groups of one coordinator. The coordinator tracks their members and stores their
 * positions, while the partition leaders hand out the records. A share group never expires: a queue
 * that has had no consumers for a week must not skip its backlog.
 */
import { BrokerError, type ErrorName } from '../../../../model/errors.ts';
import {
  decodeCall,
  encodeAnswer,
  type CoordinatorAnswer,
  type CoordinatorCall,
} from './coordinator-rpc-codec.ts';
import { RateWindow } from '../../../../api/share/rate-window.ts';
import type { HeartbeatRequest } from '../../../../api/share/requests.ts';
import { DeadlineQueue } from '../deadline-queue.ts';
import type {
  GroupDescription,
  GroupListing,
  MemberSigns,
} from '../../../../api/group/requests.ts';
import type { OtherGroups, CoordinatorStep } from '../coordinator-step.ts';
import type { ShareImage } from './share-image.ts';
import { findAwaitedTopics, ShareMembership } from './share-membership.ts';
import {
  deleteShareOffsets,
  dropDeletedTopic,
  openPartition,
  removeShareGroup,
  setOffsets,
  showOffsets,
  writeStates,
} from './delivery-state.ts';
import { ShareStep, type ShareGroupContext } from './share-step.ts';

const NO_BYTES = new Uint8Array();
/** A stub context, which is used if the coordinator is created without share group options. */
const NOWHERE: ShareGroupContext = {
  topic: () => undefined,
  timesOf: () => ({ sessionTimeoutMs: 0, heartbeatIntervalMs: 0 }),
};

export class ShareGroupCoordinator implements OtherGroups {
  private readonly image: ShareImage;
  private readonly clusterContext: ShareGroupContext;
  /** The membership of each group that has members. */
  private readonly memberships = new Map<string, ShareMembership>();
  /**
   * The rate limit state of each group. It outlives the group's members, so that restarting the
   * workers does not reset their rate limit.
   */
  private readonly rates = new Map<string, RateWindow>();
  private readonly alarms = new DeadlineQueue();
  private readonly deletedTopics: { readonly groupId: string; readonly topic: string }[] = [];

  /**
   * `image` is the coordinator's share group state, including changes that are not committed yet.
   */
  constructor(image: ShareImage, nowMs: number, clusterContext = NOWHERE) {
    this.image = image;
    this.clusterContext = clusterContext;
    for (const groupId of image.groupIds) {
      this.keep(new ShareMembership(groupId, image.all('member', groupId).keys(), nowMs));
    }
  }

  get nextDeadlineMs(): number {
    return this.deletedTopics.length > 0 ? 0 : this.alarms.nextMs;
  }

  /**
   * Decodes one request to the share group coordinator, handles it, and returns the encoded
   * response. The encoding is defined in features/groups/state/share/coordinator-rpc-codec.ts.
   *
   * A request can write records and then be rejected. Those records are not rolled back, but they
   * are never the reason for the rejection.
   */
  answer(step: CoordinatorStep, groupId: string, call: Uint8Array): Uint8Array {
    return encodeAnswer(this.decide(this.shareStepOf(step, groupId), decodeCall(call)));
  }

  /**
   * Rejects a consumer group request that uses the id of a share group, so that the request cannot
   * create a consumer group with the same id.
   */
  rejectOthers({ kind, groupId }: { readonly kind: string; readonly groupId: string }): void {
    if (kind === 'share' || kind === 'client-gone' || !this.image.has(groupId)) return;
    throw new BrokerError(
      kind === 'join' ? 'INCONSISTENT_GROUP_PROTOCOL' : 'GROUP_ID_NOT_FOUND',
      `"${groupId}" is a share group, not a consumer group; choose another id, or delete that group.`,
    );
  }

  tick(step: CoordinatorStep): void {
    while (!step.isLong) {
      const groupId = this.alarms.take(step.nowMs);
      if (groupId === undefined) break;
      const membership = this.memberships.get(groupId)!;
      membership.expire(this.shareStepOf(step, groupId));
      this.keep(membership);
    }
    while (!step.isLong && this.deletedTopics.length > 0) {
      const { groupId, topic } = this.deletedTopics.at(-1)!;
      if (dropDeletedTopic(this.shareStepOf(step, groupId), topic)) this.deletedTopics.pop();
    }
  }

  /**
   * Schedules the deletion of all groups' stored progress in this topic. The deletion happens
   * during the following ticks.
   */
  topicDeleted(topic: string): void {
    for (const groupId of this.image.groupIds) {
      const topics = [...this.image.all('topic', groupId).values()];
      if (topics.some(({ name }) => name === topic)) this.deletedTopics.push({ groupId, topic });
    }
  }

  listings(): GroupListing[] {
    return Array.from(this.image.groupIds, (groupId) => ({
      groupId,
      type: 'share',
      protocolType: 'share',
      state: this.memberships.has(groupId) ? 'Stable' : 'Empty',
    }));
  }

  *memberCounts(): Generator<[string, number], void, undefined> {
    for (const id of this.memberships.keys()) yield [id, this.image.all('member', id).size];
  }

  signsOf(groupId: string): MemberSigns[] {
    const { sessionTimeoutMs } = this.clusterContext.timesOf(groupId);
    const members = this.image.all('member', groupId);
    return this.memberships.get(groupId)?.signs(sessionTimeoutMs, members) ?? [];
  }

  /** Returns undefined if this is not a share group. */
  description(groupId: string): GroupDescription | undefined {
    if (!this.image.has(groupId)) return undefined;
    const members = Array.from(this.image.all('member', groupId), ([memberId, member]) => ({
      memberId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      metadata: NO_BYTES,
      assignment: NO_BYTES,
    }));
    return {
      groupId,
      type: 'share',
      protocolType: 'share',
      protocolName: 'simple',
      members,
      state: members.length === 0 ? 'Empty' : 'Stable',
      generationId: this.image.epochOf(groupId),
    };
  }

  /** Returns an error name if the group cannot be deleted. */
  delete(step: CoordinatorStep, groupId: string): ErrorName | undefined {
    try {
      removeShareGroup(this.shareStepOf(step, groupId));
      this.rates.delete(groupId);
      return undefined;
    } catch (error) {
      if (error instanceof BrokerError) return error.errorName;
      throw error;
    }
  }

  private decide(share: ShareStep, call: CoordinatorCall): CoordinatorAnswer {
    switch (call.kind) {
      case 'heartbeat':
        return this.heartbeat(share, call);
      case 'describe': {
        share.requireGroup();
        const members = this.memberships.get(share.groupId)?.describe(share) ?? [];
        const state = members.length === 0 ? 'Empty' : 'Stable';
        return { kind: 'describe', state, groupEpoch: share.epoch, members };
      }
      case 'offsets':
        return showOffsets(share, call);
      case 'set-offsets':
        return setOffsets(share, call);
      case 'delete-offsets':
        return deleteShareOffsets(share, call);
      case 'open':
        // A member can fetch from a newly created topic before its next heartbeat adds that topic
        // to the group's state. So add the topic here if it is missing.
        if (!share.all('topic').has(call.topicId)) findAwaitedTopics(share);
        return openPartition(share, call);
      case 'write':
        return writeStates(share, call.writes);
      default:
        throw new BrokerError('INVALID_REQUEST', `A coordinator does not handle ${call.kind}.`);
    }
  }

  private heartbeat(share: ShareStep, request: HeartbeatRequest): CoordinatorAnswer {
    const { groupId, step } = share;
    const membership =
      this.memberships.get(groupId) ?? new ShareMembership(groupId, [], step.nowMs);
    const response = membership.heartbeat(share, request);
    this.keep(membership);
    if (request.permits === undefined || request.memberEpoch < 0) return response;
    const rate = this.rates.get(groupId) ?? new RateWindow();
    this.rates.set(groupId, rate);
    return { ...response, permits: rate.take(request.permits, step.nowMs) };
  }

  private keep(membership: ShareMembership): void {
    if (membership.isEmpty) {
      this.memberships.delete(membership.id);
      this.alarms.clear(membership.id);
    } else {
      this.memberships.set(membership.id, membership);
      this.alarms.set(membership);
    }
  }

  private shareStepOf(step: CoordinatorStep, groupId: string): ShareStep {
    return new ShareStep(step, groupId, this.clusterContext);
  }
}
