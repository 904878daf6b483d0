/**
 * The options for running several brokers on one machine (`--brokers N`). This file is loaded at
 * every broker startup, so it has few imports.
 */
import { Option, type Command } from 'commander';
import { join, resolve } from 'node:path';
import { parseInteger } from '../option-value-parsers.ts';
import type { OutputFormat } from '../output/table.ts';

export interface LocalOptions {
  readonly config?: string;
  readonly data?: string;
  readonly brokers?: number;
  readonly portStep?: number;
  readonly format?: OutputFormat;
  /** Set by the supervisor: which of the machine's brokers this process is, from 1. */
  readonly localBroker?: number;
}

const BROKERS_MAX = 64;
export const parseBrokerCount = parseInteger(1, BROKERS_MAX);
/**
 * The default distance between the ports of consecutive brokers. A step of 1 would not work: the
 * third broker's peer port (9090 + 2) would collide with the first broker's Kafka port (9092).
 */
export const PORT_STEP = 100;

export function addLocalOptions(command: Command): Command {
  return command
    .option(
      '--brokers <n>',
      'run this many brokers on this machine, to use more cores (docs/operate/sizing.md)',
      parseBrokerCount,
    )
    .option(
      '--port-step <n>',
      `with --brokers: how much each additional broker adds to every port (default: ${PORT_STEP})`,
      parseInteger(1, 10_000),
    )
    .addOption(new Option('--local-broker <n>').argParser(parseBrokerCount).hideHelp());
}

/** The options that `broker start` needs to run the same brokers again. */
export function startArguments({ config, data, brokers, portStep }: LocalOptions): string[] {
  return Object.entries({ config, data, brokers, 'port-step': portStep }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, String(value)],
  );
}

/**
 * Returns the directory that holds the data directories of the additional brokers. It lies inside
 * the first broker's data directory, because in a container that may be the only writable location.
 * The name `brokers` cannot collide with the name of a partition directory.
 */
export function localDirectory(dataDir: string): string {
  return join(resolve(dataDir), 'brokers');
}
