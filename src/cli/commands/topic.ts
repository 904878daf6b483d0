import type { Command } from 'commander';
import type {
  BrokerApi,
  ExpectedTopic,
  PartitionLeadership,
  TopicDescription,
} from '../../api/broker-api.ts';
import { countOf, showBytes } from '../../base/format-units.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { retentionText } from '../../model/retention-text.ts';
import { CliError } from '../cli-error.ts';
import { collectSetting, parseCount } from '../option-value-parsers.ts';
import {
  addChangeOptions,
  changesOf,
  CONFIG_COLUMNS,
  plainConfigs,
  type ConfigOptions,
} from '../configs.ts';
import { addYesOption, confirm, isInteractive, type ConfirmOptions } from '../confirm.ts';
import {
  addReadingOptions,
  changeCluster,
  printResult,
  printRows,
  inspectCluster,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { printNotice, writeOutput } from '../output/stdout.ts';
import { renderJson, renderTable, type Column } from '../output/table.ts';
import { protectedError, protectionOf } from '../protection.ts';
import { findTopic } from '../find-topic.ts';
import { COMPACTION_COLUMNS, compactionRows, isCompacted } from '../format-compaction-progress.ts';
import { LEADER_COLUMNS, type LeaderRow } from './leaders.ts';
import {
  partitionSizes,
  type PartitionSize,
} from '../../broker/admin-operations/describe-topic-sizes.ts';
import { isBrokerError } from '../connect/retry-rules.ts';

type Settings = Readonly<Record<string, string>>;

const TOPIC_COLUMNS: readonly Column<TopicDescription>[] = [
  { head: 'TOPIC', cell: (topic) => topic.name },
  { head: 'PARTITIONS', cell: (topic) => topic.partitions.length },
  { head: 'REPLICAS', cell: (topic) => topic.partitions[0]?.replicas.length },
  { head: 'TOPIC-ID', cell: (topic) => topic.topicId },
];

const PARTITION_COLUMNS: readonly Column<LeaderRow & ReturnType<typeof withSize>>[] = [
  ...LEADER_COLUMNS,
  { head: 'START', cell: (row) => row.startOffset ?? undefined },
  { head: 'END', cell: (row) => row.endOffset ?? undefined },
  {
    head: 'SIZE',
    cell: ({ sizeBytes }) => (sizeBytes === null ? undefined : showBytes(sizeBytes)),
  },
];

export async function registerTopic(program: Command, subcommand?: string): Promise<void> {
  const topic = program.command('topic').description('create, inspect and change topics');
  registerCreate(topic);
  registerList(topic);
  registerDescribe(topic);
  registerDelete(topic);
  registerAddPartitions(topic);
  registerConfig(topic);
  // The others load the controller's planning code and all settings.
  if (topic.commands.some((command) => command.name() === subcommand)) return;
  (await import('./topic-trim.ts')).registerTrim(topic);
  (await import('./topic-reassign.ts')).registerTopicMoves(topic);
}

function registerCreate(topic: Command): void {
  const command = topic
    .command('create')
    .description('create a topic')
    .argument('<name>')
    .option(
      '--partitions <n>',
      'number of partitions (default: num.partitions of the broker)',
      parseCount,
    )
    .option(
      '--replication-factor <n>',
      'number of replicas (default: default.replication.factor of the broker)',
      parseCount,
    )
    .option('--config <name=value>', 'topic config; may be repeated', collectSetting)
    .option(
      '--like <topic>',
      'take the configs, partition count and replication factor of this topic; the other options override them',
    );
  type Options = ReadingOptions & {
    like?: string;
    partitions?: number;
    replicationFactor?: number;
    config?: Settings;
  };
  addReadingOptions(command).action(async (name: string, options: Options) => {
    const { like, partitions, replicationFactor, config = {} } = options;
    const model =
      like === undefined
        ? undefined
        : await readFromCluster(options, (broker) => shapeOf(broker, like));
    const configs = { ...model?.configs, ...plainConfigs(config) };
    const created = await changeCluster(options, (broker) =>
      broker
        .createTopic({
          name,
          ...model,
          ...(partitions === undefined ? {} : { partitionCount: partitions }),
          ...(replicationFactor === undefined ? {} : { replicationFactor }),
          configs,
        })
        .catch((error: unknown) => explainExisting(broker, name, partitions, error)),
    );
    if (model !== undefined) {
      const shown = Object.entries(configs).map((entry) => entry.join('='));
      printNotice(`Configs: ${shown.join(' ') || "the brokers' defaults"}`);
    }
    for (const warning of created.warnings) printNotice(`Warning: ${warning}`);
    // The topic exists, even if this user may not read its configs.
    const entries = await readFromCluster(options, (broker) =>
      broker.describeTopicConfig(name),
    ).catch(() => []);
    const retention = retentionText((config) => entries.find((one) => one.name === config)?.value);
    await printResult(
      options,
      created,
      `Created topic ${created.name}: ${countOf(created.partitionCount, 'partition')}, replication factor ${created.replicationFactor}.${retention ? ` ${retention}` : ''}`,
    );
  });
}

/** Only the topic's own configs are taken, so that the new topic follows the same defaults. */
async function shapeOf(broker: BrokerApi, name: string) {
  const { partitions } = await findTopic(broker, name);
  const own = (await broker.describeTopicConfig(name)).filter(({ source }) => source === 'topic');
  // While a partition moves, its replicas include both the old and the new ones.
  const { replicas, target = replicas } = partitions[0]!;
  return {
    partitionCount: partitions.length,
    replicationFactor: target.length,
    configs: Object.fromEntries(own.map((entry) => [entry.name, entry.value])),
  };
}

/** A client that ran first may have created the topic, with the default number of partitions. */
async function explainExisting(
  broker: BrokerApi,
  name: string,
  wanted: number | undefined,
  error: unknown,
): Promise<never> {
  const exists = isBrokerError(error) && error.errorName === 'TOPIC_ALREADY_EXISTS';
  if (!exists || wanted === undefined) throw error;
  const [topic] = await broker.describeTopics([name]).catch(() => []);
  const count = topic?.partitions.length ?? 0;
  if (count === 0 || count >= wanted) throw error;
  throw new CliError(
    `The topic ${name} already exists, with ${countOf(count, 'partition')}.`,
    `add more, which moves keys to other partitions, with: npx flotilla topic add-partitions ${shellOperand(name, `--to ${wanted}`)}`,
  );
}

function registerList(topic: Command): void {
  addReadingOptions(topic.command('list').description('list all topics')).action(
    async (options: ReadingOptions) => {
      const topics = await inspectCluster(options, (broker) => broker.describeTopics());
      await printRows(options.format, TOPIC_COLUMNS, topics);
    },
  );
}

function registerDescribe(topic: Command): void {
  const command = topic
    .command('describe')
    .description('show the partitions, offsets, sizes and configs of a topic')
    .argument('<name>');
  addReadingOptions(command).action(async (name: string, options: ReadingOptions) => {
    const { found, configs, compaction } = await inspectCluster(options, async (broker) => {
      const topic = await findTopic(broker, name);
      const entries = await broker.describeTopicConfig(name);
      const sizes = await sizesOf(broker, name);
      return {
        found: { ...topic, partitions: topic.partitions.map((one) => withSize(one, sizes)) },
        configs: entries,
        compaction: isCompacted(entries) ? compactionRows(topic, sizes) : undefined,
      };
    });
    const changed = configs.filter((entry) => entry.source === 'topic');
    if (options.format === 'json') {
      await writeOutput(renderJson({ ...found, configs, compaction }));
      return;
    }
    const parts = [
      renderTable(TOPIC_COLUMNS, [found]),
      renderTable(
        PARTITION_COLUMNS,
        found.partitions.map((one) => ({ topic: name, ...one })),
      ),
      ...(compaction === undefined ? [] : [renderTable(COMPACTION_COLUMNS, compaction)]),
      ...(changed.length === 0 ? [] : [renderTable(CONFIG_COLUMNS, changed)]),
    ];
    await writeOutput(parts.join('\n'));
  });
}

/** Returns the sizes by partition, or none if the request is refused. */
async function sizesOf(broker: BrokerApi, topic: string): Promise<Map<number, PartitionSize>> {
  const { sizes } = await partitionSizes(broker, topic).catch((error: unknown) => {
    if (isBrokerError(error) && !error.retriable) return { sizes: [] };
    throw error;
  });
  return new Map(sizes.map((size) => [size.partition, size]));
}

/** The offsets and the size are null if the partition's leader did not report them. */
function withSize(partition: PartitionLeadership, sizes: ReadonlyMap<number, PartitionSize>) {
  const {
    startOffset = null,
    endOffset = null,
    sizeBytes = null,
  } = sizes.get(partition.partition) ?? {};
  return { ...partition, startOffset, endOffset, sizeBytes };
}

function registerDelete(topic: Command): void {
  const command = topic
    .command('delete')
    .description('permanently delete a topic and its records')
    .argument('<name>');
  type Options = ReadingOptions & ConfirmOptions;
  addReadingOptions(addYesOption(command)).action(async (name: string, options: Options) => {
    const { partitions, topicId } = await readFromCluster(options, (broker) =>
      findTopic(broker, name),
    );
    const protection = await readFromCluster(options, (broker) => protectionOf(broker, name));
    if (protection !== undefined) throw protectedError(name, protection);
    const what = `topic ${name} with its ${countOf(partitions.length, 'partition')}`;
    const all = partitions.map(({ partition }) => partition);
    const { checkUndo, prepareUndo } = await import('../restore/undo.ts');
    printNotice(
      await readFromCluster(options, (broker) => prepareUndo(broker, name, all, 'delete')),
    );
    await confirm(async () => {
      const { describeRecords, describeRunningGroups } = await import('../record-loss.ts');
      const records = await readFromCluster(options, (broker) => describeRecords(broker, name));
      const groups = await readFromCluster(options, (broker) =>
        describeRunningGroups(broker, name),
      );
      return `${groups}Permanently delete ${what} and ${records}?`;
    }, options);
    await changeCluster(options, (broker) => broker.deleteTopic(name, topicId));
    // The topic is gone, so a failure of this check must not look like one of the deletion.
    const gap = await readFromCluster(options, (broker) => checkUndo(broker, topicId!)).catch(
      () => undefined,
    );
    if (gap !== undefined) printNotice(`Warning: ${gap}`);
    await printResult(options, { name }, `Deleted topic ${name}.`);
  });
}

function registerAddPartitions(topic: Command): void {
  const command = topic
    .command('add-partitions')
    .description('add partitions to a topic; keys may map to other partitions afterwards')
    .argument('<name>')
    .requiredOption('--to <n>', 'new total number of partitions', parseCount);
  addReadingOptions(command).action(
    async (name: string, options: ReadingOptions & { to: number }) => {
      await changeCluster(options, (broker) => broker.addPartitions(name, options.to));
      await printResult(
        options,
        { name, partitionCount: options.to },
        `Topic ${name} now has ${options.to} partitions.`,
      );
    },
  );
}

function registerConfig(topic: Command): void {
  const command = topic
    .command('config')
    .description('show the configs of a topic, or change them')
    .argument('<name>');
  addChangeOptions(command);
  type Options = ConfigOptions & ConfirmOptions;
  addReadingOptions(addYesOption(command)).action(async (name: string, options: Options) => {
    const changes = changesOf(options);
    if (Object.keys(changes).length > 0) {
      const { question, ...expected } = isInteractive(options)
        ? await readFromCluster(options, (broker) => questionFor(broker, name, changes))
        : {};
      if (question !== undefined)
        await confirm(question, { ...options, refused: 'Nothing was changed.' });
      await changeCluster(options, async (broker) => {
        await findTopic(broker, name);
        await broker.alterTopicConfig(name, changes, expected);
      });
    }
    const entries = await inspectCluster(options, async (broker) => {
      await findTopic(broker, name);
      return await broker.describeTopicConfig(name);
    });
    await printRows(options.format, CONFIG_COLUMNS, entries);
  });
}

async function questionFor(
  broker: BrokerApi,
  name: string,
  changes: ReturnType<typeof changesOf>,
): Promise<ExpectedTopic & { readonly question?: string }> {
  const { topicId, partitions } = await findTopic(broker, name);
  // The broker refuses every change that would lose records.
  if ((await protectionOf(broker, name)) === 'topic') return {};
  const { previewChanges } = await import('../record-loss.ts');
  const { loss, configs = {} } = await previewChanges(broker, name, changes);
  if (loss === undefined) return { topicId, configs };
  const all = partitions.map(({ partition }) => partition);
  const { prepareUndo } = await import('../restore/undo.ts');
  printNotice(await prepareUndo(broker, name, all, 'trim'));
  return { topicId, configs, question: `In topic ${name}, this ${loss}. Change it?` };
}
