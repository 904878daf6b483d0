/**
 * The banner that `flotilla dev` prints when the cluster is ready. It is plain text whose commands
 * can be pasted as they are.
 */
import type { TopicDescription } from '../../api/broker-api.ts';
import { allLeaderRows, LEADER_COLUMNS } from '../commands/leaders.ts';
import { renderTable, type Column } from '../output/table.ts';
import { shellOf, type Shell } from '../output/platform-shell-commands.ts';

export interface BannerBroker {
  readonly nodeId: number;
  /** The broker's process id, or undefined if it is not running. */
  readonly pid: number | undefined;
  readonly url: string;
  readonly peerPort: number;
  readonly kafkaPort: number;
  readonly logPath: string;
}

export interface BannerInput {
  readonly brokers: readonly BannerBroker[];
  readonly topics: readonly TopicDescription[];
  readonly secondsToReady: number;
  readonly dataDirectory: string;
  /**
   * The ` --broker ...` option that is appended to the example client commands. Empty if those
   * commands can find the cluster without it.
   */
  readonly brokerOption: string;
  /**
   * Suffix for the example `dev kill` and `dev restart` commands: ` --data ...` if they need it,
   * and otherwise empty.
   */
  readonly dataOption: string;
}

const BROKER_COLUMNS: readonly Column<BannerBroker>[] = [
  { head: 'BROKER', cell: (broker) => broker.nodeId },
  { head: 'PID', cell: (broker) => broker.pid ?? 'not running' },
  { head: 'WEBSOCKET', cell: (broker) => broker.url },
  { head: 'HTTP', cell: (broker) => broker.url.replace(/^ws/, 'http') },
  { head: 'KAFKA', cell: (broker) => `127.0.0.1:${broker.kafkaPort}` },
  { head: 'PEERS', cell: (broker) => `127.0.0.1:${broker.peerPort}` },
  { head: 'LOG', cell: (broker) => broker.logPath },
];

export function renderBanner(input: BannerInput, shell = shellOf()): string {
  const running = input.brokers.filter((broker) => broker.pid !== undefined).length;
  const sections = [
    `Flotilla is ready: ${running} of ${input.brokers.length} brokers, after ${input.secondsToReady.toFixed(1)} s. Data: ${input.dataDirectory} (kept across restarts)\n`,
    ...consoleLine(input),
    renderTable(BROKER_COLUMNS, input.brokers),
    renderTable(LEADER_COLUMNS, allLeaderRows(input.topics)),
    tryIt(input, shell),
    failover(input),
    'Ctrl-C stops all brokers.\n',
  ];
  return `${sections.join('\n')}\n`;
}

/** Every broker serves the console, so link to the first running one. */
function consoleLine({ brokers }: BannerInput): string[] {
  const running = brokers.find((broker) => broker.pid !== undefined);
  return running === undefined ? [] : [`Console: ${consoleUrl(running)}\n`];
}

function consoleUrl({ url }: BannerBroker): string {
  return `${url.replace(/^ws/, 'http')}/`;
}

function tryIt({ brokerOption }: BannerInput, shell: Shell): string {
  return lines([
    'Try it in another terminal:',
    `${shell.count(100_000)} | npx flotilla produce demo${brokerOption}`,
    `npx flotilla consume demo -o start -n 10 -f "%p %o %v\\n"${brokerOption}`,
    `npx flotilla consume demo -g readers -n 10${brokerOption}`,
    `npx flotilla group describe readers${brokerOption}`,
    `npx flotilla leaders${brokerOption}`,
    `npx flotilla raft describe demo/0${brokerOption}`,
    `npx flotilla bench produce${brokerOption}`,
  ]);
}

/** The link names another broker than the one that is killed, so that the page stays connected. */
function failover({ brokers, topics, brokerOption, dataOption }: BannerInput): string {
  const running = brokers.filter((broker) => broker.pid !== undefined);
  const partitions = topics.find((topic) => topic.name === 'demo')?.partitions ?? [];
  const { partition, leader } =
    partitions.findLast((one) => one.leader !== running[0]?.nodeId) ?? partitions[0] ?? {};
  const watcher = running.find((broker) => broker.nodeId !== leader);
  if (leader === undefined || watcher === undefined || running.length < 3)
    return 'To test a failover, you need three running brokers.\n';
  return lines([
    `To watch a failover, open ${consoleUrl(watcher)}#/topics/demo/${partition}, kill that partition's leader, and restart it:`,
    `npx flotilla dev kill ${leader}${dataOption}`,
    `npx flotilla leaders demo${brokerOption}`,
    `npx flotilla cluster health${brokerOption}`,
    `npx flotilla dev restart ${leader}${dataOption}`,
  ]);
}

function lines(all: readonly string[]): string {
  return all.map((line) => `${line}\n`).join('');
}
