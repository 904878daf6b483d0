import { expect, test } from 'vitest';
import { ConsumerCheckers } from '../../../../src/sim/checkers/groups/consumer-checkers.ts';
import { CoverageCounts } from '../../../../src/sim/checkers/coverage-counts.ts';

const checkers = () => new ConsumerCheckers(new CoverageCounts(), true);

test('the OneOwnerPerEpoch checker detects a partition that is assigned to two members in the same epoch', () => {
  const { oneOwnerPerEpoch } = checkers();
  oneOwnerPerEpoch.assigned('a', 1, ['t/0']);
  oneOwnerPerEpoch.assigned('a', 1, ['t/0']);
  oneOwnerPerEpoch.assigned('b', 2, ['t/0']);
  expect(() => oneOwnerPerEpoch.assigned('b', 1, ['t/0'])).toThrow('a and b have t/0 in epoch 1');
});

test("OnlyOwnersCommit detects a rejected commit from a partition's owner, and an accepted commit from a former owner", () => {
  const { onlyOwnersCommit } = checkers();
  onlyOwnersCommit.assigned('a', 1, ['t/0']);
  const early = onlyOwnersCommit.committing('a', 1, 't/0');
  expect(() => early('STALE_MEMBER_EPOCH')).toThrow('may not commit');
  onlyOwnersCommit.assigned('b', 2, ['t/0']);
  early('done');
  const late = onlyOwnersCommit.committing('a', 1, 't/0');
  late('UNKNOWN_MEMBER_ID');
  expect(() => late('done')).toThrow('which b has got in epoch 2');
});

test.each([
  ['Reconciling', [['t/0'], ['t/1']]],
  ['Stable', [['t/0'], []]],
  ['Stable', [['t/0', 't/1'], ['t/1']]],
  ['Stable', [['t/0', 't/1'], []]],
])(
  'the GroupConverges checker fails if a group has no stable, balanced assignment after a minute (here the state is %s and the assignments are %j)',
  (state, shares) => {
    const { converges } = checkers();
    const partitions = ['t/0', 't/1'];
    expect(converges.check({ state: 'Stable', partitions, shares: [['t/1'], ['t/0']] }, 0)).toBe(
      true,
    );
    expect(converges.check({ state, partitions, shares }, 0)).toBe(false);
    expect(() => converges.check({ state, partitions, shares }, 60_000)).toThrow('GroupConverges');
  },
);
