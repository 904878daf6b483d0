/**
 * Decides which problems are tolerated at the end of a simulation run that corrupted one broker's
 * disk. That broker must report the damage itself, either by refusing to start or by naming its
 * failed replicas in its readiness check. The simulation does not replace the disk, because a
 * broker with a new disk is a different Raft voter and would need a membership change.
 */
import { METADATA_TOPIC, type TopicPartition } from '../../model/topic-partition.ts';
import { StorageRefused } from '../../storage/unusable-directory-error.ts';
import { hostOf } from '../sim-cluster.ts';
import type { SwarmWorld } from './shared-simulation-state.ts';

export interface ToleratedProblems {
  /** The brokers that are fully healthy. */
  readonly healthy: readonly number[];
  /**
   * True if `problem` is an expected result of the injected corruption. `by` is the broker that
   * reported the problem.
   */
  isTolerated(by: number, problem: string): boolean;
  /**
   * True if this replica is known to have failed because of the injected damage. Problems with
   * replicas that were not corrupted are never tolerated.
   */
  hasFailed(broker: number, topic: string, partition: number): boolean;
}

export function toleratedProblemsOf({
  fleet,
  checks,
}: Pick<SwarmWorld, 'fleet' | 'checks'>): ToleratedProblems {
  const { damaged } = checks;
  if (damaged === undefined || !damaged.isHit) return allHealthy(fleet.ids);
  const { id } = damaged;
  const healthy = fleet.ids.filter((other) => other !== id);
  if (!fleet.isUp(id)) {
    if (!(fleet.refusalOf(id) instanceof StorageRefused)) return allHealthy(fleet.ids);
    return {
      healthy,
      isTolerated: (by, problem) =>
        by === id ||
        problem.startsWith(`Broker ${id} on ${hostOf(id)} cannot be reached`) ||
        lacksOne(problem) ||
        awaitsRepairOn(id, problem) ||
        withoutCopyOn(id, problem) !== undefined,
      hasFailed: (broker) => broker === id,
    };
  }
  const said = fleet.readiness(id);
  const saysFailed = (topic: string, partition: number): boolean =>
    damaged.corrupts(id, topic, partition) &&
    said.some((why) => why.startsWith(nameOf(topic, partition)));
  const isOut = saysFailed(METADATA_TOPIC, 0);
  return {
    healthy: isOut ? healthy : fleet.ids,
    isTolerated: (by, problem) => {
      // Health reports name the damaged broker in two ways. "Broker 2, ..." repeats a problem that
      // broker 2 reported itself. "Broker 2: ..." is a problem that another broker found with
      // broker 2's metadata replica.
      const [prefix, ofMetadata] = [`Broker ${id}, `, `Broker ${id}: `];
      const isItsWord = problem.startsWith(prefix);
      if (isOut) {
        if (isItsWord || problem.startsWith(ofMetadata) || by === id) return true;
        return lacksOne(problem) || withoutCopyOn(id, problem) !== undefined;
      }
      const lacking = withoutCopyOn(id, problem);
      if (lacking !== undefined) {
        return lacking.every(({ topic, partition }) => saysFailed(topic, partition));
      }
      const about = isItsWord ? problem.slice(prefix.length) : problem;
      const [, topic = '', partition] = /^(\S+)\/(\d+)(?: has |: )/.exec(about) ?? [];
      if (!saysFailed(topic, Number(partition))) return false;
      const isItsOwn = by === id && problem.startsWith(nameOf(topic, Number(partition)));
      return isItsWord || isItsOwn || lacksOne(problem);
    },
    hasFailed: (broker, topic, partition) =>
      broker === id && (isOut || saysFailed(topic, partition)),
  };
}

function allHealthy(ids: readonly number[]): ToleratedProblems {
  return { healthy: ids, isTolerated: () => false, hasFailed: () => false };
}

function nameOf(topic: string, partition: number): string {
  const name = topic === METADATA_TOPIC ? 'The metadata partition' : `${topic}/${partition}`;
  return `${name} has failed on this broker: `;
}

function lacksOne(problem: string): boolean {
  const [, inSync, all] = / has (\d+) of (\d+) replicas in sync\.$/.exec(problem) ?? [];
  return Number(inSync) === Number(all) - 1;
}

/**
 * True if the health message `problem` says that a partition is one in-sync replica short, because
 * its replica on `broker` cannot be rebuilt while that broker is down.
 */
function awaitsRepairOn(broker: number, problem: string): boolean {
  const [inSync = '', why = ''] = problem.split(', because it is moving ');
  return (
    lacksOne(`${inSync}.`) &&
    why.startsWith(`(broker ${broker} is copying it again: `) &&
    why.endsWith(`waits for broker ${broker}, which is away.`)
  );
}

/**
 * Parses a health message that says that partitions are missing their replicas on `broker`, and
 * returns those partitions. Returns undefined for any other message.
 */
function withoutCopyOn(broker: number, problem: string): TopicPartition[] | undefined {
  const [, names] =
    /^(.*) (?:is missing its replica|are missing their replicas) on broker \d+\.$/.exec(problem) ??
    [];
  if (names === undefined || !problem.endsWith(` on broker ${broker}.`)) return undefined;
  return Array.from(names.matchAll(/([^\s,]+)\/(\d+)/g), ([, topic, partition]) => {
    return { topic: topic!, partition: Number(partition) };
  });
}
