import type { Command } from 'commander';
import { groupConfigs } from '../../broker/admin-operations/describe-group-configs.ts';
import { changeGroupConfigs } from '../../broker/admin-operations/group-configs.ts';
import { addChangeOptions, changesOf, CONFIG_COLUMNS, type ConfigOptions } from '../configs.ts';
import { describeGroup } from '../group/group-offsets.ts';
import { addReadingOptions, changeCluster, printRows, readFromCluster } from '../output-options.ts';
import { printNotice } from '../output/stdout.ts';
import { oneLine } from '../output/table.ts';

export function registerGroupConfig(group: Command): void {
  const command = group
    .command('config')
    .description('show the configs of a group, or change them; the group need not exist yet')
    .argument('<group>');
  addReadingOptions(addChangeOptions(command)).action(
    async (groupId: string, options: ConfigOptions) => {
      const changes = changesOf(options);
      if (Object.keys(changes).length > 0) {
        await changeCluster(options, (broker) =>
          broker.ask(changeGroupConfigs, { groupId, changes }),
        );
      }
      const { entries, isMissing } = await readFromCluster(options, async (broker) => ({
        entries: await broker.ask(groupConfigs, { groupId }),
        // Ignore errors from `describeGroup`. The user might have permission to describe the
        // group's configs, but not the group itself.
        isMissing: (await describeGroup(broker, groupId).catch(() => null)) === undefined,
      }));
      await printRows(options.format, CONFIG_COLUMNS, entries);
      if (isMissing)
        printNotice(
          oneLine(`There is no group "${groupId}" yet. Its configs apply when a member joins.`),
        );
    },
  );
}
