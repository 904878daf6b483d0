/**
 * The final checks of a simulation run with transactions: all transactions must end, and every
 * replica must then show the same outcomes.
 */
import {
  partitionKey,
  showTopicPartition,
  type TopicPartition,
} from '../../../model/topic-partition.ts';
import type { Replica } from '../../../partition/replica.ts';
import type { KeyedRecord } from '../../checkers/last-values.ts';
import { BALANCES } from '../plan.ts';
import { checkRefusal, pause, type SwarmWorld } from '../shared-simulation-state.ts';
import { drawFetch, isStable, shown } from './readers.ts';
import { TRANSACTIONAL_IDS, writtenPartitions } from './topics.ts';

const READ_MS_MAX = 5000;

export async function checkTransactions(world: SwarmWorld): Promise<void> {
  const { fleet, checks, plan } = world;
  await untilStable(world);
  for (const tp of writtenPartitions(plan)) {
    for (const id of fleet.ids) {
      const records = await readReplica(world, id, tp);
      if (tp.topic !== BALANCES) continue;
      checks.transactions.lastValues.compare(showTopicPartition(tp), id, records);
    }
  }
  // Check for open transactions a second time. If a producer got no response to its commit, the
  // first check could not know whether that transaction had committed. The reads above have
  // revealed the outcome.
  await untilStable(world);
}

async function untilStable(world: SwarmWorld): Promise<void> {
  const startedMs = world.simulation.now;
  for (;;) {
    const problem = (await openInPartitions(world)) ?? (await openAtCoordinators(world));
    world.checks.transactions.stableOffsetMoves.waited(world.simulation.now - startedMs, problem);
    if (problem === undefined) return;
    await pause(world, 100);
  }
}

async function openInPartitions(world: SwarmWorld): Promise<string | undefined> {
  for (const tp of writtenPartitions(world.plan)) {
    const name = showTopicPartition(tp);
    const acknowledgedEnd = world.checks.transactions.ledger.endOf(name);
    for (const id of world.fleet.ids) {
      const replica = await replicaOf(world, id, tp);
      if (replica === undefined) return `${id} has no replica of ${name}`;
      const end = Math.max(replica.highWatermark, acknowledgedEnd);
      if (replica.lastStableOffset >= end) continue;
      return `${name} of ${id} is stable up to ${replica.lastStableOffset} of ${end}`;
    }
  }
  return undefined;
}

async function openAtCoordinators(world: SwarmWorld): Promise<string | undefined> {
  const broker = world.fleet.pick(world.simulation.random('swarm/final-reader'))!;
  try {
    const phases = ['Ongoing', 'PrepareCommit', 'PrepareAbort'] as const;
    const { transactions } = await broker.transaction({ kind: 'list', phases, producerIds: [] });
    const [open] = transactions;
    if (open !== undefined) return `${open.transactionalId} is in ${open.phase}`;
  } catch (error) {
    checkRefusal(error, 'list of transactions');
    return `no coordinator answers: ${String(error)}`;
  }
  for (const groupId of TRANSACTIONAL_IDS) {
    if (!(await isStable(world, broker, groupId))) return `${groupId} has no stable offset`;
  }
  return undefined;
}

async function replicaOf(
  { fleet }: SwarmWorld,
  id: number,
  { topic, partition }: TopicPartition,
): Promise<Replica | undefined> {
  const [described] = await fleet.broker(id).describeTopics([topic]);
  const topicId = described?.topicId;
  return topicId && fleet.replica(id, partitionKey({ topicId, partition }));
}

async function readReplica(
  world: SwarmWorld,
  id: number,
  tp: TopicPartition,
): Promise<KeyedRecord[]> {
  const { simulation, fleet, checks } = world;
  const random = simulation.random('swarm/final-reader');
  const { log, highWatermark } = (await replicaOf(world, id, tp))!;
  const records: KeyedRecord[] = [];
  let movedMs = simulation.now;
  for (let next = 0; Math.max(next, log.logStartOffset) < highWatermark;) {
    const request = drawFetch(random, tp, Math.max(next, log.logStartOffset));
    const answer = await fleet.broker(id).own.fetchKnown(request);
    const read = answer && shown(world, request, answer);
    if (read !== undefined && read.next > request.offset) {
      records.push(...read.records);
      [next, movedMs] = [read.next, simulation.now];
      continue;
    }
    const problem = `${id} gives nothing at ${request.offset} of ${showTopicPartition(tp)}`;
    checks.liveness.waited('readable', simulation.now - movedMs, { ms: READ_MS_MAX, problem });
    await pause(world, 50);
  }
  return records;
}
