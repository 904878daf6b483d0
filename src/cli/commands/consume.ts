import { Option, type Command } from 'commander';
import { shellWord } from '../../base/shell-quoting.ts';
import { parseCount, parsePartition } from '../option-value-parsers.ts';
import { addBrokerOption, withCluster, type BrokerOption } from '../connect/broker-urls.ts';
import { CliError } from '../cli-error.ts';
import { isTerminal } from '../output/stdout.ts';
import { forTerminal } from '../consume/sanitize.ts';
import {
  compileFormat,
  writeJsonLine,
  writeValueLine,
  type RecordWriter,
} from '../consume/output-formats.ts';
import { runGroupConsume } from '../consume/group-consumer.ts';
import { runConsume } from '../consume/run.ts';
import { runShareConsume } from '../consume/share-consumer.ts';
import { isBase64 } from '../../gateway/json-record.ts';
import type { Position } from '../../model/position.ts';
import {
  gapPolicyOption,
  type GapPolicy,
  parseUntil,
  parseStartAt,
  type StartAt,
} from '../consume/parse-offset-option.ts';
import { interruption } from '../shutdown-signals.ts';
import { addFormatOption } from '../output-options.ts';
import type { WantedKeys } from '../../client/topic-reader/read-options.ts';

interface Options extends BrokerOption {
  readonly offset: StartAt;
  readonly count?: number;
  readonly partition?: number;
  readonly key?: string;
  readonly keyPrefix?: string;
  readonly keyBase64?: string;
  readonly exitAtEnd?: boolean;
  readonly until?: Position;
  readonly gapPolicy?: GapPolicy;
  readonly table?: boolean;
  readonly raw?: boolean;
  readonly uncommitted?: boolean;
  readonly group?: string;
  readonly shareGroup?: string;
  readonly template?: RecordWriter;
  readonly format: 'text' | 'json';
}

export function registerConsume(program: Command): void {
  const command = program
    .command('consume')
    .description('print the records of a topic until Ctrl-C')
    .argument('<topic>')
    .addOption(
      new Option(
        '-o, --offset <offset>',
        'where to start: start, end, N, -N (the last N offsets), a duration before now such as 15m, or a time such as 2026-01-31T08:00 (local, or with a zone)',
      )
        .argParser(parseStartAt)
        .default({ kind: 'start' }, 'start'),
    )
    .addOption(
      new Option('--from-beginning', 'same as -o start, which is the default').conflicts('offset'),
    )
    .option(
      '-g, --group <id>',
      'join this consumer group: resume from its committed offsets (-o applies where there are none) and commit',
    )
    .addOption(
      new Option(
        '--share-group <id>',
        'join this share group: each record goes to one member, and is acknowledged once it is printed',
      ).conflicts(['group', 'partition', 'exitAtEnd', 'table', 'uncommitted']),
    )
    .option('-n, --count <n>', 'stop after this many records', parseCount)
    .option('-p, --partition <n>', 'read only this partition', parsePartition)
    .option('-k, --key <key>', 'print only the records with this key')
    .addOption(
      new Option(
        '--key-prefix <text>',
        'print only the records whose key begins with this text',
      ).conflicts('key'),
    )
    .addOption(
      new Option('--key-base64 <key>', 'like --key, for a binary key').conflicts([
        'key',
        'keyPrefix',
      ]),
    )
    .option('-e, --exit-at-end', 'stop at the current end of the topic')
    .addOption(
      new Option('--until <time>', 'like -e, but only records before this time')
        .argParser(parseUntil)
        .implies({ exitAtEnd: true })
        .conflicts(['group', 'shareGroup']),
    )
    .addOption(
      gapPolicyOption('skip deleted records, or fail as -e does').conflicts([
        'group',
        'shareGroup',
      ]),
    )
    .option('--table', 'print the last value of each key, sorted by key, and stop')
    .option('--uncommitted', 'also print the records of open and aborted transactions')
    .option('--raw', 'do not decode keys and values with the schema registry')
    .option(
      '-f, --template <format>',
      "template for each record, such as '%p %o %k %v\\n'; also %t topic, %T timestamp, %s size, %h headers, %%",
      compileFormat,
    );
  addFormatOption(command, 'print each record as a JSON object on one line');
  addBrokerOption(command).action(async (topic: string, options: Options) => {
    const group = options.group ?? options.shareGroup;
    if (group !== undefined) return await consumeInGroup(topic, group, options);
    checkOrder(options);
    await withCluster(options, (client, connector) =>
      runConsume({
        client,
        connector,
        topic,
        options: {
          startAt: options.offset,
          keys: keysOf(options),
          until: options.until,
          gapPolicy: options.gapPolicy,
          ...(options.count === undefined ? {} : { count: options.count }),
          ...(options.partition === undefined ? {} : { partition: options.partition }),
          ...(options.exitAtEnd === undefined ? {} : { exitAtEnd: options.exitAtEnd }),
          ...(options.table === undefined ? {} : { isTable: options.table }),
          ...(options.raw === undefined ? {} : { isRaw: options.raw }),
          readUncommitted: options.uncommitted === true,
          format: chooseWriter(options),
        },
        interrupted: interruption(),
      }),
    );
  });
}

function checkOrder({ offset, until }: Options): void {
  if (until?.kind !== 'time') return;
  if (offset.kind === 'end' || (offset.kind === 'time' && offset.timestampMs > until.timestampMs)) {
    throw new CliError('-o is later than --until.', 'give the earlier time to -o.');
  }
}

function keysOf({ key, keyPrefix, keyBase64 }: Options): WantedKeys | undefined {
  if (keyBase64 !== undefined) {
    if (isBase64(keyBase64)) return { prefix: Buffer.from(keyBase64, 'base64'), isWhole: true };
    throw new CliError(
      '--key-base64 is not Base64.',
      'copy "keyBase64" from the output of --json.',
    );
  }
  const text = key ?? keyPrefix;
  return text === undefined ? undefined : { prefix: Buffer.from(text), isWhole: key !== undefined };
}

async function consumeInGroup(topic: string, groupId: string, options: Options): Promise<void> {
  const { offset, partition, exitAtEnd, count, table, raw } = options;
  if (table === true) {
    throw new CliError(
      '--table cannot be combined with -g: a member of a group may get only some of the keys.',
      'remove one of them.',
    );
  }
  if (keysOf(options) !== undefined) {
    throw new CliError(
      'A key filter cannot be combined with a group: the group would skip the other records for good.',
      'remove one of them.',
    );
  }
  if (partition !== undefined || exitAtEnd === true) {
    throw new CliError(
      `${partition === undefined ? '-e' : '-p'} cannot be combined with -g: the group assigns the partitions, and its members read until they are stopped.`,
      'remove one of them.',
    );
  }
  if (offset.kind !== 'start' && offset.kind !== 'end') {
    throw new CliError(
      options.shareGroup === undefined
        ? 'With -g, -o must be start or end; it applies only where the group has no committed offset.'
        : 'With --share-group, -o must be start or end; it applies only to a topic that is new to the group.',
      `move the group with: npx flotilla group seek ${shellWord(groupId)} --to ...`,
    );
  }
  const format = chooseWriter(options);
  const run = options.shareGroup === undefined ? runGroupConsume : runShareConsume;
  await withCluster(options, (client, connector) =>
    run({
      client,
      connector,
      topic,
      options: {
        groupId,
        isFromStart: offset.kind === 'start',
        ...(count === undefined ? {} : { count }),
        ...(raw === undefined ? {} : { isRaw: raw }),
        readUncommitted: options.uncommitted === true,
        format,
      },
      interrupted: interruption(),
    }),
  );
}

const writeKeyAndValue = compileFormat('%k\\t%v\\n');

function chooseWriter(options: Options): RecordWriter {
  const write = wantedWriter(options);
  return isTerminal() ? forTerminal(write) : write;
}

function wantedWriter({ template, format, table }: Options): RecordWriter {
  if (template === undefined && format === 'json') return writeJsonLine;
  if (template === undefined) return table === true ? writeKeyAndValue : writeValueLine;
  if (format === 'json') {
    throw new CliError('-f and --json cannot be combined.', 'remove one of them.');
  }
  return template;
}
