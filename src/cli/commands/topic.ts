import type { Command } from 'commander';
import type { TopicDescription } from '../../api/broker-api.ts';
import { countOf } from '../../base/format-units.ts';
import { collectSetting, parseCount } from '../option-value-parsers.ts';
import { addBrokerOption, type BrokerOption } from '../connect/broker-urls.ts';
import {
  addChangeOptions,
  changesOf,
  CONFIG_COLUMNS,
  type ConfigOptions,
} from '../topic-and-group-config-options.ts';
import { addYesOption, confirm, type ConfirmOptions } from '../confirm.ts';
import {
  addReadingOptions,
  changeCluster,
  printRows,
  readFromCluster,
  type ReadingOptions,
} from '../output-format-and-request-retries.ts';
import { printNotice, writeOutput } from '../output/non-blocking-stdout-writer.ts';
import { renderJson, renderTable, type Column } from '../output/table.ts';
import { findTopic } from '../find-topic.ts';
import { COMPACTION_COLUMNS, compactionRows, isCompacted } from '../format-compaction-progress.ts';
import { LEADER_COLUMNS, leaderRows } from './leaders.ts';
import { registerTopicMoves } from './topic-reassign.ts';
import { registerTrim } from './topic-trim.ts';

type Settings = Readonly<Record<string, string>>;

const TOPIC_COLUMNS: readonly Column<TopicDescription>[] = [
  { head: 'TOPIC', cell: (topic) => topic.name },
  { head: 'PARTITIONS', cell: (topic) => topic.partitions.length },
  { head: 'REPLICAS', cell: (topic) => topic.partitions[0]?.replicas.length },
  { head: 'TOPIC-ID', cell: (topic) => topic.topicId },
];

export function registerTopic(program: Command): void {
  const topic = program.command('topic').description('create, inspect and change topics');
  registerCreate(topic);
  registerList(topic);
  registerDescribe(topic);
  registerDelete(topic);
  registerTrim(topic);
  registerAddPartitions(topic);
  registerConfig(topic);
  registerTopicMoves(topic);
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
    .option('--config <name=value>', 'topic config; may be repeated', collectSetting);
  type Options = BrokerOption & {
    partitions?: number;
    replicationFactor?: number;
    config?: Settings;
  };
  addBrokerOption(command).action(async (name: string, options: Options) => {
    const created = await changeCluster(options, (broker) =>
      broker.createTopic({
        name,
        ...(options.partitions === undefined ? {} : { partitionCount: options.partitions }),
        ...(options.replicationFactor === undefined
          ? {}
          : { replicationFactor: options.replicationFactor }),
        ...(options.config === undefined ? {} : { configs: options.config }),
      }),
    );
    for (const warning of created.warnings) printNotice(`Warning: ${warning}`);
    await writeOutput(
      `Created topic ${created.name}: ${countOf(created.partitionCount, 'partition')}, replication factor ${created.replicationFactor}.\n`,
    );
  });
}

function registerList(topic: Command): void {
  addReadingOptions(topic.command('list').description('list all topics')).action(
    async (options: ReadingOptions) => {
      const topics = await readFromCluster(options, (broker) => broker.describeTopics());
      await printRows(options.format, TOPIC_COLUMNS, topics);
    },
  );
}

function registerDescribe(topic: Command): void {
  const command = topic
    .command('describe')
    .description('show the partitions and configs of a topic')
    .argument('<name>');
  addReadingOptions(command).action(async (name: string, options: ReadingOptions) => {
    const { found, configs, compaction } = await readFromCluster(options, async (broker) => {
      const topic = await findTopic(broker, name);
      const entries = await broker.describeTopicConfig(name);
      const rows = isCompacted(entries) ? await compactionRows(broker, topic) : undefined;
      return { found: topic, configs: entries, compaction: rows };
    });
    const changed = configs.filter((entry) => entry.source === 'topic');
    if (options.format === 'json') {
      await writeOutput(renderJson({ ...found, configs, compaction }));
      return;
    }
    const parts = [
      renderTable(TOPIC_COLUMNS, [found]),
      renderTable(LEADER_COLUMNS, leaderRows(found)),
      ...(compaction === undefined ? [] : [renderTable(COMPACTION_COLUMNS, compaction)]),
      ...(changed.length === 0 ? [] : [renderTable(CONFIG_COLUMNS, changed)]),
    ];
    await writeOutput(parts.join('\n'));
  });
}

function registerDelete(topic: Command): void {
  const command = topic
    .command('delete')
    .description('permanently delete a topic and its records')
    .argument('<name>');
  type Options = BrokerOption & ConfirmOptions;
  addBrokerOption(addYesOption(command)).action(async (name: string, options: Options) => {
    const { partitions } = await readFromCluster(options, (broker) => findTopic(broker, name));
    const what = `topic ${name} with its ${countOf(partitions.length, 'partition')}`;
    await confirm(`Permanently delete ${what} and all records?`, options);
    await changeCluster(options, (broker) => broker.deleteTopic(name));
    await writeOutput(`Deleted topic ${name}.\n`);
  });
}

function registerAddPartitions(topic: Command): void {
  const command = topic
    .command('add-partitions')
    .description('add partitions to a topic; keys may map to other partitions afterwards')
    .argument('<name>')
    .requiredOption('--to <n>', 'new total number of partitions', parseCount);
  addBrokerOption(command).action(async (name: string, options: BrokerOption & { to: number }) => {
    await changeCluster(options, async (broker) => {
      await findTopic(broker, name);
      await broker.addPartitions(name, options.to);
    });
    await writeOutput(`Topic ${name} now has ${options.to} partitions.\n`);
  });
}

function registerConfig(topic: Command): void {
  const command = topic
    .command('config')
    .description('show the configs of a topic, or change them')
    .argument('<name>');
  addChangeOptions(command);
  addReadingOptions(command).action(async (name: string, options: ConfigOptions) => {
    const changes = changesOf(options);
    if (Object.keys(changes).length > 0) {
      await changeCluster(options, async (broker) => {
        await findTopic(broker, name);
        await broker.alterTopicConfig(name, changes);
      });
    }
    const entries = await readFromCluster(options, async (broker) => {
      await findTopic(broker, name);
      return await broker.describeTopicConfig(name);
    });
    await printRows(options.format, CONFIG_COLUMNS, entries);
  });
}
