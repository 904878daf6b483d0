/**
 * `topic reassign` and `topic set-replication-factor`: change which brokers hold a topic's
 * replicas.
 */
import { InvalidArgumentError, type Command } from 'commander';
import { shellOperand } from '../../base/shell-quoting.ts';
import { countOf } from '../../base/format-units.ts';
import { listMoves } from '../../broker/admin-operations/list-partition-reassignments.ts';
import { movePartitions } from '../../broker/admin-operations/reassign-partitions.ts';
import type { ReplicaPlacement } from '../../metadata/broker-loads.ts';
import type { PlannedMove } from '../../metadata/plan-replica-balancing.ts';
import { replicationReason } from '../../metadata/reassignment-reasons.ts';
import { ratePart } from '../../metadata/apply-reassignment-records.ts';
import { NODE_ID_MAX, nodeId, type NodeId } from '../../model/ids.ts';
import { parseCount, parseInteger, parsePartition } from '../option-value-parsers.ts';
import { CliError } from '../cli-error.ts';
import {
  addMoveOptions,
  startMoves,
  readPlacement,
  type MoveOptions,
} from '../reassignments/start-reassignments.ts';
import { planReplicationFactor } from '../reassignments/plan-reassignments.ts';
import { changeCluster, printJson, printResult, readFromCluster } from '../output-options.ts';
import { findTopic } from '../find-topic.ts';
import { addYesOption, confirm, type ConfirmOptions } from '../confirm.ts';

interface Wanted {
  readonly partition: number;
  readonly replicas: readonly NodeId[];
}

export function registerTopicMoves(topic: Command): void {
  registerReassign(topic);
  registerReplicationFactor(topic);
}

function registerReassign(topic: Command): void {
  type Options = MoveOptions &
    ConfirmOptions & { readonly to?: readonly Wanted[]; readonly cancel?: boolean };
  addMoveOptions(
    topic
      .command('reassign')
      .option('-y, --yes', 'allow fewer replicas than before, without a confirmation')
      .description('move replicas of a topic to other brokers')
      .argument('<name>')
      .option(
        '--to <partition:nodes>',
        'such as 0:1,2,3; the first broker is the preferred leader; may be repeated',
        collectWanted,
      )
      .option('--cancel', 'cancel the moves of this topic'),
  ).action(async (name: string, options: Options) => {
    if (options.cancel === true) return cancel(name, options);
    if (options.to === undefined) {
      throw new CliError('No target brokers were specified.', 'add --to 0:1,2,3, or --cancel.');
    }
    await readFromCluster(options, (broker) => findTopic(broker, name));
    const { placements } = await readPlacement(options);
    const moves = options.to.map(({ partition, replicas }) => {
      const from = placementOf(placements, name, partition).replicas;
      return { topic: name, partition, from, to: replicas };
    });
    const isAsked = process.stdin.isTTY && options.dryRun !== true;
    if (options.yes !== true && !isAsked) refuseFewerReplicas(name, moves);
    await confirmFewerReplicas(name, moves, options);
    await startMoves(moves, 'reassigned by hand', options);
    await printJson(options, { moves });
  });
}

/** `--to 2:1` is easily meant as "let broker 1 lead", and nobody confirms what a script does. */
function refuseFewerReplicas(name: string, moves: readonly PlannedMove[]): void {
  const shrinking = moves.filter(({ from, to }) => to.length < from.length);
  if (shrinking.length === 0) return;
  const flags = moves.map(({ partition, from, to }) => {
    const replicas = [...new Set([...to, ...from])].slice(0, Math.max(from.length, to.length));
    return `--to ${partition}:${replicas.join(',')}`;
  });
  throw new CliError(
    `--to lists all replicas, so ${countOf(shrinking.length, 'partition')} would have fewer than before.`,
    `add --yes, or keep their number with: npx flotilla topic reassign ${shellOperand(name)} ${flags.join(' ')}`,
  );
}

async function cancel(name: string, options: MoveOptions): Promise<void> {
  const count = await changeCluster(options, async (broker) => {
    const admin = broker;
    const moves = (await admin.ask(listMoves, {})).filter((move) => move.topic === name);
    const back = moves.map(({ topic, partition }) => ({ topic, partition, cancel: true as const }));
    const validateOnly = options.dryRun ?? false;
    const settings = { reason: 'cancelled', validateOnly, ...ratePart(options.rate) };
    if (back.length > 0) await admin.ask(movePartitions, { moves: back, ...settings });
    return back.length;
  });
  const verb = options.dryRun === true ? 'would go' : 'will go';
  await printResult(
    options,
    { topic: name, count },
    count === 0
      ? `No partition of ${name} is moving.`
      : `${countOf(count, 'partition')} of ${name} ${verb} back to the previous replicas.`,
  );
}

function placementOf(
  placements: readonly ReplicaPlacement[],
  topic: string,
  partition: number,
): ReplicaPlacement {
  const placement = placements.find((one) => one.topic === topic && one.partition === partition);
  if (placement !== undefined) return placement;
  throw new CliError(
    `Topic "${topic}" has no partition ${partition}.`,
    `list its partitions with: npx flotilla topic describe ${shellOperand(topic)}`,
  );
}

function collectWanted(text: string, collected: readonly Wanted[] = []): Wanted[] {
  const match = /^(\d{1,10}):(\d{1,10}(?:,\d{1,10})*)$/.exec(text);
  if (match === null) {
    throw new InvalidArgumentError('It must look like PARTITION:NODE,NODE,..., such as 0:1,2,3.');
  }
  const replicas = match[2]!.split(',').map((id) => nodeId(parseInteger(0, NODE_ID_MAX)(id)));
  return [...collected, { partition: parsePartition(match[1]!), replicas }];
}

function registerReplicationFactor(topic: Command): void {
  addMoveOptions(
    addYesOption(topic.command('set-replication-factor'))
      .description('change the replication factor of a topic')
      .argument('<name>')
      .argument('<n>', 'number of replicas', parseCount),
  ).action(async (name: string, count: number, options: MoveOptions & ConfirmOptions) => {
    await readFromCluster(options, (broker) => findTopic(broker, name));
    const { placements, eligibleBrokers } = await readPlacement(options);
    const moves = planReplicationFactor(placements, name, count, eligibleBrokers);
    await confirmFewerReplicas(name, moves, options);
    await startMoves(moves, replicationReason(count), { ...options, topic: name });
    await printJson(options, { moves });
  });
}

async function confirmFewerReplicas(
  topic: string,
  moves: readonly PlannedMove[],
  options: MoveOptions & ConfirmOptions,
): Promise<void> {
  const shrinking = moves.filter(({ from, to }) => to.length < from.length);
  if (shrinking.length === 0 || options.dryRun === true) return;
  const dropped = shrinking.reduce((sum, { from, to }) => sum + from.length - to.length, 0);
  const left = Math.min(...shrinking.map(({ to }) => to.length));
  const risk = left === 1 ? ' A lost disk then loses records.' : '';
  const question = `Delete ${countOf(dropped, 'replica')} of topic ${topic}, so that a partition has only ${left}?${risk}`;
  await confirm(question, { ...options, refused: 'Nothing was changed.' });
}
