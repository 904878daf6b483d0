/** Code shared by `topic config` and `group config`. */
import type { Command } from 'commander';
import type { ConfigEntry } from '../api/broker-api.ts';
import type { GroupConfigEntry } from '../model/group-configs.ts';
import { collectName, collectSetting } from './option-value-parsers.ts';
import { CliError } from './cli-error.ts';
import type { ReadingOptions } from './output-options.ts';
import type { Column } from './output/table.ts';
import { withoutUnits } from '../model/config-units.ts';

export interface ConfigOptions extends ReadingOptions {
  readonly set?: Readonly<Record<string, string>>;
  readonly unset?: readonly string[];
}

export const CONFIG_COLUMNS: readonly Column<ConfigEntry | GroupConfigEntry>[] = [
  { head: 'NAME', cell: (entry) => entry.name },
  { head: 'VALUE', cell: (entry) => entry.value },
  { head: 'SOURCE', cell: (entry) => entry.source },
  { head: 'EFFECT', cell: (entry) => (entry.hasEffect ? 'yes' : 'no, accepted for Kafka tools') },
];

export function addChangeOptions(command: Command): Command {
  return command
    .option(
      '--set <name=value>',
      'set a config; may be repeated. Durations and sizes may have a unit, as in 7d or 10GiB',
      collectSetting,
    )
    .option('--unset <name>', 'reset a config to its default; may be repeated', collectName);
}

export function changesOf({ set = {}, unset = [] }: ConfigOptions): Record<string, string | null> {
  const both = unset.find((name) => name in set);
  if (both !== undefined) {
    throw new CliError(`"${both}" is both set and unset.`, 'remove one of them.');
  }
  return { ...plainConfigs(set), ...Object.fromEntries(unset.map((name) => [name, null])) };
}

/** Converts `7d` and `10GiB` to the plain numbers that brokers take. */
export function plainConfigs(configs: Readonly<Record<string, string>>): Record<string, string> {
  return withoutUnits(configs, (problem, next) => {
    throw new CliError(problem, next);
  });
}
