/**
 * Defines `CoordinatorStep`, the context of one call to the group coordinator. It holds the current
 * time, the coordinator's state, and the decisions made so far in that call.
 */
import { invariant } from '../../../base/invariant.ts';
import { BrokerError, type ErrorName } from '../../../model/errors.ts';
import type { ProducerIdentity, TransactionMarker } from '../../../model/transaction-types.ts';
import { Group, type MemberTally } from './group.ts';
import type { GroupImage } from './group-image.ts';
import type { Member, WaitingRequest } from './member.ts';
import type { ConsumerMember } from './consumer-protocol/consumer-group-state.ts';
import type { ConsumerGroupContext } from './consumer-protocol/coordinator-context.ts';
import type { GroupEvent, Outcome, Reply, TransactionalBatch } from './coordinator-result.ts';
import {
  encodeGenerationKey,
  encodeGenerationValue,
  encodeOffsetKey,
  type GroupRecord,
  type OffsetKey,
  type RecordedOffset,
} from './records.ts';
import type {
  GroupDescription,
  GroupListing,
  MemberSigns,
  GroupResponse,
} from '../../../api/group/requests.ts';
import type { GroupSettings } from './coordinator-settings.ts';

/**
 * Returns the wall-clock time at which a partition was added to its topic. Returns 0 if that time
 * was not recorded, or if the partition does not exist.
 */
export type PartitionAge = (topic: string, partition: number) => number;

export interface CoordinatorState {
  readonly settings: GroupSettings;
  readonly randomId: () => string;
  readonly addedAtMs: PartitionAge;
  readonly clockAheadMs: () => number;
  readonly skippedSince: (dateMs: number) => number;
  /** The groups' state as it will be once all pending writes are committed. */
  readonly ahead: GroupImage;
  /**
   * When a client commits the same offset again, the coordinator can skip writing a record. This
   * map holds the time of the last skipped commit for each offset.
   */
  readonly repeatedAtMs: WeakMap<RecordedOffset, number>;
  readonly groups: Map<string, Group>;
  /**
   * The members whose JoinGroup or SyncGroup request is waiting for a response, keyed by the number
   * (token) that identifies the request.
   */
  readonly waiting: Map<number, { readonly group: Group; readonly member: Member }>;
  /**
   * The consumer group members whose heartbeat response the coordinator is delaying, keyed by the
   * number (token) that identifies the heartbeat request.
   */
  readonly held: Map<number, ConsumerMember>;
  /**
   * The cluster information that groups with the new consumer protocol need. Undefined if the
   * coordinator supports only classic groups.
   */
  readonly cluster: ConsumerGroupContext | undefined;
  /**
   * True once this broker's metadata has caught up, so that a topic that is missing from it is
   * known to be deleted.
   */
  isMetadataCurrent: boolean;
  readonly tally: MemberTally;
  readonly shares: OtherGroups;
}

/**
 * The interface through which the group coordinator manages its share groups. See
 * share/share-group-coordinator.ts for the documentation of each method.
 */
export interface OtherGroups {
  readonly nextDeadlineMs: number;
  answer(step: CoordinatorStep, groupId: string, call: Uint8Array): Uint8Array;
  rejectOthers(request: { readonly kind: string; readonly groupId: string }): void;
  tick(step: CoordinatorStep): void;
  topicDeleted(topic: string): void;
  listings(): GroupListing[];
  memberCounts(): Iterable<[string, number]>;
  signsOf(groupId: string): MemberSigns[];
  description(groupId: string): GroupDescription | undefined;
  delete(step: CoordinatorStep, groupId: string): ErrorName | undefined;
}

/** The maximum overhead of a record in its batch, in addition to key and value. */
const RECORD_OVERHEAD_BYTES = 40;
/**
 * The fraction of the coordinator's batch that a generation record (a group's members and their
 * assignments) may use. The rest is for smaller records in the same batch.
 */
const GENERATION_SHARE = 7 / 8;
const MEMBERS_SHARE = 1 / 2;
/**
 * The maximum number of records that background work writes in one call to the coordinator. Writing
 * this many takes about 10 ms, during which the broker serves no requests and sends no heartbeats
 * for the partitions that it leads.
 */
const OWN_RECORDS_MAX = 1000;

export class CoordinatorStep implements Outcome {
  readonly replies: Reply[] = [];
  readonly records: GroupRecord[] = [];
  readonly events: GroupEvent[] = [];
  transactional: TransactionalBatch | undefined;
  readonly state: CoordinatorState;
  readonly nowMs: number;
  readonly touched = new Set<Group>();
  /**
   * True once this step (one call to the coordinator) has matched topic names against a
   * subscription regex. Each step does this only once, to limit its duration.
   */
  hasSearched = false;
  private bytes = 0;
  private readonly growth: { groups?: boolean; 'share-groups'?: boolean } = {};

  constructor(state: CoordinatorState, nowMs: number) {
    this.state = state;
    this.nowMs = nowMs;
  }

  /**
   * The current wall-clock time, for timestamps that are stored in records or compared with stored
   * ones.
   *
   * `nowMs` is unsuitable for that, because it follows the monotonic clock, which stops while the
   * machine is asleep. After a long sleep, a new offset commit would look days old, and the next
   * coordinator would expire it.
   */
  get dateMs(): number {
    return this.nowMs + Math.max(0, this.state.clockAheadMs());
  }

  /**
   * The current time for deciding what has expired: the earlier of `nowMs` and the wall-clock time.
   *
   * Suppose that the wall clock was weeks ahead when the coordinator became active, and was
   * corrected later. `nowMs` then stays weeks ahead, so using it alone would delete data too early.
   */
  get provenDateMs(): number {
    return this.nowMs + Math.min(0, this.state.clockAheadMs());
  }

  get settings(): GroupSettings {
    return this.state.settings;
  }

  group(groupId: string): Group | undefined {
    const group = this.state.groups.get(groupId);
    if (group !== undefined) this.touched.add(group);
    return group;
  }

  /**
   * Returns the `Group` object for a KIP-848 consumer group. Every group has such an object for its
   * offsets, whichever protocol it uses.
   */
  offsetsGroupOf({ id }: { readonly id: string }): Group {
    return this.state.groups.get(id)!;
  }

  /** Looks up the group for a request from a client that claims to be one of its members. */
  groupOfMember(groupId: string): Group {
    const group = this.group(groupId);
    if (group === undefined) throw new BrokerError('UNKNOWN_MEMBER_ID');
    return group;
  }

  /**
   * Creates the group if it does not exist. A group that remains unused is dropped at the end of
   * this call to the coordinator.
   */
  groupOrNew(groupId: string): Group {
    const known = this.group(groupId);
    if (known !== undefined) return known;
    const { groups, tally } = this.state;
    this.requireCapacityForGroup('groups', groups.size);
    const group = new Group(groupId, tally, this.dateMs);
    groups.set(groupId, group);
    this.touched.add(group);
    return group;
  }

  /**
   * Throws if the coordinator has no room for another group. `groupCount` is the current number of
   * groups of the new group's kind. Share groups are counted separately from other groups.
   *
   * The error is retriable, so that consumers start by themselves once there is room. Idle groups
   * have made room already (evict-groups.ts).
   */
  requireCapacityForGroup(kind: 'groups' | 'share-groups', groupCount: number): void {
    const refusal = this.settings.stateLimit?.refusal(kind);
    if (refusal !== undefined) throw new BrokerError('COORDINATOR_NOT_AVAILABLE', refusal);
    if (groupCount >= this.settings.groupsMax) {
      throw new BrokerError(
        'COORDINATOR_NOT_AVAILABLE',
        `The coordinator has ${groupCount} groups, the maximum; delete unused groups, or raise coordinator.groups.max.`,
      );
    }
    this.requireStateCapacity();
  }

  /** False if the brokers have no memory for the growth of existing groups either. */
  mayGrow(kind: 'groups' | 'share-groups'): boolean {
    this.growth[kind] ??= this.settings.stateLimit?.refusal(kind, { isGrowth: true }) === undefined;
    return this.growth[kind];
  }

  get isStateFull(): boolean {
    return this.state.ahead.sizeBytes >= this.settings.stateBytesMax;
  }

  requireStateCapacity(): void {
    if (!this.isStateFull) return;
    throw new BrokerError(
      'COORDINATOR_NOT_AVAILABLE',
      `The state of the coordinator has reached its limit of ${this.settings.stateBytesMax} bytes; delete unused groups, or raise peer.frame.max.bytes, which is four times the limit.`,
    );
  }

  /**
   * The maximum total size of one group's member data. It is only part of the coordinator's state
   * limit, so that one group cannot use all of it.
   */
  get membersBytesMax(): number {
    return this.settings.stateBytesMax * MEMBERS_SHARE;
  }

  answer(token: number, response: GroupResponse): void {
    this.replies.push({ token, response });
  }

  refuse(token: number, error: BrokerError): void {
    this.replies.push({ token, error });
  }

  note(event: GroupEvent): void {
    this.events.push(event);
  }

  /**
   * Adds a record to the coordinator's batch. The coordinator continues as if the record were
   * already committed.
   */
  write(record: GroupRecord): void {
    this.records.push(record);
    this.bytes += recordBytes(record);
    this.state.ahead.replay(record.key, record.value);
  }

  /**
   * Writes the offset commits of a transaction. This must be the last write in a call to the
   * coordinator.
   */
  writePending(producer: ProducerIdentity, records: readonly GroupRecord[]): void {
    if (records.length === 0) return;
    this.transactional = { producer, records };
    for (const { key, value } of records)
      this.state.ahead.replayPending(producer.producerId, key, value);
  }

  /** Writes a transaction marker. This must be the last write in a call to the coordinator. */
  writeMarker(marker: TransactionMarker): void {
    for (const groupId of this.state.ahead.pending.groupIdsOf(marker.producerId))
      this.group(groupId);
    this.transactional = { marker };
    this.state.ahead.replayMarker(marker);
  }

  get generationBytesMax(): number {
    return this.settings.batchBytesMax * GENERATION_SHARE;
  }

  writeGeneration(group: Group): void {
    const value = encodeGenerationValue(group.recorded(this.generationBytesMax));
    this.write({ key: encodeGenerationKey(group.id), value });
  }

  removeOffset(key: Omit<OffsetKey, 'kind'>): void {
    this.write({ key: encodeOffsetKey(key), value: null });
  }

  /**
   * How many more bytes of records this call to the coordinator can write before its batch is full.
   */
  get bytesLeft(): number {
    return this.settings.batchBytesMax - this.bytes;
  }

  /**
   * True if the batch that the coordinator is building still has space for the largest possible
   * generation record (a group's members and their assignments).
   */
  get hasCapacityForGeneration(): boolean {
    return this.records.length === 0 || this.bytesLeft >= this.generationBytesMax;
  }

  get isHalfFull(): boolean {
    return this.bytes * 2 >= this.settings.batchBytesMax;
  }

  /**
   * True if this call to the coordinator has reached its limit on the records or bytes that it
   * writes. Background work, such as expiring offsets, must then stop and continue in the next
   * call.
   */
  get isLong(): boolean {
    return this.isHalfFull || this.records.length >= OWN_RECORDS_MAX;
  }

  /**
   * Throws if too many requests are already waiting for a response. For a request that may have to
   * wait, call this before changing any state.
   */
  requireCapacityToWait(): void {
    if (this.state.waiting.size < this.settings.waitingMax) return;
    throw new BrokerError(
      'COORDINATOR_LOAD_IN_PROGRESS',
      'Too many members are waiting for this coordinator; try again later.',
    );
  }

  wait(group: Group, member: Member, request: WaitingRequest): void {
    const { waiting } = this.state;
    invariant(!waiting.has(request.token), 'a token names one request');
    // If the member already has a request waiting, the client has retried it, most likely over a
    // new connection. Fail the old request.
    this.settle(member, new BrokerError('REBALANCE_IN_PROGRESS'));
    member.waiting = request;
    member.markAlive(this.nowMs);
    waiting.set(request.token, { group, member });
  }

  /** Responds to the member's waiting JoinGroup or SyncGroup request, if there is one. */
  settle(member: Member, reply: GroupResponse | BrokerError): void {
    if (member.waiting === undefined) return;
    const { token } = member.waiting;
    member.waiting = undefined;
    this.state.waiting.delete(token);
    if (reply instanceof BrokerError) this.refuse(token, reply);
    else this.answer(token, reply);
  }
}

export function recordBytes({ key, value }: GroupRecord): number {
  return key.length + (value?.length ?? 0) + RECORD_OVERHEAD_BYTES;
}
