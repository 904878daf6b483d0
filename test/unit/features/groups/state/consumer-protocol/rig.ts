import { uuidToText } from '../../../../../../src/base/kafka-uuid-base64url.ts';
import type { GuardedHeartbeat } from '../../../../../../src/features/groups/state/consumer-protocol/heartbeat.ts';
import type {
  ConsumerGroupContext,
  KnownTopic,
  MigrationPolicy,
} from '../../../../../../src/features/groups/state/consumer-protocol/coordinator-context.ts';
import type {
  AssignedTopic,
  GroupRequestOf,
  GroupResponseOf,
} from '../../../../../../src/api/group/requests.ts';
import type { GroupSettings } from '../../../../../../src/features/groups/state/coordinator-settings.ts';
import { assignedPartitions } from '../../../../../../src/features/groups/state/decode-member-metadata.ts';
import { ByteWriter } from '../../../../../../src/base/byte-writer.ts';
import type { Uuid } from '../../../../../../src/model/ids.ts';
import { GroupRig, SECOND, TestMember, type Answer, type MemberOptions } from '../rig.ts';

export class TestCluster implements ConsumerGroupContext {
  migrationPolicy: MigrationPolicy = 'bidirectional';
  times = {
    sessionTimeoutMs: 45 * SECOND,
    heartbeatIntervalMs: 5 * SECOND,
    assignmentIntervalMs: 0,
  };
  readonly topics = new Map<string, KnownTopic>();
  readonly leaderless = new Set<string>();
  private readonly names = new Map<Uuid, string>();

  /** Creates the topic, or adds partitions to it. */
  set(name: string, partitionCount: number): void {
    const id = new ByteWriter()
      .int64(1)
      .int64(this.names.size + 1)
      .finish();
    const topicId = this.topics.get(name)?.topicId ?? (uuidToText(id) as Uuid);
    this.topics.set(name, { topicId, partitionCount });
    this.names.set(topicId, name);
  }

  topic = (name: string) => this.topics.get(name);
  topicNames = () => [...this.topics.keys()];
  hasLeader = (topicId: Uuid) => !this.leaderless.has(this.nameOf(topicId)!);
  timesOf = () => this.times;
  nameOf = (topicId: Uuid) => {
    const name = this.names.get(topicId)!;
    return this.topics.get(name)?.topicId === topicId ? name : undefined;
  };
}

/**
 * A group coordinator for tests of the new consumer protocol (KIP-848). Its cluster starts with one
 * topic, named `t`.
 */
export class ModernRig extends GroupRig {
  readonly cluster: TestCluster;

  constructor(partitions = 4, settings: Partial<GroupSettings> = {}) {
    const cluster = new TestCluster();
    cluster.set('t', partitions);
    super(settings, cluster);
    this.cluster = cluster;
  }

  setTopic(name: string, partitionCount: number): void {
    const before = this.cluster.topic(name)?.partitionCount ?? 0;
    for (let at = before; at < partitionCount; at += 1)
      this.addedAtMs.set(`${name}/${at}`, this.nowMs);
    this.cluster.set(name, partitionCount);
    this.coordinator.topicsChanged(this.nowMs);
  }

  deleteTopic(name: string): void {
    this.cluster.topics.delete(name);
    this.topicDeleted(name);
    this.coordinator.topicsChanged(this.nowMs);
  }

  get type(): string {
    return this.describe().type ?? 'classic';
  }
}

type Fields = Partial<GuardedHeartbeat>;
export type HeartbeatResult = GroupResponseOf<'consumer-heartbeat'>;

export function show(topics: readonly AssignedTopic[]): string[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((one) => `${topic}/${one}`));
}

/** A consumer with the new protocol that revokes partitions immediately on request. */
export class Consumer {
  epoch = 0;
  assignment: readonly AssignedTopic[] = [];
  readonly id: string;
  readonly fields: Fields;
  private readonly rig: GroupRig;

  constructor(rig: GroupRig, id: string, fields: Fields = {}) {
    this.rig = rig;
    this.id = id;
    this.fields = {
      topics: ['t'],
      rebalanceTimeoutMs: 60 * SECOND,
      mayDescribe: () => true,
      ...fields,
    };
  }

  get owned(): string[] {
    return show(this.assignment);
  }

  /** A heartbeat with only the mandatory fields. */
  delta(more: Fields = {}): GuardedHeartbeat {
    const { groupInstanceId, mayDescribe } = this.fields;
    return {
      kind: 'consumer-heartbeat',
      groupId: 'g',
      memberId: this.id,
      memberEpoch: this.epoch,
      clientId: 'client',
      clientHost: '/127.0.0.1',
      mayDescribe,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
      ...more,
    };
  }

  full(more: Fields = {}): GuardedHeartbeat {
    return this.delta({ ...this.fields, owned: this.assignment, ...more });
  }

  /** Sends a full heartbeat and applies its response. */
  beat(more: Fields = {}): Answer | undefined {
    return this.take(this.rig.ask(this.full(more)));
  }

  take(answer: Answer | undefined): Answer | undefined {
    if (answer === 'FENCED_MEMBER_EPOCH' || answer === 'UNKNOWN_MEMBER_ID') {
      this.epoch = 0;
      this.assignment = [];
    } else if (typeof answer === 'object' && answer.kind === 'consumer-heartbeat') {
      this.epoch = answer.memberEpoch;
      this.assignment = answer.assignment ?? this.assignment;
    }
    return answer;
  }

  leave(memberEpoch = -1): Answer | undefined {
    return this.rig.ask(this.delta({ memberEpoch }));
  }

  commitRequest(partition: string, generationId = this.epoch): GroupRequestOf<'commit-offsets'> {
    const [topic, number] = partition.split('/');
    const offsets = [{ topic: topic!, partition: Number(number), offset: 7, metadata: '' }];
    return { kind: 'commit-offsets', groupId: 'g', memberId: this.id, generationId, offsets };
  }

  /** Returns 'ok' or the error name. */
  commit(partition: string, generationId = this.epoch): string {
    return wordFor(this.rig.ask(this.commitRequest(partition, generationId)));
  }
}

export function wordFor(answer: Answer | undefined): string {
  return typeof answer === 'object' ? 'ok' : String(answer);
}

function writePartitions(writer: ByteWriter, partitions: readonly number[]): ByteWriter {
  writer.int32(1).string('t').int32(partitions.length);
  for (const partition of partitions) writer.int32(partition);
  return writer;
}

/**
 * Encodes a classic-protocol assignment that contains the given partitions of the test topic `t`.
 */
export function classicAssignment(
  partitions: readonly number[],
  userData = new Uint8Array(),
): Uint8Array {
  return writePartitions(new ByteWriter().int16(0), partitions)
    .int32(userData.length)
    .bytes(userData)
    .finish();
}

/**
 * A classic-protocol consumer of the topic `t`. If `isCooperative` is set, it keeps its partitions
 * while it rejoins the group.
 */
export class ClassicConsumer extends TestMember {
  partitions: number[] = [];
  isCooperative = false;
  private readonly stage: GroupRig;

  constructor(rig: GroupRig, options: MemberOptions = {}) {
    super(rig, { sessionTimeoutMs: 45 * SECOND, ...options });
    this.stage = rig;
  }

  get owned(): string[] {
    return this.partitions.map((one) => `t/${one}`);
  }

  override joinRequest(overrides: Partial<GroupRequestOf<'join'>> = {}): GroupRequestOf<'join'> {
    if (!this.isCooperative) this.partitions = [];
    const writer = new ByteWriter().int16(1).int32(1).string('t').int32(-1);
    const metadata = writePartitions(writer, this.partitions).finish();
    return super.joinRequest({ protocols: [{ name: 'range', metadata }], ...overrides });
  }

  /** Sends a sync. Only the group leader passes assignments. */
  fetchAssignment(assignments: GroupRequestOf<'sync'>['assignments'] = []): Answer | undefined {
    const answer = this.stage.ask({ kind: 'sync', ...this.identity, assignments });
    if (typeof answer === 'object' && answer.kind === 'sync') {
      this.partitions = assignedPartitions(answer.assignment).map(({ partition }) => partition);
    }
    return answer;
  }

  /**
   * Sends a heartbeat. If the member has not joined yet or the heartbeat fails, it joins and syncs.
   * This works only in a KIP-848 group, where JoinGroup gets an immediate response.
   */
  beat(): void {
    if (this.memberId !== '' && typeof this.heartbeat() === 'object') return;
    this.join();
    this.fetchAssignment();
  }
}

/**
 * Creates a stable group that uses the classic protocol. `shares` has one entry per member, which
 * lists the partitions of topic `t` that the member is assigned.
 */
export function classicGroup(
  rig: GroupRig,
  shares: readonly number[][],
  optionsOf: (at: number) => MemberOptions = () => ({}),
): ClassicConsumer[] {
  const members = shares.map((_, at) => new ClassicConsumer(rig, optionsOf(at)));
  for (let size = 1; size <= members.length; size += 1) {
    const joining = members.slice(0, size).toReversed();
    const tokens = joining.map((member) => member.startJoin());
    for (const [at, member] of joining.entries()) member.joined(tokens[at]!);
  }
  const assignments = members.map(({ memberId }, at) => ({
    memberId,
    assignment: classicAssignment(shares[at]!),
  }));
  for (const member of members) member.fetchAssignment(assignments);
  return members;
}

/**
 * Sends heartbeats from all members until any rebalance has had time to finish. Returns the
 * partitions that each member then owns.
 */
export function settle(...members: readonly (Consumer | ClassicConsumer)[]): string[][] {
  for (let round = 0; round < 4; round += 1) for (const member of members) member.beat();
  return members.map(({ owned }) => owned);
}

/** Members `a`, `b` and so on, in a stable group. */
export function consumers(rig: GroupRig, size: number, fields: Fields = {}): Consumer[] {
  const members = Array.from(
    { length: size },
    (_, at) => new Consumer(rig, String.fromCodePoint(97 + at), fields),
  );
  settle(...members);
  return members;
}
