/**
 * Manages the consumer's partitions under the new consumer protocol (KIP-848). Partitions are
 * assigned and revoked individually while the others keep running. When a partition is revoked, the
 * consumer starts no new batch for it, lets running handlers finish within the rebalance timeout,
 * commits the offsets that they resolved, and only then notifies the coordinator.
 */
import { uuidToText } from '../../../base/kafka-uuid-base64url.ts';
import type { MemberIdentity, OffsetToCommit } from '../../../api/group/requests.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import { protocolError } from '../../error-mapping.ts';
import { asKafkaJSError } from '../consumer-context.ts';
import { typeOf } from '../kafka-error-name.ts';
import { revokeTimeoutMs } from '../group-offsets.ts';
import { type ActiveSession, GroupOwnership, membershipOptions } from '../group-ownership.ts';
import type { OwnershipOptions } from '../partition-assignment-interface.ts';
import { groupByTopic, TopicPartitionMap } from '../topic-partition-map.ts';
import type { TopicsChange } from '../subscribed-topics.ts';
import { IncrementalMember, type OwnerEffect } from './incremental-member.ts';
import type { Grant } from './incremental-membership.ts';

/**
 * The consumer's state for one period in the group. The period starts when the consumer joins, and
 * ends when it leaves or is fenced.
 */
interface Session extends ActiveSession {
  /**
   * The partitions that are being read, or whose offsets are being fetched. A `Grant` represents
   * one period of ownership, so a partition that is revoked and reassigned gets a new one.
   */
  readonly grants: TopicPartitionMap<Grant>;
  /** True once the member has received its whole target assignment. */
  hasSettled: boolean;
  /** True once an assignment has been reported to the application. */
  isReported: boolean;
}

/**
 * Errors that mean that a commit does not match the coordinator's view of the member. The member
 * then sends a heartbeat to get its current state.
 */
const MEMBER_ERRORS = new Set([
  'STALE_MEMBER_EPOCH',
  'FENCED_MEMBER_EPOCH',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'FENCED_INSTANCE_ID',
  'GROUP_ID_NOT_FOUND',
  'REBALANCE_IN_PROGRESS',
]);
const STALE_RETRIES = 3;

export class IncrementalOwnership extends GroupOwnership<Session> {
  protected readonly member: IncrementalMember;
  private readonly memberId: string;
  private readonly useClassic: (reason: string) => void;

  constructor(options: OwnershipOptions, useClassic: (reason: string) => void) {
    super(options);
    const { context, host } = options;
    this.useClassic = useClassic;
    this.memberId = host.memberIds.consumer ?? uuidToText(context.platform.random.bytes(16));
    const membership = {
      ...membershipOptions(options),
      memberId: this.memberId,
      lease: host.lease,
      topics: () => host.topics.names,
    };
    this.member = new IncrementalMember(context, membership, (effect) => this.execute(effect));
  }

  override awaits(tp: TopicPartition): boolean {
    const { session } = this;
    if (session === undefined || session.owns(tp)) return false;
    return !session.hasSettled || session.grants.has(tp);
  }

  /**
   * If the set of subscribed topics has changed, sends a full heartbeat to report the new
   * subscription. New partitions need no action, because the coordinator discovers them itself.
   */
  topicsChanged(change: TopicsChange): void {
    if (change === 'topics') this.member.step({ kind: 'doubt' });
  }

  private execute(effect: OwnerEffect): void {
    const { onBug } = this.context.platform;
    if (effect.kind === 'fail') return this.fail(effect.error);
    if (effect.kind === 'drop') return void this.drop().catch(onBug);
    if (this.stopping) return;
    switch (effect.kind) {
      case 'joined':
        void this.refreshTopics().catch(onBug);
        return this.begin();
      case 'adopt':
        return void this.adopt(this.session!, effect.partitions).catch(onBug);
      case 'release':
        return void this.release(this.session!, effect.partitions).catch(onBug);
      case 'settled':
        this.session!.hasSettled = true;
        return this.completeIfAdopted(this.session!);
      case 'use-classic':
        void this.stop().catch(onBug);
        return this.useClassic(effect.error.message);
    }
  }

  /**
   * Refreshes the subscribed topics, because a pattern may match more topics now than when the
   * application subscribed. If the refresh fails, the next periodic refresh finds those topics.
   */
  private async refreshTopics(): Promise<void> {
    this.topicsChanged(await this.host.topics.refresh().catch(() => 'none' as const));
  }

  private begin(): void {
    const { host, member } = this;
    const consumption = host.consume([], () => session.committer.soon());
    const { positions } = consumption;
    let identity = member.identity!;
    const isCurrent = (): boolean => this.session === session;
    const session: Session = {
      consumption,
      positions,
      grants: new TopicPartitionMap(),
      hasSettled: false,
      isReported: false,
      committer: this.offsets.committer(positions, {
        commit: (offsets, mayWait) => this.sendCommit(session, offsets, mayWait),
        failed: (error) => {
          if (!MEMBER_ERRORS.has(typeOf(error))) this.fail(asKafkaJSError(error));
        },
      }),
      get identity(): MemberIdentity {
        if (isCurrent()) identity = member.identity ?? identity;
        return identity;
      },
      owns: (tp) => consumption.owns(tp),
      rejected: async (error) => {
        if (isCurrent() && MEMBER_ERRORS.has(typeOf(error))) await member.compare();
      },
    };
    this.session = session;
    this.addToTransactions(session);
  }

  private async adopt(session: Session, grants: readonly Grant[]): Promise<void> {
    if (session.hasSettled && session.isReported) this.startRebalanceTimer();
    for (const grant of grants) session.grants.set(grant, grant);
    // A partition may be revoked, or the consumer may stop, before the offsets arrive.
    const wanted = (): Grant[] =>
      this.stopping ? [] : grants.filter((grant) => session.grants.get(grant) === grant);
    try {
      for (let pending = wanted(); pending.length > 0; pending = wanted()) {
        const isWanted = (): boolean => wanted().length === pending.length;
        const partitions = pending.map(({ topic, partition }) => ({ topic, partition }));
        const committed = await this.offsets.fetch(partitions, isWanted);
        if (!isWanted()) continue;
        const { partitions: starts, noteSeeks } = this.offsets.withSeeks(committed);
        session.consumption.add(
          starts.map((one) => ({ ...one, assignedId: session.grants.get(one.tp)?.topicId })),
        );
        noteSeeks(session.consumption.positions);
        session.committer.soon();
        this.reportAssignment(session);
        return this.completeIfAdopted(session);
      }
    } catch (error) {
      if (wanted().length > 0) this.fail(asKafkaJSError(error));
    }
  }

  private completeIfAdopted(session: Session): void {
    if (!session.hasSettled || !session.grants.partitions().every((tp) => session.owns(tp))) return;
    this.host.dropSeeks();
    if (!session.isReported) this.reportAssignment(session);
    this.firstAssignment.resolve();
  }

  private async release(session: Session, grants: readonly Grant[]): Promise<void> {
    const { consumption, committer } = session;
    const read = grants.filter((tp) => session.owns(tp));
    for (const grant of grants) if (!session.owns(grant)) session.grants.delete(grant);
    // Start revoking the partitions before emitting the event, because an event listener may stop
    // the consumer.
    const released = consumption.release(read, revokeTimeoutMs(this.context.settings));
    this.reportRebalance(this.memberId, 'rebalance');
    const isIdle = await released;
    await this.offsets.lastCommit(committer.flush());
    if (this.session !== session) return;
    this.fenceTransactions(session, read, isIdle);
    // After a stop has given up on a handler, its partition moves only when the session expires.
    if (!isIdle && this.host.deadline.grace.signal.aborted) return;
    consumption.remove(read);
    for (const grant of read) session.grants.delete(grant);
    if (!this.stopping) this.reportAssignment(session);
    this.member.step({ kind: 'released' });
  }

  /**
   * Prevents open transactions from committing offsets for the revoked partitions.
   *
   * If a revoked partition has a running handler or uncommitted progress, the restriction extends
   * to all partitions. The new owner will process those records again, and any open transaction
   * could already contain their results.
   */
  private fenceTransactions(session: Session, revoked: readonly Grant[], isIdle: boolean): void {
    const isPartialRevocation =
      isIdle && !revoked.some((tp) => session.consumption.positions.isUncommitted(tp));
    const partitions = new TopicPartitionMap<true>();
    for (const tp of revoked) partitions.set(tp, true);
    const past = {
      ...session,
      isPartialRevocation,
      owns: (tp: TopicPartition) => partitions.has(tp),
    };
    this.addToTransactions(past);
  }

  /**
   * Called when the member has lost its partitions. Stops consuming without committing and without
   * waiting for the handlers, so that the member can rejoin quickly. Other members are already
   * reading those partitions.
   */
  private async drop(): Promise<void> {
    this.context.platform.embedded?.leased(0);
    this.session?.committer.close();
    this.session?.grants.clear();
    if (this.stopping) return;
    const ended = this.endSession(0);
    this.reportRebalance(this.memberId, 'lost');
    await ended;
    if (!this.stopping) this.member.step({ kind: 'dropped' });
  }

  /**
   * Commits the offsets, and retries after STALE_MEMBER_EPOCH. That error can be temporary, because
   * the member's new epoch may be in a heartbeat response that has not arrived yet.
   */
  protected async sendCommit(
    session: Session,
    offsets: readonly OffsetToCommit[],
    mayWait = false,
  ): Promise<void> {
    const grants = offsets.map((tp) => session.grants.get(tp));
    const isSame = (): boolean =>
      this.session === session && offsets.every((tp, at) => session.grants.get(tp) === grants[at]);
    for (let retries = 0; ; retries += 1) {
      try {
        const member = () => (isSame() ? this.member.identity : undefined);
        return await this.offsets.send(offsets, member, mayWait);
      } catch (error) {
        const isStale = typeOf(error) === 'STALE_MEMBER_EPOCH';
        void session.rejected(error);
        if (!isStale) throw error;
        if (retries === STALE_RETRIES) throw protocolError('REBALANCE_IN_PROGRESS');
        await this.member.compare();
      }
    }
  }

  /**
   * Emits the `consumer.group_join` event with the current assignment. The event names no group
   * leader, because under KIP-848 the coordinator computes the assignment.
   */
  private reportAssignment(session: Session): void {
    session.isReported = true;
    const topics = groupByTopic(session.consumption.partitions);
    this.reportJoin({
      memberId: this.memberId,
      leaderId: '',
      isLeader: false,
      memberAssignment: Object.fromEntries(topics.map((one) => [one.topic, one.partitions])),
      groupProtocol: 'consumer',
    });
  }
}
