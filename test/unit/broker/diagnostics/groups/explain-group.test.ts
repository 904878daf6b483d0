// Goal: the group diagnosis finds the right reason why a group is not consuming, and reports only
// reasons that its input supports.
// Method: each test passes in a handwritten group state, and checks the kinds of the findings and
// their key phrases.
import { describe, expect, it } from 'vitest';
import type { BrokerEvent } from '../../../../../src/api/views/history.ts';
import { explainGroup } from '../../../../../src/broker/diagnostics/groups/explain-group.ts';
import type { Finding } from '../../../../../src/api/views/group-diagnostic-finding.ts';
import type { GroupFacts } from '../../../../../src/broker/diagnostics/groups/group-diagnosis-input.ts';
import type { PartitionView } from '../../../../../src/broker/diagnostics/groups/group-view.ts';
import type { GroupState, MemberSigns } from '../../../../../src/api/group/requests.ts';

const NOW = Date.parse('2026-01-31T14:05:00Z');
const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HERE = { clientId: 'app', clientHost: '/10.0.0.7' };

interface Scenario {
  readonly members?: readonly Partial<MemberSigns>[];
  readonly partitions?: readonly Partial<PartitionView>[];
  readonly events?: readonly Partial<BrokerEvent>[];
  readonly state?: GroupState;
  readonly around?: Partial<GroupFacts>;
}

function facts({
  members = [],
  partitions = [],
  events = [],
  state,
  around,
}: Scenario): GroupFacts {
  const signs = members.map((member, at) => ({
    memberId: `m${at + 1}`,
    heardAtMs: NOW - SECOND,
    joinedAtMs: NOW - 60 * MINUTE,
    sessionTimeoutMs: 30 * SECOND,
    rebalanceTimeoutMs: MINUTE,
    isAwaited: false,
    topics: [],
    ...member,
  }));
  const views = partitions.map((one, partition) => ({
    topic: 'orders',
    partition,
    metadata: '',
    offset: 5,
    committedAtMs: NOW - SECOND,
    start: 0,
    end: 5,
    lag: 0,
    unreadSinceMs: undefined,
    trend: 'steady' as const,
    samples: [],
    fault: undefined,
    memberId: members.length === 0 ? undefined : 'm1',
    ...one,
  }));
  const bytes = { metadata: new Uint8Array(), assignment: new Uint8Array() };
  return {
    nowMs: NOW,
    unknownTopics: [],
    moves: [],
    quotas: [],
    coordinators: [],
    events: events.map((event) => {
      return { nodeId: 1, atMs: NOW - MINUTE, kind: '', memberId: 'm1', ...HERE, ...event };
    }),
    view: {
      group: {
        groupId: 'g',
        generationId: 1,
        protocolType: 'consumer',
        protocolName: 'range',
        state: state ?? (members.length === 0 ? 'Empty' : 'Stable'),
        members: signs.map(({ memberId }) => ({ memberId, ...HERE, ...bytes })),
      },
      signs: { kind: 'inspect', atMs: NOW, members: signs, partitions: [] },
      partitions: views,
    },
    ...around,
  };
}

function first(scenario: Scenario): Finding {
  return explainGroup(facts(scenario))[0]!;
}

const BEHIND = { offset: 5, end: 17, lag: 12, unreadSinceMs: NOW - 65 * SECOND } as const;
const WAITING = [{ ...BEHIND, trend: 'unread' }] as const;
const LOST = {
  kind: 'member-removed',
  loss: 'session',
  reason: 'its session timed out',
  heardAtMs: NOW - 90 * SECOND,
};

const COORDINATOR_FAILOVER: Partial<GroupFacts> = {
  coordinators: [
    { nodeId: 1, term: 2, fromMs: 0, untilMs: NOW - 95 * SECOND, reason: undefined },
    { nodeId: 2, term: 3, fromMs: NOW - 91 * SECOND, untilMs: undefined, reason: undefined },
  ],
};

describe('the group diagnosis', () => {
  it.each<[string, Scenario, string, RegExp]>([
    [
      'that was killed',
      { partitions: WAITING, events: [{ ...LOST, connection: 'closed' }] },
      'process-ended',
      /^Member m1 on 10\.0\.0\.7 disconnected at 14:04:00Z without leaving .* client closed the connection/,
    ],
    [
      'whose coordinator died',
      { partitions: WAITING, events: [LOST], around: COORDINATOR_FAILOVER },
      'coordinator-moved',
      /^Member m1 .* sent nothing to broker 2, which has coordinated the group since 14:03:29Z/,
    ],
    [
      'that was killed a moment ago',
      { members: [{ connection: { how: 'closed', atMs: NOW - 2000 } }], partitions: [BEHIND] },
      'process-ended',
      /disconnected at 14:04:58Z .* stay assigned to it until 14:05:29Z/,
    ],
    [
      'whose session was shortened when it was killed',
      {
        members: [{ connection: { how: 'closed', atMs: NOW - 2000 }, expiresAtMs: NOW + 8000 }],
        partitions: [BEHIND],
      },
      'process-ended',
      /stay assigned to it until 14:05:08Z/,
    ],
    [
      'whose connection timed out',
      { partitions: WAITING, events: [LOST, { kind: 'connection-ended', connection: 'silent' }] },
      'network-lost',
      /Its network or its host is down/,
    ],
    [
      'that stopped sending heartbeats while it had no records to process',
      {
        partitions: [{ ...WAITING[0], unreadSinceMs: NOW - SECOND, committedAtMs: 1 }],
        events: [LOST],
      },
      'network-lost',
      /It had no records to process/,
    ],
    [
      'that stopped sending heartbeats while it had records to process, so that the cause may be its handler or its network',
      { partitions: [{ ...WAITING[0], unreadSinceMs: NOW - 88 * SECOND }], events: [LOST] },
      'member-silent',
      /Either its handler is blocking it .*, or its network is down/,
    ],
    [
      'whose handler blocked its heartbeats temporarily',
      { partitions: WAITING, events: [LOST, { kind: 'member-returned', atMs: NOW - 30 * SECOND }] },
      'handler-blocked',
      /sent no heartbeat for 60 s, from 14:03:30Z to 14:04:30Z.*most likely blocked by its handler/,
    ],
    [
      'that left because it did not poll',
      {
        partitions: WAITING,
        events: [
          {
            kind: 'member-removed',
            loss: 'left',
            reason: 'it left: consumer poll timeout has expired.',
          },
        ],
      },
      'handler-slow',
      /did not poll within max\.poll\.interval.* Its reason: consumer poll timeout has expired\.$/,
    ],
    [
      'that did not rejoin',
      { partitions: WAITING, events: [{ kind: 'member-removed', loss: 'rejoin' }] },
      'handler-slow',
      /did not rejoin in time/,
    ],
    [
      'that was stopped',
      {
        partitions: WAITING,
        events: [{ kind: 'member-removed', loss: 'left', reason: 'it left' }],
      },
      'member-left',
      /left the group at 14:04:00Z\.$/,
    ],
    [
      'whose handler is still busy',
      { members: [{}], partitions: [{ ...BEHIND, committedAtMs: NOW - 70 * SECOND }] },
      'handler-busy',
      /is alive .* committed nothing for 65 s on orders\/0, where 12 records are waiting.* offset 5 of/,
    ],
    [
      'that never commits',
      { members: [{}], partitions: [{ ...BEHIND, offset: undefined, committedAtMs: undefined }] },
      'never-commits',
      /has never committed an offset on orders\/0/,
    ],
    [
      'that holds up a rebalance',
      {
        members: [{ isAwaited: true }],
        state: 'PreparingRebalance',
        events: [{ kind: 'rebalance-began', atMs: NOW - 20 * SECOND }],
      },
      'handler-busy',
      /has been rebalancing since 14:04:40Z .* removed at 14:05:40Z/,
    ],
    [
      'whose heartbeats are overdue',
      { members: [{ heardAtMs: NOW - 20 * SECOND }], partitions: [BEHIND] },
      'member-silent',
      /no heartbeat for 20 s/,
    ],
    [
      'whose offset was removed by retention',
      { members: [{}], partitions: [{ offset: 5, start: 9, end: 9 }] },
      'offset-deleted',
      /committed offset 5 of orders\/0 at 14:04:59Z, but the log now starts at 9: .* 4 records/,
    ],
    [
      'whose committed offset is beyond the end of a recreated log',
      { members: [{}], partitions: [{ offset: 5, end: 2 }] },
      'offset-beyond-end',
      /the log ends at 2/,
    ],
    [
      'whose offsets have expired',
      { events: [{ kind: 'offsets-expired', offsets: 3 }] },
      'offsets-expired',
      /^3 committed offsets of the group expired/,
    ],
    [
      'of a partition without a leader',
      { members: [{}], partitions: [{ fault: 'LEADER_NOT_AVAILABLE', lag: undefined }] },
      'no-leader',
      /^orders\/0 has no reachable leader/,
    ],
    [
      'of a topic that does not exist',
      { members: [{}], around: { unknownTopics: [{ name: 'ordres' }] } },
      'unknown-topic',
      /topic ordres, which does not exist/,
    ],
    [
      'of a topic that was deleted',
      { members: [{}], around: { unknownTopics: [{ name: 'orders', undo: 'restore' }] } },
      'unknown-topic',
      /topic orders, which was deleted/,
    ],
    [
      'that was never started',
      { partitions: WAITING },
      'nobody-reads',
      /no members, and 12 records/,
    ],
  ])(
    'reports a problem and a next step for a consumer that is not making progress (here, a consumer %s)',
    (_who, scenario, kind, words) => {
      const finding = first(scenario);
      expect(finding).toMatchObject({ kind, level: 'problem' });
      expect(finding.text).toMatch(words);
      expect(finding.next).toBeTruthy();
    },
  );
});

describe('the diagnosis of a healthy group', () => {
  it.each<[string, Scenario, readonly string[]]>([
    ['a group that has no lag', { members: [{}], partitions: [{}] }, ['all-read']],
    [
      'a group that is actively consuming',
      { members: [{}], partitions: [{ ...BEHIND, unreadSinceMs: NOW }] },
      ['reading'],
    ],
    [
      'more members than partitions',
      { members: [{}, {}], partitions: [{}] },
      ['spare-members', 'all-read'],
    ],
    [
      'a client that timed out and has rejoined',
      {
        members: [{ memberId: 'm2' }],
        partitions: [{ memberId: 'm2' }],
        events: [LOST, { kind: 'member-joined', memberId: 'm2' }],
      },
      ['member-silent', 'all-read'],
    ],
    [
      'a client that was restarted before its session timed out',
      {
        members: [{ memberId: 'm2' }],
        partitions: [{ memberId: 'm2' }],
        events: [{ kind: 'member-joined', memberId: 'm2', atMs: LOST.heardAtMs + SECOND }, LOST],
      },
      ['member-silent', 'all-read'],
    ],
    [
      'a group that is falling behind, for which the growing lag and the quota are mentioned',
      {
        members: [{}],
        partitions: [{ ...BEHIND, trend: 'growing', unreadSinceMs: NOW }],
        around: { quotas: [{ clientId: 'app', limits: { consumer_byte_rate: 1000 } }] },
      },
      ['falls-behind', 'quota'],
    ],
    ['an empty group with nothing to read', { partitions: [{}] }, ['nobody-reads', 'all-read']],
  ])('reports no problem (case: %s)', (_what, scenario, kinds) => {
    const findings = explainGroup(facts(scenario));
    expect(findings.map(({ kind }) => kind)).toEqual(kinds);
    expect(findings.map(({ level }) => level)).not.toContain('problem');
  });
});

it('reports clients that repeatedly drop out of the group, even if each one rejoins', () => {
  const events = [1, 2, 3].flatMap((at) => [
    { ...LOST, memberId: `m${at}`, atMs: NOW - (5 - at) * MINUTE },
    { kind: 'member-joined', memberId: `m${at + 1}`, atMs: NOW - (5 - at) * MINUTE + SECOND },
  ]);
  const findings = explainGroup(facts({ members: [{ memberId: 'm4' }], events }));
  expect(findings[0]).toMatchObject({ kind: 'lost-again', level: 'problem' });
  expect(findings[0]!.text).toContain('lost members 3 times in the last 4 min');
  expect(findings.filter(({ kind }) => kind === 'member-silent')).toHaveLength(1);
});

it('the group diagnosis shell-quotes the group id in the commands that it suggests', () => {
  const scenario = facts({ members: [{}], partitions: [{ offset: 5, start: 9, end: 9 }] });
  const group = { ...scenario.view.group, groupId: "a'; rm -rf /" };
  const [finding] = explainGroup({ ...scenario, view: { ...scenario.view, group } });
  expect(finding!.command).toContain(`group seek 'a'"'"'; rm -rf /' -t orders`);
});

describe('a group without lag', () => {
  const verdict = (scenario: Scenario): string => explainGroup(facts(scenario)).at(-1)!.text;
  const old = { committedAtMs: NOW - 5 * MINUTE };

  it('is not called idle while it commits in any partition', () => {
    const text = verdict({ members: [{}], partitions: [old, {}] });
    expect(text).toContain('last committed offsets at 14:04:59Z');
    expect(text).not.toContain('idle');
  });

  it('is called idle once its members have stopped committing', () => {
    expect(verdict({ members: [{}], partitions: [old] })).toContain('idle');
    expect(verdict({ partitions: [old] })).not.toContain('idle');
  });
});
