/**
 * Drives the state machine in incremental-membership.ts: sends the heartbeats that it asks for,
 * and runs its timer. Changes to the partition assignment are handled by incremental-ownership.ts.
 */
import type { ConsumerHeartbeatRequest, MemberIdentity } from '../../../api/group/requests.ts';
import type { Timer } from '../../../platform/clock.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type Deferred, deferred } from '../../deferred.ts';
import { KafkaJSError, KafkaJSNonRetriableError } from '../../errors.ts';
import type { FlotillaConnection } from '../../connection/open-connection.ts';
import { asKafkaJSError, type ConsumerContext } from '../consumer-context.ts';
import type { LeaveRequest } from '../group-ownership.ts';
import type { SessionLease } from '../session-lease.ts';
import {
  IncrementalMembership,
  type IncrementalOptions,
  type MemberEffect,
  type MemberInput,
} from './incremental-membership.ts';

export type OwnerEffect = Exclude<MemberEffect, { kind: 'heartbeat' | 'leave' }>;

export class IncrementalMember {
  readonly protocol = 'consumer';
  readonly memberId: string;
  private readonly lease: SessionLease;
  private readonly context: ConsumerContext;
  private readonly membership: IncrementalMembership;
  private readonly notify: (effect: OwnerEffect) => void;
  private timer: Timer | undefined;
  private unlisten: (() => void) | undefined;
  private nextResponse: Deferred<void> | undefined;

  constructor(
    context: ConsumerContext,
    options: IncrementalOptions & { readonly lease: SessionLease },
    notify: (effect: OwnerEffect) => void,
  ) {
    this.context = context;
    this.memberId = options.memberId;
    this.lease = options.lease;
    this.membership = new IncrementalMembership(options);
    this.notify = notify;
  }

  get identity(): MemberIdentity | undefined {
    return this.membership.identity;
  }

  start(): void {
    // After each reconnect, send a new heartbeat right away. A heartbeat that is still in flight on
    // the old connection might never get a response. If the old broker is shutting down, waiting
    // for that response would also delay the shutdown.
    this.unlisten = this.context.cluster.onConnection({
      connected: () => this.step({ kind: 'doubt' }),
      refused: () => undefined,
    });
    this.step({ kind: 'start' });
  }

  /**
   * Sends a full heartbeat right away, so that the coordinator can verify this member's state.
   * Concurrent calls share one heartbeat. Resolves when that heartbeat has succeeded or failed.
   */
  compare(): Promise<void> {
    if (this.identity === undefined) return Promise.resolve();
    if (this.nextResponse) return this.nextResponse.promise;
    this.nextResponse = deferred();
    this.step({ kind: 'doubt' });
    return this.nextResponse.promise;
  }

  step(input: MemberInput): void {
    const { clock, onBug } = this.context.platform;
    for (const effect of this.membership.step(input, clock.monotonic())) {
      if (effect.kind === 'heartbeat') void this.beat(effect.request, effect.body).catch(onBug);
      else if (effect.kind !== 'leave') this.notify(effect);
    }
    this.timer?.cancel();
    const atMs = this.membership.nextTickMs();
    if (atMs === undefined) return;
    const delayMs = Math.max(atMs - clock.monotonic(), 0);
    this.timer = clock.setTimer(delayMs, () => this.step({ kind: 'tick' }));
  }

  leave(failure: string | undefined): LeaveRequest | undefined {
    const { clock } = this.context.platform;
    const [effect] = this.membership.step({ kind: 'leave' }, clock.monotonic());
    this.timer?.cancel();
    this.unlisten?.();
    if (effect?.kind !== 'leave') return undefined;
    const body = { ...effect.body, ...(failure !== undefined && { reason: failure }) };
    return (connection) => this.send(this.context.cluster, connection, body);
  }

  private async beat(request: number, wanted: ConsumerHeartbeatRequest): Promise<void> {
    // The coordinator must not hold a heartbeat that the handlers are waiting for.
    const body = wanted.waitMs && this.lease.pause.isActive() ? { ...wanted, waitMs: 0 } : wanted;
    const { cluster, emitter, platform } = this.context;
    const requested = this.nextResponse;
    let input: MemberInput;
    let renew: (() => void) | undefined;
    const send = async (via: Cluster) => {
      const connection = await via.connection();
      // Drop the heartbeat if it became outdated during the wait for a connection. For example, the
      // consumer might have left the group in the meantime. A heartbeat that joins the group would
      // then add a member that no longer exists.
      if (!this.membership.isAwaited(request)) throw new KafkaJSError('It is outdated.');
      const sentMs = platform.clock.monotonic();
      return { connection, sentMs, response: await this.send(via, connection, body) };
    };
    // A response may carry changes that the coordinator does not repeat. After a failure, the next
    // heartbeat is a full one.
    const repeat = () => Promise.reject(new KafkaJSError('The response waits behind records.'));
    try {
      const { waitMs } = body;
      const { connection, sentMs, response } = await cluster.control.run({ send, repeat, waitMs });
      renew = () => this.lease.renew(sentMs, connection);
      const { memberId, memberEpoch: groupGenerationId } = response;
      emitter.emit('consumer.heartbeat', { groupId: body.groupId, memberId, groupGenerationId });
      input = { kind: 'answered', request, response };
    } catch (cause) {
      const known = asKafkaJSError(cause);
      const error = known instanceof KafkaJSError ? known : new KafkaJSNonRetriableError(known);
      input = { kind: 'refused', request, error };
    }
    const isAwaited = this.membership.isAwaited(request);
    this.step(input);
    // Renew after the step, so that partitions that this response revokes do not resume.
    if (isAwaited) renew?.();
    if (requested === this.nextResponse) this.nextResponse = undefined;
    requested?.resolve();
  }

  private send(via: Cluster, connection: FlotillaConnection, body: ConsumerHeartbeatRequest) {
    return via.send('ConsumerGroupHeartbeat', connection, (broker) =>
      broker.group<'consumer-heartbeat'>({ ...body, ...this.context.retrying.fields }),
    );
  }
}
