// Goal: sizes and rates are parsed in their usual notations, and invalid values are usage errors.
// Method: calls the parsers, and runs the commands up to the point where the benchmark would start.
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { benchOptions } from '../../../src/cli/bench/run-bench-subcommands.ts';
import { parseAmount, parseBytes } from '../../../src/cli/bench/option-value-parsers.ts';
import { registerBench } from '../../../src/cli/bench/register-bench-command.ts';
import type { BenchFlags } from '../../../src/cli/bench/option-types.ts';
import { defaultInFlight } from '../../../src/cli/bench/run-benchmark.ts';

test.each([
  ['100', 100],
  ['1b', 1],
  ['16KiB', 16_384],
  ['16k', 16_384],
  ['0.5MiB', 524_288],
  ['1 MiB', 1_048_576],
])('the size %s is parsed as %i bytes', (text, bytes) => {
  expect(parseBytes(1, 1 << 20)(text)).toBe(bytes);
});

test.each(['', '0', '-1', '1.5', '2MiB', '1GB', '1e3', 'NaN', '0x10', 'KiB'])(
  'a value that is not a size between 1 byte and 1 MiB is rejected (here: %j)',
  (text) => {
    expect(() => parseBytes(1, 1 << 20)(text)).toThrow(/size from 1 to 1048576 bytes/);
  },
);

test('a rate argument must be a decimal number within the allowed range', () => {
  expect(parseAmount(0.01, 1000)('0.5')).toBe(0.5);
  for (const text of ['', '0', '-1', '1e9', 'fast', 'Infinity', '1001']) {
    expect(() => parseAmount(0.01, 1000)(text)).toThrow(/number from 0.01 to 1000/);
  }
});

test('by default, the benchmark keeps 8 MiB in flight, but always between 4 and 256 batches', () => {
  expect([100, 16_384, 65_536, 1_048_576, 8_388_608].map(defaultInFlight)).toEqual([
    256, 256, 128, 8, 4,
  ]);
});

/** Parses the arguments of a `bench` subcommand without running the benchmark. */
async function parse(...line: string[]): Promise<{ topic: string | undefined; flags: BenchFlags }> {
  const program = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  registerBench(program);
  const command = program.commands.flatMap((bench) => bench.commands).find(is(line[0]))!;
  return await new Promise((resolve, reject) => {
    command.action((topic: string | undefined, flags: BenchFlags) => resolve({ topic, flags }));
    program.parseAsync(['bench', ...line], { from: 'user' }).catch(reject);
  });
}

const is = (name: string | undefined) => (command: Command) => command.name() === name;

const { signal } = new AbortController();

test('by default, the benchmark produces 1 KiB records with acks=all for five seconds', async () => {
  const { topic, flags } = await parse('produce', '--broker', 'localhost:1');
  expect(benchOptions(topic, flags, signal)).toEqual({
    onLeftBehind: expect.any(Function),
    urls: ['ws://localhost:1'],
    acks: -1,
    recordBytes: 1024,
    warmupMs: 1000,
    durationMs: 5000,
    durability: 'fsync',
    ceilMs: 0,
    partitionCount: 1,
    connections: 1,
    signal,
  });
});

test('command-line flags are parsed into the corresponding benchmark options', async () => {
  const line =
    'produce orders --broker h:1 --records 1000 --record-size 100 --batch-bytes 1MiB --in-flight 8 ' +
    '--acks 1 --rate 500.5 --partition 2 --connections 3 --no-ceil --durability page-cache --directory /d';
  const { topic, flags } = await parse(...line.split(' '));
  expect(benchOptions(topic, flags, signal)).toMatchObject({
    topic: 'orders',
    records: 1000,
    recordBytes: 100,
    batchBytes: 1_048_576,
    inFlight: 8,
    acks: 1,
    recordsPerSecond: 500.5,
    partition: 2,
    connections: 3,
    ceilMs: 0,
    durability: 'page-cache',
    directory: '/d',
  });
  expect(benchOptions(topic, flags, signal)).not.toHaveProperty('durationMs');
});

test.each([
  ['--record-size', '2MiB'],
  ['--in-flight', '0'],
  ['--acks', '2'],
  ['--rate', 'fast'],
  ['--durability', 'none'],
  ['--unknown', '1'],
])(
  'an invalid option of the produce benchmark is a usage error (here: %s %s)',
  async (option, value) => {
    await expect(parse('produce', option, value)).rejects.toThrow(/option/);
  },
);
