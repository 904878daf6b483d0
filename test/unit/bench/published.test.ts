// Goal: the benchmark table shows wins, losses and unclear rows as they were measured, and
// misleading results are not published.
// Method: fake benchmark results, and temporary copies of the documentation pages.
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { renderNodeMarkdown } from '../../../bench/compare/node-table.ts';
import { publish } from '../../../bench/compare/publish.ts';
import { renderMarkdown } from '../../../bench/compare/table.ts';
import { judge } from '../../../bench/compare/verdict.ts';
import type { Results } from '../../../bench/compare/results.ts';
import { selectRows } from '../../../bench/compare/rows.ts';
import { ROOT } from '../../support/built-command.ts';
import { measured, publishableResults, resultsOf } from './results.ts';

function verdictOf(name: string, ours: number[], theirs: number[]) {
  const row = selectRows([name])[0]!;
  return judge(row, resultsOf([name], ours.length, measured(row.load.name, ours, theirs)));
}

describe('the comparison of two systems', () => {
  it.each([
    ['produce-1', [20, 30], [10, 19], 'ours'],
    ['produce-1', [10, 19], [20, 30], 'theirs'],
    ['produce-1', [20, 30], [10, 20], 'ours'],
    ['produce-1', [2, 2, 2, 2, 2, 2, 2, 2, 2, 1], [1, 1, 1, 1, 1, 1, 1, 1, 1, 9], 'ours'],
    ['produce-1', [2, 2, 2, 2, 2, 2, 2, 2, 1, 1], [1, 1, 1, 1, 1, 1, 1, 1, 9, 9], 'unclear'],
    ['latency-p99', [20, 30], [10, 19], 'theirs'],
    ['latency-p50', [10, 19], [20, 30], 'ours'],
  ])(
    'names a winner only if it is better in nine rounds of ten (benchmark %s, our results %j, their results %j, winner: %s)',
    (name, ours, theirs, winner) => {
      expect(verdictOf(name, ours, theirs)?.winner).toBe(winner);
    },
  );

  it('computes the ratio of their results for each benchmark round, and ignores a round that measured only one system', () => {
    expect(verdictOf('produce-1', [10, 40, 90, 1000], [5, 40, 30])).toMatchObject({
      rounds: 3,
      ours: { median: 40, min: 10, max: 90 },
      ratio: { median: 2, min: 1, max: 3 },
    });
    expect(verdictOf('produce-1', [10], [])).toBeUndefined();
  });
});

const MIXED: Results = {
  ...resultsOf(['produce-1', 'read-12', 'latency-p50', 'cloud-produce-1'], 3, [
    ...measured('produce-1', [20_000, 20_440, 22_000], [10_000, 10_220, 10_000]),
    ...measured('read-12', [200, 200, 200], [400, 400, 400]),
    ...measured('latency', [1, 2], [1.5, 1.5]),
  ]),
  skipped: { 'cloud-produce-1': 'gcc is not installed.' },
  warmUps: [{ side: 'theirs', seconds: 60, isWarm: false }],
};

describe('the table of benchmark results', () => {
  it.each([
    '| 1 KiB records, 1 partition | 20,400 records/s (20,000 to 22,000) | 10,000 records/s (10,000 to 10,200) | **2.00** (2.00 to 2.20) | Flotilla |',
    '| **0.50** (0.50 to 0.50) | Kafka 4.4.0 |',
    '| unclear (2 rounds) |',
    'Skipped `cloud-produce-1`: gcc is not installed.',
    '**Kafka 4.4.0 was not warm** after 60 s.',
  ])('shows the results and the conditions of the run (expected text: %s)', (part) => {
    expect(renderMarkdown(MIXED)).toContain(part);
  });
});

describe('publishing benchmark results', () => {
  const good = publishableResults();

  function copyPages(): string {
    const root = mkdtempSync(join(tmpdir(), 'flotilla-publish-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    for (const page of ['README.md', 'docs/reference/benchmarks.md'])
      cpSync(join(ROOT, page), join(root, page));
    return root;
  }

  it('updates the README and the benchmarks page, replacing the previously published results', () => {
    const root = copyPages();
    const read = (path: string): string => readFileSync(join(root, path), 'utf8');
    publish({ ...good, machine: { ...good.machine, commit: 'dead00' } }, root);
    publish(good, root);
    expect(read('docs/reference/benchmarks.md')).toContain(renderNodeMarkdown(good, good.node!));
    expect(read('docs/reference/benchmarks.md')).not.toContain('dead00');
    expect(read('README.md').split('| From Node |')).toHaveLength(2);
  });

  it('states what is missing from a run that is published by force', () => {
    const root = copyPages();
    publish(
      { ...good, node: { ...good.node!, measurements: good.node!.measurements.slice(1) } },
      root,
      true,
    );
    expect(readFileSync(join(root, 'docs/reference/benchmarks.md'), 'utf8')).toContain(
      '| Flotilla | yes | 1 (1 to 1, 9 rounds) |',
    );
  });

  it.each<[string, Partial<Results>]>([
    ['every Node row', { node: { ...good.node!, loads: ['consume'] } }],
    ['at least 10 rounds', { settings: { ...good.settings, rounds: 2 } }],
    ['another build', { settings: { ...good.settings, against: 'main.js' } }],
    ['one commit', { machine: { ...good.machine, commit: 'abc123 with changes' } }],
    ['incomplete', { node: { ...good.node!, measurements: [] } }],
    ['other programs', { machine: { ...good.machine, isDisturbed: true } }],
  ])('is rejected for unsuitable results, with a reason that contains "%s"', (reason, change) => {
    const root = copyPages();
    expect(() => publish({ ...good, ...change }, root)).toThrow(reason);
    expect(readFileSync(join(root, 'README.md'))).toEqual(readFileSync(join(ROOT, 'README.md')));
  });
});
