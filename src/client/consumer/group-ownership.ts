/**
 * The base class for a consumer's group membership. One subclass implements the classic protocol,
 * and another the new consumer protocol (KIP-848). Each runs its own state machine, and starts a
 * session whenever it joins the group.
 *
 * This class commits offsets and stops the member. It also tracks zombie handlers, which are
 * message handlers that are still running for a partition that the member has lost.
 */
import type { OffsetToCommit } from '../../api/group/requests.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { deferred } from '../deferred.ts';
import { protocolError } from '../error-mapping.ts';
import type { LocalMember, MemberSession } from '../local-members.ts';
import { RETRIES } from '../retry.ts';
import type { Assignment } from '../types/consumer.ts';
import type { Offsets } from '../types/producer.ts';
import type { OffsetCommitter } from './offset-committer.ts';
import type { ConsumerContext } from './consumer-context.ts';
import type { OwnedPartitions } from './owned-partitions.ts';
import { GroupOffsets, topicsOf } from './group-offsets.ts';
import type {
  MemberIds,
  Ownership,
  OwnershipHost,
  OwnershipOptions,
} from './partition-assignment-interface.ts';
import { isByRecord } from './validate-run-options.ts';
import type { TopicsChange } from './subscribed-topics.ts';

export interface ActiveSession extends MemberSession {
  readonly consumption: OwnedPartitions;
  readonly committer: OffsetCommitter;
}

/** Sends the request that leaves the group. */
export type LeaveRequest = (connection: FlotillaConnection) => Promise<unknown>;

interface GroupMembership {
  readonly protocol: keyof MemberIds;
  readonly memberId: string;
  start(): void;
  /** Stops the heartbeats. Returns undefined if the coordinator need not be notified. */
  leave(failure: string | undefined): LeaveRequest | undefined;
}

const LEAVE_ATTEMPTS_MAX = 2;

interface JoinResult {
  readonly memberId: string;
  readonly leaderId: string;
  readonly isLeader: boolean;
  readonly memberAssignment: Assignment;
  readonly groupProtocol: string;
}

export abstract class GroupOwnership<Session extends ActiveSession>
  implements Ownership, LocalMember
{
  readonly groupId: string;
  readonly isByRecord: boolean;
  session: Session | undefined;
  isStopRequested = false;
  protected readonly context: ConsumerContext;
  protected readonly host: OwnershipHost;
  readonly offsets: GroupOffsets;
  protected readonly firstAssignment = deferred<void>();
  protected abstract readonly member: GroupMembership;
  protected stopping: Promise<void> | undefined;
  private rebalanceStartMs = 0;
  /**
   * The message handlers that were still running when this member stopped. Undefined until it
   * stops.
   *
   * After the stop, only handlers in this list count as zombies. That way, handlers started by a
   * later `consumer.run()` are not mistaken for zombies.
   */
  private abandonedHandlers: Promise<void>[] | undefined;

  constructor(options: OwnershipOptions) {
    this.context = options.context;
    this.host = options.host;
    this.groupId = options.config.groupId!;
    const { run } = options;
    this.isByRecord = isByRecord(run) || (Boolean(run.retryLater) && !run.eachTurn);
    this.offsets = new GroupOffsets(options);
  }

  get consumption(): OwnedPartitions | undefined {
    return this.session?.consumption;
  }

  reads(topic: string): boolean {
    return this.host.topics.names.includes(topic);
  }

  handlersOf(tp: TopicPartition): Iterable<Promise<void>> {
    return this.host.handlersOf(tp);
  }

  hasZombie(tp: TopicPartition): boolean {
    return [...this.handlersOf(tp)].some(
      (one) => this.abandonedHandlers?.includes(one) ?? !this.consumption?.isHandling(one),
    );
  }

  start(): Promise<void> {
    this.context.client.members.running.add(this);
    this.startRebalanceTimer();
    this.member.start();
    return this.firstAssignment.promise;
  }

  stop(failure?: string): Promise<void> {
    this.isStopRequested ||= failure === undefined;
    this.stopping ??= this.leave(failure);
    return this.stopping;
  }

  abstract topicsChanged(change: TopicsChange): void;

  async commitIfDue(): Promise<void> {
    await this.session?.committer.ifDue();
  }

  autoCommitIfDue(): Promise<void> | undefined {
    return this.session?.committer.automaticallyIfDue();
  }

  async commitResolved(): Promise<void> {
    await this.session?.committer.all();
  }

  awaits(_tp: TopicPartition): boolean {
    return false;
  }

  async commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    const { session } = this;
    if (session === undefined) throw protocolError('REBALANCE_IN_PROGRESS');
    const { positions } = session.consumption;
    const sent = offsets.map((one) => positions.toCommitExplicitly(one));
    await this.sendCommit(session, sent);
    positions.committedExplicitly(sent);
  }

  uncommittedOffsets(): Offsets {
    return { topics: topicsOf(this.session?.consumption.positions.uncommitted() ?? []) };
  }

  protected abstract sendCommit(
    session: Session,
    offsets: readonly OffsetToCommit[],
  ): Promise<void>;

  /**
   * Adds this group session to each of the client's open transactions. A transaction uses the
   * session to detect that a rebalance has revoked a partition whose records it is processing.
   */
  protected addToTransactions(session: MemberSession): void {
    for (const history of this.context.client.members.histories) history.set(session, this);
  }

  /**
   * Stops consuming, waits for the running handlers, and then commits offsets. `waitMsMax` limits
   * the wait, which is unlimited by default. Returns false if a handler is still running.
   */
  protected async endSession(waitMsMax?: number): Promise<boolean> {
    const { session } = this;
    if (session === undefined) return true;
    const isIdle = await session.consumption.stop(waitMsMax);
    await this.offsets.lastCommit(session.committer.finish());
    session.committer.close();
    if (this.session === session) this.session = undefined;
    return isIdle;
  }

  protected async leave(failure: string | undefined): Promise<void> {
    const isIdle = (await this.endSession()) && (await this.host.zombiesEnded());
    // Keep this member registered in `running` until its message handlers finish. Suppose that a
    // handler sends offsets to a transaction after the member has left. If the transaction could
    // not find the member in `running`, it would skip the membership check. It could then commit
    // offsets for a partition that another member owns.
    this.abandonedHandlers = this.host.runningHandlers();
    const { running } = this.context.client.members;
    void Promise.all(this.abandonedHandlers).then(() => running.delete(this));
    const { member, host } = this;
    const request = member.leave(failure);
    // Leaving would hand a record that is still being handled to another member at once. Instead,
    // the session expires as after a crash, which gives the process time to exit.
    const hasLeft = request === undefined || (isIdle && (await this.sendLeave(request)));
    host.memberIds[member.protocol] = hasLeft ? undefined : member.memberId;
    this.firstAssignment.resolve();
  }

  /**
   * Returns true if the coordinator has confirmed the leave. Otherwise it removes the member after
   * the session timeout. The request is repeated only if the client has switched brokers meanwhile.
   */
  private async sendLeave(request: LeaveRequest): Promise<boolean> {
    const { cluster, logger } = this.context;
    let tried: FlotillaConnection | undefined;
    for (let attempt = 0; attempt < LEAVE_ATTEMPTS_MAX; attempt += 1) {
      const connection = cluster.control.cluster.currentConnection();
      if (connection === undefined || connection === tried) break;
      tried = connection;
      try {
        await this.host.deadline.run(() => request(connection));
        return true;
      } catch (error) {
        logger.debug('Could not leave the group', { error: String(error) });
      }
    }
    return false;
  }

  fail(error: Error): void {
    this.firstAssignment.resolve();
    this.host.failed(error);
  }

  /**
   * Records the start of a rebalance. The next group join event reports the time that has elapsed
   * since then.
   */
  protected startRebalanceTimer(): void {
    this.rebalanceStartMs = this.context.platform.clock.monotonic();
  }

  protected reportRebalance(memberId: string, reason: 'rebalance' | 'lost'): void {
    const { groupId, context } = this;
    this.startRebalanceTimer();
    context.logger.info('The group is rebalancing', { groupId, memberId, reason });
    context.emitter.emit('consumer.rebalancing', { groupId, memberId });
  }

  protected reportJoin(result: JoinResult): void {
    const { groupId, context } = this;
    const duration = Math.round(context.platform.clock.monotonic() - this.rebalanceStartMs);
    context.emitter.emit('consumer.group_join', { groupId, ...result, duration });
    context.logger.info('Joined the group', { groupId, ...result, duration });
  }
}

/** The options that both membership state machines take. */
export function membershipOptions({ context, config }: OwnershipOptions) {
  const { settings } = context;
  return {
    groupId: config.groupId!,
    ...(config.groupInstanceId ? { groupInstanceId: config.groupInstanceId } : {}),
    clientId: context.clientId,
    sessionTimeoutMs: settings.sessionTimeout,
    rebalanceTimeoutMs: settings.rebalanceTimeout,
    heartbeatIntervalMs: settings.heartbeatInterval,
    retriesMax: context.retry.retries ?? RETRIES,
    backOffMs: context.backOffMs,
  };
}
