import type { Command } from 'commander';
import { resolve } from 'node:path';
import { CliError } from '../cli-error.ts';
import { parseBrokerCount } from '../local-brokers/options.ts';
import { withCommandName } from '../output/command-name.ts';
import { writeOutput } from '../output/stdout.ts';
import { renderJson } from '../output/table.ts';
import { addReadingOptions, type ReadingOptions } from '../output-options.ts';

const PROBLEMS_EXIT_CODE = 10;

interface DoctorOptions extends ReadingOptions {
  readonly config?: string;
  readonly data?: string;
  readonly brokers?: number;
}

export function registerDoctor(program: Command): void {
  const command = program
    .command('doctor')
    .description(
      `check for problems and suggest fixes; exit code ${PROBLEMS_EXIT_CODE} if there are any, or if a check is incomplete`,
    )
    .option('--config <file>', "check this machine instead, using a broker's configuration file")
    .option(
      '--data <directory>',
      "check this machine instead, using a broker's data directory; overrides data.dir",
    )
    .option(
      '--brokers <n>',
      'with --config or --data: the number of brokers that share this machine (default: as many as the data directory has)',
      parseBrokerCount,
    );
  addReadingOptions(command).action(async (options: DoctorOptions) => {
    const checks = await examine(options);
    const { renderChecks } = await import('../doctor/check-result.ts');
    await writeOutput(
      options.format === 'json' ? renderJson({ checks }) : withCommandName(renderChecks(checks)),
    );
    if (checks.some(({ isOk }) => !isOk)) process.exitCode = PROBLEMS_EXIT_CODE;
  });
}

async function examine({ config, data, brokers, ...cluster }: DoctorOptions) {
  if (config === undefined && data === undefined) {
    if (brokers !== undefined) {
      throw new CliError(
        '--brokers needs --config or --data.',
        "add one of them, or give a cluster's address with --broker.",
      );
    }
    const { examineCluster } = await import('../doctor/check-live-cluster.ts');
    return examineCluster(cluster);
  }
  if (cluster.broker !== undefined) {
    throw new CliError(
      '--broker checks a cluster, while --config and --data check this machine.',
      'run the command once for each.',
    );
  }
  const { examineHost } = await import('../doctor/local-machine-checks.ts');
  const { readBrokerConfig } = await import('../broker/read-broker-config.ts');
  return examineHost(
    (count) =>
      readBrokerConfig({
        brokers: count,
        ...(config === undefined ? {} : { config }),
        ...(data === undefined ? {} : { data: resolve(data) }),
      }),
    brokers,
  );
}
