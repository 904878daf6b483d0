import { expect, test } from 'vitest';
import { versionsOf, warningsOf } from '../../../src/console/overview/warnings.ts';
import { nodeId } from '../../../src/model/ids.ts';

const GB = 1e9;

test('a cluster has no warnings if its disks have space, its brokers run the same version, and its consumer groups keep up', () => {
  const disk = { size: 100 * GB, available: 10 * GB };
  const warnings = warningsOf({
    brokers: [{ nodeId: nodeId(1), version: '0.5.0', disk }, { nodeId: nodeId(2) }],
    groups: [
      { groupId: 'busy', lag: 9, trend: 'keeping-up' },
      { groupId: 'idle', lag: 0, trend: 'steady' },
    ],
    transactions: [{ isOverdue: false, text: 'Just opened.' }],
    deadLetters: [],
  });
  expect(warnings).toEqual([]);
});

test('warns about disks, transactions, dead letters, versions and lag, in that order', () => {
  const warnings = warningsOf({
    brokers: [
      { nodeId: nodeId(1), version: '0.6.0' },
      { nodeId: nodeId(2), version: '0.5.0', disk: { size: 100 * GB, available: 4 * GB } },
    ],
    groups: [{ groupId: 'reports', lag: 1148, trend: 'growing' }],
    transactions: [{ isOverdue: true, text: 'Transaction pay has been open for 5 min.' }],
    deadLetters: [{ groupId: 'mail', groupType: 'share', topic: 'dlq.mail', count: 50 }],
  });
  expect(warnings).toEqual([
    { text: expect.stringMatching(/^The disk of broker 2 is 96% full/), page: ['brokers', '2'] },
    { text: 'Transaction pay has been open for 5 min.', page: ['transactions'] },
    { text: 'Group mail has 50 dead letters in dlq.mail.', page: ['groups', 'mail'] },
    { text: 'The brokers run different versions: 0.5.0, 0.6.0.' },
    {
      text: 'Group reports is falling behind: its lag is 1,148 records.',
      page: ['groups', 'reports'],
    },
  ]);
});

test('versions are listed by their numbers', () => {
  const brokers = ['0.10.0', '0.9.0'].map((version, at) => ({ nodeId: nodeId(at + 1), version }));
  expect(versionsOf(brokers)).toEqual(['0.9.0', '0.10.0']);
});
