/**
 * Obtains partitions through the classic group protocol. In each generation it joins, fetches the
 * committed offsets, and consumes. On a rebalance it releases all partitions: it starts no new
 * batches, lets running handlers finish within the rebalance timeout, commits what they resolved,
 * and only then rejoins.
 */
import type {
  JoinedMember,
  MemberIdentity,
  OffsetToCommit,
  SyncGroupRequest,
} from '../../api/group/requests.ts';
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.ts';
import type { Assigner, Assignment } from '../types/consumer.ts';
import { decodeMemberAssignment, decodeMemberMetadata } from './assigner-protocol.ts';
import { PartitionAssigners } from './partition-assignors.ts';
import { asKafkaJSError } from './consumer-context.ts';
import type { PartitionStart } from './owned-partitions.ts';
import { typeOf } from './kafka-error-name.ts';
import { ClassicMember } from './classic-member.ts';
import { revokeTimeoutMs } from './group-offsets.ts';
import { type ActiveSession, GroupOwnership, membershipOptions } from './group-ownership.ts';
import type { Generation } from './classic-membership.ts';
import type { OwnershipOptions } from './partition-assignment-interface.ts';
import type { TopicsChange } from './subscribed-topics.ts';

/** The state of this member in the current group generation. */
interface Session extends ActiveSession {
  readonly generation: Generation;
}

/**
 * Errors that mean that the member's generation has ended. They are passed to `member.fenced`, and
 * are not reported as commit failures.
 */
const MEMBER_ERRORS = new Set([
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'FENCED_INSTANCE_ID',
  'REBALANCE_IN_PROGRESS',
]);

export class ClassicOwnership extends GroupOwnership<Session> {
  protected readonly member: ClassicMember;
  private readonly assigners: readonly Assigner[];
  /** The generation whose committed offsets are being fetched. */
  private adopting: Generation | undefined;

  constructor(options: OwnershipOptions) {
    super(options);
    const { context, config, host } = options;
    const { cluster, logger } = context;
    const { partitionAssigners = [PartitionAssigners.roundRobin] } = config;
    const known = {
      findTopicPartitionMetadata: (topic: string) => cluster.topics.peek(topic) ?? [],
    };
    this.assigners = partitionAssigners.map((create) =>
      create({ cluster: known, groupId: this.groupId, logger }),
    );
    this.member = new ClassicMember(context, {
      ...membershipOptions(options),
      memberId: host.memberIds.classic,
      lease: host.lease,
      protocols: () => this.assigners.map((one) => one.protocol({ topics: host.topics.names })),
      assign: (protocolName, members) => this.assign(protocolName, members),
      adopt: (generation) => void this.adopt(generation).catch(context.platform.onBug),
      revoke: (reason) => this.revoke(reason),
      failed: (error) => this.fail(error),
    });
  }

  topicsChanged(change: TopicsChange): void {
    if (change !== 'none') this.member.subscriptionChanged(change === 'topics');
  }

  protected override leave(failure: string | undefined): Promise<void> {
    this.adopting = undefined;
    return super.leave(failure);
  }

  protected sendCommit({ generation }: Session, offsets: readonly OffsetToCommit[]): Promise<void> {
    return this.commitInGeneration(generation, offsets);
  }

  private async adopt(generation: Generation): Promise<void> {
    if (this.stopping) return;
    this.adopting = generation;
    try {
      const assignment = this.assignmentOf(generation);
      const partitions = Object.entries(assignment).flatMap(([topic, numbers]) =>
        numbers.map((partition) => ({ topic, partition })),
      );
      const committed = await this.offsets.fetch(partitions, () => this.adopting === generation);
      // Do not start consuming if a rebalance began, or the consumer stopped, while the committed
      // offsets were being fetched.
      if (this.adopting !== generation) return;
      this.begin(generation, committed);
      const { memberId, leader, protocolName } = generation;
      this.reportJoin({
        memberId,
        leaderId: leader,
        isLeader: leader === memberId,
        memberAssignment: assignment,
        groupProtocol: protocolName,
      });
      this.firstAssignment.resolve();
    } catch (error) {
      if (this.adopting === generation) this.fail(asKafkaJSError(error));
    }
  }

  private begin(generation: Generation, committed: readonly PartitionStart[]): void {
    const { host, offsets } = this;
    const { partitions, noteSeeks } = offsets.withSeeks(committed);
    host.dropSeeks();
    const consumption = host.consume(partitions, () => this.session?.committer.soon());
    const { positions } = consumption;
    const committer = offsets.committer(positions, {
      commit: (some, mayWait) => this.commitInGeneration(generation, some, mayWait),
      failed: (error) => this.commitFailed(error),
    });
    this.session = {
      generation,
      consumption,
      committer,
      positions,
      identity: identityOf(generation),
      owns: (tp) => consumption.owns(tp),
      rejected: (error) => this.rejected(generation, error),
    };
    this.addToTransactions(this.session);
    noteSeeks(positions);
    committer.soon();
  }

  private async revoke(reason: 'rebalance' | 'lost'): Promise<void> {
    const memberId = this.session?.generation.memberId ?? this.adopting?.memberId ?? '';
    this.adopting = undefined;
    this.reportRebalance(memberId, reason);
    if (this.stopping) return this.stopping;
    // If the partitions are lost, other members already read them. Skip the commit and rejoin as
    // soon as possible.
    if (reason === 'lost') this.session?.committer.close();
    await this.endSession(reason === 'lost' ? 0 : revokeTimeoutMs(this.context.settings));
    // A stop may have begun during that wait, and still be waiting for a slow handler. Rejoining now
    // would start a session that nothing ends.
    if (this.stopping) return this.stopping;
  }

  private assignmentOf(generation: Generation): Assignment {
    const { groupId, generationId, memberId } = generation;
    const { emitter, logger } = this.context;
    const all = decodeMemberAssignment(generation.assignment)?.assignment ?? {};
    const assignedTopics = Object.keys(all);
    const topicsSubscribed = this.host.topics.names;
    const topicsNotSubscribed = assignedTopics.filter((name) => !topicsSubscribed.includes(name));
    if (topicsNotSubscribed.length > 0) {
      logger.warn(
        'The group assigned partitions of topics that this consumer does not subscribe to',
        { topicsNotSubscribed },
      );
      emitter.emit('consumer.received_unsubscribed_topics', {
        groupId,
        generationId,
        memberId,
        assignedTopics,
        topicsSubscribed,
        topicsNotSubscribed,
      });
    }
    const wanted = Object.entries(all).filter(([name]) => topicsSubscribed.includes(name));
    return Object.fromEntries(wanted);
  }

  private async assign(
    protocolName: string,
    members: readonly JoinedMember[],
  ): Promise<SyncGroupRequest['assignments']> {
    const assigner = this.assigners.find(({ name }) => name === protocolName);
    if (assigner === undefined) {
      throw new KafkaJSNonRetriableError(
        `The group has chosen the assigner "${protocolName}", which is not in partitionAssigners.`,
      );
    }
    const { topics } = this.host;
    // Refresh the metadata, so that this assignment includes any new partitions. If the refresh
    // finds a new topic that matches a subscription pattern, the subscription has changed and
    // another rebalance is needed.
    if ((await topics.refresh()) === 'topics') this.member.subscriptionChanged(true);
    // The group leader assigns partitions for all members. So load the metadata of every member's
    // topics, including topics that this consumer does not subscribe to.
    const memberTopics = members.flatMap(({ metadata }) => decodeMemberMetadata(metadata).topics);
    const all = [...new Set([...topics.names, ...memberTopics])];
    await topics.load(all);
    const { toBytes } = this.context.platform;
    const assignments = await assigner.assign({
      members: members.map(({ memberId, metadata }) => ({
        memberId,
        memberMetadata: toBytes(metadata),
      })),
      topics: all,
    });
    return assignments.map(({ memberId, memberAssignment: assignment }) => ({
      memberId,
      assignment,
    }));
  }

  private async commitInGeneration(
    generation: Generation,
    offsets: readonly OffsetToCommit[],
    mayWait = false,
  ): Promise<void> {
    const isCurrent = (): boolean =>
      this.member.generation?.generationId === generation.generationId;
    try {
      const member = () => (isCurrent() ? identityOf(generation) : undefined);
      await this.offsets.send(offsets, member, mayWait);
    } catch (error) {
      this.rejected(generation, error);
      throw error;
    }
  }

  private rejected({ generationId }: Generation, error: unknown): void {
    if (error instanceof KafkaJSError && MEMBER_ERRORS.has(typeOf(error))) {
      this.member.fenced(generationId, error);
    }
  }

  private commitFailed(error: unknown): void {
    if (!MEMBER_ERRORS.has(typeOf(error))) this.fail(asKafkaJSError(error));
  }
}

function identityOf({
  groupId,
  generationId,
  memberId,
  groupInstanceId,
}: Generation): MemberIdentity {
  const instance = groupInstanceId === undefined ? {} : { groupInstanceId };
  return { groupId, generationId, memberId, ...instance };
}
