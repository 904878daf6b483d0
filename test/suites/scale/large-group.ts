import { setTimeout as sleep } from 'node:timers/promises';
import { showTopicPartition } from '../../../src/model/topic-partition.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { showCount, showMegabytes, showSeconds } from './figures.ts';
import { LargeGroupMember, type MemberOptions } from './large-group-member.ts';
import { cpuMs, residentBytes } from './memory.ts';

const GROUP = 'large';
const MEMBERS = 1000;
const TOPICS = 100;
const PARTITIONS_EACH = 10;
const AT_ONCE = 50;
const POLL_MS = 20;
const WAIT_MS_MAX = 300_000;
/**
 * How long to wait before checking that the group has not rebalanced. This is longer than three
 * heartbeat intervals.
 */
const QUIET_MS = 10_000;

/**
 * Measures the rebalance that follows when the 1,000th member joins a group that subscribes to 100
 * topics.
 */
export async function showLargeGroup(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ waitMsMax: WAIT_MS_MAX });
  const topics = Array.from({ length: TOPICS }, (_, at) => `events-of-the-department-${100 + at}`);
  for (const topic of topics) await cluster.createTopic(topic, PARTITIONS_EACH);
  tell(`${TOPICS} topics with ${PARTITIONS_EACH} partitions and three replicas each`);
  const partitions = topics.flatMap((topic) =>
    Array.from({ length: PARTITIONS_EACH }, (_, partition) => ({ topic, partition })),
  );
  const options: MemberOptions = {
    addresses: cluster.kafkaAddresses,
    groupId: GROUP,
    topics,
    partitions,
  };
  const members: LargeGroupMember[] = [];
  const startedAtMs = performance.now();
  while (members.length < MEMBERS - 1) {
    if (members.length % AT_ONCE === 0) await sleep(POLL_MS);
    members.push(new LargeGroupMember(options));
  }
  const startMs = (await stable(members)) - startedAtMs;
  tell(`the first ${members.length} members are stable after ${showSeconds(startMs)}`);
  const { nodeId } = await cluster.ask((client) => client.findCoordinator(GROUP));
  const cpuBeforeMs = cpuMs(cluster.pidOf(nodeId)!);
  const changedAtMs = performance.now();
  members.push(new LargeGroupMember(options));
  const rebalanceMs = (await stable(members)) - changedAtMs;
  const usedMs = cpuMs(cluster.pidOf(nodeId)!) - cpuBeforeMs;
  const lastJoinMs = Math.max(...members.map((one) => one.joinedAtMs)) - changedAtMs;
  const generation = members[0]!.generationId;
  const owned = members.flatMap((one) => one.owned.map(showTopicPartition));
  if (owned.length !== partitions.length || new Set(owned).size !== partitions.length) {
    throw new Error(`${owned.length} of ${partitions.length} partitions are owned.`);
  }
  tell(
    `all ${members.length} members are stable ${showSeconds(rebalanceMs)} after the last one joined`,
  );
  const memory = cluster.nodeIds.map((id) => showMegabytes(residentBytes(cluster.pidOf(id)!)));
  const ownMemory = showMegabytes(process.memoryUsage.rss());
  await checkQuiet(cluster, generation);
  await cluster.kill9(nodeId);
  await checkQuiet(cluster, generation);
  await Promise.all(members.map((one) => one.stop()));
  return [
    `${showCount(MEMBERS)} members over as many connections, each subscribed to ${TOPICS} topics:`,
    `a rebalance takes ${showSeconds(rebalanceMs)} until all members are stable, of which ${showSeconds(lastJoinMs)} pass before the last member is notified by its heartbeat; the coordinator uses ${showSeconds(usedMs)} of CPU for it;`,
    `each of the ${showCount(partitions.length)} partitions has one owner, no member was removed, and killing the coordinator causes no rebalance;`,
    `memory of the brokers ${memory.join(', ')}, of all members together ${ownMemory}`,
  ].join(' ');
}

/** Waits for a while, and then checks that the group has not rebalanced or lost a member. */
async function checkQuiet(cluster: ClusterProcesses, generation: number): Promise<void> {
  await sleep(QUIET_MS);
  const { groups } = await cluster.ask((client) =>
    client.group({ kind: 'describe', groupIds: [GROUP] }),
  );
  const { state, generationId, members } = groups[0]!;
  if (state === 'Stable' && generationId === generation && members.length === MEMBERS) return;
  throw new Error(
    `The group is ${state} with ${members.length} members in generation ${generationId}, not ${generation}.`,
  );
}

/**
 * Waits until all members have their assignments in the same generation. Returns the time at which
 * the last member received its assignment.
 */
async function stable(members: readonly LargeGroupMember[]): Promise<number> {
  const ended = Promise.race(members.map((one) => one.running)).then(() => {
    throw new Error('A member ended.');
  });
  ended.catch(() => undefined);
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  while (performance.now() < deadlineMs) {
    const times = members.map((one) => one.stableAtMs ?? Number.POSITIVE_INFINITY);
    const generations = new Set(members.map((one) => one.generationId));
    if (generations.size === 1 && Number.isFinite(Math.max(...times))) return Math.max(...times);
    await Promise.race([sleep(POLL_MS), ended]);
  }
  const count = members.filter((one) => one.stableAtMs !== undefined).length;
  throw new Error(`Only ${count} of ${members.length} members were stable in the end.`);
}
