/**
 * Executes the effects of the state machine in classic-membership.ts. It sends the
 * requests to the coordinator, sets the timer, and calls the consumer to assign or revoke
 * partitions.
 */
import type { SyncGroupRequest, JoinedMember } from '../../api/group/requests.ts';
import type { Timer } from '../../platform/clock.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { ControlRequest } from '../cluster/control-connection.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import {
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
} from '../errors.ts';
import { asKafkaJSError, type ConsumerContext } from './consumer-context.ts';
import {
  type Generation,
  type MemberEffect,
  type MemberInput,
  ClassicMembership,
  type ClassicMembershipOptions,
} from './classic-membership.ts';
import type { LeaveRequest } from './group-ownership.ts';
import type { SessionLease } from './session-lease.ts';

type Requests = Extract<MemberEffect, { kind: 'join' | 'sync' | 'heartbeat' }>;

export interface ClassicMemberOptions extends ClassicMembershipOptions {
  readonly lease: SessionLease;
  readonly assign: (
    protocolName: string,
    members: readonly JoinedMember[],
  ) => Promise<SyncGroupRequest['assignments']>;
  readonly adopt: (generation: Generation) => void;
  /** Resolves when all partitions are released. Never rejects. */
  readonly revoke: (reason: 'rebalance' | 'lost') => Promise<void>;
  readonly failed: (error: Error) => void;
}

const API_NAMES = { join: 'JoinGroup', sync: 'SyncGroup', heartbeat: 'Heartbeat' } as const;

export class ClassicMember {
  readonly protocol = 'classic';
  private readonly context: ConsumerContext;
  private readonly options: ClassicMemberOptions;
  private readonly membership: ClassicMembership;
  private timer: Timer | undefined;
  private latest: Requests | undefined;

  constructor(context: ConsumerContext, options: ClassicMemberOptions) {
    this.context = context;
    this.options = options;
    this.membership = new ClassicMembership(options);
  }

  /** The group generation to send with offset commits. Undefined if commits cannot be sent now. */
  get generation(): Generation | undefined {
    return this.membership.generation;
  }

  get memberId(): string {
    return this.membership.memberId;
  }

  start(): void {
    this.step({ kind: 'start' });
  }

  /**
   * Called when the coordinator rejects an offset commit with a membership error, such as
   * ILLEGAL_GENERATION or UNKNOWN_MEMBER_ID.
   */
  fenced(generationId: number, error: KafkaJSError): void {
    this.step({ kind: 'fenced', generationId, error });
  }

  subscriptionChanged(topicsDiffer: boolean): void {
    this.step({ kind: 'subscription-changed', topicsDiffer });
  }

  leave(failure: string | undefined): LeaveRequest | undefined {
    const [effect] = this.membership.step({ kind: 'leave', failure }, this.nowMs());
    this.timer?.cancel();
    this.latest = undefined;
    if (effect?.kind !== 'leave') return undefined;
    return (connection) =>
      this.context.cluster.send('LeaveGroup', connection, (broker) =>
        broker.group<'leave'>(effect.body),
      );
  }

  private step(input: MemberInput): void {
    const effects = this.membership.step(input, this.nowMs());
    for (const effect of effects) this.execute(effect);
    this.arm();
  }

  private execute(effect: MemberEffect): void {
    const { onBug } = this.context.platform;
    switch (effect.kind) {
      case 'join':
      case 'sync':
      case 'heartbeat':
        return void this.request(effect).catch(onBug);
      case 'assign':
        return void this.assign(effect).catch(onBug);
      case 'adopt':
        return this.options.adopt(effect.generation);
      case 'revoke':
        return void this.options
          .revoke(effect.reason)
          .then(() => this.step({ kind: 'revoked' }))
          .catch(onBug);
      case 'fail':
        return this.options.failed(failureOf(effect));
      case 'leave':
        return;
    }
  }

  private async request(effect: Requests): Promise<void> {
    const { request } = effect;
    const send = async (via: Cluster) => {
      const connection = await via.connection();
      const sentMs = this.nowMs();
      const input = await via.send(API_NAMES[effect.kind], connection, (broker) =>
        responseOf(broker, effect, this.context),
      );
      return { connection, sentMs, input };
    };
    // The member may have left or moved on while the request waited.
    const repeat: ControlRequest<Awaited<ReturnType<typeof send>>>['repeat'] = (via, original) =>
      this.latest === effect ? send(via) : original;
    this.latest = effect;
    try {
      const { control } = this.context.cluster;
      const { connection, sentMs, input } = await control.run({ send, repeat });
      if (effect.kind === 'heartbeat') this.reportHeartbeat(effect);
      if (effect.kind !== 'join') this.options.lease.renew(sentMs, connection);
      this.step(input);
    } catch (error) {
      this.rejected(request, error);
    }
  }

  private async assign({
    request,
    protocolName,
    members,
  }: MemberEffect & { kind: 'assign' }): Promise<void> {
    try {
      const assignments = await this.options.assign(protocolName, members);
      this.step({ kind: 'assigned', request, assignments });
    } catch (error) {
      this.rejected(request, error);
    }
  }

  private rejected(request: number, cause: unknown): void {
    const known = asKafkaJSError(cause);
    const error = known instanceof KafkaJSError ? known : new KafkaJSNonRetriableError(known);
    this.step({ kind: 'refused', request, error });
  }

  private reportHeartbeat({ body }: MemberEffect & { kind: 'heartbeat' }): void {
    const { groupId, memberId, generationId } = body;
    const payload = { groupId, memberId, groupGenerationId: generationId };
    this.context.emitter.emit('consumer.heartbeat', payload);
  }

  private arm(): void {
    this.timer?.cancel();
    const atMs = this.membership.nextTickMs();
    if (atMs === undefined) return;
    const delayMs = Math.max(atMs - this.nowMs(), 0);
    this.timer = this.context.platform.clock.setTimer(delayMs, () => this.step({ kind: 'tick' }));
  }

  private nowMs(): number {
    return this.context.platform.clock.monotonic();
  }
}

async function responseOf(
  broker: FlotillaConnection,
  effect: Requests,
  { retrying }: ConsumerContext,
): Promise<MemberInput> {
  const { request } = effect;
  if (effect.kind === 'join') {
    return { kind: 'joined', request, response: await broker.group<'join'>(effect.body) };
  }
  if (effect.kind === 'sync') {
    return { kind: 'synced', request, response: await broker.group<'sync'>(effect.body) };
  }
  await broker.group<'heartbeat'>({ ...effect.body, ...retrying.fields });
  return { kind: 'beaten', request };
}

/**
 * Wraps the error in KafkaJSNumberOfRetriesExceeded if the member ran out of retries. The consumer
 * restarts after an error of that type, even if the original error is not retriable.
 */
function failureOf({ error, retries }: MemberEffect & { kind: 'fail' }): Error {
  if (retries === 0) return error;
  return new KafkaJSNumberOfRetriesExceeded(error, { retryCount: retries - 1, retryTime: 0 });
}
