/**
 * Brings back the partitions that have lost their majority for good (`flotilla cluster recover`).
 * Each request derives the next step from the brokers' current state, so a recovery that was
 * interrupted at any point continues when the command runs again. The steps are:
 *
 * 1. Every survivor durably fences the lost brokers.
 * 2. The metadata partition gets a leader.
 * 3. The metadata records the fence, so that brokers that join later learn of it.
 * 4. The partitions of `__consumer_offsets` get leaders, and then all others.
 *
 * A partition that has no replica left first gets an empty one. Before a replica leads, it receives
 * the archived records that it lacks. The metadata receives the archived retention configs and
 * permissions, and `__consumer_offsets` the archived offsets.
 */
import type { LostPartition, RecoveryPlan } from '../../api/recovery-plan.ts';
import type { EntriesChange, EntryId } from '../../metadata/entries.ts';
import { ACL_KIND, aclOfKey } from '../access-control/acl/acl-entries.ts';
import { showAcl } from '../access-control/acl/format-acl.ts';
import { BrokerLoads } from '../../metadata/broker-loads.ts';
import { targetOf } from '../../metadata/apply-reassignment-records.ts';
import {
  offsetAfterRestore,
  STREAMS_CONFIG,
  STREAMS_LOG,
} from '../../metadata/durable-stream-topics.ts';
import { fenceEntry, isFenced } from '../../metadata/fenced-brokers.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { requireLevel } from '../../metadata/metadata-feature-level.ts';
import { eligibleBrokersOf, placementsOf } from '../../metadata/plan-automatic-reassignments.ts';
import { term, type NodeId } from '../../model/ids.ts';
import { BrokerError } from '../../model/errors.ts';
import { RECOVERY_TERMS } from '../../model/recovery-term.ts';
import {
  GROUPS_TOPIC,
  METADATA_TOPIC,
  partitionKey,
  TRANSACTIONS_TOPIC,
  type PartitionId,
  type PartitionKey,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import { membersOf } from '../../raft/quorum.ts';
import type { OperationContext } from '../admin-operations/operation-context.ts';
import { METADATA_PARTITION } from '../../cluster/metadata/metadata-partition.ts';
import {
  recoveryQuery,
  type LocalReplica,
  type RecoveryAnswer,
  type RecoveryQuery,
} from './recovery-query.ts';
import {
  canElectLeader,
  mostComplete,
  newVoters,
  type SurvivingReplica,
} from './surviving-replicas.ts';
import { isArchivedTopic } from '../../metadata/archive-entries.ts';
import { withTimeout } from '../../platform/timers.ts';
import { messageOf } from '../../base/error-message.ts';
import { listenersOf } from '../../model/advertised-listeners.ts';

/** Keeps a query, and the list in a response, well below the size limit of a frame's header. */
const PARTITIONS_AT_ONCE = 500;
const ENTRIES_SHOWN_MAX = 50;
const ARCHIVE_MS_MAX = 8000;
/**
 * The lost metadata may have assigned producer ids that the surviving logs contain. A new producer
 * with such an id would have its batches dropped as duplicates, so the recovery skips this many.
 */
const PRODUCER_IDS_SKIPPED = 1_000_000_000;

interface Placement extends TopicPartition {
  readonly id: PartitionId;
  readonly brokers: readonly NodeId[];
}

type Finding =
  /** `electing` includes replicas that are still being opened. */
  | { readonly kind: 'serving' | 'electing' | 'empty' }
  | { readonly kind: 'unopened'; readonly broker: NodeId }
  | { readonly kind: 'blocked'; readonly obstacle: string }
  | { readonly kind: 'minority'; readonly replicas: readonly SurvivingReplica[] };

type Examined = Placement & Finding;

export class ClusterRecovery {
  private readonly broker: OperationContext;
  private readonly survivors: readonly NodeId[];
  private readonly lost: readonly NodeId[];
  /** From the survivors' responses. A broker that joined before step 3 has fenced nobody itself. */
  private readonly fencedAnywhere = new Set<NodeId>();

  constructor(broker: OperationContext) {
    this.broker = broker;
    const { host } = broker;
    const { raft } = host.replica(partitionKey(METADATA_PARTITION)) ?? {};
    const members = raft === undefined ? [] : membersOf(raft.configuration);
    const known = [...this.image.brokers, ...members].map(({ nodeId }) => nodeId);
    const ids = [...new Set([broker.self, ...known])].toSorted((a, b) => a - b);
    this.survivors = ids.filter((id) => host.peers.isConnected(id));
    this.lost = ids.filter((id) => !host.peers.isConnected(id));
  }

  private get image(): MetadataImage {
    return this.broker.storedImage();
  }

  async plan(): Promise<RecoveryPlan> {
    const plan = this.planOf(await this.examineAll(), []);
    const contacts = this.image.brokers
      .filter(({ nodeId }) => this.lost.includes(nodeId) && !this.isFencedHere(nodeId))
      .map((one) => {
        const { nodeId, host, httpPort } = one;
        return { nodeId, host, httpPort, listeners: listenersOf(one, 'http') };
      });
    if (plan.partitionCount === 0) return { ...plan, contacts };
    const transactions =
      this.image.topic(TRANSACTIONS_TOPIC) && ({ hasTransactions: true } as const);
    const archive = await this.compareWithArchive(plan);
    return { ...plan, contacts, ...transactions, ...this.age(), ...archive };
  }

  private age(): Pick<RecoveryPlan, 'ageMs'> {
    const { host, clock, lastRanAtMs } = this.broker;
    if (this.lost.length === 0) return {};
    const ages = this.lost.flatMap((id) => host.peers.lostMsAgo(id) ?? []);
    const ageMs = ages.length > 0 ? Math.min(...ages) : clock.now() - lastRanAtMs;
    return { ageMs: Math.max(0, Math.round(ageMs)) };
  }

  private async compareWithArchive({ partitions }: RecoveryPlan): Promise<Partial<RecoveryPlan>> {
    const { broker, image } = this;
    const archive = broker.archive();
    if (archive === undefined) return {};
    const rows = partitions.filter(({ topic }) => isArchivedTopic(topic) && image.topic(topic));
    const ids = rows.map(({ topic, partition }) => ({
      topicId: image.topic(topic)!.topicId,
      partition,
    }));
    try {
      const comparison = archive.compare(ids, image);
      const { ends, forgotten, configs, entries } = await withTimeout(
        broker.clock,
        ARCHIVE_MS_MAX,
        comparison,
        () => {
          throw new Error('it does not respond in time');
        },
      );
      const withEnd = (row: LostPartition): LostPartition => {
        const archiveEnd = ends[rows.indexOf(row)] ?? 0;
        return archiveEnd > (row.endOffset ?? 0) ? { ...row, archiveEnd } : row;
      };
      const forgottenTopics = forgotten.slice(0, PARTITIONS_AT_ONCE);
      // Metadata that still has its majority has forgotten nothing.
      const isMetadataLost = partitions[0]?.topic === METADATA_TOPIC;
      const forgottenConfigs = isMetadataLost ? configs.slice(0, PARTITIONS_AT_ONCE) : [];
      const changes = isMetadataLost && entries ? describeEntries(entries) : [];
      return {
        partitions: partitions.map(withEnd),
        forgottenTopics,
        forgottenConfigs,
        ...(changes.length > 0 && { forgottenEntries: changes }),
        ...(changes.length > 0 && entries?.isCertain === false && { keepsEntries: true }),
      };
    } catch (error) {
      return { archiveProblem: messageOf(error) };
    }
  }

  /** Takes the next step, and returns the state from before it. */
  async advance(confirmed: readonly NodeId[]): Promise<RecoveryPlan> {
    const { lost, survivors, broker } = this;
    // This also checks with every survivor that none of the confirmed brokers is running.
    await Promise.all(survivors.map((id) => this.ask(id, { lost: confirmed })));
    const unconfirmed = lost.filter((id) => !confirmed.includes(id) && !this.isFencedHere(id));
    if (unconfirmed.length > 0) {
      // Once the metadata has a leader, replacements join. Each needs a moment to connect.
      const hasBegun = confirmed.some((id) => this.fencedAnywhere.has(id));
      throw new BrokerError(
        hasBegun ? 'REQUEST_TIMED_OUT' : 'POLICY_VIOLATION',
        `Broker ${unconfirmed.join(', ')} cannot be reached either; start it, or confirm that it is lost.`,
      );
    }
    const examined = await this.examineAll();
    const plan = this.planOf(examined, []);
    const metadata = examined[0]!;
    const isNeeded = examined.some(({ kind }) => ['minority', 'unopened', 'empty'].includes(kind));
    if (!(isNeeded || plan.isUnfinished) || metadata.kind === 'blocked') return plan;
    requireLevel(this.image, 1, 'Partitions can be recovered');
    await Promise.all(survivors.map((id) => this.ask(id, { lost, fences: true })));
    let recovered: LostPartition[] = [];
    if (metadata.kind === 'minority') recovered = await this.force([metadata], new Map());
    else if (metadata.kind === 'serving') {
      await broker.caughtUp();
      if (lost.some((id) => !this.isFencedInMetadata(id))) await this.recordFence();
      else recovered = await this.recoverPartitions(examined.slice(1));
    }
    return { ...plan, recovered, isUnfinished: true };
  }

  private isFencedHere(id: NodeId): boolean {
    return this.broker.host.peers.isRemoved(id);
  }

  private isFencedInMetadata(id: NodeId): boolean {
    const image = this.broker.image();
    return isFenced(image, id) || image.brokerState(id) === 'removed';
  }

  private planOf(examined: readonly Examined[], recovered: LostPartition[]): RecoveryPlan {
    const { survivors, lost } = this;
    const rows = examined.flatMap((one) => rowOf(one) ?? []);
    const fenced = lost.filter((id) => this.fencedAnywhere.has(id));
    const isWaiting =
      examined.some(({ kind }) => kind !== 'serving' && kind !== 'blocked') ||
      fenced.some((id) => !this.isFencedInMetadata(id));
    return {
      survivors,
      lost,
      partitions: rows.slice(0, PARTITIONS_AT_ONCE),
      partitionCount: rows.length,
      recovered,
      isUnfinished: fenced.length > 0 && isWaiting,
      ...(fenced.length > 0 && { fenced }),
    };
  }

  /** The entries come last, because they mark this step as done. */
  private async recordFence(): Promise<void> {
    const { broker } = this;
    const lost = this.lost.filter((id) => !this.isFencedInMetadata(id));
    const skipped = { brokerId: broker.self, count: PRODUCER_IDS_SKIPPED };
    await broker.changeMetadata({ kind: 'allocate-producer-ids', ...skipped });
    for (const nodeId of lost.filter((id) => broker.image().broker(id) !== undefined)) {
      await broker.changeMetadata({ kind: 'set-broker-state', nodeId, state: 'draining' });
    }
    await broker.changeEntries({ set: lost.map(fenceEntry), removed: [] });
  }

  private async recoverPartitions(examined: readonly Examined[]): Promise<LostPartition[]> {
    const empty = examined.filter(({ kind }) => kind === 'empty');
    if (empty.length > 0) {
      await this.addEmptyReplicas(empty.slice(0, PARTITIONS_AT_ONCE));
      return [];
    }
    const ofGroups = examined.filter(({ topic }) => topic === GROUPS_TOPIC);
    if (ofGroups.some(({ kind }) => kind !== 'serving' && kind !== 'blocked')) {
      return this.force(ofGroups, new Map());
    }
    if (!examined.some(({ kind }) => kind === 'minority')) return [];
    const hasOffsets = ofGroups.every(({ kind }) => kind === 'serving');
    return this.force(
      examined,
      hasOffsets ? await highestCommittedOffsets(this.broker) : new Map(),
    );
  }

  /** The other lost brokers stay in the list, so that their replacements get replicas too. */
  private async addEmptyReplicas(partitions: readonly Placement[]): Promise<void> {
    const image = this.broker.image();
    const loads = new BrokerLoads(
      placementsOf(image),
      eligibleBrokersOf(image, new Set(this.lost)),
    );
    const moves = partitions.map(({ topic, partition }) => {
      const target = targetOf(image.topic(topic)!, partition).map(({ nodeId }) => nodeId);
      const next = loads.nextFor(target);
      if (next === undefined) {
        throw new BrokerError(
          'POLICY_VIOLATION',
          `No surviving broker accepts a replica of ${topic}/${partition}; run: npx flotilla broker undrain ${this.broker.self}`,
        );
      }
      loads.add(next);
      return { topic, partition, replicas: [next, ...target.slice(1)] };
    });
    const reason = 'every replica was lost';
    await this.broker.changeMetadata({ kind: 'move-partitions', moves, reason });
  }

  /**
   * A group may have committed offsets of records that are lost. If new records got those offsets,
   * the group would skip them, so the log continues at `committed`. Readers of durable streams keep
   * their own positions, so that topic continues far ahead, as after a restore.
   */
  private async force(
    examined: readonly Examined[],
    committed: ReadonlyMap<PartitionKey, number>,
  ): Promise<LostPartition[]> {
    const leaders = examined
      .filter((one) => one.kind === 'minority')
      .slice(0, PARTITIONS_AT_ONCE)
      .map((one) => {
        const chosen = mostComplete(one.replicas);
        const latest = Math.max(...one.replicas.map(({ currentTerm }) => currentTerm));
        const end = chosen.last.position.nextOffset;
        const read = committed.get(partitionKey(one.id)) ?? 0;
        const isStreams = this.image.topic(one.topic)?.configs.get(STREAMS_CONFIG) === STREAMS_LOG;
        const endOffsetMin = isStreams ? offsetAfterRestore(end, this.broker.clock.now()) : read;
        return {
          row: rowOf(one)!,
          read,
          forced: {
            id: one.id,
            last: chosen.last,
            term: term(latest + RECOVERY_TERMS),
            voters: newVoters(chosen, one.replicas),
            endOffsetMin,
          },
        };
      });
    const recovered = this.survivors.map(async (id) => {
      const own = leaders.filter(({ row }) => row.broker === id);
      const forces = own.map(({ forced }) => forced);
      const { forced, ends } = await this.ask(id, { lost: this.lost, fences: true, forces });
      return own.flatMap(({ row, read }, at) => {
        const endOffset = ends?.[at] ?? row.endOffset!;
        return forced[at]
          ? { ...row, endOffset, ...(read > endOffset && { nextOffset: read }) }
          : [];
      });
    });
    return (await Promise.all(recovered)).flat();
  }

  /** Examines the metadata partition, and each partition that may have lost its majority. */
  private async examineAll(): Promise<Examined[]> {
    const { survivors, lost } = this;
    const brokers = [...survivors, ...lost];
    const suspects: Placement[] = [
      { topic: METADATA_TOPIC, partition: 0, id: METADATA_PARTITION, brokers },
    ];
    for (const { name: topic, topicId, partitions } of this.image.topics) {
      for (const [partition, replicas] of partitions.entries()) {
        const id = { topicId, partition };
        const ids = replicas.map(({ nodeId }) => nodeId);
        // A replica that imports from the archive has a leader, but no in-sync replicas.
        const row = this.broker.host.leadership.get(partitionKey(id));
        const hasLeader = row?.leader !== undefined && row.inSync.length > 0;
        if (hasLeader && ids.every((one) => survivors.includes(one))) continue;
        suspects.push({ topic, partition, id, brokers: ids });
      }
    }
    const examined: Examined[] = [];
    for (let at = 0; at < suspects.length; at += PARTITIONS_AT_ONCE) {
      const page = suspects.slice(at, at + PARTITIONS_AT_ONCE);
      const describes = page.map(({ id }) => id);
      const answers = await Promise.all(survivors.map((id) => this.ask(id, { lost, describes })));
      for (const [index, placement] of page.entries()) {
        const found = survivors
          .map((id, place) => [id, answers[place]!.described[index]!] as const)
          .filter(([id]) => placement.brokers.includes(id));
        examined.push({ ...placement, ...findingOf(placement, found) });
      }
    }
    if (examined[0]!.kind !== 'blocked') this.requireMetadata();
    if (examined[0]!.kind === 'minority') this.requireKnownSurvivors();
    return examined;
  }

  /** A broker that has just joined would take itself for the only survivor. */
  private requireMetadata(): void {
    if (this.image.brokers.length > 0) return;
    throw new BrokerError(
      'LEADER_NOT_AVAILABLE',
      `Broker ${this.broker.self} has not received the cluster metadata yet; run the recovery against a broker that still has its disk.`,
    );
  }

  /** A broker that joined while this one was down has newer metadata, and perhaps newer records. */
  private requireKnownSurvivors(): void {
    const { host, self } = this.broker;
    const { unknownPeer } = host.peers;
    if (unknownPeer === undefined) return;
    throw new BrokerError(
      'POLICY_VIOLATION',
      `The metadata of broker ${self} is too old to list every survivor; run the recovery against broker ${unknownPeer}.`,
    );
  }

  private async ask(to: NodeId, query: RecoveryQuery): Promise<RecoveryAnswer> {
    const [result] = await this.broker.queryEach(recoveryQuery, query, [to]);
    if (result === undefined || !('own' in result)) {
      throw new BrokerError(
        'REQUEST_TIMED_OUT',
        `Broker ${to} did not respond: ${result?.problem}`,
      );
    }
    const { connected, fenced = [] } = result.own;
    for (const id of fenced) this.fencedAnywhere.add(id);
    if (connected === undefined) return result.own;
    // A broker that this one was about to give up has just joined or started.
    throw new BrokerError(
      this.lost.includes(connected) ? 'REQUEST_TIMED_OUT' : 'POLICY_VIOLATION',
      `Broker ${connected} is not lost: broker ${to} is connected to it.`,
    );
  }
}

function findingOf(
  { brokers }: Placement,
  found: readonly (readonly [NodeId, LocalReplica])[],
): Finding {
  if (found.length === 0) return { kind: 'empty' };
  const replicas = found.flatMap(([, one]) => (one.kind === 'open' ? one.replica : []));
  if (canElectLeader(replicas)) {
    return { kind: replicas.some(({ isServing }) => isServing) ? 'serving' : 'electing' };
  }
  // A replica that has failed or is not open may be the most complete one, unless its log is lost.
  for (const [broker, one] of found) {
    if (one.kind === 'not-open') {
      return 2 * found.length > brokers.length
        ? { kind: 'electing' }
        : { kind: 'unopened', broker };
    }
    if (one.kind === 'failed' && (!one.isLost || replicas.length === 0)) {
      return {
        kind: 'blocked',
        obstacle: `its replica on broker ${broker} has failed: ${one.reason}`,
      };
    }
  }
  return { kind: 'minority', replicas };
}

function rowOf(examined: Examined): LostPartition | undefined {
  const tp = { topic: examined.topic, partition: examined.partition };
  if (examined.kind === 'empty') return tp;
  if (examined.kind === 'unopened') return { ...tp, broker: examined.broker };
  if (examined.kind === 'blocked') return { ...tp, obstacle: examined.obstacle };
  if (examined.kind !== 'minority') return undefined;
  const { id, last, openTransactions } = mostComplete(examined.replicas);
  const endOffset = last.position.nextOffset;
  return { ...tp, broker: id.nodeId, endOffset, ...(openTransactions && { openTransactions }) };
}

function describeEntries({ set, removed }: EntriesChange): string[] {
  const show = (verb: string, { kind, key }: EntryId): string => {
    const acl = kind === ACL_KIND ? aclOfKey(key) : undefined;
    return `${verb} ${kind} ${acl === undefined ? key : showAcl(acl)}`;
  };
  const all = [...removed.map((id) => show('remove', id)), ...set.map((id) => show('set', id))];
  const more = all.length - ENTRIES_SHOWN_MAX;
  return more > 0 ? [...all.slice(0, ENTRIES_SHOWN_MAX), `and ${more} more`] : all;
}

/** A client may commit any number. A log that skipped beyond this could run out of offsets. */
const OFFSET_MAX = 2 ** 52;

/** Returns, for each partition, the highest offset that a consumer group or a queue has reached. */
async function highestCommittedOffsets({
  image,
  group,
  share,
}: Pick<OperationContext, 'image' | 'group' | 'share'>): Promise<Map<PartitionKey, number>> {
  const highest = new Map<PartitionKey, number>();
  const add = (id: PartitionId, offset = 0): void => {
    if (offset > OFFSET_MAX) return;
    const key = partitionKey(id);
    highest.set(key, Math.max(highest.get(key) ?? 0, offset));
  };
  for (const { groupId, type } of (await group({ kind: 'list' })).groups) {
    if (type === 'share') {
      const { partitions } = await share({ kind: 'offsets', groupId });
      for (const one of partitions) add(one, one.nextOffset ?? one.startOffset);
      continue;
    }
    const { offsets } = await group({ kind: 'fetch-offsets', groupId });
    for (const { topic, partition, offset } of offsets) {
      const topicId = image().topic(topic)?.topicId;
      if (topicId !== undefined) add({ topicId, partition }, offset);
    }
  }
  return highest;
}
