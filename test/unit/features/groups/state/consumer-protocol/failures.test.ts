/** Regression tests for rare requests and orderings of events. */
import { expect, test } from 'vitest';
import { compilePattern } from '../../../../../../src/features/groups/state/consumer-protocol/compile-subscription-regex.ts';
import { SECOND } from '../rig.ts';
import {
  classicGroup,
  ClassicConsumer,
  Consumer,
  consumers,
  ModernRig,
  settle,
  wordFor,
} from './rig.ts';

test.each(['(?i)', '\\Q\\E', '*(?i)', '{1}(?s)(?-i)'])(
  'a subscription regex is rejected as too large even if %s separates a group from its {1000} quantifier',
  (between) => {
    expect(() => compilePattern(`(?:${'a.'.repeat(10)})${between}{1000}`)).toThrow('is too large');
  },
);

test('a KIP-848 heartbeat is rejected if its member id is reserved for a classic member that is still joining', () => {
  const rig = new ModernRig();
  const [a] = consumers(rig, 1);
  const classic = new ClassicConsumer(rig);
  classic.join({ requiresKnownMemberId: true });
  const answer = new Consumer(rig, classic.memberId).beat();
  classic.join();
  expect(answer).toBe('INVALID_REQUEST');
  expect(settle(a!, classic).flat()).toHaveLength(4);
});

test("a KIP-848 heartbeat with a classic member's id is rejected, and the group stays classic", () => {
  const rig = new ModernRig();
  const [classic] = classicGroup(rig, [[0, 1, 2, 3]]);
  expect(new Consumer(rig, classic!.memberId).beat()).toBe('INVALID_REQUEST');
  expect(rig.type).toBe('classic');
});

test('the offset commits of a classic member still keep its session alive after its group is converted to the KIP-848 protocol', () => {
  const rig = new ModernRig();
  const [classic] = classicGroup(rig, [[0, 1, 2, 3]]);
  const a = new Consumer(rig, 'a');
  settle(a, classic!);
  for (let offset = 0; offset < 3; offset += 1) {
    rig.advance(30 * SECOND);
    a.beat();
    expect(wordFor(classic!.commit(offset))).toBe('ok');
  }
});

test('the coordinator resends an assignment if the member never read the heartbeat response that contained it', () => {
  const rig = new ModernRig();
  const [a, b] = [new Consumer(rig, 'a'), new Consumer(rig, 'b')];
  for (const member of [a, b, a]) member.beat();
  const late = rig.send(b.delta({ waitMs: SECOND }));
  a.beat();
  rig.advance(0);
  expect(rig.answers.get(late)).toHaveProperty('assignment');
  const wait = () => {
    const token = rig.send(b.delta({ waitMs: SECOND }));
    rig.advance(SECOND);
    return b.take(rig.answers.get(token));
  };
  wait();
  expect(b.owned).toEqual(['t/2', 't/3']);
  b.beat();
  expect(wait()).not.toHaveProperty('assignment');
});

/**
 * Commits offsets with this metadata string for another group. Tests use a long string to push the
 * coordinator's state over its size limit, and an empty one to free the space again.
 */
function fill(rig: ModernRig, metadata: string): void {
  const offsets = [0, 1].map((partition) => ({ topic: 't', partition, offset: 1, metadata }));
  rig.ask({ kind: 'commit-offsets', groupId: 'other', memberId: '', generationId: -1, offsets });
}

test('a coordinator that has reached its state size limit still reassigns the partitions of a member that left', () => {
  const rig = new ModernRig(4, { stateBytesMax: 4000 });
  const [a, b] = consumers(rig, 2);
  fill(rig, 'x'.repeat(4000));
  b!.leave();
  expect(settle(a!)).toEqual([['t/0', 't/1', 't/2', 't/3']]);
});

test('partitions that stayed unassigned while the coordinator was at its state size limit are assigned once there is space', () => {
  const rig = new ModernRig(1, { stateBytesMax: 4000 });
  const [a] = consumers(rig, 1);
  fill(rig, 'x'.repeat(4000));
  rig.setTopic('t', 2);
  rig.advance(SECOND);
  expect(settle(a!)).toEqual([['t/0']]);
  fill(rig, '');
  rig.advance(30 * SECOND);
  expect(settle(a!)).toEqual([['t/0', 't/1']]);
});

test('after a topic change, a coordinator with very many groups checks their subscriptions over several ticks instead of all at once', () => {
  const rig = new ModernRig(1, { groupsMax: 1000 });
  for (let at = 0; at < 500; at += 1) new Consumer(rig, 'a', { groupId: `g${at}` }).beat();
  rig.advance(0);
  let looks = 0;
  const { topic } = rig.cluster;
  rig.cluster.topic = (name) => {
    if (name === 't') looks += 1;
    return topic(name);
  };
  rig.setTopic('unread', 1);
  rig.nowMs = rig.coordinator.nextDeadlineMs();
  rig.coordinator.tick(rig.nowMs);
  expect(looks).toBeLessThanOrEqual(200);
  rig.advance(0);
  expect(looks).toBe(500);
});

test('a disconnected member is not assigned a new topic that matches its regex if the member lacks Describe permission on it', () => {
  const rig = new ModernRig(1);
  const a = new Consumer(rig, 'a', { topics: [], regex: '.*' });
  const b = new Consumer(rig, 'b', {
    topics: [],
    regex: '.*',
    mayDescribe: (name) => name === 't',
  });
  settle(a, b);
  rig.ask({ kind: 'client-gone', groupId: 'g', memberId: 'b', how: 'closed' });
  rig.setTopic('secret', 2);
  rig.advance(20 * SECOND);
  expect(settle(a, b).flat()).toEqual(['t/0']);
});
