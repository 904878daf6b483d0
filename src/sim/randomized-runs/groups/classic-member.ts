/**
 * A simulated consumer group member that uses the classic protocol with eager rebalancing. When it
 * is the group leader, it assigns the partitions round-robin.
 */
import {
  encodeAssignment,
  encodeSubscription,
} from '../../../features/groups/state/consumer-protocol/classic-bytes.ts';
import type { JoinGroupResponse, SyncGroupRequest } from '../../../api/group/requests.ts';
import { assignedPartitions } from '../../../features/groups/state/decode-member-metadata.ts';
import { pause } from '../shared-simulation-state.ts';
import { HEARTBEAT_MS, REBALANCE_MS, SESSION_MS, SwarmMember } from './swarm-member.ts';

export class ClassicMember extends SwarmMember {
  private mustJoin = true;
  /**
   * The partition counts of the topics when this member computed the group's assignment. The member
   * rejoins if the counts change, so that new partitions are assigned. Set only while this member
   * is the group leader.
   */
  private assignedBy: string | undefined;

  async step(): Promise<void> {
    if (this.mustJoin) return this.join();
    const answer = await this.ask({
      kind: 'heartbeat',
      ...this.identity,
      generationId: this.epoch,
    });
    const hasGrown = this.assignedBy !== undefined && this.assignedBy !== this.counts;
    if (answer === 'REBALANCE_IN_PROGRESS' || hasGrown) await this.commit();
    this.mustJoin =
      hasGrown ||
      answer === 'REBALANCE_IN_PROGRESS' ||
      answer === 'ILLEGAL_GENERATION' ||
      answer === 'UNKNOWN_MEMBER_ID';
    if (!this.mustJoin) await pause(this.setting.world, HEARTBEAT_MS);
  }

  async leave(): Promise<void> {
    this.held = [];
    const { groupId, ...member } = this.identity;
    if (member.groupInstanceId === undefined)
      await this.ask({ kind: 'leave', groupId, members: [member] });
  }

  private get counts(): string {
    return [...this.setting.topics.values()].join();
  }

  private async join(): Promise<void> {
    this.held = [];
    const joined = await this.ask({
      kind: 'join',
      ...this.identity,
      clientId: 'swarm',
      clientHost: '',
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: REBALANCE_MS,
      protocolType: 'consumer',
      requiresKnownMemberId: true,
      protocols: [{ name: 'turns', metadata: encodeSubscription([...this.setting.topics.keys()]) }],
    } as const);
    if (joined === 'UNKNOWN_MEMBER_ID') this.memberId = '';
    if (typeof joined !== 'object') return;
    this.memberId = joined.memberId;
    if (joined.isMemberIdRequired) return;
    const { generationId } = joined;
    this.epoch = generationId;
    // The group leader records the topics' partition counts, so that it can rejoin when they
    // change.
    //
    // If the leader is a static member that has restarted, the coordinator tells it to skip the
    // assignment. It then does not know which counts the existing assignment was based on. So it
    // records an empty string, which never matches the real counts and forces a rejoin.
    this.assignedBy =
      joined.leader === this.memberId ? (joined.skipAssignment ? '' : this.counts) : undefined;
    const synced = await this.ask({
      kind: 'sync',
      ...this.identity,
      generationId,
      assignments: this.assignPartitions(joined),
    });
    if (typeof synced !== 'object') return;
    this.held = assignedPartitions(synced.assignment);
    this.noteAssigned(generationId, this.held);
    this.mustJoin = false;
  }

  private assignPartitions({ members }: JoinGroupResponse): SyncGroupRequest['assignments'] {
    const all = [...this.setting.topics].flatMap(([topic, length]) =>
      Array.from({ length }, (_, partition) => ({ topic, partitions: [partition] })),
    );
    return members.map(({ memberId }, at) => {
      const own = all.filter((_, place) => place % members.length === at);
      return { memberId, assignment: encodeAssignment(own, 0) };
    });
  }
}
