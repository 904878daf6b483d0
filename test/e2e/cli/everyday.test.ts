// Goal: `produce`, `consume`, `leaders` and `topic describe` support everyday work with keys,
// headers and offsets. Method: runs the built CLI against a test cluster.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { flotilla } from '../../support/run-command.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 1,
    topics: { orders: 3, sized: 2, headers: 1, aged: 1 },
  });
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function run(words: string, input = '') {
  const env = { FLOTILLA_BROKERS: cluster.url };
  const { code, stdout, stderr } = await flotilla(words.split(' '), { env, input });
  return { code, out: stdout.toString(), stderr };
}

it('consume prints only the records with a key or a key prefix', async () => {
  await run('produce orders -K \\t', 'bob\t0\nann\t1\nanna\t2\nann\t3\nbob\t4\n');
  expect((await run('consume orders -e -k ann')).out).toBe('1\n3\n');
  expect((await run('consume orders -k ann -n 1')).out).toBe('1\n');
  expect((await run('consume orders -e -k nobody')).out).toBe('');
  const table = await run('consume orders --table --key-prefix an --uncommitted');
  expect(table.out).toBe('ann\t3\nanna\t2\n');
  for (const group of ['-g', '--share-group']) {
    const { code, stderr } = await run(`consume orders -k ann ${group} billing`);
    expect([code, stderr]).toEqual([1, expect.stringContaining('would skip the other records')]);
  }
});

it('consume starts at a time relative to now', async () => {
  const lines = [5, 3, 1].map((hours) =>
    JSON.stringify({
      key: 'ann',
      value: `${hours} h`,
      timestampMs: Date.now() - hours * 3_600_000,
    }),
  );
  await run('produce aged --json', lines.join('\n'));
  expect((await run('consume aged -e -o 4h -k ann')).out).toBe('3 h\n1 h\n');
});

it('produce adds the headers to text and to JSON lines, in order', async () => {
  await run('produce headers -H a=1=2 -H a= -K ::', 'ann::x::y\n');
  await run('produce headers --json -H b=3', '{"value":"z","headers":{"c":"4"}}\n');
  const { out } = await run('consume headers -e -f %k|%v|%h\\n');
  expect(out).toBe('ann|x::y|a=1=2,a=\n|z|c=4,b=3\n');
  for (const words of ['-H a', '-H =1', '-K : -k ann', '-K : --json']) {
    expect((await run(`produce headers ${words}`, 'a:b\n')).code, words).not.toBe(0);
  }
});

it('topic describe shows the offsets and the size of each partition', async () => {
  await run('produce sized -p 1', 'a\nb\nc\n');
  await run('topic trim sized --partition 1 --before 1');
  const { out } = await run('topic describe sized');
  expect(out).toMatch(/ ISR +START +END +SIZE\nsized +0 .* 0 +0 +\d+ B\nsized +1 .* 1 +3 +\d+ B\n/);
  expect(JSON.parse((await run('topic describe sized --json')).out)).toMatchObject({
    partitions: [{ endOffset: 0 }, { startOffset: 1, endOffset: 3, sizeBytes: expect.any(Number) }],
  });
});

it('leaders shows only the named topics, and rejects an unknown one', async () => {
  const rows = JSON.parse((await run('leaders sized headers --json')).out) as { topic: string }[];
  expect(rows.map(({ topic }) => topic)).toEqual(['sized', 'sized', 'headers']);
  for (const words of ['leaders order', 'leaders order --watch']) {
    expect((await run(words)).stderr).toContain('the nearest name is orders');
  }
});
