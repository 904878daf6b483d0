/**
 * The end of a run: all faults are repaired, and then every guarantee is checked against every
 * replica.
 */
import { METADATA } from '../../host/files/partition-directories.ts';
import type { NodeId } from '../../model/ids.ts';
import { isBefore } from '../../model/log-position.ts';
import { hostOf, DATA_DIRECTORY } from '../sim-cluster.ts';
import type { CommitLedger } from '../checkers/group-offset-monotone.ts';
import { GuaranteeViolation } from '../checkers/checker-base-class.ts';
import { toleratedProblemsOf } from './tolerated-problems.ts';
import { fetchCommitted } from './offset-commit-workload.ts';
import { recordsOf, type ReadRecord } from './partition-history.ts';
import { retireRemoved, settleMembers } from './random-membership-changes.ts';
import { catchUp } from './client-workload.ts';
import { writeOnce } from './raw-writers.ts';
import { checkRefusal, pause, type SwarmWorld } from './shared-simulation-state.ts';
import { TOPIC } from './plan.ts';
import { checkTables } from './compaction-workload.ts';
import { checkTransactions } from './transactions/final-checks.ts';

/**
 * How long to wait for the injected faults to end. This covers the longest disk stall and the
 * recovery from it.
 */
const FAULTS_OVER_MS = 4000;
/**
 * Multiplies the clients' pauses between requests while the run waits for the last faults to end.
 * Requests during that wait would not test anything new.
 */
const WAITING_PACE = 20;
const HEALTHY_MS_MAX = 40_000;
const AGREED_MS_MAX = 1000;
const READ_ATTEMPTS = 100;
const CAUGHT_UP_MS_MAX = 30_000;
const WRITTEN_MS_MAX = 5000;
const FINAL_WRITER = 99;
const NEEDS_RESTART = /failed|cannot store its votes/;

/** Ends all faults. Returns how many milliseconds the cluster took to become healthy. */
export async function repair(world: SwarmWorld): Promise<number> {
  const { fleet } = world;
  fleet.callBack('all');
  fleet.heal();
  await clearFaults(world, fleet.ids);
  if (world.plan.changesMembers) await settleMembers(world);
  return awaitHealth(world);
}

/** Repairs the disks of these brokers, and waits until no scheduled fault is still pending. */
export async function clearFaults(world: SwarmWorld, ids: readonly number[]): Promise<void> {
  const { simulation, fleet } = world;
  world.isRepairing = true;
  for (const id of ids) {
    simulation.disk(hostOf(id)).clearFaults();
    simulation.disk(hostOf(id)).isFull = false;
  }
  world.pace = WAITING_PACE;
  await pause(world, FAULTS_OVER_MS);
  world.pace = 1;
  for (const id of ids) {
    // A broker that has failed to store its Raft votes recovers only through a restart. This is
    // true even if the affected partition no longer exists.
    const hasFailed = fleet.isUp(id) && fleet.readiness(id).some((why) => NEEDS_RESTART.test(why));
    if (hasFailed) fleet.kill(id, 'power');
  }
  fleet.startDown();
}

export async function awaitHealth(world: SwarmWorld): Promise<number> {
  const { simulation, fleet } = world;
  const startedMs = simulation.now;
  for (;;) {
    // Permanently stop any broker that has been removed from the cluster. `settleMembers` already
    // did this, but it may have missed a broker that was down at the time.
    retireRemoved(world);
    const [problem] = await problems(world);
    const waitedMs = simulation.now - startedMs;
    world.checks.liveness.waited('well', waitedMs, {
      ms: HEALTHY_MS_MAX,
      problem,
    });
    if (problem === undefined) return waitedMs;
    await pause(world, 100);
    // Restart any broker that exited during its start, as a supervisor would.
    fleet.startDown();
  }
}

async function problems(world: SwarmWorld): Promise<string[]> {
  const { fleet, checks } = world;
  const tolerated = toleratedProblemsOf(world);
  const reasons: string[] = [];
  let excused = 0;
  for (const id of fleet.ids) {
    for (const why of await problemsOf(world, id)) {
      if (tolerated.isTolerated(id, why)) excused += 1;
      else reasons.push(`broker ${id}: ${why}`);
    }
  }
  if (reasons.length === 0) checks.damaged?.ended(excused);
  return reasons;
}

async function problemsOf({ fleet }: SwarmWorld, id: number): Promise<string[]> {
  if (!fleet.isUp(id)) return ['not up'];
  const { problems = [] } = await fleet.broker(id).clusterHealth();
  // Ignore complaints about clock skew and shared racks, because the simulation never corrects the
  // clocks or rebalances the racks.
  const reasons = problems
    .filter(({ kind }) => kind !== 'clock-skew' && kind !== 'rack-shared')
    .map(({ text }) => text);
  return [...fleet.readiness(id), ...reasons];
}

/**
 * Runs the final checks. Each replica of each partition becomes leader in turn, and its log is read
 * through another broker.
 */
export async function checkAll(world: SwarmWorld): Promise<void> {
  await checkTopicsAgree(world);
  await world.scenario?.check?.();
  await checkLeftovers(world);
  await checkWrites(world);
  if (world.plan.clients !== 'raw') await catchUp(world, CAUGHT_UP_MS_MAX);
  for (const partition of world.histories.keys()) {
    for (const replica of await replicasOf(world, partition)) {
      await lead(world, partition, replica);
      await checkPartition(world, partition);
    }
  }
  for (const ledger of world.ledgers) await checkLedger(world, ledger);
  if (world.table !== undefined) await checkTables(world, world.table);
  if (world.plan.hasTransactions) await checkTransactions(world);
  await compareLogs(world);
}

/** Checks that each partition accepts a write in time. */
async function checkWrites(world: SwarmWorld): Promise<void> {
  const random = world.simulation.random('swarm/final-writer');
  for (const partition of world.histories.keys()) {
    const startedMs = world.simulation.now;
    for (;;) {
      const broker = world.fleet.pick(random)!;
      const isWritten = await writeOnce(world, broker, {
        partition,
        writer: FINAL_WRITER,
      });
      const waitedMs = world.simulation.now - startedMs;
      const problem = isWritten ? undefined : `${TOPIC}/${partition} takes no write`;
      world.checks.liveness.waited('writable', waitedMs, {
        ms: WRITTEN_MS_MAX,
        problem,
      });
      if (isWritten) break;
      await pause(world, 50);
    }
  }
}

/**
 * Checks that all healthy brokers describe the same topics. This needs retries, because the last
 * change may have been acknowledged only a moment ago, and the other brokers learn of it with the
 * next idle heartbeat.
 */
async function checkTopicsAgree(world: SwarmWorld): Promise<void> {
  const startedMs = world.simulation.now;
  for (;;) {
    const { healthy } = toleratedProblemsOf(world);
    const described = await Promise.all(healthy.map((id) => describeTopics(world, id)));
    const other = described.findIndex((one) => one !== described[0]);
    const [one, two] = [described[0], described[other]];
    const problem =
      other < 0 ? undefined : `broker ${healthy[0]} knows ${one}, broker ${healthy[other]} ${two}`;
    const waitedMs = world.simulation.now - startedMs;
    world.checks.liveness.waited('of one mind', waitedMs, {
      ms: AGREED_MS_MAX,
      problem,
    });
    if (problem === undefined) return;
    await pause(world, 50);
  }
}

async function describeTopics({ fleet }: SwarmWorld, id: number): Promise<string> {
  const topics = await fleet.broker(id).describeTopics();
  return JSON.stringify(
    topics.map(({ name, topicId, partitions }) => [
      name,
      topicId,
      partitions.map(({ replicas }) => replicas),
    ]),
  );
}

async function replicasOf(world: SwarmWorld, partition: number): Promise<readonly NodeId[]> {
  const [id] = toleratedProblemsOf(world).healthy;
  const [topic] = await world.fleet.broker(id!).describeTopics([TOPIC]);
  return topic?.partitions[partition]?.replicas ?? [];
}

async function lead(world: SwarmWorld, partition: number, replica: NodeId): Promise<void> {
  await untilDone(world, `broker ${replica} does not take over ${TOPIC}/${partition}`, async () => {
    // Do not transfer leadership to a replica that has failed because of disk damage. Such a
    // replica cannot remain leader once the damage is detected.
    if (toleratedProblemsOf(world).hasFailed(replica, TOPIC, partition)) return;
    await world.fleet.broker(replica).transferLeadership({ topic: TOPIC, partition }, replica);
  });
}

async function checkPartition(world: SwarmWorld, partition: number): Promise<void> {
  const history = world.histories[partition]!;
  await untilDone(world, `${history.name} cannot be read to its end`, async () => {
    const { records, logStart } = await readPartition(world, partition);
    history.readToEnd(records, logStart);
  });
}

async function checkLedger(world: SwarmWorld, ledger: CommitLedger): Promise<void> {
  const startedMs = world.simulation.now;
  while (!(await fetchCommitted(world, ledger))) {
    const waitedMs = world.simulation.now - startedMs;
    const problem = `no broker returns the committed offset of ${ledger.name}`;
    world.checks.liveness.waited('answered', waitedMs, { ms: WRITTEN_MS_MAX, problem });
    await pause(world, 50);
  }
}

/**
 * Waits until every replica has synced all entries that are known to be committed, and then
 * compares the replicas' logs for each partition.
 */
async function compareLogs(world: SwarmWorld): Promise<void> {
  const { byteEqualLogs, liveness, raft } = world.checks;
  const startedMs = world.simulation.now;
  for (;;) {
    const partitions = world.fleet.hostedPartitions().filter(({ from, to }) => isBefore(from, to));
    const problem = firstDefined(partitions, ({ id, brokers, from, to }) =>
      byteEqualLogs.missing(id, brokers, { from, to }),
    );
    const waitedMs = world.simulation.now - startedMs;
    liveness.waited('synced', waitedMs, { ms: AGREED_MS_MAX, problem });
    if (problem === undefined) {
      for (const { id, brokers, from, to } of partitions) {
        if (!raft.logMatching.compacted.has(id.key))
          byteEqualLogs.compare(id, brokers, { from, to });
      }
      return;
    }
    await pause(world, 5);
  }
}

function firstDefined<T, R>(items: readonly T[], look: (item: T) => R | undefined): R | undefined {
  for (const item of items) {
    const found = look(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

async function readPartition(
  world: SwarmWorld,
  partition: number,
): Promise<{ records: readonly ReadRecord[]; logStart: number }> {
  const random = world.simulation.random('swarm/final-reader');
  const broker = world.fleet.pick(random)!;
  const request = { topic: TOPIC, partition };
  const earliest = await broker.listOffsets({ ...request, at: { kind: 'earliest' } });
  const logStart = earliest.offset ?? 0;
  const records: ReadRecord[] = [];
  for (;;) {
    const offset = logStart + records.length;
    const sizes = {
      bytesMin: 1,
      bytesMax: random.integer(1, 100_000),
      waitMsMax: 0,
    };
    const shownWhenAsked = world.histories[partition]!.asking();
    const answer = await broker.fetch({ ...request, offset, ...sizes });
    world.histories[partition]!.fetched(answer, shownWhenAsked);
    const { batches, highWatermark } = answer;
    const more = recordsOf(batches, offset);
    for (const record of more) records.push(record);
    if (logStart + records.length >= highWatermark) return { records, logStart };
    if (more.length === 0)
      throw new GuaranteeViolation(`${TOPIC}/${partition}: nothing at ${offset}`);
  }
}

/** Retries after the errors that a client would retry. */
async function untilDone(
  world: SwarmWorld,
  what: string,
  attempt: () => Promise<unknown>,
): Promise<void> {
  let refusal: unknown;
  for (let n = 0; n < READ_ATTEMPTS; n += 1) {
    try {
      await attempt();
      return;
    } catch (error) {
      // Also retry after OFFSET_OUT_OF_RANGE, because retention may have deleted the records that
      // were being read.
      checkRefusal(error, what, 'OFFSET_OUT_OF_RANGE');
      refusal = error;
      await pause(world, 100);
    }
  }
  throw new GuaranteeViolation(`${what}: ${String(refusal)}`);
}

/**
 * How long brokers get to delete leftover files. This allows for a deletion that hit a full disk,
 * which is retried after five seconds.
 */
const REMOVED_MS_MAX = 15_000;
const PARTITION = /^(.+)-(\d+)$/;
const STRAY = /^(.{22})-\d+\.stray$/;
const OWN = '__cluster_metadata';

/**
 * Checks that once the cluster is healthy, no broker has files of partitions that it should not
 * host.
 */
async function checkLeftovers(world: SwarmWorld): Promise<void> {
  const startedMs = world.simulation.now;
  for (;;) {
    const { healthy } = toleratedProblemsOf(world);
    const found = (await Promise.all(healthy.map((id) => leftoversOf(world, id)))).flat();
    const waitedMs = world.simulation.now - startedMs;
    world.checks.liveness.waited('tidy', waitedMs, { ms: REMOVED_MS_MAX, problem: found[0] });
    if (found.length === 0) return;
    await pause(world, 100);
  }
}

async function leftoversOf(world: SwarmWorld, id: number): Promise<string[]> {
  const { simulation, fleet, checks } = world;
  const topics = await fleet.broker(id).describeTopics();
  const names = (await simulation.disk(hostOf(id)).list(DATA_DIRECTORY)).map(({ name }) => name);
  const isKnown = (name: string): boolean => {
    const [, strayOf] = STRAY.exec(name) ?? [];
    if (strayOf !== undefined) {
      // A flipped bit can make another valid topic id, and a broker keeps what it never hosted.
      if (checks.damaged?.hasCorrupted(id, `${DATA_DIRECTORY}/${name}/${METADATA}`)) return true;
      return topics.some(({ topicId }) => topicId === strayOf);
    }
    const [, topic, partition] = PARTITION.exec(name) ?? [];
    if (topic === undefined || topic === OWN) return true;
    const replicas = topics.find((one) => one.name === topic)?.partitions[Number(partition)]
      ?.replicas;
    return replicas?.some((one) => one === id) === true;
  };
  return names
    .filter((name) => !isKnown(name))
    .map((name) => `broker ${id} still has files of ${name}`);
}
