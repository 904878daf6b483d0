// Goal: the Node comparison survives a failing peer, and its summary names the best
// peers. Method: a fake testbed and fake results.
import { expect, it } from 'vitest';
import { Comparison } from '../../../bench/compare/node/comparison.ts';
import { FLOTILLA, PEERS, type NodeResults } from '../../../bench/compare/node/plan.ts';
import { renderNodeMarkdown, renderSummary } from '../../../bench/compare/node-table.ts';
import { publishableResults } from './results.ts';

async function compare(start: NodeResults, failing?: string, rates: number[] = []) {
  let results = start;
  const calls: string[] = [];
  const nothing = (): Promise<void> => Promise.resolve();
  await new Comparison(start, {
    testbed: {
      start: nothing,
      stop: nothing,
      deleteTopic: nothing,
      timeBareWrites: () => (calls.push('disk'), Promise.resolve({})),
      createTopic: () => Promise.resolve('topic'),
      run({ server }) {
        calls.push(server);
        if (server === failing) return Promise.reject(new Error('timeout'));
        const recordsPerSecond = server === 'ours' ? rates.shift() : undefined;
        return Promise.resolve(recordsPerSecond === undefined ? {} : { recordsPerSecond });
      },
    },
    rounds: 2,
    isWarmedUp: true,
    isOver: () => false,
    save: (latest) => (results = latest),
    failed: () => undefined,
    log: () => undefined,
  }).run();
  return { results, calls: calls.join(' ') };
}

const PLAN: NodeResults = {
  loads: ['single'],
  stacks: [FLOTILLA, PEERS[0]!],
  versions: [],
  measurements: [],
};

it('discards the warm-up, and alternates the order', async () => {
  const { results, calls } = await compare(PLAN);
  expect(calls).toBe('ours theirs ours theirs theirs ours');
  expect(results.measurements).toHaveLength(4);
});

it.each([
  ['is level from the start', () => 100, 8],
  ['rises for ten runs', (run: number) => 100 * Math.min(run + 1, 10), 16],
  ['never stops rising', (run: number) => 2 ** run, 32],
])('warms up a system whose rate %s', async (_, rateOf, runs) => {
  const rates = Array.from({ length: 40 }, (__, run) => rateOf(run));
  const { calls } = await compare(PLAN, undefined, rates);
  expect(calls.split(' ').indexOf('theirs')).toBe(runs);
});

it('warms up the synced Kafka too, whose brokers run other code for a flush', async () => {
  const stacks = PEERS.filter(({ library }) => library === 'platformatic');
  const { calls } = await compare({ ...PLAN, stacks });
  expect(calls).toBe('theirs kafka-synced theirs kafka-synced kafka-synced theirs');
});

it('gives up on a peer after two failures, and measures only that peer when it continues', async () => {
  const { results, calls } = await compare(PLAN, 'theirs');
  expect(calls).toBe('ours theirs theirs ours ours');
  expect((await compare(results)).calls).toBe('theirs theirs theirs');
});

it.each([
  '| Batched sends | 1 records/s | 8 records/s (NATS) | 5 records/s (NATS) |',
  '| End-to-end p50 | 1 ms | 6 ms (Kafka, Platformatic) | 2 ms (Kafka, Platformatic) |',
])('the summary contains %s', (part) => {
  const results = publishableResults();
  expect(renderSummary(results.node!)).toContain(part);
});

it('takes the p99 from all rounds together, so that a pause in one of them counts', () => {
  const measurements = [5, 5, 60].map((p99Ms, at) => ({
    ...FLOTILLA,
    round: at + 1,
    load: 'latency' as const,
    figures: { p99Ms, slowestMs: Array.from({ length: 100 }, (_, i) => (i < 40 ? p99Ms : 1)) },
  }));
  const node = { ...PLAN, loads: ['latency' as const], measurements };
  expect(renderNodeMarkdown(publishableResults(), node)).toContain('| 60 (5 to 60, 3 rounds) |');
});

it('times bare synced writes after each latency round, and prints them beside the p99', async () => {
  const { calls } = await compare({ ...PLAN, loads: ['latency'] });
  expect(calls).toMatch(/ours theirs disk theirs ours disk$/);
  const diskRounds = [2, 9].map((ms) => ({
    slowestMs: [...Array.from({ length: 99 }, () => ms), 10 * ms],
  }));
  expect(renderNodeMarkdown(publishableResults(), { ...PLAN, diskRounds })).toContain(
    'had a p99 of 9 ms and a maximum of 90 ms',
  );
});
