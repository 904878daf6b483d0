import type { Command } from 'commander';
import type { NodeId } from '../../model/ids.ts';
import type { DiscardOptions } from '../broker/discard-broker.ts';
import { readBrokerConfig } from '../broker/read-broker-config.ts';
import type { LocalOptions } from '../local-brokers/options.ts';
import { addReadingOptions } from '../output-options.ts';
import { parseNode } from './broker-members.ts';

type Options = DiscardOptions & Pick<LocalOptions, 'config' | 'data'>;

export function registerDiscard(broker: Command): void {
  addReadingOptions(
    broker
      .command('discard')
      .description(
        'delete the data of a removed, fenced or damaged broker on this machine; asks if it may be a last copy',
      )
      .argument('[node]', 'node id; may be left out if the broker is damaged', parseNode)
      .option('--config <file>', "the broker's configuration file, which names its data directory")
      .option('--data <directory>', "the broker's data directory; overrides data.dir")
      .option(
        '-y, --yes',
        'skip the confirmation; without a terminal, a possible last copy needs this',
      ),
  ).action(async (id: NodeId | undefined, options: Options) => {
    const { dataDir } = await readBrokerConfig(options);
    const { discardBroker } = await import('../broker/discard-broker.ts');
    await discardBroker(id, dataDir, options);
  });
}
