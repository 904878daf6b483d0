/**
 * Commits consumer offsets as part of one transaction.
 *
 * Suppose that the offsets belong to a consumer that was created from the same `Kafka` object as
 * the producer. They are then sent with that consumer's member identity, so the coordinator rejects
 * them if the partition has moved to another member (KIP-447). The consumer also stops committing
 * these partitions until the transaction ends, because its own commit would overwrite the
 * transaction's offset.
 */
import type { MemberIdentity, OffsetToCommit } from '../../../api/group/requests.ts';
import { showTopicPartition, type TopicPartition } from '../../../model/topic-partition.ts';
import type { ProducerIdentity, TransactionClaim } from '../../../model/transaction-types.ts';
import { checkName } from '../../admin/validate-arguments.ts';
import { commitsOf } from '../../consumer/validate-offset-arguments.ts';
import { TopicPartitionMap } from '../../consumer/topic-partition-map.ts';
import { protocolError } from '../../error-mapping.ts';
import { KafkaJSError, KafkaJSNonRetriableError } from '../../errors.ts';
import type { LocalMember, LocalMembers, MemberSession } from '../../local-members.ts';
import type { Offsets } from '../../types/producer.ts';
import type { CoordinatorClient } from './coordinator-client.ts';
import { itemError } from '../../../api/group/item-error.ts';

export class OffsetCommits {
  private readonly link: CoordinatorClient;
  private readonly transaction: TransactionClaim & ProducerIdentity;
  /**
   * Maps each group membership (session) to its consumer. It includes every session that this
   * client's consumers have had since the transaction began, so that the producer can detect a
   * partition that was revoked during the transaction.
   */
  private readonly history = new Map<MemberSession, LocalMember>();
  private readonly members: LocalMembers;
  private readonly lent = new Map<MemberSession, TopicPartitionMap<OffsetToCommit>>();
  /**
   * Serializes the offset commits, so that a retry cannot overwrite the offsets of a later call.
   */
  private last: Promise<unknown> = Promise.resolve();
  private hasEnded = false;

  constructor(
    link: CoordinatorClient,
    transaction: TransactionClaim & ProducerIdentity,
    members: LocalMembers,
  ) {
    this.link = link;
    this.transaction = transaction;
    this.members = members;
    for (const member of members.running)
      if (member.session) this.history.set(member.session, member);
    members.histories.add(this.history);
  }

  /** True if the transaction has offsets of a consumer of the same `Kafka` object that is to go on. */
  get hasMembers(): boolean {
    return [...this.lent.keys()].some((session) => !this.history.get(session)?.isStopRequested);
  }

  async send({
    consumerGroupId: groupId,
    topics,
  }: Offsets & { consumerGroupId: string }): Promise<void> {
    checkName('consumerGroupId', groupId);
    const bySession = new Map<MemberSession | undefined, OffsetToCommit[]>();
    for (const offset of offsetsOf(topics)) {
      const session = this.ownerOf(groupId, offset);
      if (session) this.borrow(session, offset);
      const offsets = bySession.get(session) ?? [];
      bySession.set(session, offsets);
      offsets.push(offset);
    }
    for (const [session, offsets] of bySession) {
      this.link.use();
      const member = session?.identity ?? { groupId, generationId: -1, memberId: '' };
      this.last = this.last.then(() => this.commit(member, offsets, session));
    }
    await this.last;
  }

  /** Called when the transaction will send no more offsets. */
  close(): void {
    this.members.histories.delete(this.history);
  }

  /**
   * Called when the transaction's outcome is known. Consumers whose offsets were part of the
   * transaction can then commit offsets for those partitions again.
   */
  ended(hasCommitted: boolean): void {
    this.hasEnded = true;
    for (const [{ positions, committer }, offsets] of this.lent) {
      for (const one of offsets.values()) {
        positions.takeBack(one, this, hasCommitted ? one.offset : undefined);
      }
      committer.soon();
    }
    this.lent.clear();
  }

  /**
   * Called if the producer was fenced or closed before it learned the outcome. Only the group's
   * offsets can then tell a member where to continue, so it restarts.
   */
  leftInDoubt(): void {
    const message = "The outcome of a commit is unknown; restarting from the group's offsets.";
    for (const member of this.members.running) {
      if (member.session && this.lent.has(member.session)) member.fail(new KafkaJSError(message));
    }
  }

  /**
   * Returns the group session of the local consumer that owns the partition, or undefined if no
   * local consumer reads the topic in this group.
   */
  private ownerOf(groupId: string, tp: TopicPartition): MemberSession | undefined {
    const readers = [...this.history.values(), ...this.members.running].filter(
      (member) => member.groupId === groupId && member.reads(tp.topic),
    );
    if (readers.length === 0) return undefined;
    if (readers.some(({ isByRecord }) => isByRecord)) {
      throw new KafkaJSNonRetriableError(
        'With concurrency or retryLater, records finish in any order and the consumer commits by itself; remove them to use sendOffsets.',
      );
    }
    const owner = readers.find(({ session }) => session?.owns(tp));
    // Check whether a rebalance has revoked the partition since the transaction began. If so, the
    // transaction must abort, because the partition's new owner will process the same records
    // again.
    const isStale = [...this.history].some(
      ([session, member]) =>
        session !== member.session &&
        readers.includes(member) &&
        ((member === owner && !session.isPartialRevocation) || session.owns(tp)),
    );
    if (owner && !isStale && !readers.some((member) => member.hasZombie(tp))) return owner.session;
    throw protocolError(
      'REBALANCE_IN_PROGRESS',
      `Group ${groupId} has rebalanced, and ${showTopicPartition(tp)} is read again from its committed offset; abort the transaction.`,
    );
  }

  private borrow(session: MemberSession, offset: OffsetToCommit): void {
    const offsets = this.lent.get(session) ?? new TopicPartitionMap<OffsetToCommit>();
    this.lent.set(session, offsets);
    offsets.set(offset, offset);
    session.positions.lend(offset, this);
  }

  private async commit(
    member: MemberIdentity,
    offsets: readonly OffsetToCommit[],
    session: MemberSession | undefined,
  ): Promise<void> {
    const { transaction } = this;
    await session?.committer.settled();
    try {
      await this.link.request('TxnOffsetCommit', async (broker) => {
        if (this.hasEnded) throw new KafkaJSNonRetriableError('The transaction was aborted.');
        const { partitions } = await broker.group<'commit-offsets'>({
          kind: 'commit-offsets',
          ...member,
          offsets,
          transaction,
        });
        const rejected = partitions.find(({ error }) => error !== undefined);
        if (rejected === undefined) return;
        const { message } = itemError(rejected.error!, 'read', rejected.topic);
        const reason = `The group rejected the offset of ${showTopicPartition(rejected)}: ${rejected.error}. ${message}`;
        // Never retry an offset that the group has rejected, even if the error is normally
        // retriable. For example, if the topic was deleted, every retry would get the same unknown
        // topic error.
        throw Object.assign(protocolError(rejected.error!, reason), { retriable: false });
      });
    } catch (error) {
      await session?.rejected(error);
      throw error;
    }
  }
}

function offsetsOf(topics: Offsets['topics']): OffsetToCommit[] {
  if (!Array.isArray(topics) || topics.some((one) => !Array.isArray(one?.partitions))) {
    throw new KafkaJSNonRetriableError(
      'sendOffsets needs topics: [{ topic, partitions: [{ partition, offset }] }].',
    );
  }
  return commitsOf(
    topics.flatMap(({ topic, partitions }) => partitions.map((one) => ({ ...one, topic }))),
  );
}
