/** Finds and describes partitions that have no leader or are under-replicated. */
import { shellOperand } from '../../../base/shell-quoting.ts';
import type { MultiRaftHost } from '../../../host/multi-raft-host.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { NodeId } from '../../../model/ids.ts';
import {
  partitionKey,
  showTopicPartition,
  type TopicPartition,
} from '../../../model/topic-partition.ts';
import type { ReplicaDescription, HealthProblem } from '../../../api/broker-api.ts';
import { showPartitions } from '../../../api/views/group-diagnostic-finding.ts';
import type { Connectivity } from '../../../cluster/leaders/connectivity.ts';
import { progressOfMove } from '../../../cluster/reassignments/reassignment-progress.ts';
import { brokerSubject } from '../../../model/problem.ts';

export interface ReplicaQueries {
  readonly replicasOf: (tp: TopicPartition) => Promise<readonly ReplicaDescription[]>;
}

/**
 * Reports the partitions that have no leader. Pass `isExplained` if the health report already names
 * the cause, such as a broker that is down. No diagnostic command is then suggested.
 */
export function withoutLeader(
  unhealthy: readonly UnhealthyPartition[],
  { isExplained }: { readonly isExplained: boolean },
): HealthProblem[] {
  const found = unhealthy.filter(({ hasLeader }) => !hasLeader);
  const [first] = found;
  if (first === undefined) return [];
  const next = `npx flotilla raft history ${shellOperand(showTopicPartition(first.tp))}`;
  const problem = { kind: 'no-leader', subject: 'cluster', ...(!isExplained && { next }) } as const;
  if (found.length === 1) {
    return [{ ...problem, text: `Writes to ${named(found)} are failing: it has no leader.` }];
  }
  const topics = new Set(found.map(({ tp }) => tp.topic)).size;
  const where = topics === 1 ? '' : ` of ${topics} topics`;
  const text = `Writes are failing on ${found.length} partitions${where}, which have no leader: ${named(found)}.`;
  return [{ ...problem, text }];
}

/**
 * Reports under-replicated partitions. Partitions whose missing replicas are down or failing on the
 * same machines share one sentence in the report. Each remaining partition gets its own sentence.
 */
export async function underReplicated(
  unhealthy: readonly UnhealthyPartition[],
  isExplained: (broker: NodeId) => boolean,
  machines: readonly (readonly NodeId[])[],
  shownMax: number,
  moves: Moves,
): Promise<{ readonly reasons: HealthProblem[]; readonly left: number }> {
  const led = unhealthy.filter(({ hasLeader }) => hasLeader);
  const firstOf = new Map(machines.flatMap((ids) => ids.map((id) => [id, ids[0]!])));
  const machineOf = (id: NodeId): NodeId => firstOf.get(id) ?? id;
  const byMachines = new Map<string, UnhealthyPartition[]>();
  const single: UnhealthyPartition[] = [];
  for (const one of led) {
    if (moves.isMoving(one) || !one.missing.every(isExplained)) single.push(one);
    else {
      const key = ascending(one.missing.map(machineOf)).join();
      byMachines.set(key, [...(byMachines.get(key) ?? []), one]);
    }
  }
  const together = Array.from(byMachines.values(), (found): HealthProblem => {
    const lack = found.length === 1 ? 'is missing its replica' : 'are missing their replicas';
    const lists = found.map(({ missing }) =>
      missing.toSorted((a, b) => machineOf(a) - machineOf(b) || a - b),
    );
    const brokers = lists[0]!.map((_, at) =>
      showBrokers(ascending([...new Set(lists.map((ids) => ids[at]!))]), 'or'),
    );
    return {
      kind: 'replicas-missing',
      subject: brokerSubject(...ascending(found[0]!.missing.map(machineOf))),
      text: `${named(found)} ${lack} on broker ${brokers.join(' and ')}.`,
    };
  });
  const shown = single.slice(0, Math.max(0, shownMax - together.length));
  const reasons = [...together, ...(await Promise.all(shown.map((one) => moves.reasonOf(one))))];
  return { reasons, left: single.length - shown.length };
}

export function showBrokers(ids: readonly NodeId[], conjunction: 'and' | 'or'): string {
  const others = ids.slice(0, -1).join(', ');
  return others === '' ? ids.join() : `${others} ${conjunction} ${ids.at(-1)}`;
}

function ascending(ids: readonly NodeId[]): NodeId[] {
  return ids.toSorted((a, b) => a - b);
}

function named(found: readonly UnhealthyPartition[]): string {
  return showPartitions(found.map(({ tp }) => showTopicPartition(tp)));
}

function plainReason({ tp, missing, replicaCount }: UnhealthyPartition): HealthProblem {
  const name = showTopicPartition(tp);
  return {
    kind: 'under-replicated',
    subject: `partition ${name}`,
    text: `${name} has ${replicaCount - missing.length} of ${replicaCount} replicas in sync.`,
    next: `npx flotilla raft describe ${shellOperand(name)}`,
  };
}

/** Explains why a partition is being moved or repaired, and how far that has progressed. */
export class Moves {
  private readonly image: MetadataImage;
  private readonly host: MultiRaftHost;
  private readonly questions: ReplicaQueries;

  constructor(image: MetadataImage, host: MultiRaftHost, questions: ReplicaQueries) {
    this.image = image;
    this.host = host;
    this.questions = questions;
  }

  isMoving({ tp }: UnhealthyPartition): boolean {
    return this.image.topic(tp.topic)?.moved?.get(tp.partition)?.move !== undefined;
  }

  async reasonOf(unhealthy: UnhealthyPartition): Promise<HealthProblem> {
    const { tp } = unhealthy;
    const plain = plainReason(unhealthy);
    const move = this.image.topic(tp.topic)?.moved?.get(tp.partition)?.move;
    if (move === undefined) return plain;
    const [target, before] = [move.target, move.before].map((list) =>
      list.map(({ nodeId }) => nodeId),
    );
    const text = `${plain.text.slice(0, -1)}, because it is moving (${move.reason})`;
    const next = 'npx flotilla cluster moves';
    // A restarted broker reports from its stored metadata, but describes only what it has applied.
    const replicas = await this.questions.replicasOf(tp).catch((error: unknown) => {
      if (!(error instanceof BrokerError)) throw error;
    });
    if (replicas === undefined) return { ...plain, text: `${text}.`, next };
    const { state, percent } = progressOfMove(
      { target: target!, before: before! },
      replicas,
      (id) => this.host.peers.isConnected(id),
    );
    const done = percent === undefined ? '' : `, ${percent} % copied`;
    return { ...plain, text: `${text}: ${state}${done}.`, next };
  }
}

export interface UnhealthyPartition {
  readonly tp: TopicPartition;
  readonly hasLeader: boolean;
  /** The brokers whose replicas are not in sync: all of them when there is no leader. */
  readonly missing: readonly NodeId[];
  readonly replicaCount: number;
}

/**
 * Returns the partitions that have no leader, or fewer replicas in sync than they should. With
 * `links`, a leader counts even if only this broker's peers reach it.
 */
export function unhealthyPartitions(
  image: MetadataImage,
  host: MultiRaftHost,
  links?: Pick<Connectivity, 'unlinkedLeader'>,
): UnhealthyPartition[] {
  const found: UnhealthyPartition[] = [];
  for (const topic of image.topics) {
    for (const [partition, replicas] of topic.partitions.entries()) {
      const id = { topicId: topic.topicId, partition };
      const row = links?.unlinkedLeader(id) ?? host.leadership.get(partitionKey(id));
      const hasLeader = row?.leader !== undefined;
      const inSync = hasLeader ? row.inSync : [];
      if (inSync.length >= replicas.length) continue;
      const missing = replicas
        .map(({ nodeId }) => nodeId)
        .filter((nodeId) => !inSync.includes(nodeId));
      const tp = { topic: topic.name, partition };
      found.push({ tp, hasLeader, missing, replicaCount: replicas.length });
    }
  }
  return found;
}
