/** `flotilla broker discard`: deletes a broker's data after checking that nobody needs it. */
import { join, resolve } from 'node:path';
import type { BrokerApi, TopicDescription } from '../../api/broker-api.ts';
import { shellWord } from '../../base/shell-quoting.ts';
import { listBrokers } from '../../broker/admin-operations/list-brokers.ts';
import { discardFiles } from '../../host/files/discard-files.ts';
import {
  findOccupant,
  inspectDirectory,
  type HeldReplica,
  type Occupant,
} from '../../host/files/inspect-directory.ts';
import { namesIn } from '../../host/files/partition-directories.ts';
import { discardAdvice } from '../../model/discard-advice.ts';
import type { NodeId } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { NodeClock } from '../../nodejs/node-clock.ts';
import { NodeDisk } from '../../nodejs/node-disk.ts';
import { NodeRandom } from '../../nodejs/node-random.ts';
import { DiskFault } from '../../platform/disk.ts';
import { blocksFormatting, LOCAL_BROKERS } from '../../storage/meta-properties.ts';
import { CliError } from '../cli-error.ts';
import { confirm } from '../confirm.ts';
import { installNatives } from '../../nodejs/natives.ts';
import { printResult, printStep, readFromCluster, type ReadingOptions } from '../output-options.ts';
import { oneLine, renderTable, type Column } from '../output/table.ts';
import { judge, otherHolders, type ClusterView } from './discard-rules.ts';

export interface DiscardOptions extends ReadingOptions {
  readonly yes?: boolean;
}

interface Row extends HeldReplica {
  /** The other brokers that have a replica. Undefined if the cluster does not say. */
  readonly others: readonly NodeId[] | undefined;
}

const COLUMNS: readonly Column<Row>[] = [
  { head: 'PARTITION', cell: showTopicPartition },
  { head: 'OFFSETS', cell: showOffsets },
  {
    head: 'OTHER-REPLICAS',
    cell: ({ others }) => (others === undefined ? 'unknown' : others.join(' ') || 'none'),
  },
];
const NOTHING_DELETED = 'Nothing was deleted.';

const disk = new NodeDisk();

export async function discardBroker(
  id: NodeId | undefined,
  dataDir: string,
  options: DiscardOptions,
): Promise<void> {
  const directory = resolve(dataDir);
  try {
    // Look before locking, so that nobody is told to stop the replacement, and a wrong path gets no
    // lock file.
    const isOccupied = (await requireOccupant(id, directory)).kind !== 'none';
    const occupant = isOccupied ? await discardLocked(id, directory, options) : undefined;
    await report(occupant, directory, options);
  } catch (error) {
    throw error instanceof DiskFault ? explain(error, directory) : error;
  }
}

async function discardLocked(
  id: NodeId | undefined,
  directory: string,
  options: DiscardOptions,
): Promise<Occupant> {
  const lock = await disk.lock(`${directory}/lock`);
  try {
    const occupant = await requireOccupant(id, directory);
    if (occupant.kind === 'broker') await requireConsent(id, occupant.nodeId, directory, options);
    if (occupant.kind !== 'none') await discardFiles(disk, directory);
    return occupant;
  } finally {
    await lock.release();
  }
}

async function requireOccupant(id: NodeId | undefined, directory: string): Promise<Occupant> {
  const occupant = await findOccupant(disk, directory);
  if (id === undefined || occupant.kind === 'none' || (occupant.nodeId ?? id) === id) {
    return occupant;
  }
  const local = await findLocalBroker(id, directory);
  throw new CliError(
    `${directory} belongs to broker ${occupant.nodeId}, not to broker ${id}. ${NOTHING_DELETED}`,
    local === undefined
      ? `if broker ${occupant.nodeId} has replaced broker ${id} at this path, nothing is left to discard. Otherwise correct --data.`
      : `broker ${id} is another local broker; ${discardAdvice(id, local)}.`,
  );
}

async function findLocalBroker(id: NodeId, directory: string): Promise<string | undefined> {
  for (const name of (await namesIn(disk, join(directory, LOCAL_BROKERS))) ?? []) {
    const path = join(directory, LOCAL_BROKERS, name);
    const occupant = await findOccupant(disk, path).catch(() => undefined);
    if (occupant !== undefined && occupant.kind !== 'none' && occupant.nodeId === id) return path;
  }
  return undefined;
}

/** Throws unless the cluster does not need the data, or the operator gives it up. */
async function requireConsent(
  named: NodeId | undefined,
  found: NodeId | undefined,
  directory: string,
  options: DiscardOptions,
): Promise<void> {
  installNatives();
  const modules = { disk, clock: new NodeClock(), random: new NodeRandom() };
  const contents = await inspectDirectory(directory, modules);
  const { view, topics } = await readFromCluster(options, readCluster).catch((error: Error) => ({
    view: {
      kind: 'unknown',
      reason: oneLine(error.message).replace(/\.?$/, '.'),
    } satisfies ClusterView,
    topics: [],
  }));
  const verdict = judge(named, contents, view);
  if (verdict.kind === 'unneeded') return;
  if (verdict.kind === 'refuse') {
    throw new CliError(`${verdict.reason} ${NOTHING_DELETED}`, verdict.next);
  }
  const id = found ?? named;
  const rows = contents.replicas.map((one) => ({
    ...one,
    others: otherHolders(replicasOf(one, topics), id, view),
  }));
  await printStep(options, `${verdict.reason}\n${showContents(rows, directory)}`);
  if (options.yes !== true && !process.stdin.isTTY) {
    throw new CliError(NOTHING_DELETED, 'save what you need, then confirm with --yes.');
  }
  await confirm(`Delete this broker's data in ${directory} for good?`, options);
}

async function readCluster(
  broker: BrokerApi,
): Promise<{ view: ClusterView; topics: readonly TopicDescription[] }> {
  const { brokers } = await broker.ask(listBrokers, {});
  const { clusterId, controller } = await broker.describeCluster();
  // A broker without a controller describes no topics, but it still knows whom it has fenced.
  const topics = await broker.describeTopics().catch(() => undefined);
  const hasAllLeaders =
    topics?.every(({ partitions }) => partitions.every(({ leader }) => leader !== undefined)) ===
    true;
  const hasController = controller !== undefined;
  const view = { kind: 'known', clusterId, brokers, hasController, hasAllLeaders } as const;
  return { view, topics: topics ?? [] };
}

function replicasOf(
  { topicId, partition }: HeldReplica,
  topics: readonly TopicDescription[],
): readonly NodeId[] | undefined {
  if (topicId === undefined) return undefined;
  const { partitions = [] } = topics.find((topic) => topic.topicId === topicId) ?? {};
  return partitions.find((one) => one.partition === partition)?.replicas;
}

function showContents(rows: readonly Row[], directory: string): string {
  if (rows.length === 0) return `${directory} holds no partitions.`;
  const alone = rows.filter(({ others }) => others?.length === 0).map(showTopicPartition);
  const warning =
    alone.length === 0
      ? ''
      : `No other broker has a replica of ${alone.join(', ')}. Without this data, only what the archive has remains, and an offline partition needs "npx flotilla cluster recover".\n`;
  return [
    `${directory} may hold the last copy of acknowledged records:\n\n`,
    renderTable(COLUMNS, rows),
    `\n${warning}To save a topic first: npx flotilla log export --data ${shellWord(directory)} --topic TOPIC`,
  ].join('');
}

function showOffsets({ offsets }: HeldReplica): string {
  if (offsets === undefined) return 'unreadable';
  return offsets.first < offsets.end ? `${offsets.first} to ${offsets.end - 1}` : 'none';
}

async function report(
  occupant: Occupant | undefined,
  directory: string,
  options: DiscardOptions,
): Promise<void> {
  if (occupant === undefined || occupant.kind === 'none') {
    const text = `${directory} holds no broker's data. ${NOTHING_DELETED}`;
    return printResult(options, { directory, isDiscarded: false }, text);
  }
  const { nodeId } = occupant;
  const kept = (await disk.list(directory)).map(({ name }) => name).filter(blocksFormatting);
  const foreign = kept.filter((name) => name !== LOCAL_BROKERS);
  const lines = [
    `Discarded the data of ${nodeId === undefined ? 'the broker' : `broker ${nodeId}`} in ${directory}.`,
    kept.includes(LOCAL_BROKERS) && `Kept the other local brokers in ${LOCAL_BROKERS}/.`,
    foreign.length > 0 &&
      `Kept what is not the broker's; move it elsewhere before a new broker starts here: ${foreign.map(shellWord).join(' ')}`,
  ];
  const text = lines.filter((line) => line !== false).join('\n');
  await printResult(options, { nodeId, directory, isDiscarded: true, kept }, text);
}

function explain(fault: DiskFault, directory: string): Error {
  if (fault.kind === 'locked') {
    return new CliError(
      `${directory} is in use (${fault.message}). ${NOTHING_DELETED}`,
      'a broker exits by itself once it is removed. Stop a damaged one with: npx flotilla broker stop',
    );
  }
  if (fault.kind === 'not-permitted') {
    return new CliError(`${fault.message}.`, 'run this as the user who runs the broker.');
  }
  if (fault.kind !== 'not-found') return fault;
  return new CliError(
    `There is no directory ${directory}.`,
    'name it with --data or --config, as when the broker was started.',
  );
}
