import { describe, expect, test } from 'vitest';
import type { GuardedHeartbeat } from '../../../../../../src/features/groups/state/consumer-protocol/heartbeat.ts';
import { GroupRig, DAY, SECOND } from '../rig.ts';
import {
  Consumer,
  consumers,
  ModernRig,
  settle,
  show,
  wordFor,
  type HeartbeatResult,
} from './rig.ts';

const ALL = ['t/0', 't/1', 't/2', 't/3'];

/** `a` has all four partitions in epoch 1, and `b` has just joined. */
function secondJoins(rig = new ModernRig()) {
  const [a, b] = [new Consumer(rig, 'a'), new Consumer(rig, 'b')];
  a.beat();
  b.beat();
  return { rig, a, b };
}

describe('a rebalance', () => {
  test('reassigns partitions only after their previous owner has confirmed that it revoked them', () => {
    const { rig, a, b } = secondJoins();
    expect([a.epoch, a.owned, b.epoch, b.owned]).toEqual([1, ALL, 2, []]);
    a.beat();
    expect([a.epoch, a.owned]).toEqual([1, ['t/0', 't/1']]);
    // The member has received the revocation but has not confirmed it.
    rig.ask(a.delta());
    expect(b.beat()).toMatchObject({ assignment: [], heartbeatIntervalMs: 500, isPending: true });
    expect(rig.state()).toBe('Reconciling 2');
    a.beat();
    expect(b.beat()).toMatchObject({ heartbeatIntervalMs: 5000 });
    expect([a.epoch, b.owned, rig.state()]).toEqual([2, ['t/2', 't/3'], 'Stable 2']);
  });

  test('computes target assignments once per assignment interval, however many members join', () => {
    const rig = new ModernRig(50);
    rig.cluster.times.assignmentIntervalMs = SECOND;
    const members = Array.from({ length: 50 }, (_, at) => new Consumer(rig, `m${at}`));
    for (const member of members) member.beat();
    expect(rig.state()).toBe('Assigning 50');
    rig.advance(SECOND);
    expect(settle(...members).map((owned) => owned.length)).toEqual(members.map(() => 1));
    expect(rig.eventsOf('generation-began').map((event) => event.members)).toEqual([1, 50]);
  });

  test('does not wait for the assignment interval when a member unsubscribes from a topic', () => {
    const rig = new ModernRig();
    rig.cluster.times.assignmentIntervalMs = SECOND;
    const [a] = consumers(rig, 1);
    a!.beat({ topics: [] });
    expect(a!.owned).toEqual([]);
  });

  test('removes a member that does not revoke within its rebalance timeout, even after a failover', () => {
    const { rig, a, b } = secondJoins();
    rig.ask(a.full());
    rig.failOver();
    for (let seconds = 0; seconds < 60; seconds += 10) {
      expect(wordFor(rig.ask(a.full()))).toBe('ok');
      b.beat();
      rig.advance(10 * SECOND);
    }
    expect(settle(b)).toEqual([ALL]);
    expect(a.beat()).toBe('UNKNOWN_MEMBER_ID');
    expect(rig.eventsOf('member-removed')).toMatchObject([{ memberId: 'a', loss: 'rejoin' }]);
  });

  test('uses the assignor that most members ask for', () => {
    const rig = new ModernRig(2);
    rig.setTopic('u', 2);
    const members = ['range', 'uniform', 'range'].map(
      (assignor, at) => new Consumer(rig, `m${at}`, { assignor, topics: ['t', 'u'] }),
    );
    expect(settle(...members)).toEqual([['t/0', 'u/0'], ['t/1', 'u/1'], []]);
  });
});

describe('lost responses', () => {
  test('the response to a full heartbeat always includes the assignment, but the response to an incremental heartbeat omits an unchanged assignment', () => {
    const rig = new ModernRig();
    const a = consumers(rig, 1)[0]!;
    const assignmentFor = (more: Partial<GuardedHeartbeat>) =>
      (rig.ask(a.delta(more)) as HeartbeatResult).assignment;
    // The member reports that it owns its assigned partitions. Otherwise the coordinator would
    // resend the assignment in every response, and the test would prove nothing.
    const full = { rebalanceTimeoutMs: SECOND, owned: a.assignment };
    expect(show(assignmentFor({ ...full, topics: ['t'] })!)).toEqual(ALL);
    expect(show(assignmentFor({ ...full, regex: '' })!)).toEqual(ALL);
    expect([full, {}, { topics: ['t'] }].map(assignmentFor)).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });

  test("a heartbeat is accepted with the last epoch that the member received, unless it claims another member's partition", () => {
    const rig = new ModernRig();
    const [a, b] = consumers(rig, 2) as [Consumer, Consumer];
    for (const count of [5, 6]) {
      rig.setTopic('t', count);
      rig.advance(100);
      expect(wordFor(rig.ask(a.full()))).toBe('ok');
    }
    expect(rig.ask(a.delta())).toBe('FENCED_MEMBER_EPOCH');
    expect(rig.ask(a.full({ owned: b.assignment }))).toBe('FENCED_MEMBER_EPOCH');
    expect(rig.ask(a.full({ memberEpoch: a.epoch - 1 }))).toBe('FENCED_MEMBER_EPOCH');
    expect(rig.ask(a.full({ memberEpoch: 99 }))).toBe('FENCED_MEMBER_EPOCH');
    expect(a.beat()).toMatchObject({ memberEpoch: 4 });
  });

  test.each([{}, { groupInstanceId: 'i' }])(
    'a member that resends its initial heartbeat gets the same response again: %o',
    (fields) => {
      const rig = new ModernRig();
      const a = new Consumer(rig, 'a', fields);
      const first = rig.ask(a.full());
      expect(rig.ask(a.full())).toEqual(first);
      expect(rig.state()).toBe('Stable 1');
    },
  );
});

describe('a long-polling heartbeat', () => {
  const WAIT = { waitMs: 60 * SECOND };

  test('returns as soon as the member has partitions to revoke or to add, and otherwise after the heartbeat interval', () => {
    const rig = new ModernRig();
    const [a, b] = [consumers(rig, 1)[0]!, new Consumer(rig, 'b')];
    const idle = rig.send(a.full(WAIT));
    rig.advance(5 * SECOND - 1);
    expect(rig.answers.has(idle)).toBe(false);
    rig.advance(1);
    expect(rig.answers.get(idle)).toMatchObject({ memberEpoch: 1 });
    const ofA = rig.send(a.full(WAIT));
    b.beat(WAIT);
    const ofB = rig.send(b.full(WAIT));
    rig.advance(0);
    a.take(rig.answers.get(ofA));
    expect([a.owned, rig.answers.has(ofB)]).toEqual([['t/0', 't/1'], false]);
    a.beat(WAIT);
    rig.advance(0);
    b.take(rig.answers.get(ofB));
    expect(b.owned).toEqual(['t/2', 't/3']);
  });

  test('returns the assignment again until the member confirms it, because the member may not have read the earlier response', () => {
    const rig = new ModernRig();
    const [a, b] = [consumers(rig, 1)[0]!, new Consumer(rig, 'b')];
    b.beat();
    a.beat();
    a.beat();
    // Simulate a lost response: member `b` never processes the response to this heartbeat.
    expect(rig.ask(b.delta())).toMatchObject({ assignment: [{ partitions: [2, 3] }] });
    b.take(rig.ask(b.delta()));
    expect(b.owned).toEqual(['t/2', 't/3']);
  });

  test('does not count as confirming a revocation that was requested after the heartbeat was sent', () => {
    const rig = new ModernRig();
    const [a, b] = [consumers(rig, 1)[0]!, new Consumer(rig, 'b')];
    // Member `a` reports that it owns no partitions, because it is still setting up the ones that
    // it was assigned.
    rig.send(a.full({ ...WAIT, owned: [] }));
    b.beat();
    rig.advance(0);
    expect(settle(b)).toEqual([[]]);
  });

  test('ends when the member heartbeats again, leaves, or disconnects', () => {
    const rig = new ModernRig();
    const a = consumers(rig, 1)[0]!;
    const [first, second] = [rig.send(a.full(WAIT)), rig.send(a.full(WAIT))];
    rig.forget(second);
    const third = rig.send(a.full(WAIT));
    a.leave();
    expect([first, second, third].map((token) => wordFor(rig.answers.get(token)))).toEqual([
      'ok',
      'undefined',
      'UNKNOWN_MEMBER_ID',
    ]);
  });
});

describe('sessions', () => {
  test.each([
    ["the group's default", {}, 45],
    ['the one that the member requested', { sessionTimeoutMs: 9 * SECOND }, 9],
  ])(
    'after a failover, the new coordinator removes a silent member when the session timeout expires (timeout used: %s)',
    (_, fields, seconds) => {
      const rig = new ModernRig();
      consumers(rig, 1, fields);
      rig.failOver();
      rig.advance(seconds * SECOND - 1);
      expect(rig.state()).toBe('Stable 1');
      rig.advance(1);
      expect(rig.state()).toBe('Empty 2');
    },
  );

  test("a closed connection shortens a member's session timeout only if its client is known to reconnect immediately", () => {
    const rig = new ModernRig();
    consumers(rig, 2);
    rig.ask({ kind: 'client-gone', groupId: 'g', memberId: 'a', how: 'closed' });
    rig.ask({ kind: 'client-gone', groupId: 'g', memberId: 'b', how: 'closed', returnsSoon: true });
    rig.advance(15 * SECOND);
    expect(rig.coordinator.signsOf('g')).toMatchObject([
      { memberId: 'a', connection: { how: 'closed' }, topics: ['t'] },
    ]);
  });
});

describe('a static member', () => {
  function staticGroup() {
    const rig = new ModernRig();
    const [a, b] = [new Consumer(rig, 'a', { groupInstanceId: 'i' }), new Consumer(rig, 'b')];
    settle(a, b);
    return { rig, a, b, next: new Consumer(rig, 'next', { groupInstanceId: 'i' }) };
  }

  test('that restarts is assigned the same partitions without a rebalance, even after a coordinator failover', () => {
    const { rig, a, b, next } = staticGroup();
    expect(next.beat()).toBe('UNRELEASED_INSTANCE_ID');
    expect(a.leave(-2)).toMatchObject({ memberEpoch: -2 });
    expect(settle(b)).toEqual([['t/2', 't/3']]);
    rig.failOver();
    next.beat();
    expect([next.owned, rig.state()]).toEqual([['t/0', 't/1'], 'Stable 2']);
    expect(a.beat()).toBe('FENCED_INSTANCE_ID');
  });

  test('can rejoin immediately after a restart if the connection of its old instance has closed', () => {
    const { rig, next } = staticGroup();
    rig.ask({ kind: 'client-gone', groupId: 'g', memberId: 'a', how: 'closed' });
    expect(settle(next)).toEqual([['t/0', 't/1']]);
  });

  test('is removed when its session expires or an administrator removes it', () => {
    const away = staticGroup();
    away.a.leave(-2);
    away.rig.advance(30 * SECOND);
    away.b.beat();
    away.rig.advance(15 * SECOND);
    const removed = staticGroup();
    removed.rig.ask({
      kind: 'leave',
      groupId: 'g',
      members: [{ memberId: '', groupInstanceId: 'i' }],
    });
    expect(settle(away.b, removed.b)).toEqual([ALL, ALL]);
  });
});

describe('offsets', () => {
  test('a commit with an old member epoch is accepted if the member has owned the partition since that epoch', () => {
    const rig = new ModernRig();
    const [a, b] = consumers(rig, 2) as [Consumer, Consumer];
    b.leave();
    a.beat();
    rig.failOver();
    expect(a.epoch).toBe(3);
    expect([1, 2, 3, 4].map((epoch) => a.commit('t/0', epoch))).toEqual([
      'ok',
      'ok',
      'ok',
      'STALE_MEMBER_EPOCH',
    ]);
    expect([1, 2, 3].map((epoch) => a.commit('t/3', epoch))).toEqual([
      'STALE_MEMBER_EPOCH',
      'STALE_MEMBER_EPOCH',
      'ok',
    ]);
    expect(b.commit('t/3')).toBe('UNKNOWN_MEMBER_ID');
    expect(rig.ask({ ...a.commitRequest('t/0'), predatesEpochs: true })).toBe(
      'UNSUPPORTED_VERSION',
    );
    expect(rig.ask({ ...a.commitRequest('t/0', -1), memberId: '' })).toBe('UNKNOWN_MEMBER_ID');
  });

  test('a member can still commit offsets for a partition that is being revoked, but not after it has given up the partition', () => {
    const { a } = secondJoins();
    a.beat();
    expect(a.commit('t/3', 1)).toBe('ok');
    a.beat();
    expect(a.commit('t/3', 1)).toBe('STALE_MEMBER_EPOCH');
  });

  test('a transactional offset commit with an old epoch gets ILLEGAL_GENERATION if the member does not own the partition', () => {
    const rig = new ModernRig();
    const [a] = consumers(rig, 2) as [Consumer];
    const inTransaction = (partition: string) =>
      rig.ask({
        ...a.commitRequest(partition, 1),
        kind: 'commit-in-transaction',
        producer: { producerId: 1, producerEpoch: 0 },
        transactionNumber: 1,
      });
    expect(['t/0', 't/3'].map((one) => wordFor(inTransaction(one)))).toEqual([
      'ok',
      'ILLEGAL_GENERATION',
    ]);
  });

  test('an offset fetch that names a member is rejected if the member is unknown or its epoch is stale', () => {
    const rig = new ModernRig();
    consumers(rig, 2);
    const asked = [
      {},
      { memberId: 'a', generationId: 2 },
      { memberId: 'a', generationId: 1 },
      { memberId: 'x', generationId: 2 },
    ];
    expect(
      asked.map((who) => wordFor(rig.fetchAs({ kind: 'fetch-offsets', groupId: 'g', ...who }))),
    ).toEqual(['ok', 'ok', 'STALE_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID']);
  });

  test('are kept while the group has members, and expire once the group has been empty for the offset retention period', () => {
    const rig = new ModernRig(4, { offsetsRetentionMs: DAY / 24 });
    const a = consumers(rig, 1)[0]!;
    a.commit('t/0');
    for (let ms = 0; ms < DAY / 12; ms += 30 * SECOND) {
      rig.advance(30 * SECOND);
      a.beat();
    }
    const partitions = [{ topic: 't', partition: 0 }];
    expect(rig.ask({ kind: 'delete-offsets', groupId: 'g', partitions })).toMatchObject({
      partitions: [{ error: 'GROUP_SUBSCRIBED_TO_TOPIC' }],
    });
    expect(rig.ask({ kind: 'delete', groupIds: ['g'] })).toMatchObject({
      groups: [{ error: 'NON_EMPTY_GROUP' }],
    });
    a.leave();
    rig.failOver();
    rig.advance(DAY / 24 - SECOND);
    expect(rig.committed()).toBe(7);
    rig.advance(DAY / 24);
    expect([rig.describe().state, rig.image.sizeBytes]).toEqual(['Dead', 0]);
    expect(a.beat()).toBe('UNKNOWN_MEMBER_ID');
  });
});

describe('topics', () => {
  test("a new topic's partition is assigned only after it has a leader, and starts with a committed offset of 0", () => {
    const rig = new ModernRig(1);
    const a = consumers(rig, 1, { topics: ['t', 'u'] })[0]!;
    rig.advance(SECOND);
    rig.cluster.leaderless.add('u');
    rig.setTopic('u', 1);
    rig.setTopic('t', 2);
    rig.advance(SECOND);
    expect(settle(a)).toEqual([['t/0', 't/1']]);
    rig.cluster.leaderless.clear();
    rig.advance(100);
    expect(settle(a)).toEqual([['t/0', 't/1', 'u/0']]);
    expect(rig.fetch('g')).toMatchObject([
      { topic: 't', partition: 1, offset: 0 },
      { topic: 'u', offset: 0 },
    ]);
  });

  test('members do not have to revoke the partitions of a deleted topic', () => {
    const rig = new ModernRig();
    const a = consumers(rig, 1)[0]!;
    rig.deleteTopic('t');
    rig.setTopic('t', 1);
    rig.advance(100);
    a.take(rig.ask(a.delta()));
    expect([a.owned, a.epoch]).toEqual([['t/0'], 2]);
  });

  test('stay assigned to the same consumers after a failover to a coordinator with stale metadata', () => {
    const rig = new ModernRig();
    const a = consumers(rig, 1)[0]!;
    const topic = rig.cluster.topic('t')!;
    rig.cluster.topics.clear();
    rig.mayLagBehind = true;
    rig.failOver();
    rig.advance(SECOND);
    expect(a.beat()).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    rig.cluster.topics.set('t', topic);
    rig.coordinator.metadataCaughtUp(rig.nowMs);
    rig.advance(SECOND);
    expect([settle(a), rig.state()]).toEqual([[ALL], 'Stable 1']);
    expect([...rig.coordinator.assignedTo('g')]).toHaveLength(4);
  });
});

describe('describing a group', () => {
  test("returns its type, state and members, and includes the members' assignments in the classic protocol's encoding", () => {
    const { rig, a } = secondJoins();
    a.beat({ rackId: 'r' });
    const { members, ...group } = rig.describe();
    expect(group).toEqual({
      groupId: 'g',
      type: 'consumer',
      state: 'Reconciling',
      generationId: 2,
      assignmentEpoch: 2,
      protocolType: 'consumer',
      protocolName: 'uniform',
    });
    expect(
      members.map(({ details }) => [
        details!.memberEpoch,
        details!.rackId,
        show(details!.assigned),
        show(details!.target),
      ]),
    ).toEqual([
      [1, 'r', ['t/0', 't/1'], ['t/0', 't/1']],
      [2, undefined, [], ['t/2', 't/3']],
    ]);
    expect([...members[0]!.assignment]).toEqual([
      0, 0, 0, 0, 0, 1, 0, 1, 116, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0,
    ]);
    expect(rig.coordinator.signsOf('g').map(({ isAwaited }) => isAwaited)).toEqual([true, false]);
    expect(rig.ask({ kind: 'list', types: ['Consumer'] })).toMatchObject({
      groups: [{ type: 'consumer', state: 'Reconciling' }],
    });
    expect(rig.ask({ kind: 'list', types: ['classic'] })).toMatchObject({ groups: [] });
  });
});

describe('bad input', () => {
  test.each<[Partial<GuardedHeartbeat>, string]>([
    [{ groupId: '' }, 'INVALID_GROUP_ID'],
    [{ memberId: 'm'.repeat(256) }, 'INVALID_REQUEST'],
    [{ memberId: '', memberEpoch: 1 }, 'INVALID_REQUEST'],
    [{ memberEpoch: -2 }, 'INVALID_REQUEST'],
    [{ memberEpoch: -3 }, 'INVALID_REQUEST'],
    [{ memberEpoch: 1 }, 'UNKNOWN_MEMBER_ID'],
    [{ groupInstanceId: '' }, 'INVALID_REQUEST'],
    [{ rebalanceTimeoutMs: -5 }, 'INVALID_REQUEST'],
    [{ owned: [{ topicId: 'A'.repeat(22) as never, partitions: [0] }] }, 'INVALID_REQUEST'],
    [{ topics: Array.from({ length: 9000 }, (_, at) => `topic-${at}`) }, 'INVALID_REQUEST'],
    [{ assignor: 'sticky' }, 'UNSUPPORTED_ASSIGNOR'],
    [{ sessionTimeoutMs: 1 }, 'INVALID_SESSION_TIMEOUT'],
  ])(
    'a heartbeat with an invalid field is rejected and leaves no state behind (case %#)',
    (fields, error) => {
      const rig = new ModernRig();
      expect(new Consumer(rig, 'a').beat(fields)).toBe(error);
      expect([rig.log, rig.describe().state]).toEqual([[], 'Dead']);
    },
  );

  test('a heartbeat that joins a group must include all required fields, but can have an empty member id', () => {
    const rig = new ModernRig();
    expect(rig.ask(new Consumer(rig, 'a').delta({ topics: ['t'] }))).toBe('INVALID_REQUEST');
    expect(new Consumer(rig, '').beat()).toMatchObject({ memberId: 'id1', memberEpoch: 1 });
  });

  test('a KIP-848 heartbeat fails with UNSUPPORTED_VERSION if the coordinator was created without cluster metadata', () => {
    expect(new Consumer(new GroupRig(), 'a').beat()).toBe('UNSUPPORTED_VERSION');
  });

  test('a group at its maximum size rejects a new member, but lets an existing member rejoin', () => {
    const rig = new ModernRig(4, { groupSizeMax: 2 });
    const [a] = consumers(rig, 2);
    expect(new Consumer(rig, 'c').beat()).toBe('GROUP_MAX_SIZE_REACHED');
    expect(wordFor(a!.beat({ memberEpoch: 0, owned: [] }))).toBe('ok');
  });

  test('a group that grows to its maximum size never makes the coordinator write an oversized record batch', () => {
    const batchBytesMax = 131_072;
    const rig = new ModernRig(1, { batchBytesMax, groupSizeMax: 1000 });
    rig.cluster.times.assignmentIntervalMs = SECOND;
    const topics = Array.from({ length: 1100 }, (_, at) => `t${at}`);
    rig.advance(SECOND);
    const first = new Consumer(rig, 'first', { topics });
    first.beat();
    rig.advance(SECOND);
    for (const topic of topics) rig.setTopic(topic, 1);
    rig.advance(100);
    const members = [first];
    for (;;) {
      const member = new Consumer(rig, `${members.length}`.padEnd(255, 'x'), { topics });
      if (member.beat() === 'GROUP_MAX_SIZE_REACHED') break;
      members.push(member);
    }
    rig.advance(SECOND);
    expect(settle(...members).flat()).toHaveLength(batchBytesMax / 128);
    expect(rig.eventsOf('rebalance-began').at(-1)!.reason).toMatch(
      /^76 of its topics are not consumed/,
    );
    rig.advance(60 * SECOND);
    expect(rig.describe().state).toBe('Empty');
    expect(rig.largestBatchBytes).toBeLessThan(batchBytesMax * 0.75);
  });
});
