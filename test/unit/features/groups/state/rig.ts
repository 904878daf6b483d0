import {
  GroupCoordinator,
  type CoordinatorRequest,
} from '../../../../../src/features/groups/state/group-coordinator.ts';
import { fetchOffsets } from '../../../../../src/features/groups/state/fetch-offsets.ts';
import { GroupImage } from '../../../../../src/features/groups/state/group-image.ts';
import type { ConsumerGroupContext } from '../../../../../src/features/groups/state/consumer-protocol/coordinator-context.ts';
import type {
  GroupEvent,
  Outcome,
  Reply,
} from '../../../../../src/features/groups/state/coordinator-result.ts';
import type { GroupRecord } from '../../../../../src/features/groups/state/records.ts';
import type {
  CommittedOffset,
  GroupDescription,
  GroupRequestOf,
  GroupResponse,
  GroupResponseOf,
  OffsetToCommit,
} from '../../../../../src/api/group/requests.ts';
import type { GroupSettings } from '../../../../../src/features/groups/state/coordinator-settings.ts';
import { BrokerError, type ErrorName } from '../../../../../src/model/errors.ts';

export const SECOND = 1000;
export const DAY = 86_400 * SECOND;
export const START_MS = 1_700_000_000_000;

export const SETTINGS: GroupSettings = {
  sessionTimeoutMinMs: 6 * SECOND,
  sessionTimeoutMaxMs: 1800 * SECOND,
  initialRebalanceDelayMs: 0,
  groupSizeMax: 100,
  offsetMetadataBytesMax: 4096,
  offsetsRetentionMs: 7 * DAY,
  offsetsRetentionCheckMs: 600 * SECOND,
  groupsMax: 100,
  memberBytesMax: 65_536,
  waitingMax: 1000,
  batchBytesMax: 1_000_000,
  stateBytesMax: 32_000_000,
};

/** The subscription of a consumer, as Kafka's clients send it. */
export function subscription(...topics: readonly string[]): Uint8Array {
  const encoded = topics.map((topic) => [0, topic.length, ...new TextEncoder().encode(topic)]);
  return Uint8Array.from([0, 1, 0, 0, 0, topics.length, ...encoded.flat(), 255, 255, 255, 255]);
}

export function bytesOf(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

export type Answer = GroupResponse | ErrorName;

/**
 * Runs a group coordinator for tests, with an in-memory log and the group state that is replayed
 * from that log (`image`).
 *
 * By default, the coordinator's writes are committed immediately. If `holdsCommits` is set, they
 * are queued. `commitNext` then commits the oldest queued write, and `failOver` discards the queue.
 */
export class GroupRig {
  image = new GroupImage();
  readonly log: GroupRecord[] = [];
  readonly events: GroupEvent[] = [];
  readonly answers = new Map<number, Answer>();
  readonly settings: GroupSettings;
  /**
   * When each partition was added to its topic, keyed by `topic/partition`. A partition without an
   * entry counts as having always existed.
   */
  readonly addedAtMs = new Map<string, number>();
  nowMs = START_MS;
  clockAheadMs = 0;
  /**
   * Simulates a forward jump of the wall clock by this much. The skipped time does not count toward
   * offset expiration.
   */
  skippedMs = 0;
  holdsCommits = false;
  largestBatchBytes = 0;
  coordinator: GroupCoordinator;
  onAnswer: (token: number, answer: Answer) => void = () => {};
  /** Called after the record is applied to the image. */
  onRecord: (record: GroupRecord) => void = () => {};
  /**
   * If true, the next coordinator that is created assumes that its broker's topic metadata might be
   * stale.
   */
  mayLagBehind = false;
  private readonly consumers: ConsumerGroupContext | undefined;
  private readonly uncommitted: Outcome[] = [];
  private tokens = 0;
  private ids = 0;

  constructor(settings: Partial<GroupSettings> = {}, consumers?: ConsumerGroupContext) {
    this.consumers = consumers;
    this.settings = { ...SETTINGS, ...settings };
    this.coordinator = this.newCoordinator();
  }

  /**
   * Sends a request to the coordinator, and returns a token that identifies the request. The
   * response is stored in `answers` under that token. `willSend` is called with the token before
   * the coordinator handles the request.
   */
  send(request: CoordinatorRequest, willSend: (token: number) => void = () => {}): number {
    this.tokens += 1;
    willSend(this.tokens);
    this.take(this.coordinator.handle(request, this.tokens, this.nowMs));
    return this.tokens;
  }

  ask(request: CoordinatorRequest): Answer | undefined {
    return this.answers.get(this.send(request));
  }

  /** Advances time, and ticks the coordinator exactly at its deadlines. */
  advance(ms: number): void {
    const endMs = this.nowMs + ms;
    for (;;) {
      const deadlineMs = this.coordinator.nextDeadlineMs();
      if (deadlineMs > endMs) break;
      this.nowMs = Math.max(this.nowMs, deadlineMs);
      this.take(this.coordinator.tick(this.nowMs));
    }
    this.nowMs = endMs;
  }

  forget(token: number): void {
    this.take(this.coordinator.forget(token, this.nowMs));
  }

  topicDeleted(topic: string): Outcome {
    const outcome = this.coordinator.topicDeleted(topic, this.nowMs);
    this.take(outcome);
    return outcome;
  }

  commitNext(): void {
    const outcome = this.uncommitted.shift();
    if (outcome !== undefined) this.commit(outcome);
  }

  get uncommittedCount(): number {
    return this.uncommitted.length;
  }

  /** Discards all uncommitted decisions and the responses that wait for them. */
  failOver(): void {
    this.uncommitted.length = 0;
    this.coordinator = this.newCoordinator();
  }

  describe(groupId = 'g'): GroupDescription {
    const answer = this.ask({ kind: 'describe', groupIds: [groupId] });
    return (answer as GroupResponseOf<'describe'>).groups[0]!;
  }

  state(groupId = 'g'): string {
    const { state, generationId } = this.describe(groupId);
    return `${state} ${generationId}`;
  }

  committed(groupId = 'g', topic = 't', partition = 0): number | undefined {
    return this.fetch(groupId, [{ topic, partition }])[0]?.offset;
  }

  fetchAs(request: GroupRequestOf<'fetch-offsets'>): Answer {
    try {
      return fetchOffsets(this.image, request);
    } catch (error) {
      if (error instanceof BrokerError) return error.errorName;
      throw error;
    }
  }

  fetch(
    groupId: string,
    partitions?: GroupRequestOf<'fetch-offsets'>['partitions'],
  ): readonly CommittedOffset[] {
    const which = partitions === undefined ? {} : { partitions };
    return fetchOffsets(this.image, { kind: 'fetch-offsets', groupId, ...which }).offsets;
  }

  eventsOf<Kind extends GroupEvent['kind']>(kind: Kind): Extract<GroupEvent, { kind: Kind }>[] {
    return this.events.filter(
      (event): event is Extract<GroupEvent, { kind: Kind }> => event.kind === kind,
    );
  }

  private take(outcome: Outcome): void {
    if (this.holdsCommits) this.uncommitted.push(outcome);
    else this.commit(outcome);
  }

  private commit({ records, replies, events }: Outcome): void {
    const bytes = records.reduce((sum, one) => sum + one.key.length + (one.value?.length ?? 0), 0);
    this.largestBatchBytes = Math.max(this.largestBatchBytes, bytes);
    for (const record of records) {
      this.log.push(record);
      this.image.replay(record.key, record.value);
      this.onRecord(record);
    }
    for (const reply of replies) this.deliver(reply);
    this.events.push(...events);
  }

  private deliver(reply: Reply): void {
    if (this.answers.has(reply.token)) throw new Error(`token ${reply.token} is answered twice`);
    const answer = 'error' in reply ? nameOf(reply.error) : reply.response;
    this.answers.set(reply.token, answer);
    this.onAnswer(reply.token, answer);
  }

  private newCoordinator(): GroupCoordinator {
    return new GroupCoordinator({
      image: this.image,
      settings: this.settings,
      randomId: () => {
        this.ids += 1;
        return `id${this.ids}`;
      },
      addedAtMs: (topic, partition) => this.addedAtMs.get(`${topic}/${partition}`) ?? 0,
      clockAheadMs: () => this.clockAheadMs,
      skippedSince: () => this.skippedMs,
      nowMs: this.nowMs,
      consumers: this.consumers,
      mayLagBehind: this.mayLagBehind,
    });
  }
}

function nameOf(error: BrokerError): ErrorName {
  return error.errorName;
}

type Writable<T> = { -readonly [Key in keyof T]: T[Key] };
type Options = Writable<Required<Omit<MemberOptions, 'groupInstanceId'>>> & {
  groupInstanceId?: string;
};

export interface MemberOptions {
  readonly groupId?: string;
  readonly groupInstanceId?: string;
  readonly protocols?: GroupRequestOf<'join'>['protocols'];
  readonly sessionTimeoutMs?: number;
  readonly rebalanceTimeoutMs?: number;
}

/** Models a consumer client, which remembers the state from its responses. */
export class TestMember {
  memberId = '';
  generationId = -1;
  leader = '';
  options: Options;
  private readonly rig: GroupRig;

  constructor(rig: GroupRig, options: MemberOptions = {}) {
    this.rig = rig;
    this.options = {
      groupId: 'g',
      protocols: [{ name: 'range', metadata: subscription('t') }],
      sessionTimeoutMs: 10 * SECOND,
      rebalanceTimeoutMs: 60 * SECOND,
      ...options,
    };
  }

  get identity() {
    const { groupId, groupInstanceId } = this.options;
    return {
      groupId,
      generationId: this.generationId,
      memberId: this.memberId,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
    };
  }

  joinRequest(overrides: Partial<GroupRequestOf<'join'>> = {}): GroupRequestOf<'join'> {
    const { groupId, groupInstanceId, protocols, sessionTimeoutMs, rebalanceTimeoutMs } =
      this.options;
    return {
      kind: 'join',
      groupId,
      memberId: this.memberId,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
      clientId: 'client',
      clientHost: '/127.0.0.1',
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      protocolType: 'consumer',
      protocols,
      requiresKnownMemberId: false,
      ...overrides,
    };
  }

  /**
   * Sends a JoinGroup request without waiting for the response. Pass the returned number to
   * `joined` to get the response.
   */
  startJoin(overrides: Partial<GroupRequestOf<'join'>> = {}): number {
    return this.rig.send(this.joinRequest(overrides));
  }

  /**
   * Reads the response to the JoinGroup request that `startJoin` sent, and stores the member id,
   * generation and leader from it.
   */
  joined(token: number): GroupResponseOf<'join'> {
    const answer = this.rig.answers.get(token);
    if (typeof answer !== 'object' || answer.kind !== 'join') {
      throw new Error(`the join is not answered but ${JSON.stringify(answer)}`);
    }
    this.memberId = answer.memberId;
    this.generationId = answer.generationId;
    this.leader = answer.leader;
    return answer;
  }

  join(overrides: Partial<GroupRequestOf<'join'>> = {}): GroupResponseOf<'join'> {
    return this.joined(this.startJoin(overrides));
  }

  /**
   * Sends a SyncGroup request, and returns the key under which its response will appear in
   * `rig.answers`. Only the group leader passes assignments.
   */
  startSync(assignments: Readonly<Record<string, string>> = {}): number {
    return this.rig.send({
      kind: 'sync',
      ...this.identity,
      assignments: Object.entries(assignments).map(([memberId, text]) => ({
        memberId,
        assignment: bytesOf(text),
      })),
    });
  }

  sync(assignments: Readonly<Record<string, string>> = {}): Answer | undefined {
    return this.rig.answers.get(this.startSync(assignments));
  }

  heartbeat(): Answer | undefined {
    return this.rig.ask({ kind: 'heartbeat', ...this.identity });
  }

  leave(): Answer | undefined {
    const { groupId, groupInstanceId } = this.options;
    const member = {
      memberId: this.memberId,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
    };
    return this.rig.ask({ kind: 'leave', groupId, members: [member] });
  }

  commit(offset: number, more: Partial<OffsetToCommit> = {}): Answer | undefined {
    const offsets = [{ topic: 't', partition: 0, offset, metadata: '', ...more }];
    return this.rig.ask({ kind: 'commit-offsets', ...this.identity, offsets });
  }
}

/**
 * Creates a stable group. The first member is the leader, and each member's assignment is its own
 * name.
 */
export function stableGroup(
  rig: GroupRig,
  size: number,
  options: MemberOptions | ((i: number) => MemberOptions) = {},
): TestMember[] {
  const optionsOf = typeof options === 'function' ? options : () => options;
  const members = Array.from({ length: size }, (_, i) => new TestMember(rig, optionsOf(i)));
  const first = members[0]!;
  first.join();
  for (let i = 1; i < members.length; i += 1) joinAll([members[i]!, ...members.slice(0, i)]);
  syncAll(members);
  return members;
}

/** The first member's join starts a rebalance, and then the others rejoin. */
export function joinAll(members: readonly TestMember[]): void {
  const tokens = members.map((member) => [member, member.startJoin()] as const);
  for (const [member, token] of tokens) member.joined(token);
}

export function syncAll(members: readonly TestMember[]): void {
  const assignments = Object.fromEntries(members.map(({ memberId }) => [memberId, memberId]));
  const leader = members.find(({ memberId, leader: id }) => memberId === id)!;
  for (const member of members) if (member !== leader) member.startSync();
  leader.startSync(assignments);
}
