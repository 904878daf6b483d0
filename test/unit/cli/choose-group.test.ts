import { expect, test } from 'vitest';
import { CliError } from '../../../src/cli/cli-error.ts';
import type { PartitionKey } from '../../../src/model/topic-partition.ts';
import type { RecordedState } from '../../../src/raft/recording.ts';
import { chooseGroup } from '../../../src/cli/sim/record-seed.ts';

/** Builds the recording of a Raft group in which server 1 becomes a candidate `campaigns` times. */
function group(name: string, key: string, campaigns: number): Parameters<typeof chooseGroup>[0][0] {
  const state: RecordedState = {
    kind: 'state',
    atMs: 0,
    server: 1,
    role: 'follower',
    isVoter: true,
    term: 1,
    vote: null,
    granted: [],
    needed: 2,
    start: 0,
    commit: 0,
    end: 0,
    epochs: [],
    followers: [],
  };
  const events = Array.from({ length: 2 * campaigns + 1 }, (_, i) =>
    i % 2 === 0 ? state : ({ ...state, role: 'candidate' } as const),
  );
  return { name, key: key as PartitionKey, events };
}

const GROUPS = [
  group('orders/0', 'A:0', 1),
  group('side/0', 'B:0', 5),
  group('orders/0', 'C:0', 3),
];

test('a simulation replay shows the Raft group with the most elections if no partition is specified', () => {
  expect(chooseGroup(GROUPS, { seed: 1 }, undefined)).toBe(GROUPS[1]);
});

test('if the simulation found a violation, the Raft group in which it occurred is chosen for display', () => {
  const failure = 'at=64493ms: ElectionSafety: 1 and 2 lead term 1 of A:0 (brokers=3)';
  expect(chooseGroup(GROUPS, { seed: 1 }, failure)).toBe(GROUPS[0]);
});

test('if several Raft groups match the requested partition name, the CLI displays the group with the most notable events, such as elections', () => {
  expect(chooseGroup(GROUPS, { seed: 1, partition: 'orders/0' }, undefined)).toBe(GROUPS[2]);
});

test('an unknown partition is rejected with a list of the existing ones', () => {
  expect(() => chooseGroup(GROUPS, { seed: 7, partition: 'orders/9' }, undefined)).toThrow(
    new CliError('Seed 7 has no partition orders/9.', 'choose one of orders/0, side/0.'),
  );
});
