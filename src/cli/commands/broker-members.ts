/**
 * The commands that take a broker out of service. `broker drain` moves leadership away from a
 * broker, and `broker undrain` lets it lead again. `broker replace` and `broker remove` both move a
 * broker's replicas elsewhere, and then remove it from the cluster.
 */
import type { Command } from 'commander';
import { setBrokerState } from '../../broker/admin-operations/set-broker-state.ts';
import { leaveReason } from '../../metadata/reassignment-reasons.ts';
import type { BrokerState } from '../../model/broker-decommission-status.ts';
import { NODE_ID_MAX, nodeId, type NodeId } from '../../model/ids.ts';
import { parseInteger } from '../option-value-parsers.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import { CliError } from '../cli-error.ts';
import {
  addMoveOptions,
  startMoves,
  readPlacement,
  type MoveOptions,
} from '../reassignments/start-reassignments.ts';
import { planToLeave } from '../reassignments/plan-reassignments.ts';
import { handedOver } from '../reassignments/wait-for-drain.ts';
import { MOVING_EXIT_CODE, STALL_TIMEOUT_S } from '../reassignments/watch-reassignments.ts';
import {
  addReadingOptions,
  changeCluster,
  printJson,
  printResult,
  printStep,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { discardAdvice } from '../../model/discard-advice.ts';

export const parseNode = (text: string): NodeId => nodeId(parseInteger(0, NODE_ID_MAX)(text));

export function registerMembers(broker: Command): void {
  registerDrain(broker);
  registerReplace(broker);
  registerRemove(broker);
}

function registerDrain(broker: Command): void {
  addReadingOptions(
    broker
      .command('drain')
      .description('move leadership away from a broker before you stop it; it keeps its replicas')
      .argument('<node>', 'node id', parseNode)
      .option('--no-wait', 'do not wait until all leadership has moved'),
  ).action(async (id: NodeId, options: ReadingOptions & { readonly wait: boolean }) => {
    await setState(id, 'draining', options);
    await printStep(
      options,
      `Broker ${id} is transferring its leadership and gets no new replicas. To undo this: npx flotilla broker undrain ${id}`,
    );
    if (options.wait) await printStep(options, await handedOver(id, options));
    await printJson(options, { nodeId: id, state: 'draining' });
  });
  addReadingOptions(
    broker
      .command('undrain')
      .description('let a drained broker lead again')
      .argument('<node>', 'node id', parseNode),
  ).action(async (id: NodeId, options: ReadingOptions) => {
    await setState(id, 'active', options);
    await printResult(options, { nodeId: id, state: 'active' }, `Broker ${id} is active again.`);
  });
}

function registerReplace(broker: Command): void {
  addMoveOptions(
    broker
      .command('replace')
      .description(
        'move all replicas of a broker to another one, and remove it; works even if it is down',
      )
      .argument('<old>', 'node id', parseNode)
      .argument('<new>', 'node id of a broker that has joined', parseNode),
  ).action(async (old: NodeId, next: NodeId, options: MoveOptions) => {
    const { eligibleBrokers } = await readPlacement(options);
    if (!eligibleBrokers.ids.includes(next)) {
      throw new CliError(
        `Broker ${next} cannot take over: it has not joined, or is draining.`,
        'start it with: npx flotilla broker join',
      );
    }
    await retire(old, options, next);
  });
}

function registerRemove(broker: Command): void {
  addMoveOptions(
    broker
      .command('remove')
      .description('move all replicas of a broker to the others, and remove it permanently')
      .argument('<node>', 'node id', parseNode),
  ).action((id: NodeId, options: MoveOptions) => retire(id, options));
}

/**
 * Drains a broker, moves its replicas away and marks it as removed. Safe to repeat: it continues
 * wherever the last attempt stopped.
 */
async function retire(id: NodeId, options: MoveOptions, next?: NodeId): Promise<void> {
  const { placements, brokers, eligibleBrokers } = await readPlacement(options);
  const state = brokers.find((broker) => broker.nodeId === id)?.state;
  if (state === undefined) {
    throw new CliError(
      `There is no broker ${id}.`,
      'list the brokers with: npx flotilla cluster describe',
    );
  }
  const moves = state === 'removed' ? [] : planToLeave(placements, id, eligibleBrokers, next);
  if (state !== 'removed') {
    if (options.dryRun !== true) await setState(id, 'draining', options);
    const reason = next === undefined ? leaveReason(id) : `broker ${next} replaces ${id}`;
    await startMoves(moves, reason, { ...options, watch: true });
  } else if (options.dryRun === true) await printStep(options, 'Nothing needs to move.');
  if (options.dryRun === true) return printJson(options, { nodeId: id, state, moves });
  await remove(id, options);
  await printResult(
    options,
    { nodeId: id, state: 'removed', moves },
    `Broker ${id} is removed. To free its disk space, ${discardAdvice(id)}.`,
  );
}

/**
 * Resolves once the broker has left the metadata quorum. The request waits for that, so it is sent
 * even if an earlier attempt has already marked the broker as removed.
 */
async function remove(id: NodeId, options: MoveOptions): Promise<void> {
  const deadlineMs = performance.now() + 1000 * (options.patience ?? STALL_TIMEOUT_S);
  for (;;) {
    try {
      // The request is idempotent, so it can be retried like a read.
      return await readFromCluster(options, (broker) =>
        broker.ask(setBrokerState, { nodeId: id, state: 'removed' }),
      );
    } catch (error) {
      if (!isBrokerError(error) || error.errorName !== 'REQUEST_TIMED_OUT') throw error;
      if (performance.now() < deadlineMs) continue;
      throw new CliError(
        `Broker ${id} has not left the metadata quorum yet, so keep its data.`,
        'start any brokers that are down, then run the same command again.',
        MOVING_EXIT_CODE,
      );
    }
  }
}

async function setState(id: NodeId, state: BrokerState, options: ReadingOptions): Promise<void> {
  await changeCluster(options, (broker) =>
    broker.ask(setBrokerState, { nodeId: id, state: state }),
  );
}
