import type { Command } from 'commander';
import { nodeId } from '../../model/ids.ts';
import { collectTransfer, type Transfer } from '../option-value-parsers.ts';
import {
  addReadingOptions,
  changeCluster,
  inspectCluster,
  printJson,
  printStep,
  type ReadingOptions,
} from '../output-options.ts';
import { askPartition, findTopic } from '../find-topic.ts';
import { CANNOT_RETURN, planPreferredLeaders } from '../../api/views/preferred-leaders.ts';
import { countOf } from '../../base/format-units.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';

export function registerPartition(program: Command): void {
  const partition = program.command('partition').description('move the leadership of partitions');
  const command = partition
    .command('transfer-leadership')
    .description('make a follower the leader, without losing or reordering records')
    .argument('<topic>')
    .requiredOption(
      '-p, --partition <partition:node>',
      'such as 0:2 (partition 0 to broker 2); may be repeated',
      collectTransfer,
    );
  type Options = ReadingOptions & { partition: readonly Transfer[] };
  addReadingOptions(command).action(async (topic: string, options: Options) => {
    for (const one of options.partition) {
      const { partition } = one;
      const tp = { topic, partition };
      await changeCluster(options, (broker) =>
        askPartition(broker, tp, () => broker.transferLeadership(tp, nodeId(one.nodeId))),
      );
      await printStep(options, `Broker ${one.nodeId} now leads ${topic}/${partition}.`);
    }
    await printJson(
      options,
      options.partition.map(({ partition, nodeId: leader }) => ({ topic, partition, leader })),
    );
  });
  const restore = partition
    .command('restore-leaders')
    .description('return each leadership to its preferred leader, if that is in sync')
    .argument('[topic...]', 'default: all topics');
  addReadingOptions(restore).action(restoreLeaders);
}

async function restoreLeaders(names: readonly string[], options: ReadingOptions): Promise<void> {
  const { moves, blocked } = await inspectCluster(options, async (broker) => {
    const topics = await (names.length === 0
      ? broker.describeTopics()
      : Promise.all([...new Set(names)].map((name) => findTopic(broker, name))));
    const { brokers } = await broker.describeCluster();
    const rows = topics.flatMap(({ name: topic, partitions }) =>
      partitions.map((one) => ({
        ...one,
        topic,
        term: one.leaderEpoch,
        inSync: one.inSyncReplicas,
      })),
    );
    const draining = brokers.filter(({ isDraining }) => isDraining).map((one) => one.nodeId);
    return planPreferredLeaders(rows, draining);
  });
  for (const move of moves) {
    await changeCluster(options, (broker) => broker.transferLeadership(move, nodeId(move.to)));
    await printStep(options, `Broker ${move.to} now leads ${showTopicPartition(move)}.`);
  }
  if (blocked > 0) {
    await printStep(options, `${countOf(blocked, 'partition')} did not move: ${CANNOT_RETURN}.`);
  } else if (moves.length === 0) {
    await printStep(options, 'Each partition is on its preferred leader.');
  }
  await printJson(options, {
    moved: moves.map(({ topic, partition, to: leader }) => ({ topic, partition, leader })),
    blocked,
  });
}
