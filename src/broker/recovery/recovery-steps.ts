/**
 * The steps of a recovery. Each is derived from the brokers' current state, so it is safe to repeat,
 * also on two brokers at once:
 *
 * 1. Every survivor durably fences the lost brokers.
 * 2. The metadata partition gets a leader.
 * 3. The metadata records the fence, so that brokers that join later learn of it.
 * 4. The partitions of `__consumer_offsets` get leaders, and then all others.
 * 5. The metadata records that the recovery has finished.
 *
 * A partition that has no replica left first gets an empty one. Before a replica leads, it receives
 * the archived records that it lacks. The metadata receives the archived retention configs and
 * permissions, and `__consumer_offsets` the archived offsets.
 */
import type { LostPartition, RecoveryPlan } from '../../api/recovery-plan.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import { countOf } from '../../base/format-units.ts';
import { targetOf } from '../../metadata/apply-reassignment-records.ts';
import { BrokerLoads } from '../../metadata/broker-loads.ts';
import {
  offsetAfterRestore,
  STREAMS_CONFIG,
  STREAMS_LOG,
} from '../../metadata/durable-stream-topics.ts';
import {
  fenceEntry,
  hasRecoveryEntry,
  isFenced,
  recoveredEntry,
  RECOVERY_ID,
  unrecoveredBrokers,
} from '../../metadata/fenced-brokers.ts';
import { eligibleBrokersOf, placementsOf } from '../../metadata/plan-automatic-reassignments.ts';
import { BrokerError } from '../../model/errors.ts';
import { term, type NodeId } from '../../model/ids.ts';
import { RECOVERY_TERMS } from '../../model/recovery-term.ts';
import {
  GROUPS_TOPIC,
  partitionKey,
  showTopicPartition,
  type PartitionId,
  type PartitionKey,
} from '../../model/topic-partition.ts';
import { membersOf } from '../../raft/quorum.ts';
import type { OperationContext } from '../admin-operations/operation-context.ts';
import { PARTITIONS_AT_ONCE, rowOf, Survey, type Examined } from './survey.ts';
import { mostComplete, newVoters } from './surviving-replicas.ts';
import { withNext } from '../../model/problem.ts';

/**
 * The lost metadata may have assigned producer ids that the surviving logs contain. A new producer
 * with such an id would have its batches dropped as duplicates, so the recovery skips this many.
 */
const PRODUCER_IDS_SKIPPED = 1_000_000_000;

/**
 * Takes the next step, and returns the state from before it. `isConfirmed` says that an operator has
 * asked this broker, and not only that it has found the decision stored.
 */
export async function takeStep(
  broker: OperationContext,
  isConfirmed: boolean,
): Promise<RecoveryPlan> {
  let survey = await fenceEverywhere(broker);
  const metadata = await survey.examineMetadata();
  if (metadata.kind === 'blocked')
    throw new BrokerError(
      'POLICY_VIOLATION',
      `The metadata is not recovered: ${metadata.obstacle}`,
    );
  if (metadata.kind !== 'serving') {
    // A broker that was down may not know that the recovery has finished, nor who has joined since.
    const isDue = isConfirmed || hasFencedMember(metadata, survey);
    const recovered = isDue ? await force(broker, survey, [metadata]) : [];
    return { ...survey.planOf([metadata], true), recovered };
  }
  await broker.caughtUp();
  survey = await fenceEverywhere(broker);
  const lost = unrecoveredBrokers(broker.image(), (id) => survey.fenced.includes(id));
  const removed = hasRecoveryEntry(broker.image()) ? [RECOVERY_ID] : [];
  const isStored = lost.length + removed.length > 0;
  if (!isStored && !isConfirmed) return survey.planOf([], false);
  await recordFence(broker, lost);
  const examined = await survey.examineAll();
  if (!examined.every(isSettled)) {
    const recovered = await recoverPartitions(broker, survey, examined.slice(1));
    return { ...survey.planOf(examined, true), recovered };
  }
  if (isStored) await broker.changeEntries({ set: lost.map(recoveredEntry), removed });
  return survey.planOf(examined, false);
}

/** A broker that is only down may have the most complete replicas, so every step waits for it. */
async function fenceEverywhere(broker: OperationContext): Promise<Survey> {
  const survey = new Survey(broker);
  await survey.fence(survey.fenced);
  if (survey.unfenced.length === 0) return survey;
  throw new BrokerError(
    'REQUEST_TIMED_OUT',
    `The recovery waits for broker ${survey.unfenced.join(', ')}, which cannot be reached; start it.`,
  );
}

function isSettled({ kind }: Examined): boolean {
  return kind === 'serving' || kind === 'blocked';
}

function isEmpty({ kind }: Examined): boolean {
  return kind === 'empty';
}

function hasFencedMember(examined: Examined, { fenced }: Survey): boolean {
  if (examined.kind !== 'minority') return false;
  const { configuration } = mostComplete(examined.replicas);
  return membersOf(configuration).some(({ nodeId }) => fenced.includes(nodeId));
}

/** The entries come last, because they mark this step as done. */
async function recordFence(broker: OperationContext, fenced: readonly NodeId[]): Promise<void> {
  const lost = fenced.filter((id) => !isFenced(broker.image(), id));
  if (lost.length === 0) return;
  const skipped = { brokerId: broker.self, count: PRODUCER_IDS_SKIPPED };
  await broker.changeMetadata({ kind: 'allocate-producer-ids', ...skipped });
  for (const nodeId of lost)
    await broker.changeMetadata({ kind: 'set-broker-state', nodeId, state: 'draining' });
  await broker.changeEntries({ set: lost.map(fenceEntry), removed: [] });
}

async function recoverPartitions(
  broker: OperationContext,
  survey: Survey,
  examined: readonly Examined[],
): Promise<LostPartition[]> {
  const ofGroups = examined.filter(({ topic }) => topic === GROUPS_TOPIC);
  if (!ofGroups.every(isSettled)) {
    if (!ofGroups.some(isEmpty)) return force(broker, survey, ofGroups);
    await addEmptyReplicas(broker, survey, ofGroups.filter(isEmpty));
    return [];
  }
  const empty = examined.filter(isEmpty);
  try {
    if (empty.length > 0) await addEmptyReplicas(broker, survey, empty);
  } catch (error) {
    if (!(error instanceof BrokerError) || error.errorName !== 'POLICY_VIOLATION') throw error;
    // Partitions that have records must not wait for room for those that have none.
    if (examined.every((one) => isEmpty(one) || isSettled(one))) {
      throw new BrokerError(
        error.errorName,
        `There is no room for ${countOf(empty.length, 'partition')} that lost every replica: ${showPartitions(empty.map(showTopicPartition))}. The others do not wait for that. ${error.message}`,
      );
    }
  }
  if (!examined.some(({ kind }) => kind === 'minority')) return [];
  const hasOffsets = ofGroups.every(({ kind }) => kind === 'serving');
  const committed = hasOffsets ? await highestCommittedOffsets(broker) : undefined;
  return force(broker, survey, examined, committed);
}

/** The other lost brokers stay in the list, so that their replacements get replicas too. */
async function addEmptyReplicas(
  broker: OperationContext,
  survey: Survey,
  partitions: readonly Examined[],
): Promise<void> {
  const image = broker.image();
  const loads = new BrokerLoads(
    placementsOf(image),
    eligibleBrokersOf(image, new Set(survey.lost)),
  );
  const moves = partitions.slice(0, PARTITIONS_AT_ONCE).map(({ topic, partition }) => {
    const target = targetOf(image.topic(topic)!, partition).map(({ nodeId }) => nodeId);
    const next = loads.of(topic).nextFor(target);
    if (next === undefined) {
      throw new BrokerError(
        'POLICY_VIOLATION',
        withNext(
          `No surviving broker accepts a replica of ${topic}/${partition}`,
          `run: npx flotilla broker undrain ${broker.self}`,
        ),
      );
    }
    loads.of(topic).replicas.add(next);
    return { topic, partition, replicas: [next, ...target.slice(1)] };
  });
  const reason = 'every replica was lost';
  await broker.changeMetadata({ kind: 'move-partitions', moves, reason });
}

/**
 * A group may have committed offsets of records that are lost. If new records got those offsets,
 * the group would skip them, so the log continues at `committed`. Readers of durable streams keep
 * their own positions, so that topic continues far ahead, as after a restore.
 */
async function force(
  broker: OperationContext,
  survey: Survey,
  examined: readonly Examined[],
  committed?: ReadonlyMap<PartitionKey, number>,
): Promise<LostPartition[]> {
  const leaders = examined
    .filter((one) => one.kind === 'minority')
    .slice(0, PARTITIONS_AT_ONCE)
    .map((one) => {
      const chosen = mostComplete(one.replicas);
      const latest = Math.max(
        one.announcedTerm,
        ...one.replicas.map(({ currentTerm }) => currentTerm),
      );
      const end = chosen.last.position.nextOffset;
      const read = committed?.get(partitionKey(one.id)) ?? 0;
      const isStreams =
        broker.image().topic(one.topic)?.configs.get(STREAMS_CONFIG) === STREAMS_LOG;
      const endOffsetMin = isStreams ? offsetAfterRestore(end, broker.clock.now()) : read;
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
  const recovered = survey.survivors.map(async (id) => {
    const own = leaders.filter(({ row }) => row.broker === id);
    const forces = own.map(({ forced }) => forced);
    const { forced, ends } = await survey.ask(id, { lost: survey.fenced, fences: true, forces });
    return own.flatMap(({ row, read }, at) => {
      const endOffset = ends?.[at] ?? row.endOffset!;
      return forced[at] ? { ...row, endOffset, ...(read > endOffset && { nextOffset: read }) } : [];
    });
  });
  return (await Promise.all(recovered)).flat();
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
