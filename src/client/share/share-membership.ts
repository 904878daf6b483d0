/**
 * Keeps a share consumer (a "worker") in its share group by sending heartbeats. This consumer
 * fetches from all partitions of its topics, so it does not need an assignment, and the group never
 * has to wait for it.
 */
import type { Timer } from '../../platform/clock.ts';
import type { Permits, PermitsWanted } from '../../api/share/rate-window.ts';
import type { HeartbeatRequest, HeartbeatResponse } from '../../api/share/requests.ts';
import { typeOf } from '../consumer/kafka-error-name.ts';
import { isRetriable } from '../retry.ts';
import { askShare } from './send-request.ts';
import { type MemberContext, pauseMs } from './context.ts';

const JOIN = 0;
const LEAVE = -1;
const FORGOTTEN = ['UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH', 'GROUP_ID_NOT_FOUND'];

export class ShareMembership {
  private readonly context: MemberContext;
  private epoch = JOIN;
  private failures = 0;
  private timer: Timer | undefined;
  private readonly ended = new AbortController();

  constructor(context: MemberContext) {
    this.context = context;
  }

  /**
   * Joins the group. Rejects if the group does not accept the worker. After the first join, the
   * worker rejoins automatically when necessary.
   */
  async join(): Promise<void> {
    this.beatAfter((await this.beat({})).heartbeatIntervalMs);
  }

  /**
   * Asks the coordinator for permission to process more records under the group's rate limit. The
   * request is not retried.
   */
  async requestPermits(permits: PermitsWanted): Promise<Permits> {
    try {
      return (await this.beat({ retry: false }, permits)).permits!;
    } catch (error) {
      this.rejected(error);
      throw error;
    }
  }

  /**
   * Leaves the group. The request is sent only once, and errors are only logged. If the request
   * fails, the coordinator removes the member when its session times out.
   */
  async leave(): Promise<void> {
    const { cluster, logger } = this.context;
    this.ended.abort();
    this.timer?.cancel();
    const connection = cluster.control.cluster.currentConnection();
    if (connection === undefined) return;
    await cluster
      .send('ShareGroupHeartbeat', connection, (broker) => askShare(broker, this.request(LEAVE)))
      .catch((error: unknown) =>
        logger.debug('Could not leave the group', { error: String(error) }),
      );
  }

  private async beat(
    options: { readonly retry?: false },
    permits?: PermitsWanted,
  ): Promise<HeartbeatResponse> {
    const response = await this.context.cluster.request(
      'ShareGroupHeartbeat',
      (broker) => askShare<'heartbeat'>(broker, { ...this.request(this.epoch), permits }),
      { ...options, signal: this.ended.signal },
    );
    this.epoch = response.memberEpoch;
    this.failures = 0;
    return response;
  }

  private beatAfter(delayMs: number): void {
    if (this.ended.signal.aborted) return;
    this.timer = this.context.platform.clock.setTimer(delayMs, () => {
      void this.beat({ retry: false })
        .then(
          ({ heartbeatIntervalMs }) => heartbeatIntervalMs,
          (error: unknown) => this.rejected(error),
        )
        .then((nextMs) => this.beatAfter(nextMs));
    });
  }

  private rejected(error: unknown): number {
    const { logger, groupId } = this.context;
    const isForgotten = this.epoch !== JOIN && FORGOTTEN.includes(typeOf(error));
    if (isForgotten) this.epoch = JOIN;
    const passes = isForgotten || isRetriable(error) || this.ended.signal.aborted;
    if (!passes) logger.error(`The group rejected this worker: ${String(error)}`, { groupId });
    this.failures += 1;
    return pauseMs(this.failures, passes);
  }

  private request(memberEpoch: number): HeartbeatRequest {
    const { groupId, memberId, topics, fromBeginning, cluster } = this.context;
    return {
      kind: 'heartbeat',
      groupId,
      memberId,
      memberEpoch,
      fromBeginning,
      takesAll: true,
      clientId: cluster.options.clientId,
      clientHost: '',
      topics: memberEpoch === JOIN ? topics : undefined,
    };
  }
}
