import type { Command } from 'commander';
import type { BrokerDescription, ClusterHealth } from '../../api/broker-api.ts';
import { brokerUrl, schemeOf } from '../../client/connection/broker-url.ts';
import { resolveBrokerUrls, type BrokerOption } from '../connect/broker-urls.ts';
import { withNext, type Check } from '../doctor/check-result.ts';
import { groupChecks, groupsOf } from '../doctor/group-checks.ts';
import { withBroker } from '../../model/suggested-command.ts';
import { interruption } from '../shutdown-signals.ts';
import { withCommandName } from '../output/command-name.ts';
import {
  addReadingOptions,
  printRows,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { writeOutput } from '../output/stdout.ts';
import { renderJson, renderTable, type Column } from '../output/table.ts';
import { registerClusterMoves } from './cluster-moves.ts';
import { registerRecover } from './cluster-recover.ts';

export const UNHEALTHY_EXIT_CODE = 10;

const HEALTH_COLUMNS: readonly Column<ClusterHealth>[] = [
  { head: 'HEALTHY', cell: (health) => (health.isHealthy ? 'yes' : 'no') },
  {
    head: 'BROKERS',
    cell: (health) => `${health.brokersConnected} of ${health.brokersKnown} connected`,
  },
  { head: 'PARTITIONS', cell: (health) => health.partitions },
  { head: 'WITHOUT-LEADER', cell: (health) => health.partitionsWithoutLeader },
  { head: 'UNDER-REPLICATED', cell: (health) => health.partitionsUnderReplicated },
];

interface BrokerRow extends BrokerDescription {
  readonly isController: boolean;
  /** The broker's WebSocket URL, or an empty string if it has no WebSocket listener. */
  readonly url: string;
}

const BROKER_COLUMNS: readonly Column<BrokerRow>[] = [
  { head: 'BROKER', cell: (broker) => broker.nodeId },
  { head: 'WEBSOCKET', cell: (broker) => broker.url },
  { head: 'PEERS', cell: ({ host, peerHost = host, peerPort }) => `${peerHost}:${peerPort}` },
  { head: 'CONNECTED', cell: (broker) => (broker.isConnected ? 'yes' : 'no') },
  { head: 'CONTROLLER', cell: (broker) => (broker.isController ? 'yes' : 'no') },
];

const RACK_COLUMN: Column<BrokerRow> = { head: 'RACK', cell: (broker) => broker.rack };
const DRAINING_COLUMN: Column<BrokerRow> = {
  head: 'DRAINING',
  cell: ({ isDraining }) => (isDraining === true ? 'yes' : 'no'),
};

export function registerCluster(program: Command): void {
  const cluster = program
    .command('cluster')
    .description('inspect, balance and recover the cluster');
  const health = cluster
    .command('health')
    .description(
      `check the cluster; if it is unhealthy, print the reasons and exit with code ${UNHEALTHY_EXIT_CODE}`,
    );
  health.option(
    '--watch',
    'print every change until Ctrl-C; the exit code is that of the last check',
  );
  addReadingOptions(health).action(async (options: ReadingOptions & { watch?: boolean }) => {
    if (options.watch === true) {
      const { watchHealth } = await import('../health/print-health-changes.ts');
      if (!(await watchHealth(options, interruption()))) process.exitCode = UNHEALTHY_EXIT_CODE;
      return;
    }
    const { state, groups } = await readFromCluster(options, async (broker) => ({
      state: await broker.clusterHealth(),
      groups: options.format === 'json' ? undefined : await groupsOf(broker),
    }));
    const behind = groups ? groupChecks(groups).filter(({ isOk }) => !isOk) : [];
    await writeOutput(
      options.format === 'json'
        ? renderJson(state)
        : withCommandName(renderHealth(state, { behind, options })),
    );
    if (!state.isHealthy) process.exitCode = UNHEALTHY_EXIT_CODE;
  });
  const describe = cluster.command('describe').description('list the brokers of the cluster');
  addReadingOptions(describe).action(async (options: ReadingOptions) => {
    const state = await readFromCluster(options, (broker) => broker.describeCluster());
    const scheme = schemeOf(resolveBrokerUrls(options).urls[0]!);
    const rows = state.brokers.map((broker) => ({
      ...broker,
      isController: broker.nodeId === state.controller,
      url: broker.httpPort === 0 ? '' : brokerUrl(broker, state, scheme),
    }));
    const columns = [
      ...BROKER_COLUMNS,
      ...(rows.some(({ rack }) => rack !== undefined) ? [RACK_COLUMN] : []),
      ...(rows.some(({ isDraining }) => isDraining) ? [DRAINING_COLUMN] : []),
    ];
    await printRows(options.format, columns, rows);
  });
  registerClusterMoves(cluster);
  registerRecover(cluster);
}

interface HealthContext {
  /** Groups that are falling behind or were not checked. They do not make the cluster unhealthy. */
  readonly behind?: readonly Check[];
  readonly options?: BrokerOption;
}

export function renderHealth(
  state: ClusterHealth,
  { behind = [], options = {} }: HealthContext = {},
): string {
  const { reasons, commands = [], warnings = [] } = state;
  const lines = [
    ...reasons.map((reason, at) => ({ finding: reason, next: commands[at] ?? '' })),
    ...warnings.map(({ text, command }) => ({ finding: text, next: command })),
    ...behind,
  ].map(({ finding, next = '' }) =>
    withNext(finding, options.broker === undefined ? next : withBroker(next, options.broker)),
  );
  return `${renderTable(HEALTH_COLUMNS, [state])}${lines.length === 0 ? '' : `\n${lines.join('')}`}`;
}
