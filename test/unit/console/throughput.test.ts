import { expect, it } from 'vitest';
import { forThisCluster } from '../../../src/console/command-line.ts';
import { throughputOf } from '../../../src/console/overview/throughput.ts';

const traffic = (bytesIn: number) => ({ bytesIn, recordsIn: 1, bytesOut: 0, recordsOut: 0 });

it('the throughput chart sums the traffic of all brokers, using only the seconds that every broker has reported', () => {
  const { bytesIn, now } = throughputOf([
    { 10: traffic(1), 11: traffic(2), 12: traffic(4) },
    { 11: traffic(10), 12: traffic(20), 13: traffic(40) },
  ]);
  expect(bytesIn).toEqual([12, 24]);
  expect(now).toEqual({ bytesIn: 18, recordsIn: 2, bytesOut: 0, recordsOut: 0 });
  expect(throughputOf([]).now.bytesIn).toBe(0);
});

it('the throughput chart sums the traffic of all brokers even if one has a skewed clock', () => {
  const ahead = Object.fromEntries([7210, 7211, 7212].map((at) => [at, traffic(at - 7200)]));
  const { bytesIn } = throughputOf([{ 10: traffic(1), 11: traffic(2), 12: traffic(4) }, ahead]);
  expect(bytesIn).toEqual([11, 13, 16]);
});

it.each([
  ['systemctl start flotilla', 'https://kafka.example.org/', 'systemctl start flotilla'],
  ['npx flotilla cluster moves', 'http://localhost:8081/', 'npx flotilla cluster moves'],
  [
    'npx flotilla cluster moves',
    'https://kafka.example.org/flotilla/',
    'npx flotilla cluster moves --broker wss://kafka.example.org/flotilla',
  ],
  ['npx flotilla dev restart 2', 'http://127.0.0.1:9000/', 'npx flotilla dev restart 2'],
  ['', 'http://127.0.0.1:9000/', ''],
])(
  'the console adds --broker to a suggested CLI command when needed: "%s" on the page %s is shown as "%s"',
  (line, page, shown) => {
    expect(forThisCluster(line, new URL(page))).toBe(shown);
  },
);

it.each([
  ['txn abort -- -odd', 'txn abort --broker ws://b:1 -- -odd'],
  ["group describe 'a -- b'", "group describe 'a -- b' --broker ws://b:1"],
  ['consume t --json > t.jsonl', 'consume t --json --broker ws://b:1 > t.jsonl'],
  ['txn list --broker ws://a:1', 'txn list --broker ws://a:1'],
])('the command "%s" gets its --broker where it is an option', (line, shown) => {
  expect(forThisCluster(`npx flotilla ${line}`, new URL('http://b:1/'))).toBe(
    `npx flotilla ${shown}`,
  );
});

it('the throughput chart weights the commit latency by the number of batches, and shows no latency for idle seconds', () => {
  const idle = { bytesIn: 0, recordsIn: 0, bytesOut: 0, recordsOut: 0 };
  const { commitMs, latency } = throughputOf([
    { 1: idle, 2: { ...idle, commits: { count: 3, totalMicros: 3000, maxMicros: 1500 } } },
    { 1: idle, 2: { ...idle, commits: { count: 1, totalMicros: 9000, maxMicros: 9000 } } },
  ]);
  expect(commitMs).toEqual([undefined, 3]);
  expect(latency).toEqual({ meanMs: 3, maxMs: 9 });
});
