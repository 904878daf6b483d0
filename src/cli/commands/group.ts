import { shellOperand } from '../../base/shell-quoting.ts';
import { Option, type Command } from 'commander';
import type { BrokerApi, BrokerDescription } from '../../api/broker-api.ts';
import { countOf, showDuration } from '../../base/format-units.ts';
import { explanationOf } from '../../broker/diagnostics/groups/collect-diagnosis-input.ts';
import { viewGroup } from '../../broker/diagnostics/groups/group-view.ts';
import { progressOf, showAssignment } from '../../api/views/group-rebalance-progress.ts';
import { groupHistory } from '../../broker/admin-operations/describe-group-history.ts';
import type {
  GroupDescription,
  GroupListing,
  GroupMemberDescription,
} from '../../api/group/requests.ts';
import type { ErrorName } from '../../model/errors.ts';
import { collectName, parsePartition } from '../option-value-parsers.ts';
import { CliError } from '../cli-error.ts';
import { addYesOption, confirm, type ConfirmOptions } from '../confirm.ts';
import {
  gapPolicyOption,
  type GapPolicy,
  parseStartAt,
  type StartAt,
} from '../consume/parse-offset-option.ts';
import {
  describeGroup,
  groupPartitions,
  partitionsOf,
  type GroupPartition,
  isUnavailable,
  showTotalLag,
} from '../group/group-offsets.ts';
import { renderExplanation } from '../group/render-group-diagnostics.ts';
import { queueJson, renderQueue, type FoundQueue } from '../group/show-share-group.ts';
import { commitSeek, countKeptRetries, planSeek, seekShares } from '../group/reset-offsets.ts';
import { UnknownGroup } from '../group/unknown-group.ts';
import { timeOption } from '../history/parse-time-option.ts';
import { renderGroupHistory } from '../history/render-group-events.ts';
import { withCommandName } from '../output/command-name.ts';
import {
  addReadingOptions,
  changeCluster,
  printJson,
  printRows,
  printStep,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { printNotice, writeOutput } from '../output/stdout.ts';
import { renderJson, renderTable, type Column, oneLine } from '../output/table.ts';
import { partitionSizes } from '../../broker/admin-operations/describe-topic-sizes.ts';
import { lookUpDeadLetters } from '../dead-letters/find-topic.ts';
import { countDeadLetters } from '../../client/dead-letters/count-dead-letters.ts';
import { decompressed } from '../batch-compression.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import { withDeadLetters, type DeadLetterCount } from '../../api/views/dead-letter-count.ts';
import { printAvailable } from '../partial-result.ts';
import { listWithLag } from '../doctor/group-checks.ts';
import {
  isLagUnknown,
  showPartialLag,
  unknownLagNotice,
  unlistedNotice,
} from '../../api/views/unknown-lag.ts';
import { unavailableNotice } from '../../api/views/unavailable-partitions.ts';
import { itemError } from '../../api/group/item-error.ts';
import type { SeekStep } from '../../api/group/seek-plan.ts';
import { problemOf } from '../../model/problem.ts';

const LIST_COLUMNS: readonly Column<GroupListing>[] = [
  { head: 'GROUP', cell: (group) => group.groupId },
  { head: 'STATE', cell: (group) => group.state },
  { head: 'MEMBERS', cell: (group) => group.members },
  {
    head: 'LAG',
    cell: (group) => (isLagUnknown(group) ? showPartialLag(group.partialLag) : group.lag),
  },
  { head: 'TREND', cell: (group) => group.trend },
  { head: 'PROTOCOL', cell: (group) => group.protocolType },
  { head: 'TYPE', cell: (group) => group.type },
];

const DELAYED_COLUMN: Column<GroupListing> = { head: 'DELAYED', cell: (group) => group.delayed };

const MEMBER_COLUMNS: readonly Column<GroupMemberDescription>[] = [
  { head: 'MEMBER', cell: (member) => member.memberId },
  { head: 'CLIENT', cell: (member) => member.clientId },
  { head: 'HOST', cell: (member) => member.clientHost },
  { head: 'INSTANCE', cell: (member) => member.groupInstanceId },
  { head: 'PARTITIONS', cell: (member) => partitionsOf(member).length },
];

/**
 * The columns of the member table for a group that uses the new consumer protocol (KIP-848). They
 * include each member's epoch and target assignment.
 */
function reconcilingColumns({
  assignmentEpoch,
}: GroupDescription): Column<GroupMemberDescription>[] {
  return [
    ...MEMBER_COLUMNS.slice(0, -1),
    { head: 'PROTOCOL', cell: ({ details }) => (details?.isClassic ? 'classic' : 'consumer') },
    { head: 'EPOCH', cell: ({ details }) => details?.memberEpoch },
    { head: 'PROGRESS', cell: ({ details }) => details && progressOf(details, assignmentEpoch) },
    { head: 'ASSIGNED', cell: ({ details }) => showAssignment(details?.assigned ?? []) },
    { head: 'TARGET', cell: ({ details }) => showAssignment(details?.target ?? []) },
  ];
}

const PARTITION_COLUMNS: readonly Column<GroupPartition>[] = [
  { head: 'TOPIC', cell: (row) => row.topic },
  { head: 'PARTITION', cell: (row) => row.partition },
  { head: 'COMMITTED', cell: (row) => row.committed },
  { head: 'END', cell: (row) => row.end },
  { head: 'LAG', cell: (row) => row.lag },
  { head: 'TREND', cell: (row) => row.trend },
  { head: 'OLDEST', cell: ageOf },
  { head: 'MEMBER', cell: (row) => row.memberId },
];

/** How long the first unread record has been waiting. */
function ageOf({ unreadSinceMs }: GroupPartition): string | undefined {
  return unreadSinceMs === undefined ? undefined : showDuration(Date.now() - unreadSinceMs);
}

const SEEK_COLUMNS: readonly Column<SeekStep>[] = [
  { head: 'TOPIC', cell: (step) => step.topic },
  { head: 'PARTITION', cell: (step) => step.partition },
  { head: 'FROM', cell: (step) => step.from },
  { head: 'TO', cell: (step) => step.to },
];

export async function registerGroup(program: Command, subcommand?: string): Promise<void> {
  const group = program
    .command('group')
    .description(
      'inspect consumer groups and share groups, configure them, and move their offsets',
    );
  registerList(group);
  registerDescribe(group);
  registerExplain(group);
  registerHistory(group);
  registerDelete(group);
  registerSeek(group);
  // The others load all settings and a producer.
  if (group.commands.some((command) => command.name() === subcommand)) return;
  (await import('./group-config.ts')).registerGroupConfig(group);
  (await import('./dead-letters.ts')).registerDeadLetters(group);
}

function registerList(group: Command): void {
  const command = group
    .command('list')
    .description('list all groups')
    .option('--topic <name>', 'only groups that read this topic, with their lag there')
    .addOption(
      new Option('--type <type>', 'only groups of this type').choices([
        'classic',
        'consumer',
        'share',
      ]),
    );
  type Options = ReadingOptions & { topic?: string; type?: string };
  addReadingOptions(command).action(async ({ topic, type, ...options }: Options) => {
    await printAvailable(options, {
      read: (broker) => listWithLag(broker, topic),
      missingIn: unlistedNotice,
      print: async ({ groups }) => {
        const sorted = groups
          .map((one) => ({ ...one, type: one.type ?? 'classic' }))
          .filter((one) => type === undefined || one.type === type)
          .toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1));
        const more = sorted.some((one) => one.delayed) ? [DELAYED_COLUMN] : [];
        await printRows(options.format, [...LIST_COLUMNS, ...more], sorted);
        const notice = unknownLagNotice(sorted);
        if (notice)
          printNotice(
            `${oneLine(notice)} See the partitions with: npx flotilla group describe GROUP`,
          );
      },
    });
  });
}

interface FoundGroup {
  readonly group: GroupDescription;
  readonly coordinator: BrokerDescription;
  readonly partitions: readonly GroupPartition[];
}

function registerDescribe(group: Command): void {
  const command = group
    .command('describe')
    .description('show the members, assignments, offsets and lag of a group')
    .argument('<group>');
  addReadingOptions(command).action(async (groupId: string, options: ReadingOptions) => {
    await printAvailable(options, {
      read: async (broker): Promise<FoundGroup | FoundQueue> => {
        const described = await describeGroup(broker, groupId);
        if (described === undefined) throw new UnknownGroup(groupId);
        const coordinator = await broker.findCoordinator(groupId);
        const view = described.type === 'share' ? await viewGroup(broker, groupId) : undefined;
        if (view !== undefined) return { view, coordinator };
        return {
          group: described,
          coordinator,
          partitions: await groupPartitions(broker, described),
        };
      },
      // A queue's description already names its unavailable partitions.
      missingIn: (found) =>
        'view' in found ? undefined : unavailableNotice(found.partitions.filter(isUnavailable)),
      print: async (found) => {
        const isJson = options.format === 'json';
        if ('view' in found)
          await writeOutput(isJson ? queueJson(found) : withCommandName(renderQueue(found)));
        else await writeOutput(isJson ? jsonOf(found) : withCommandName(renderGroup(found)));
      },
    });
  });
}

export function renderGroup({ group, coordinator, partitions }: FoundGroup): string {
  const lags = partitions.flatMap(({ lag: one }) => one ?? []);
  // If no partition has a known lag, as in a group that has not read anything yet, leave the total
  // lag empty. Showing 0 would suggest that the group is caught up.
  const lag = lags.length === 0 ? undefined : lags.reduce((sum, one) => sum + one, 0);
  const hasEpochs = group.type === 'consumer';
  const epochs: readonly Column<GroupDescription>[] = hasEpochs
    ? [
        { head: 'EPOCH', cell: (one) => one.generationId },
        { head: 'TARGET-EPOCH', cell: (one) => one.assignmentEpoch },
      ]
    : [{ head: 'GENERATION', cell: (one) => one.generationId }];
  const columns: readonly Column<GroupDescription>[] = [
    { head: 'GROUP', cell: (one) => one.groupId },
    { head: 'STATE', cell: (one) => one.state },
    ...epochs,
    { head: 'ASSIGNOR', cell: (one) => one.protocolName },
    { head: 'MEMBERS', cell: (one) => one.members.length },
    { head: 'LAG', cell: () => showTotalLag(lag, partitions) },
    { head: 'COORDINATOR', cell: () => coordinator.nodeId },
  ];
  const parts = [renderTable(columns, [group])];
  const memberColumns = hasEpochs ? reconcilingColumns(group) : MEMBER_COLUMNS;
  if (group.members.length > 0) parts.push(renderTable(memberColumns, group.members));
  if (partitions.length > 0) parts.push(renderTable(PARTITION_COLUMNS, partitions));
  if (partitions.some((row) => row.committed === undefined && row.lag !== undefined)) {
    parts.push(
      'COMMITTED is "-" where the group has no committed offset; LAG then counts all records.\n',
    );
  }
  if (group.state === 'Reconciling') {
    parts.push(
      'A member that is "behind" has not received its target assignment yet, or still has to release partitions. A member that is "waiting" gets those partitions next.\n',
    );
  }
  if (lag !== undefined && lag > 0) {
    parts.push(
      `To see why it is behind: npx flotilla group explain ${shellOperand(group.groupId)}\n`,
    );
  }
  return parts.join('\n');
}

/**
 * Renders the group as JSON. Member assignments, which are raw bytes in the API, are shown as
 * decoded partitions.
 */
function jsonOf({ group, coordinator, partitions }: FoundGroup): string {
  const members = group.members.map(({ metadata: _metadata, assignment, ...member }) => ({
    ...member,
    partitions: partitionsOf({ assignment }),
    progress: member.details && progressOf(member.details, group.assignmentEpoch),
  }));
  return renderJson({ ...group, type: group.type ?? 'classic', members, coordinator, partitions });
}

/**
 * The exit code for an unhealthy group. It differs from exit code 1, which means that the command
 * itself failed.
 */
const UNHEALTHY_EXIT_CODE = 10;

function registerExplain(group: Command): void {
  const command = group
    .command('explain')
    .description('explain why a group is not consuming; exit code 10 if something is wrong')
    .argument('<group>');
  addReadingOptions(command).action(async (groupId: string, options: ReadingOptions) => {
    const explanation = await readFromCluster(options, async (broker) => {
      const found = await explanationOf(broker, groupId);
      if (found === undefined) throw new UnknownGroup(groupId);
      const findings = withDeadLetters(found.findings, await deadLettersOf(broker, groupId));
      return { ...found, findings };
    });
    const isJson = options.format === 'json';
    await writeOutput(
      isJson ? renderJson(explanation) : withCommandName(renderExplanation(explanation)),
    );
    if (!explanation.isWell) process.exitCode = UNHEALTHY_EXIT_CODE;
  });
}

/** Counts the group's dead letters, if it has a topic for them and the user may read it. */
async function deadLettersOf(broker: BrokerApi, groupId: string): Promise<DeadLetterCount[]> {
  try {
    const source = await lookUpDeadLetters(broker, groupId);
    if (source.topic === undefined) return [];
    const { sizes } = await partitionSizes(broker, source.topic);
    const offsets = sizes.reduce((sum, one) => sum + one.endOffset - one.startOffset, 0);
    const sizeBytes = sizes.reduce((sum, one) => sum + one.sizeBytes, 0);
    return [
      await countDeadLetters(broker, source, { offsets, sizeBytes, decompress: decompressed }),
    ];
  } catch (error) {
    if (isBrokerError(error)) return [];
    throw error;
  }
}

interface HistoryOptions extends ReadingOptions {
  readonly at?: number;
}

function registerHistory(group: Command): void {
  const command = group
    .command('history')
    .description('show who joined and left a group, and why it rebalanced')
    .argument('<group>')
    .addOption(timeOption('show what happened around this time'));
  addReadingOptions(command).action(async (groupId: string, options: HistoryOptions) => {
    const history = await readFromCluster(options, async (broker) => {
      const found = await groupHistory(broker, groupId, options.at);
      const isKnown = found.events.length > 0 || found.notAsked.length > 0;
      if (!isKnown && (await describeGroup(broker, groupId)) === undefined) {
        throw new UnknownGroup(groupId);
      }
      return found;
    });
    await writeOutput(
      options.format === 'json' ? renderJson(history) : renderGroupHistory(history),
    );
  });
}

function registerDelete(group: Command): void {
  const command = group
    .command('delete')
    .description('delete groups and their committed offsets; the groups must have no members')
    .argument('<group...>');
  type Options = ReadingOptions & ConfirmOptions;
  addReadingOptions(addYesOption(command)).action(async (groupIds: string[], options: Options) => {
    const what = `${groupIds.length === 1 ? 'group' : 'the groups'} ${groupIds.join(', ')}`;
    await confirm(`Permanently delete ${what} and all committed offsets?`, options);
    const { groups } = await changeCluster(options, (broker) =>
      broker.group({ kind: 'delete', groupIds }),
    );
    const kept: CliError[] = [];
    for (const { groupId, error } of groups) {
      if (error === undefined) await printStep(options, `Deleted group ${groupId}.`);
      else kept.push(notDeleted(groupId, error));
    }
    await printJson(options, groups);
    const last = kept.pop();
    for (const { message } of kept) printNotice(message);
    if (last !== undefined) throw last;
  });
}

function notDeleted(groupId: string, error: ErrorName): CliError {
  if (error === 'GROUP_ID_NOT_FOUND') return new UnknownGroup(groupId);
  const { text, next } = problemOf(itemError(error, 'delete', groupId));
  return new CliError(
    `Group "${groupId}" was not deleted: ${text}`,
    error === 'NON_EMPTY_GROUP'
      ? `stop its consumers first; list them with: npx flotilla group describe ${shellOperand(groupId)}`
      : next,
  );
}

interface SeekOptions extends ReadingOptions {
  readonly to: StartAt;
  readonly topic?: readonly string[];
  readonly partition?: number;
  readonly gapPolicy?: GapPolicy;
  readonly execute?: boolean;
  readonly share?: boolean;
}

const SHARE_SEEK_NOTE =
  'After a seek, a share group receives every record from TO onward, including finished ones, and none before it. All attempt counts are reset.';

function registerSeek(group: Command): void {
  const command = group
    .command('seek')
    .description(
      'move the committed offsets of a group, or the start offsets of a share group; without --execute, only show what would change',
    )
    .argument('<group>')
    .requiredOption(
      '--to <offset>',
      'start, end, N, -N (N before the end) or the first record at or after a time, such as 15m (ago) or 2026-01-31T08:00 (local, or with a zone)',
      parseStartAt,
    )
    .option(
      '-t, --topic <name>',
      'move only this topic; may be repeated (default: all topics of the group except its retry topics)',
      collectName,
    )
    .option('-p, --partition <n>', 'move only this partition of the topic', parsePartition)
    .addOption(gapPolicyOption('whether a deleted position means the start, or fails'))
    .option('--share', 'if the group does not exist yet, make it a share group')
    .option('--execute', 'apply the change');
  addReadingOptions(command).action(async (groupId: string, options: SeekOptions) => {
    const { to, topic: topics, partition } = options;
    if (partition !== undefined && topics?.length !== 1) {
      throw new CliError('-p needs exactly one topic.', 'name the topic with: -t TOPIC');
    }
    const steps = await readFromCluster(options, (broker) =>
      planSeek(broker, {
        groupId,
        to,
        allowsGaps: options.gapPolicy === 'continue',
        ...(topics === undefined ? {} : { topics }),
        ...(partition === undefined ? {} : { partition }),
      }),
    );
    if (steps.length === 0) {
      throw new CliError(
        `Group "${groupId}" has no committed offsets to move.`,
        'name a topic with: -t TOPIC',
      );
    }
    const known = await readFromCluster(options, (broker) => describeGroup(broker, groupId));
    const isShare = known?.type === 'share' || options.share === true;
    const retries =
      isShare || known === undefined
        ? 0
        : await readFromCluster(options, (broker) => countKeptRetries(broker, groupId, steps));
    // Committing the same offsets again is harmless, so it can be retried like a read.
    if (options.execute === true) {
      await readFromCluster(options, (broker) =>
        (isShare ? seekShares : commitSeek)(broker, groupId, steps),
      );
    }
    await printRows(options.format, SEEK_COLUMNS, steps);
    if (isShare && known !== undefined) printNotice(SHARE_SEEK_NOTE);
    if (retries > 0) {
      printNotice(
        `The group's retry topics stay as they are, with ${countOf(retries, 'record')} still to be retried. To move one, name it with -t.`,
      );
    }
    printNotice(
      options.execute === true
        ? `Moved ${countOf(steps.length, 'partition')}. Group ${groupId} resumes from the new offsets.`
        : 'Nothing has changed yet. To apply the change, run the command again with --execute.',
    );
  });
}
