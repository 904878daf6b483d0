/**
 * Routes share group requests from all gateways. The `route` method finds the coordinator or the
 * partition leaders, and forwards the request at most once. The `handle` method never forwards, and
 * uses only this broker's replicas.
 */
import { checkGroupId } from '../groups/state/validate-requests.ts';
import type { GroupConfig } from '../../metadata/group-configs.ts';
import type { MetadataPartition } from '../../cluster/metadata/metadata-partition.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { isOwnTopic } from '../../model/topic-partition.ts';
import { withTimeout } from '../../platform/timers.ts';
import {
  memberKey,
  type AcknowledgeRequest,
  type FetchRequest,
  type OffsetsResponse,
  type PartitionOutcome,
  type PartitionProgress,
  type RedeliverRequest,
  type SharedPartition,
  type ShareMember,
  type ShareRequest,
  type ShareRequestKind,
  type ShareRequestOf,
  type ShareResponse,
  type ShareResponseOf,
} from '../../api/share/requests.ts';
import {
  checkFetch,
  checkHeartbeat,
  checkMember,
  checkRedeliver,
} from './state/validate-requests.ts';
import type { ShareCallOptions } from '../../api/broker-api.ts';
import type { CoordinatorAccess } from './share-coordinator-client.ts';
import type { LeaderPartitions } from './leader-partitions.ts';
import { handleLeaderCall } from './remote-leader.ts';
import { problemOf } from './leader-requests.ts';
import { ShareFetchSession, type ShareFetchSessionModules } from './share-fetch-session.ts';

export interface ShareRouterModules extends ShareFetchSessionModules {
  readonly self: NodeId;
  readonly led: LeaderPartitions;
  readonly metadata: Pick<MetadataPartition, 'image'>;
  readonly metadataCaughtUp: () => Promise<void>;
  readonly configOf: (groupId: string) => GroupConfig['share'];
  /** Returns the partition's leader, or throws a BrokerError. */
  readonly leaderOf: (tp: SharedPartition) => NodeId;
  readonly coordinators: CoordinatorAccess;
  /** The share groups without members that this broker coordinates. */
  readonly idleGroups: () => readonly string[];
}

const WORKERS_OF_CONNECTION_MAX = 1000;
/**
 * The timeout for a lock renewal. A renewal needs no write, so a healthy leader responds
 * immediately.
 */
const RENEW_MS_MAX = 1000;
const IDLE_CHECK_MS = 60_000;
const WAIT_MS_MAX = 300_000;
/** Longer lock durations are capped. The response reports the actual duration. */
const LOCK_MS_MAX = 86_400_000;

export class ShareRouter {
  private readonly modules: ShareRouterModules;
  private readonly connections = new WeakMap<AbortSignal, Map<string, ShareFetchSession>>();
  private workerCount = 0;
  private nextIdleCheckMs = 0;

  constructor(modules: ShareRouterModules) {
    this.modules = modules;
  }

  async route<Kind extends ShareRequestKind>(
    request: ShareRequestOf<Kind>,
    { signal }: ShareCallOptions = {},
  ): Promise<ShareResponseOf<Kind>> {
    return (await this.reply(request, signal, true)) as ShareResponseOf<Kind>;
  }

  async handle<Kind extends ShareRequestKind>(
    request: ShareRequestOf<Kind>,
    { signal }: ShareCallOptions = {},
  ): Promise<ShareResponseOf<Kind>> {
    return (await this.reply(request, signal, false)) as ShareResponseOf<Kind>;
  }

  handleForwarded(call: Uint8Array): Promise<Uint8Array> {
    return handleLeaderCall(this.modules.led, call);
  }

  /**
   * Queries the progress of idle groups, at most once a minute. That makes the partition leaders
   * report the records that retention has removed. Never rejects.
   */
  async checkIdleGroups(): Promise<void> {
    const { clock, idleGroups } = this.modules;
    if (clock.monotonic() < this.nextIdleCheckMs) return;
    this.nextIdleCheckMs = Infinity;
    for (const groupId of idleGroups()) {
      await this.handle({ kind: 'offsets', groupId }).catch(() => undefined);
    }
    this.nextIdleCheckMs = clock.monotonic() + IDLE_CHECK_MS;
  }

  stop(): void {
    this.modules.led.stop();
  }

  private async reply(
    request: ShareRequest,
    signal: AbortSignal | undefined,
    mayForward: boolean,
  ): Promise<ShareResponse> {
    const { groupId } = request;
    checkGroupId(groupId, true);
    if (request.kind === 'fetch') return this.fetch(request, signal, mayForward);
    if (request.kind === 'acknowledge') return this.acknowledge(request, signal, mayForward);
    if (request.kind === 'redeliver' && mayForward) return this.redeliver(request);
    if (request.kind === 'release') {
      const workers = signal && this.connections.get(signal);
      const worker = workers?.get(memberKey(request));
      workers?.delete(memberKey(request));
      await worker?.end(request.ignoresLastFetch);
      return { kind: 'release' };
    }
    if (request.kind === 'heartbeat') checkHeartbeat(request);
    const { anywhere, here } = this.modules.coordinators;
    const reply = await (mayForward ? anywhere : here)(groupId, request);
    return reply.kind === 'offsets' ? this.measure(groupId, reply) : (reply as ShareResponse);
  }

  private async fetch(
    requested: FetchRequest,
    signal: AbortSignal | undefined,
    mayForward: boolean,
  ): Promise<ShareResponse> {
    checkFetch(requested);
    const { topics, partitions: named = [] } = requested;
    const own = [...(topics ?? []), ...named.map(({ topic }) => topic)].find(isOwnTopic);
    if (own !== undefined) {
      throw new BrokerError(
        'INVALID_REQUEST',
        `${own} is an internal topic and cannot be used as a queue.`,
      );
    }
    if ((topics !== undefined) !== mayForward) {
      const what = mayForward ? 'topics' : 'partitions';
      throw new BrokerError('INVALID_REQUEST', `A fetch on this listener must name ${what}.`);
    }
    const worker = this.workerOf(requested, signal);
    const request = {
      ...requested,
      waitMsMax: Math.min(requested.waitMsMax, WAIT_MS_MAX),
      lockMs: requested.lockMs && Math.min(requested.lockMs, LOCK_MS_MAX),
    };
    const lockMs = request.lockMs ?? this.modules.configOf(requested.groupId).recordLockDurationMs;
    const partitions = await (topics === undefined
      ? worker.fetchHere({ ...request, partitions: withoutRepeats(named) })
      : worker.fetchAnywhere({ ...request, lockMs }, [...new Set(topics)]));
    return { kind: 'fetch', lockMs, partitions };
  }

  private async acknowledge(
    request: AcknowledgeRequest,
    signal: AbortSignal | undefined,
    mayForward: boolean,
  ): Promise<ShareResponse> {
    checkMember(request);
    if (signal) this.connections.get(signal)?.get(memberKey(request))?.acknowledges(request);
    if (!mayForward) return this.modules.led.acknowledge(request);
    const worker = request.lockMs === undefined ? undefined : this.workerOf(request, signal);
    const renewal = worker && {
      from: worker.id,
      lockMs: Math.min(Math.max(request.lockMs!, 1), LOCK_MS_MAX),
    };
    const partitions = await this.atLeaders(request.partitions, {
      ask: async (leader, some) => {
        worker?.renewsAt(leader);
        const requested = { ...request, ...renewal, partitions: some };
        const response = this.modules.leaderAt(leader).acknowledge(requested);
        return (await (onlyRenews(requested) ? this.renewedInTime(response) : response)).partitions;
      },
      failed: ({ topic, partition }, error): PartitionOutcome => ({
        topic,
        partition,
        error: problemOf(error),
      }),
    });
    const lockMs = this.modules.configOf(request.groupId).recordLockDurationMs;
    return { kind: 'acknowledge', lockMs, partitions };
  }

  private async redeliver(request: RedeliverRequest): Promise<ShareResponse> {
    checkRedeliver(request);
    const { leaderAt, leaderOf } = this.modules;
    await leaderAt(leaderOf(request)).redeliver(request);
    return { kind: 'redeliver' };
  }

  /**
   * Applies a short timeout to a lock renewal. Otherwise, one unresponsive leader would delay the
   * response for the other partitions so long that the worker would abort all its jobs.
   */
  private renewedInTime<Response>(response: Promise<Response>): Promise<Response> {
    return withTimeout(this.modules.clock, RENEW_MS_MAX, response, () => {
      throw new BrokerError('REQUEST_TIMED_OUT', 'The leader did not renew the locks in time.');
    });
  }

  private async measure(groupId: string, stored: OffsetsResponse): Promise<OffsetsResponse> {
    const partitions = await this.atLeaders(stored.partitions, {
      ask: (leader, some) => this.modules.leaderAt(leader).measure(groupId, some),
      failed: (progress, error): PartitionProgress => ({
        ...progress,
        obstacle: problemOf(error).message,
      }),
    });
    // A leader of 0.13.0 drops `finished`.
    return {
      kind: 'offsets',
      partitions: partitions.map((one, at) => ({
        ...one,
        finished: stored.partitions[at]!.finished,
      })),
    };
  }

  /**
   * Groups the partitions in `requested` by leader, and sends one request to each leader. All
   * requests are started synchronously. Returns one result per partition, in the order of
   * `requested`.
   */
  private async atLeaders<Requested extends SharedPartition, Answer>(
    requested: readonly Requested[],
    how: {
      ask(leader: NodeId, some: readonly Requested[]): Promise<readonly Answer[]>;
      failed(one: Requested, error: unknown): Answer;
    },
  ): Promise<Answer[]> {
    const responses: Answer[] = [];
    const byLeader = new Map<NodeId, number[]>();
    requested.forEach((one, at) => {
      try {
        const leader = this.modules.leaderOf(one);
        if (!byLeader.has(leader)) byLeader.set(leader, []);
        byLeader.get(leader)!.push(at);
      } catch (error) {
        responses[at] = how.failed(one, error);
      }
    });
    const calls = Array.from(byLeader, async ([leader, places]) => {
      const some = places.map((at) => requested[at]!);
      const found = await how
        .ask(leader, some)
        .catch((error: unknown) => some.map((one) => how.failed(one, error)));
      places.forEach((at, index) => (responses[at] = found[index]!));
    });
    await Promise.all(calls);
    return responses;
  }

  private workerOf(member: ShareMember, signal: AbortSignal | undefined): ShareFetchSession {
    if (signal === undefined || signal.aborted) {
      throw new BrokerError('NETWORK_EXCEPTION', 'The connection of this member has ended.');
    }
    const workers = this.connections.get(signal) ?? this.watch(signal);
    const known = workers.get(memberKey(member));
    if (known !== undefined) return known;
    if (workers.size >= WORKERS_OF_CONNECTION_MAX) {
      throw new BrokerError(
        'SHARE_SESSION_LIMIT_REACHED',
        `${workers.size} share group members use this connection, which is the maximum.`,
      );
    }
    this.workerCount += 1;
    const worker = new ShareFetchSession(
      { broker: this.modules.self, worker: this.workerCount },
      this.modules,
    );
    workers.set(memberKey(member), worker);
    return worker;
  }

  private watch(signal: AbortSignal): Map<string, ShareFetchSession> {
    const workers = new Map<string, ShareFetchSession>();
    this.connections.set(signal, workers);
    const end = (): void => {
      const isSilent = signal.reason === 'silent';
      for (const worker of workers.values()) void (isSilent ? worker.fallSilent() : worker.end());
      workers.clear();
    };
    signal.addEventListener('abort', end, { once: true });
    return workers;
  }
}

function onlyRenews({ partitions }: AcknowledgeRequest): boolean {
  return partitions.every(({ acknowledgements }) =>
    acknowledgements.every(({ types }) => types.every((type) => type === 'renew')),
  );
}

function withoutRepeats(partitions: readonly SharedPartition[]): SharedPartition[] {
  return [...new Map(partitions.map((tp) => [`${tp.partition} ${tp.topic}`, tp])).values()];
}
