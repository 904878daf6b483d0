import type { Command } from 'commander';
import { nodeId } from '../../model/ids.ts';
import { collectTransfer, type Transfer } from '../option-value-parsers.ts';
import {
  addReadingOptions,
  changeCluster,
  printJson,
  printStep,
  type ReadingOptions,
} from '../output-options.ts';
import { askPartition } from '../find-topic.ts';

export function registerPartition(program: Command): void {
  const partition = program
    .command('partition')
    .description('transfer the leadership of a partition');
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
}
