/**
 * Gets partitions from a consumer group, one generation after another: joins, fetches the committed offsets, consumes.
 * When the group rebalances, it gives all partitions back: it starts no new batches, lets running handlers finish as
 * long as the group waits, commits what they resolved, and only then rejoins.
 */
import type {
  CommittedOffset,
  JoinedMember,
  MemberIdentity,
  OffsetToCommit,
  SyncGroupRequest,
} from '../../group/requests.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Term } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { deferred } from '../deferred.ts';
import { protocolError } from '../error-mapping.ts';
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.ts';
import type { LocalMember, MemberTurn } from '../local-members.ts';
import { optionalNumber } from '../numbers.ts';
import { sleep, within } from '../retry.ts';
import type { Assigner, Assignment } from '../types/consumer.ts';
import type { Offsets } from '../types/producer.ts';
import { decodeMemberAssignment, decodeMemberMetadata } from './assigner-protocol.ts';
import { PartitionAssigners } from './assigners.ts';
import { Committer } from './committer.ts';
import { asKafkaJSError, type ConsumerContext } from './consumer-context.ts';
import type { Consumption, PartitionStart } from './consumption.ts';
import { typeOf } from './error-type.ts';
import { GroupMember } from './group-member.ts';
import type { Generation } from './membership.ts';
import type { Ownership, OwnershipHost, OwnershipOptions } from './ownership.ts';
import { groupByTopic, PartitionMap } from './partition-map.ts';
import { isByRecord } from './run-options.ts';
import type { TopicsChange } from './subscribed-topics.ts';

/** An active generation. */
interface Turn extends MemberTurn {
  readonly generation: Generation;
  readonly consumption: Consumption;
  readonly committer: Committer;
}

/** A batch may be minutes of work, which a crash would repeat. */
const COMMIT_INTERVAL_MS = 1000;
/** Before a consumer that stops, or joins again, gives up on its last commit. Orchestrators kill after 30 s. */
const LAST_COMMIT_MS_MAX = 10_000;
/** Between two questions for offsets that an open transaction may still change. The coordinator waits, too. */
const UNSTABLE_PAUSE_MS = 100;

/** Errors that tell the member that its generation has ended. The member handles them itself. */
const MEMBER_ERRORS = new Set([
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'FENCED_INSTANCE_ID',
  'REBALANCE_IN_PROGRESS',
]);

export class GroupOwnership implements Ownership, LocalMember {
  readonly groupId: string;
  turn: Turn | undefined;
  private readonly options: OwnershipOptions;
  private readonly context: ConsumerContext;
  private readonly host: OwnershipHost;
  private readonly commitIntervalMs: number | undefined;
  private readonly commitThreshold: number | undefined;
  private readonly member: GroupMember;
  private readonly assigners: readonly Assigner[];
  private readonly firstTurn = deferred<void>();
  private joiningSinceMs = 0;
  /** The generation whose committed offsets are being fetched. */
  private adopting: Generation | undefined;
  private stopping: Promise<void> | undefined;
  /** What was still at work when it stopped. Later handlers belong to the next run. */
  private leftOver: Promise<void>[] | undefined;

  constructor(options: OwnershipOptions) {
    this.options = options;
    const { context, config, host } = options;
    this.context = context;
    this.host = host;
    this.groupId = config.groupId!;
    this.commitThreshold = optionalNumber(options.run, 'autoCommitThreshold', undefined);
    const usualMs = this.commitThreshold === undefined ? COMMIT_INTERVAL_MS : undefined;
    this.commitIntervalMs = optionalNumber(options.run, 'autoCommitInterval', usualMs);
    const { cluster, logger, settings } = context;
    const { partitionAssigners = [PartitionAssigners.roundRobin] } = config;
    const known = {
      findTopicPartitionMetadata: (topic: string) => cluster.topics.peek(topic) ?? [],
    };
    this.assigners = partitionAssigners.map((create) =>
      create({ cluster: known, groupId: this.groupId, logger }),
    );
    this.member = new GroupMember(context, {
      groupId: this.groupId,
      ...(config.groupInstanceId ? { groupInstanceId: config.groupInstanceId } : {}),
      clientId: context.clientId,
      sessionTimeoutMs: settings.sessionTimeout,
      rebalanceTimeoutMs: settings.rebalanceTimeout,
      heartbeatIntervalMs: settings.heartbeatInterval,
      retriesMax: context.retry.retries ?? 5,
      backOffMs: context.backOffMs,
      protocols: () => this.assigners.map((one) => one.protocol({ topics: host.topics.names })),
      assign: (protocolName, members) => this.assign(protocolName, members),
      adopt: (generation) => void this.adopt(generation),
      revoke: (reason) => this.revoke(reason),
      failed: (error) => this.fail(error),
    });
  }

  get consumption(): Consumption | undefined {
    return this.turn?.consumption;
  }

  get isByRecord(): boolean {
    return isByRecord(this.options.run);
  }

  reads(topic: string): boolean {
    return this.host.topics.names.includes(topic);
  }

  hasZombie(tp: TopicPartition): boolean {
    return [...this.host.handlersOf(tp)].some(
      (one) => this.leftOver?.includes(one) ?? !this.consumption?.isHandling(one),
    );
  }

  start(): Promise<void> {
    this.context.client.members.running.add(this);
    this.joiningSinceMs = this.nowMs();
    this.member.start();
    return this.firstTurn.promise;
  }

  stop(): Promise<void> {
    this.stopping ??= this.finish();
    return this.stopping;
  }

  topicsChanged(change: TopicsChange): void {
    if (change !== 'none') this.member.subscriptionChanged(change === 'topics');
  }

  async commitIfDue(): Promise<void> {
    await this.turn?.committer.ifDue();
  }

  autoCommitIfDue(): Promise<void> | undefined {
    return this.turn?.committer.automaticallyIfDue();
  }

  async commitResolved(): Promise<void> {
    await this.turn?.committer.all();
  }

  async commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    const { turn } = this;
    if (turn === undefined) throw protocolError('REBALANCE_IN_PROGRESS');
    await this.send(turn.generation, offsets);
    turn.consumption.positions.committed(offsets);
  }

  uncommittedOffsets(): Offsets {
    return { topics: topicsOf(this.turn?.consumption.positions.uncommitted() ?? []) };
  }

  private async adopt(generation: Generation): Promise<void> {
    this.adopting = generation;
    try {
      const assignment = this.assignmentOf(generation);
      const partitions = Object.entries(assignment).flatMap(([topic, numbers]) =>
        numbers.map((partition) => ({ topic, partition })),
      );
      const committed = await this.fetchCommitted(partitions, generation);
      // Another rebalance or a stop may have come first.
      if (this.adopting !== generation) return;
      this.begin(generation, committed);
      this.reportJoin(generation, assignment);
      this.firstTurn.resolve();
    } catch (error) {
      if (this.adopting === generation) this.fail(asKafkaJSError(error));
    }
  }

  private begin(generation: Generation, committed: readonly PartitionStart[]): void {
    const { host, context, options } = this;
    const sought: PartitionStart[] = [];
    const partitions = committed.map((partition) => {
      const start = host.takeSeek(partition.tp);
      if (start === undefined) return partition;
      const { tp, committed: known } = partition;
      const moved = { tp, start, ...(known !== undefined && { committed: known }) };
      sought.push(moved);
      return moved;
    });
    const consumption = host.consume(partitions, () => this.turn?.committer.soon());
    const { positions } = consumption;
    // As in kafkajs, null means no.
    const { autoCommit = true } = options.run;
    const committer = new Committer({
      clock: context.platform.clock,
      positions,
      isAutomatic: autoCommit,
      intervalMs: this.commitIntervalMs,
      threshold: this.commitThreshold,
      commit: (offsets) => this.sendNoted(generation, offsets),
      failed: (error) => this.commitFailed(error),
    });
    this.turn = {
      ...{ generation, consumption, committer, positions },
      identity: identityOf(generation),
      owns: (tp) => consumption.owns(tp),
      refused: (error) => this.refused(generation, error),
    };
    for (const history of context.client.members.histories) history.set(this.turn, this);
    for (const { tp, start } of sought) {
      if (typeof start === 'object') positions.resolve(tp, start.offset);
    }
    committer.soon();
  }

  private async revoke(reason: 'rebalance' | 'lost'): Promise<void> {
    const { groupId } = this;
    const memberId = this.turn?.generation.memberId ?? this.adopting?.memberId ?? '';
    this.adopting = undefined;
    this.joiningSinceMs = this.nowMs();
    this.context.logger.info('The group is rebalancing', { groupId, memberId, reason });
    this.context.emitter.emit('consumer.rebalancing', { groupId, memberId });
    if (this.stopping) return this.stopping;
    // The partitions are already lost and others read them, so the best we can do is to rejoin soon.
    if (reason === 'lost') this.turn?.committer.close();
    await this.endTurn(reason === 'lost' ? 0 : this.patienceMs());
  }

  private async finish(): Promise<void> {
    this.adopting = undefined;
    await this.endTurn();
    // Without this member, the group would take the offsets of that work unchecked, though others read the same records.
    this.leftOver = this.host.atWork();
    void Promise.all(this.leftOver).then(() => this.context.client.members.running.delete(this));
    await this.member.leave();
    this.firstTurn.resolve();
  }

  /** Without `waitMsMax`, the handlers may take as long as they need. */
  private async endTurn(waitMsMax?: number): Promise<void> {
    const { turn } = this;
    if (turn === undefined) return;
    const { logger } = this.context;
    const isIdle = await turn.consumption.stop(waitMsMax);
    if (!isIdle)
      logger.warn('A handler did not finish in time; its records will be read again', {});
    const { platform, cluster } = this.context;
    const msMax = Math.min(cluster.options.requestTimeoutMs, LAST_COMMIT_MS_MAX);
    const late = new KafkaJSError('No broker has confirmed it in time.');
    await within(platform.clock, msMax, turn.committer.finish(), late).catch((error: unknown) =>
      logger.warn('Could not commit offsets', { error: String(error) }),
    );
    turn.committer.close();
    if (this.turn === turn) this.turn = undefined;
  }

  /**
   * The group waits for `rebalanceTimeout`, and may have started up to one heartbeat ago. Leave time for the commit.
   */
  private patienceMs(): number {
    const { rebalanceTimeout, heartbeatInterval } = this.context.settings;
    return Math.max(rebalanceTimeout - 2 * heartbeatInterval, rebalanceTimeout / 2);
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

  private async fetchCommitted(
    partitions: TopicPartition[],
    generation: Generation,
  ): Promise<PartitionStart[]> {
    if (partitions.length === 0) return [];
    const offsets = await this.stableOffsets(partitions, generation);
    const byPartition = new PartitionMap<CommittedOffset>();
    for (const committed of offsets) byPartition.set(committed, committed);
    return partitions.map((tp) => {
      const { offset, leaderEpoch, metadata: note = '' } = byPartition.get(tp) ?? {};
      if (offset === undefined) return { tp, start: this.host.topics.startOf(tp.topic) };
      const epoch = leaderEpoch === undefined ? {} : { lastEpoch: leaderEpoch as Term };
      return { tp, start: { offset, ...epoch }, committed: offset, note };
    });
  }

  /** To start before an offset that a transaction is about to commit would repeat its work. Gives up with the generation. */
  private async stableOffsets(
    partitions: TopicPartition[],
    generation: Generation,
  ): Promise<readonly CommittedOffset[]> {
    const { groupId } = this;
    const { cluster, logger, platform } = this.context;
    for (let isFirst = true; this.adopting === generation; isFirst = false) {
      const { offsets } = await cluster.request('OffsetFetch', (broker) =>
        broker.group<'fetch-offsets'>({ kind: 'fetch-offsets', groupId, partitions }),
      );
      const unstable = offsets.filter(({ isUnstable }) => isUnstable);
      if (unstable.length === 0) return offsets;
      if (isFirst) {
        logger.warn('Waiting for an open transaction that has offsets of the group', {
          groupId,
          partitions: groupByTopic(unstable),
        });
      }
      await sleep(platform.clock, UNSTABLE_PAUSE_MS);
    }
    return [];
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
    // What is new is assigned below if members know it already; a new topic that nobody knew takes another generation.
    if ((await topics.refresh()) === 'topics') this.member.subscriptionChanged(true);
    // Members may subscribe to different topics, and only the leader knows all of them.
    const theirs = members.flatMap(({ metadata }) => decodeMemberMetadata(metadata).topics);
    const all = [...new Set([...topics.names, ...theirs])];
    await Promise.all(all.map((topic) => topics.load(topic)));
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

  /** The broker may allow shorter notes than ours. They save work after a crash, and no more. */
  private async sendNoted(mine: Generation, offsets: readonly OffsetToCommit[]): Promise<void> {
    try {
      await this.send(mine, offsets);
    } catch (error) {
      if (typeOf(error) !== 'OFFSET_METADATA_TOO_LARGE') throw error;
      await this.send(
        mine,
        offsets.map((one) => ({ ...one, metadata: '' })),
      );
    }
  }

  private async send(mine: Generation, offsets: readonly OffsetToCommit[]): Promise<void> {
    const { groupId, generationId, memberId } = mine;
    try {
      await this.context.cluster.request('OffsetCommit', async (broker) => {
        // Check before each attempt, because a retry may come after the generation has ended.
        if (this.member.generation?.generationId !== generationId) {
          throw new BrokerError(
            'ILLEGAL_GENERATION',
            'The generation has ended; the offsets were not committed.',
          );
        }
        const answer = await broker.group<'commit-offsets'>({
          kind: 'commit-offsets',
          ...identityOf(mine),
          offsets,
        });
        const refused = answer.partitions.find(({ error }) => error !== undefined);
        if (refused) throw new BrokerError(refused.error!);
      });
    } catch (error) {
      this.refused(mine, error);
      throw error;
    }
    const payload = {
      groupId,
      memberId,
      groupGenerationId: generationId,
      topics: topicsOf(offsets),
    };
    this.context.emitter.emit('consumer.commit_offsets', payload);
  }

  private refused({ generationId }: Generation, error: unknown): void {
    if (error instanceof KafkaJSError && MEMBER_ERRORS.has(typeOf(error))) {
      this.member.fenced(generationId, error);
    }
  }

  private commitFailed(error: unknown): void {
    if (!MEMBER_ERRORS.has(typeOf(error))) this.fail(asKafkaJSError(error));
  }

  private fail(error: Error): void {
    this.firstTurn.resolve();
    this.host.failed(error);
  }

  private reportJoin(generation: Generation, memberAssignment: Assignment): void {
    const { groupId, memberId, leader, protocolName: groupProtocol } = generation;
    const isLeader = leader === memberId;
    const duration = Math.round(this.nowMs() - this.joiningSinceMs);
    const facts = {
      groupId,
      memberId,
      leaderId: leader,
      isLeader,
      memberAssignment,
      groupProtocol,
    };
    this.context.emitter.emit('consumer.group_join', { ...facts, duration });
    this.context.logger.info('Joined the group', { ...facts, duration });
  }

  private nowMs(): number {
    return this.context.platform.clock.monotonic();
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

function topicsOf(offsets: readonly OffsetToCommit[]): Offsets['topics'] {
  const byPartition = new PartitionMap<string>();
  for (const committed of offsets) byPartition.set(committed, String(committed.offset));
  return groupByTopic(offsets).map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map((partition) => {
      return { partition, offset: byPartition.get({ topic, partition })! };
    }),
  }));
}
