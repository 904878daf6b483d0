// Goal: each position on a command line gets the valid completions. Method: the real commands, with
// stubbed names instead of a cluster.
import { expect, test } from 'vitest';
import { complete } from '../../../src/cli/completion/compute-completions.ts';
import type { NameKind } from '../../../src/cli/completion/fetch-resource-names.ts';
import { buildProgram } from '../../../src/cli/command-registry.ts';

const NAMES: Readonly<Record<NameKind, readonly string[]>> = {
  topics: ['orders', 'payments'],
  partitions: ['orders/0'],
  groups: ['billing', 'with space', 'tab\tand:colon'],
  brokers: ['1', '2'],
  'transactional-ids': ['pay'],
};

async function offered(line: string, names = NAMES): Promise<string[]> {
  const words = line.split(' ').slice(1);
  const found = await complete(await buildProgram(words[0]), words, (kind) =>
    Promise.resolve(names[kind]),
  );
  return found.map(({ value }) => value);
}

test.each([
  ['flotilla pro', ['produce']],
  ['flotilla comp', ['completion']],
  ['flotilla topic de', ['describe', 'delete']],
  ['flotilla topic describe ', ['orders', 'payments']],
  ['flotilla topic create ', []],
  ['flotilla produce o', ['orders']],
  ['flotilla produce orders ', []],
  ['flotilla produce --acks ', ['all', '1', '0']],
  ['flotilla produce --trace or', ['orders']],
  ['flotilla produce --broker ws://127.0.0.1:1 or', ['orders']],
  ['flotilla consume orders --js', ['--json']],
  ['flotilla consume orders --format=j', ['--format=json']],
  ['flotilla consume orders --format = j', ['json']],
  ['flotilla consume orders --format =', ['text', 'json']],
  ['flotilla raft describe ', ['orders/0']],
  ['flotilla group delete billing b', ['billing']],
  ['flotilla group seek billing --topic p', ['payments']],
  ['flotilla group describe ', ['billing']],
  ['flotilla txn abort ', ['pay']],
  ['flotilla broker replace 1 ', ['1', '2']],
  ['flotilla broker start --config ', []],
  ['flotilla nonsense --what ', []],
])('offers the expected tab completions for "%s"', async (line, expected) => {
  expect(await offered(line)).toEqual(expected);
});

test('tab completion offers every command except the hidden ones', async () => {
  const program = await buildProgram();
  const names = program.commands.map((command) => command.name());
  const all = await offered('flotilla ');
  expect(all).toEqual([...names.filter((name) => name !== 'complete'), 'help']);
});

test('tab completion uses the connection options that appear earlier on the command line', async () => {
  const words = ['topic', 'describe', '--broker', 'host:1', '--user=ada', ''];
  const asked: unknown[] = [];
  await complete(await buildProgram('topic'), words, (kind, options) => {
    asked.push([kind, options]);
    return Promise.resolve([]);
  });
  expect(asked).toEqual([['topics', { broker: ['ws://host:1'], user: 'ada' }]]);
});
