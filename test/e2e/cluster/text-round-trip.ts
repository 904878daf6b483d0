/** Round-trips real text through `produce` and `consume`, as users run them. */
import type { TopicPartition } from '../../../src/model/topic-partition.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla, type CommandResult } from '../../support/run-command.ts';

/** Transfers leadership repeatedly, each time to the next replica. */
export async function moveLeader(
  cluster: ClusterProcesses,
  partition: TopicPartition,
  times: number,
): Promise<void> {
  for (let i = 0; i < times; i += 1) {
    const leader = await cluster.leaderOf(partition);
    const to = (leader % cluster.places.length) + 1;
    const { code, stderr } = await flotilla(
      ['partition', 'transfer-leadership', partition.topic, '-p', `${partition.partition}:${to}`],
      { env: brokersOf(cluster) },
    );
    if (code !== 0) throw new Error(`The leadership did not move to ${to}: ${stderr}`);
  }
}

/** Returns the environment variable that points a CLI command at the running brokers. */
export function brokersOf(cluster: ClusterProcesses): Record<string, string> {
  return { FLOTILLA_BROKERS: cluster.urls.join(',') };
}

export async function produceLines(
  cluster: ClusterProcesses,
  topic: string,
  input: Uint8Array,
  ...options: string[]
): Promise<CommandResult> {
  return await flotilla(['produce', topic, '-p', '0', ...options], {
    input,
    env: brokersOf(cluster),
  });
}

export async function consumeAll(
  cluster: ClusterProcesses,
  topic: string,
  ...options: string[]
): Promise<CommandResult> {
  const args = ['consume', topic, '-p', '0', '-o', 'start', '--exit-at-end', ...options];
  return await flotilla(args, { env: brokersOf(cluster), msMax: 120_000 });
}

/**
 * Returns the last offset that `consume -f '%o\n'` printed, or -1 if the offsets are not
 * consecutive from 0.
 */
export function lastOfDenseOffsets(printed: Buffer): number {
  const offsets = printed.toString().split('\n').slice(0, -1).map(Number);
  return offsets.every((offset, i) => offset === i) ? offsets.length - 1 : -1;
}
