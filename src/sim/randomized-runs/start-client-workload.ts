/**
 * The workload of a simulation run: the producers and consumers that the run's plan specifies, and
 * a simulated operator.
 */
import { commitForEver } from './offset-commit-workload.ts';
import { runKafkaClient } from './kafka-workload.ts';
import { consumeForEver, produceForEver } from './client-workload.ts';
import { writeCompacted } from './compacted-topic-workload.ts';
import { runConsumerGroup } from './groups/consumer-group-workload.ts';
import { changeMembers } from './random-membership-changes.ts';
import { changeTopics } from './topic-admin-workload.ts';
import { hasOwnLoad } from './plan.ts';
import { RawReader } from './raw-reader.ts';
import { writeRaw } from './raw-writers.ts';
import { shareClients } from './shares/workload.ts';
import { compactTables, writeTable } from './compaction-workload.ts';
import { transactionClients } from './transactions/workload.ts';
import { noteBroken, pause, type SwarmWorld } from './shared-simulation-state.ts';

const WRITERS = 3;
const PRODUCERS = 2;
const CONSUMERS = 2;
const COMMITTERS = 3;
const READERS_A_PARTITION = 2;
const QUEUE_CHECK_MS = 500;

export function startClients(world: SwarmWorld): Promise<unknown> {
  const { clients: mix } = world.plan;
  const committers = world.plan.hasCommitters ? COMMITTERS : 0;
  const clients = [
    ...(mix === 'shipped' ? [] : rawClients(world)),
    ...(mix === 'raw' ? [] : shippedClients(world)),
    ...(mix === 'all' ? [runKafkaClient(world, 0), runKafkaClient(world, 1)] : []),
    ...Array.from({ length: committers }, (_, n) => commitForEver(world, n)),
    ...(world.scenario?.start() ?? (world.plan.hasTransactions ? transactionClients(world) : [])),
    ...(world.plan.hasShareGroup ? shareClients(world) : []),
    ...(world.plan.hasConsumerGroups ? [runConsumerGroup(world)] : []),
    // `changeTopics` simulates an operator who creates, deletes and reconfigures topics. It is
    // skipped in runs that have transactions, groups or a scenario, because the combination would
    // be too slow.
    ...(world.plan.hasTransactions || hasOwnLoad(world.plan) ? [] : [changeTopics(world)]),
    ...(world.plan.changesMembers ? [changeMembers(world)] : []),
    ...(world.table === undefined
      ? []
      : world.plan.hasCompaction
        ? [writeCompacted(world, world.table)]
        : [writeTable(world, world.table), compactTables(world, world.table)]),
    checkQueues(world),
  ];
  return Promise.all(
    clients.map((client) => client.catch((error: unknown) => noteBroken(world, error))),
  );
}

function rawClients(world: SwarmWorld): Promise<void>[] {
  const { isLight } = world.plan;
  const writers = Array.from({ length: isLight ? 1 : WRITERS }, (_, n) => writeRaw(world, n));
  if (hasOwnLoad(world.plan)) return writers;
  const readers = world.histories.flatMap((history, partition) =>
    Array.from({ length: isLight ? 1 : READERS_A_PARTITION }, (_, n) =>
      new RawReader(world, history, partition).run(n),
    ),
  );
  return [...writers, ...readers];
}

function shippedClients(world: SwarmWorld): Promise<void>[] {
  return [
    ...Array.from({ length: PRODUCERS }, (_, n) => produceForEver(world, n)),
    ...Array.from({ length: CONSUMERS }, (_, n) => consumeForEver(world, n)),
  ];
}

async function checkQueues(world: SwarmWorld): Promise<void> {
  const { fleet, checks } = world;
  while (!world.isOver) {
    for (const id of fleet.up) checks.boundedQueues.checkBroker(id, fleet.queueLengths(id));
    await pause(world, QUEUE_CHECK_MS);
  }
}
