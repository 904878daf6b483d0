/**
 * The share group workload of a randomized run. At the end of the run, it checks that the group's
 * lag reaches zero and that every record is accounted for.
 */
import { nodeId } from '../../../model/ids.ts';
import { GROUPS_TOPIC } from '../../../model/topic-partition.ts';
import { iterateRecords, type RecordView } from '../../../record/iterate-records.ts';
import { DEAD_LETTER_HEADERS, type PartitionProgress } from '../../../api/share/requests.ts';
import type { Letter } from '../../checkers/shares/share-group-checkers.ts';
import { LETTERS, TOPIC } from '../plan.ts';
import {
  checkRefusal,
  noteBroken,
  pause,
  within,
  type SwarmWorld,
} from '../shared-simulation-state.ts';
import { ATTEMPTS_MAX, nameOf, QUEUE, Terms } from './share-group-setup.ts';
import { SwarmWorker } from './swarm-worker.ts';

const WORKERS = 3;
const decoder = new TextDecoder();

export function shareClients(world: SwarmWorld): Promise<void>[] {
  const terms = new Terms(world);
  const isOver = (): boolean => world.isOver;
  const workers = Array.from({ length: WORKERS }, (_, n) =>
    workOn({ world, terms, isOver, isKind: false }, `worker-${n}`),
  );
  return [...workers, watchOffsets(world), moveLeaders(world)];
}

async function workOn(
  shift: { world: SwarmWorld; terms: Terms; isKind: boolean; isOver: () => boolean },
  name: string,
): Promise<void> {
  const { world, isOver } = shift;
  const random = world.simulation.random(`swarm/${name}`);
  while (!isOver()) {
    const { up } = world.fleet;
    const entryBroker = up[random.integer(0, Math.max(up.length - 1, 0))];
    // Use the same member id for every connection. That tests the case in which a member reconnects
    // while its old connection still holds record locks.
    if (entryBroker !== undefined)
      await new SwarmWorker({ ...shift, random, memberId: name }, entryBroker).run();
    await pause(world, random.integer(10, 200));
  }
}

async function watchOffsets(world: SwarmWorld): Promise<void> {
  while (!world.isOver) {
    await progressOf(world);
    await pause(world, 700);
  }
}

async function progressOf(world: SwarmWorld): Promise<readonly PartitionProgress[] | undefined> {
  const broker = world.fleet.pick(world.simulation.random('swarm/share-offsets'));
  const asked = broker
    ?.share({ kind: 'offsets', groupId: QUEUE, withRecords: true })
    .catch((error: unknown) => {
      checkRefusal(error, 'offsets of the share group', 'GROUP_ID_NOT_FOUND');
      return undefined;
    });
  const partitions = (asked && (await within(world, asked, 2000)))?.partitions;
  for (const { partition, startOffset } of partitions ?? []) {
    world.checks.shares.startOffsetMoves.saw(`${TOPIC}/${partition}`, startOffset);
  }
  return partitions;
}

/**
 * Transfers partition leadership at random throughout the run. A run injects only a few faults, so
 * these extra leader changes are needed to interrupt the share group at many different points in
 * its work.
 */
async function moveLeaders(world: SwarmWorld): Promise<void> {
  const { fleet, plan, simulation } = world;
  const random = simulation.random('swarm/share-leaders');
  while (!world.isRepairing) {
    const tp = random.chance(0.5)
      ? { topic: random.chance(0.6) ? GROUPS_TOPIC : LETTERS, partition: 0 }
      : { topic: TOPIC, partition: random.integer(0, plan.partitions - 1) };
    fleet
      .pick(random)
      ?.transferLeadership(tp, nodeId(random.integer(1, plan.brokers)))
      .catch((error: unknown) => checkRefusal(error, 'transfer'))
      .catch((error: unknown) => noteBroken(world, error));
    await pause(world, random.integer(200, 2500));
  }
}

/**
 * Drains the share group and checks that no record was lost. Call this before leaders change again,
 * because a new leader drops all record locks, which would hide a lock that failed to expire.
 */
export async function checkQueue(world: SwarmWorld): Promise<void> {
  const { simulation, checks } = world;
  let drained: readonly PartitionProgress[] | undefined;
  let hasFailed = false;
  const isOver = (): boolean => drained !== undefined || hasFailed;
  const worked = workOn(
    { world, terms: new Terms(world), isKind: true, isOver },
    'last-worker',
  ).catch((error: unknown) => noteBroken(world, error));
  try {
    for (const startedMs = simulation.now; drained === undefined; await pause(world, 50)) {
      const partitions = await progressOf(world);
      const behind = partitions?.length ? partitions.find(({ lag }) => lag !== 0) : 'no answer';
      const problem = behind && `the queue is not drained: ${JSON.stringify(behind)}`;
      checks.shares.startOffsetMoves.waited(simulation.now - startedMs, problem);
      if (problem === undefined) drained = partitions;
    }
  } finally {
    hasFailed = true;
  }
  await worked;
  const letters = lettersIn(await readAll(world, { topic: LETTERS, partition: 0 }));
  for (const { partition, startOffset = 0 } of drained) {
    for (const { offset, value } of await readAll(world, { topic: TOPIC, partition })) {
      if (offset >= startOffset) break;
      const name = nameOf(partition, offset);
      const [text, story] = [textOf(value), checks.shares.storyOf(name)];
      checks.shares.noJobLost.ended(name, text, story, letters.get(name) ?? [], ATTEMPTS_MAX);
    }
  }
}

function lettersIn(records: readonly RecordView[]): ReadonlyMap<string, readonly Letter[]> {
  const letters = new Map<string, Letter[]>();
  for (const { value, headers } of records) {
    const said = (what: keyof typeof DEAD_LETTER_HEADERS): number =>
      Number(textOf(headers.find(({ key }) => key === DEAD_LETTER_HEADERS[what])!.value));
    const name = nameOf(said('partition'), said('offset'));
    const letter = { value: textOf(value), attempts: said('attempts') };
    letters.set(name, [...(letters.get(name) ?? []), letter]);
  }
  return letters;
}

async function readAll(
  world: SwarmWorld,
  tp: { topic: string; partition: number },
): Promise<RecordView[]> {
  const random = world.simulation.random('swarm/final-reader');
  const records: RecordView[] = [];
  for (const startedMs = world.simulation.now; ;) {
    try {
      const broker = world.fleet.pick(random)!;
      const { offset: end = 0 } = await broker.listOffsets({ ...tp, at: { kind: 'latest' } });
      if (records.length >= end) return records;
      const sizes = { bytesMin: 0, bytesMax: 100_000, waitMsMax: 0 };
      const { batches } = await broker.fetch({ ...tp, offset: records.length, ...sizes });
      for (const batch of batches) records.push(...iterateRecords(batch));
    } catch (error) {
      checkRefusal(error, `read ${tp.topic}`);
      const limit = { ms: 5000, problem: `${tp.topic} cannot be read: ${String(error)}` };
      world.checks.liveness.waited('readable', world.simulation.now - startedMs, limit);
      await pause(world, 50);
    }
  }
}

function textOf(bytes: Uint8Array | null): string {
  return decoder.decode(bytes ?? undefined);
}
