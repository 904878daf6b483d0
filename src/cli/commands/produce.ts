import { InvalidArgumentError, Option, type Command } from 'commander';
import { createReadStream, fstatSync, type Stats } from 'node:fs';
import type { Acks } from '../../api/broker-api.ts';
import { COMPRESSION_NAMES } from '../../record/compression.ts';
import { parseInteger, parsePartition } from '../option-value-parsers.ts';
import { addBrokerOption, withCluster, type BrokerOption } from '../connect/broker-urls.ts';
import { CliError } from '../cli-error.ts';
import { interruption } from '../shutdown-signals.ts';
import { kafkaConfig } from '../connect/client-library-config.ts';
import { parseEncoding } from '../produce/stdin-encoding.ts';
import { runProduce, type ProduceOptions, type ProduceRun } from '../produce/run.ts';
import { addFormatOption } from '../output-options.ts';
import type { RecordHeader } from '../../record/iterate-records.ts';

const ACKS: Readonly<Record<string, Acks>> = { all: -1, '-1': -1, '1': 1, '0': 0 };

/**
 * The client id that this command uses on all its connections. A quota for this id therefore limits
 * the command's writes.
 */
const CLIENT_ID = 'flotilla-client';

export function registerProduce(program: Command): void {
  const command = program
    .command('produce')
    .description('write each line of standard input as a record')
    .argument('<topic>')
    .option('-p, --partition <n>', 'write to this partition only', parsePartition)
    .addOption(
      new Option(
        '--repartition',
        'with --json, choose partitions by key instead of keeping those in the lines',
      ).conflicts('partition'),
    )
    .option('-k, --key <key>', 'key of every record; chooses the partition as in Kafka')
    .addOption(
      new Option(
        '-K, --key-separator <text>',
        "split each line into key and value at the first occurrence of this text; '\\t' is a tab. CSV is not parsed, so quotes are ordinary characters",
      )
        .argParser(parseSeparator)
        .conflicts('key'),
    )
    .option('-H, --header <name=value>', 'header of every record; may be repeated', collectHeader)
    .addOption(
      new Option('--acks <acks>', 'wait for a synced majority (all), the leader (1) or nothing (0)')
        .choices(['all', '1', '0'])
        .default('all'),
    )
    .addOption(
      new Option('--compression <codec>', 'compression of each batch')
        .choices(COMPRESSION_NAMES)
        .default('none'),
    )
    .option(
      '--batch-bytes <n>',
      'size of a batch, before compression',
      parseInteger(1, 8 << 20),
      512 << 10,
    )
    .option(
      '--linger-ms <n>',
      'how long a batch waits for more records',
      parseInteger(0, 60_000),
      5,
    )
    .option('--stop-on-error', 'stop at the first rejected line')
    .option('--trace', 'print when each batch was queued, synced, acknowledged and committed')
    .option(
      '--encoding <name>',
      'encoding of the input, such as utf-16le or windows-1252; bytes keeps it unchanged (default: utf-8)',
      parseEncoding,
    );
  addFormatOption(command, 'each line is a record, as "consume --json" prints it');
  type Options = BrokerOption & Omit<ProduceOptions, 'acks'> & { readonly acks: string };
  addBrokerOption(command).action(async (topic: string, options: Options) => {
    const input = openInput();
    process.exitCode = await withCluster(options, (client, connector) =>
      runProduce({
        client,
        kafka: () => kafkaConfig(client, connector, CLIENT_ID),
        topic,
        options: { ...options, acks: ACKS[options.acks]! },
        ...input,
        interrupted: interruption(),
      }),
    );
  });
}

function parseSeparator(text: string): string {
  if (text !== '' && !text.includes('\n')) return text.replaceAll('\\t', '\t');
  throw new InvalidArgumentError('It must be text within a line, such as a colon.');
}

function collectHeader(text: string, collected: readonly RecordHeader[] = []): RecordHeader[] {
  const at = text.indexOf('=');
  if (at <= 0) throw new InvalidArgumentError('It must look like NAME=VALUE.');
  return [...collected, { key: text.slice(0, at), value: Buffer.from(text.slice(at + 1)) }];
}

/**
 * Read files in larger chunks than Node's default, because each chunk costs a turn of the event
 * loop.
 */
const FILE_PIECE_BYTES = 512 << 10;

function openInput(): Pick<ProduceRun, 'input' | 'previewFile'> {
  const fd = 0;
  let input: Stats | undefined;
  try {
    input = fstatSync(fd);
  } catch {
    // Standard input is closed.
  }
  if (input?.isDirectory() === true) {
    // Node would silently read a directory as an empty file.
    throw new CliError('Standard input is a directory.', 'name a file in it, such as < data.txt');
  }
  if (input?.isFile() !== true) return { input: process.stdin };
  const file = { fd, autoClose: false, highWaterMark: FILE_PIECE_BYTES };
  return {
    input: createReadStream('', file),
    // With `start`, the reads do not move the file's position. An early end must not close the file.
    previewFile: () =>
      createReadStream('', { ...file, start: 0 }).iterator({ destroyOnReturn: false }),
  };
}
