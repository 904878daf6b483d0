import { Argument, type Command } from 'commander';
import { parseCount, parseInteger, parsePort } from '../option-value-parsers.ts';
import {
  BROKERS_MAX,
  DATA_DIRECTORY_DEFAULT,
  HTTP_PORT_DEFAULT,
  KAFKA_PORT_DISTANCE,
  PEER_PORT_DISTANCE,
} from '../dev/broker-list-file.ts';
import type { DevOptions } from '../dev/run-local-cluster.ts';
import { interruption } from '../shutdown-signals.ts';
import type { ControlRequest } from '../dev/control-socket.ts';
import { addFormatOption, printResult, type FormatOption } from '../output-options.ts';

/** Under `npm start` with bash as the shell, as on a Mac, one Ctrl-C arrives twice. */
const SAME_CTRL_C_MS = 250;

export function registerDev(program: Command): void {
  const dev = program
    .command('dev')
    .description('run a local cluster of real broker processes until Ctrl-C')
    .enablePositionalOptions()
    .hook('preSubcommand', passOptions)
    .option(
      '--brokers <n>',
      'number of brokers (default: 3, or as many as the data directory has)',
      parseInteger(1, BROKERS_MAX),
    )
    .option('--data <directory>', 'data directory, kept across restarts', DATA_DIRECTORY_DEFAULT)
    .option(
      '--config <file>',
      'settings for all brokers, as in broker.yaml; FLOTILLA_CONFIG_ variables override them',
    )
    .option(
      '--http-port <n>',
      `HTTP port of broker 1; broker i uses n + i - 1 (default: as last time, or ${HTTP_PORT_DEFAULT})`,
      parsePort,
    )
    .option(
      '--peer-port <n>',
      `peer port of broker 1 (default: HTTP port + ${PEER_PORT_DISTANCE})`,
      parsePort,
    )
    .option(
      '--kafka-port <n>',
      `Kafka port of broker 1 (default: as last time, or HTTP port + ${KAFKA_PORT_DISTANCE})`,
      parsePort,
    )
    .option('-v, --verbose', "show the brokers' logs here instead of writing them to files");
  addFormatOption(dev, 'print the brokers as JSON when the cluster is ready').action(
    async (options: DevOptions) => {
      const { runDev } = await import('../dev/run-local-cluster.ts');
      await runDev(options, interruption({ repeatMs: SAME_CTRL_C_MS }));
    },
  );
  registerControl(dev, 'kill', 'kill a broker of the running "flotilla dev", as in a crash');
  registerControl(dev, 'restart', 'restart a broker of the running "flotilla dev"');
}

/** Commander gives the options before a subcommand only to `dev`, whose action does not run. */
function passOptions(dev: Command, subcommand: Command): void {
  for (const option of dev.options) {
    const name = option.attributeName();
    if (dev.getOptionValueSource(name) !== 'cli') continue;
    if (!subcommand.options.some(({ long }) => long === option.long))
      subcommand.error(`error: unknown option '${option.long}'`, {
        code: 'commander.unknownOption',
      });
    subcommand.setOptionValueWithSource(name, dev.getOptionValue(name), 'cli');
  }
}

function registerControl(dev: Command, name: ControlRequest['command'], help: string): void {
  const command = dev
    .command(name)
    .description(help)
    .addArgument(new Argument('<broker>', 'node id').argParser(parseCount))
    .option(
      '--data <directory>',
      'data directory of the running "flotilla dev"',
      DATA_DIRECTORY_DEFAULT,
    );
  type Options = FormatOption & { readonly data: string };
  addFormatOption(command).action(async (nodeId: number, options: Options) => {
    const { controlBroker } = await import('../dev/run-local-cluster.ts');
    const message = await controlBroker(options.data, { command: name, nodeId });
    await printResult(options, { nodeId, isRunning: name === 'restart' }, message);
  });
}
