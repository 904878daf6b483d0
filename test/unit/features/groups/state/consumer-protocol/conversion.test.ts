import { describe, expect, test } from 'vitest';
import { bytesOf, SECOND, stableGroup, TestMember } from '../rig.ts';
import {
  classicAssignment,
  ClassicConsumer,
  classicGroup,
  Consumer,
  consumers,
  ModernRig,
  settle,
  show,
  wordFor,
} from './rig.ts';

const ALL = ['t/0', 't/1', 't/2', 't/3', 't/4', 't/5'];
const HALVES = [
  [0, 1, 2],
  [3, 4, 5],
];

/** Two classic members in generation 2. */
function classic() {
  const rig = new ModernRig(6);
  const [x, y] = classicGroup(rig, HALVES) as [ClassicConsumer, ClassicConsumer];
  return { rig, x, y, a: new Consumer(rig, 'a') };
}

function mixed() {
  const stage = classic();
  settle(stage.a, stage.x, stage.y);
  return stage;
}

describe('converting a classic group to the KIP-848 consumer protocol', () => {
  test('lets classic members keep their offsets and partitions, except for the partitions that are reassigned', () => {
    const { rig, x, y, a } = classic();
    x.commit(5);
    expect(a.beat()).toMatchObject({ memberEpoch: 3, assignment: [] });
    expect([rig.type, rig.image.generation('g'), rig.committed()]).toEqual([
      'consumer',
      undefined,
      5,
    ]);
    rig.failOver();
    expect(x.heartbeat()).toBe('REBALANCE_IN_PROGRESS');
    expect(wordFor(x.commit(6))).toBe('ok');
    expect(x.join()).toMatchObject({
      generationId: 3,
      leader: '',
      members: [],
      protocolName: 'range',
    });
    x.fetchAssignment();
    expect(settle(a, x, y)).toEqual([
      ['t/2', 't/5'],
      ['t/0', 't/1'],
      ['t/3', 't/4'],
    ]);
    expect(rig.state()).toBe('Stable 3');
    expect(rig.describe().members.map(({ details }) => details!.isClassic)).toEqual([
      true,
      true,
      false,
    ]);
  });

  test("does not reassign a cooperative member's partition until that member has given it up and rejoined", () => {
    const { x, a } = classic();
    x.isCooperative = true;
    a.beat();
    x.beat();
    expect([x.generationId, x.owned, settle(a)]).toEqual([2, ['t/0', 't/1'], [[]]]);
    x.beat();
    expect([x.generationId, settle(a)]).toEqual([3, [['t/2']]]);
  });

  test('fails the waiting JoinGroup requests with REBALANCE_IN_PROGRESS, and all members can then rejoin', () => {
    const { rig, x, y, a } = classic();
    const z = new ClassicConsumer(rig);
    const tokens = [z.startJoin(), x.startJoin()];
    a.beat();
    expect(tokens.map((token) => rig.answers.get(token))).toEqual([
      'REBALANCE_IN_PROGRESS',
      'REBALANCE_IN_PROGRESS',
    ]);
    expect(settle(a, x, y, z).flat().toSorted()).toEqual(ALL);
    expect(rig.describe().members).toHaveLength(4);
  });

  test('does not give a new member the partitions that a cooperative member still owns, even during a rebalance', () => {
    const { rig, x, y, a } = classic();
    x.isCooperative = true;
    const tokens = [x.startJoin(), y.startJoin()];
    for (const [at, member] of [x, y].entries()) member.joined(tokens[at]!);
    const waiting = y.startSync();
    expect(wordFor(a.beat())).toBe('ok');
    expect(rig.answers.get(waiting)).toBe('REBALANCE_IN_PROGRESS');
    expect(a.owned.filter((one) => x.owned.includes(one))).toEqual([]);
    expect(show(rig.describe().members[0]!.details!.assigned)).toEqual(['t/0', 't/1', 't/2']);
    expect(settle(a, x, y).flat().toSorted()).toEqual(ALL);
  });

  test("assigns the partitions evenly when a KIP-848 member joins during the classic group's initial rebalance", () => {
    const rig = new ModernRig(6, { initialRebalanceDelayMs: 3 * SECOND });
    const x = new ClassicConsumer(rig);
    x.join({ requiresKnownMemberId: true });
    x.startJoin();
    expect(settle(new Consumer(rig, 'a'), x).map(({ length }) => length)).toEqual([3, 3]);
  });

  test('lets static members restart with the new protocol one at a time and keep their partitions', () => {
    const rig = new ModernRig(6);
    const [x, y] = classicGroup(rig, HALVES, (at) => ({ groupInstanceId: `i${at}` }));
    const next = [0, 1].map((at) => new Consumer(rig, `m${at}`, { groupInstanceId: `i${at}` }));
    expect(settle(next[0]!, y!)).toEqual([ALL.slice(0, 3), ALL.slice(3)]);
    expect(x!.heartbeat()).toBe('FENCED_INSTANCE_ID');
    expect(settle(...next)).toEqual([ALL.slice(0, 3), ALL.slice(3)]);
  });

  test.each<[string, (rig: ModernRig) => unknown]>([
    [
      'the migration policy does not allow upgrades',
      (rig) => [classicGroup(rig, HALVES), (rig.cluster.migrationPolicy = 'downgrade')],
    ],
    [
      'the protocol type is not "consumer"',
      (rig) => new TestMember(rig).join({ protocolType: 'connect' }),
    ],
    ['an assignment cannot be parsed', (rig) => stableGroup(rig, 1)],
    [
      'an assignment contains user data',
      (rig) => {
        const x = new ClassicConsumer(rig);
        x.fetchAssignment([
          { memberId: x.join().memberId, assignment: classicAssignment([0], Uint8Array.of(1)) },
        ]);
      },
    ],
    [
      'the member metadata is too large',
      (rig) => {
        const x = new ClassicConsumer(rig);
        x.join({
          protocols: [
            ...x.joinRequest().protocols,
            { name: 'large', metadata: new Uint8Array(60_000) },
          ],
        });
      },
    ],
  ])(
    'is rejected with GROUP_ID_NOT_FOUND and leaves the group unchanged if something prevents the conversion (cause: %s)',
    (_, prepare) => {
      const rig = new ModernRig(6, { batchBytesMax: 200_000 });
      prepare(rig);
      const before = [rig.log.length, rig.describe()];
      expect(new Consumer(rig, 'a').beat()).toBe('GROUP_ID_NOT_FOUND');
      expect([rig.log.length, rig.describe()]).toEqual(before);
    },
  );
});

describe('a classic member of a KIP-848 consumer group', () => {
  test('is given a member id before it can join, and must use the protocol type "consumer"', () => {
    const rig = new ModernRig(6);
    const [a, x] = [consumers(rig, 1)[0]!, new ClassicConsumer(rig)];
    expect(rig.ask(x.joinRequest({ protocolType: 'connect' }))).toBe('INCONSISTENT_GROUP_PROTOCOL');
    expect(rig.ask(x.joinRequest({ protocols: [{ name: 'r', metadata: bytesOf('?') }] }))).toBe(
      'INCONSISTENT_GROUP_PROTOCOL',
    );
    expect(rig.ask(x.joinRequest({ memberId: 'a' }))).toBe('UNKNOWN_MEMBER_ID');
    expect(x.join({ requiresKnownMemberId: true })).toMatchObject({ isMemberIdRequired: true });
    expect(rig.state()).toBe('Stable 1');
    expect(settle(x, a)).toEqual([ALL.slice(3), ALL.slice(0, 3)]);
    rig.cluster.migrationPolicy = 'disabled';
    expect(rig.ask(new ClassicConsumer(rig).joinRequest())).toBe('INCONSISTENT_GROUP_PROTOCOL');
  });

  test('is removed if it only heartbeats and does not rejoin within its rebalance timeout', () => {
    const { rig, x, y, a } = classic();
    for (let seconds = 0; seconds < 60; seconds += 10) {
      settle(a, y);
      x.heartbeat();
      rig.advance(10 * SECOND);
    }
    expect(x.heartbeat()).toBe('UNKNOWN_MEMBER_ID');
    expect(settle(a, y).flat().toSorted()).toEqual(ALL);
  });

  test('is not removed from the group as long as it commits offsets, even without heartbeats', () => {
    const { rig, x, y, a } = mixed();
    for (let times = 0; times < 2; times += 1) {
      rig.advance(30 * SECOND);
      settle(a, y);
      expect(wordFor(x.commit(1))).toBe('ok');
    }
  });

  test('gets ILLEGAL_GENERATION for an old generation', () => {
    const { x } = mixed();
    x.generationId = 1;
    expect([x.heartbeat(), x.fetchAssignment(), x.commit(1)]).toEqual([
      'ILLEGAL_GENERATION',
      'ILLEGAL_GENERATION',
      'ILLEGAL_GENERATION',
    ]);
  });
});

describe('converting back to the classic protocol', () => {
  test.each([false, true])(
    'lets the remaining classic members commit offsets, and then rebalances them (with coordinator failover: %s)',
    (changes) => {
      const { rig, x, y, a } = mixed();
      a.leave();
      if (changes) rig.failOver();
      expect([rig.type, rig.state(), rig.image.consumers.sizeBytes]).toEqual([
        'classic',
        'PreparingRebalance 3',
        0,
      ]);
      expect([x.heartbeat(), wordFor(x.commit(9))]).toEqual(['REBALANCE_IN_PROGRESS', 'ok']);
      const [token] = [x.startJoin(), y.startJoin()];
      expect(x.joined(token)).toMatchObject({ generationId: 4, leader: x.memberId });
      expect(a.beat()).toBe('UNKNOWN_MEMBER_ID');
    },
  );

  test('waits until all members have reached the same epoch', () => {
    const { rig, x, y, a } = classic();
    a.beat();
    x.beat();
    a.leave();
    expect([rig.type, wordFor(y.commit(1, { partition: 3 }))]).toEqual(['consumer', 'ok']);
    x.beat();
    y.beat();
    expect(rig.state()).toBe('PreparingRebalance 4');
  });

  test('does not happen if the migration policy forbids it', () => {
    const { rig, x, y, a } = mixed();
    rig.cluster.migrationPolicy = 'upgrade';
    a.leave();
    expect([settle(x, y), rig.type]).toEqual([[ALL.slice(0, 3), ALL.slice(3)], 'consumer']);
  });
});

test('an empty group adopts the protocol of the next member to join without resetting its epoch, even if migration is disabled', () => {
  const rig = new ModernRig(6);
  rig.cluster.migrationPolicy = 'disabled';
  const a = consumers(rig, 1)[0]!;
  a.commit('t/0');
  a.leave();
  const x = new ClassicConsumer(rig);
  expect(x.join()).toMatchObject({ generationId: 3, leader: x.memberId });
  x.leave();
  rig.failOver();
  expect(new Consumer(rig, 'b').beat()).toMatchObject({ memberEpoch: 5 });
  expect(rig.committed()).toBe(7);
});
