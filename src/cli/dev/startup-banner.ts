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
   * Suffix for the example `dev restart` command: ` --data ...` if the command needs it, and
   * otherwise empty.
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
    breakIt(input, shell),
    'Ctrl-C stops all brokers.\n',
  ];
  return `${sections.join('\n')}\n`;
}

/** Every broker serves the console, so link to the first running one. */
function consoleLine({ brokers }: BannerInput): string[] {
  const running = brokers.find((broker) => broker.pid !== undefined);
  return running === undefined ? [] : [`Console: ${running.url.replace(/^ws/, 'http')}/\n`];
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

function breakIt({ brokers, topics, brokerOption, dataOption }: BannerInput, shell: Shell): string {
  const first = topics.find((topic) => topic.name === 'demo')?.partitions[0];
  const leader = brokers.find((broker) => broker.nodeId === first?.leader);
  const running = brokers.filter((broker) => broker.pid !== undefined).length;
  if (leader?.pid === undefined || running < 3)
    return 'To test a failover, you need three running brokers.\n';
  return lines([
    `To test a failover, kill the leader of demo/0 (broker ${leader.nodeId}), see which broker takes over, and restart it:`,
    shell.kill(leader.pid),
    `npx flotilla leaders${brokerOption}`,
    `npx flotilla cluster health${brokerOption}`,
    `npx flotilla dev restart ${leader.nodeId}${dataOption}`,
  ]);
}

function lines(all: readonly string[]): string {
  return all.map((line) => `${line}\n`).join('');
}
