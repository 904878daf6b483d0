/**
 * Mutants of the new consumer group protocol. Those that cite a report were real bugs in Kafka or
 * its clients.
 */
import type { Edit, Finder, Mutants } from './mutant.ts';

const unit = (file: string, title: string): Finder => ({
  kind: 'tests',
  file: `unit/features/groups/state/consumer-protocol/${file}.test.ts`,
  title,
});
const brokers = (title: string): Finder => ({
  kind: 'tests',
  file: 'sim/groups/consumer-protocol.test.ts',
  title,
});
const edit = (file: string, search: string, replace: string): Edit[] => [
  { file: `features/groups/state/consumer-protocol/${file}.ts`, search, replace },
];
const SWARM: Finder = { kind: 'swarm', firstSeed: 50_000, seedsMax: 40 };

export const CONSUMER_MUTANTS: Mutants = {
  'unrecognised-full-request': {
    what: 'a full heartbeat with only a regex subscription gets no assignment, so the member never recovers an assignment whose response was lost (KAFKA-16367)',
    faults: ['stuck-consumer'],
    edits: edit('validate-heartbeat', '(topics ?? regex) !== undefined', 'topics !== undefined'),
    finders: [unit('heartbeat', 'the response to a full heartbeat always includes')],
  },
  'assignment-told-once': {
    what: 'an assignment is sent only when it changes, even after a lost response',
    faults: ['stuck-consumer'],
    edits: edit(
      'heartbeat',
      'withAssignment: hasUpdate || isFull(request) || !member.hasConfirmed',
      'withAssignment: hasUpdate',
    ),
    finders: [
      unit('heartbeat', 'the response to a full heartbeat always includes'),
      { kind: 'swarm', firstSeed: 50_222, seedsMax: 150 },
    ],
  },
  'epoch-rises-in-revocation': {
    what: 'a member advances to the new epoch while it still owns partitions that are assigned to other members (KAFKA-19974)',
    faults: ['two-owners'],
    edits: edit(
      'reconcile-member-assignment',
      "{ ...progress, state: 'revoking',",
      "{ ...progress, epoch: group.assignmentEpoch, state: 'revoking',",
    ),
    finders: [unit('heartbeat', 'reassigns partitions only after their previous owner')],
  },
  'granted-before-given-back': {
    what: 'a partition is assigned to its next owner before the previous one has revoked it',
    faults: ['two-owners'],
    edits: edit('reconcile-member-assignment', '[...revoking.keys()].some(mayHave)', 'false'),
    finders: [unit('heartbeat', 'reassigns partitions only after their previous owner'), SWARM],
  },
  'epochs-restart-at-zero': {
    what: 'a converted group counts its epochs from 0, so they collide with earlier generations',
    faults: ['two-owners'],
    edits: edit(
      'classic-group-migration',
      'setEpoch(step, group, offsetsGroup.generationId);',
      'setEpoch(step, group, 0);',
    ),
    finders: [unit('conversion', 'an empty group adopts the protocol of'), SWARM],
  },
  'commit-needs-latest-epoch': {
    what: 'an offset commit is rejected while the heartbeat response with the new member epoch is in flight (KAFKA-20066)',
    faults: ['refused-member'],
    edits: edit('offsets', 'if (generationId < epoch && hasHadAll) return member;', ''),
    finders: [unit('heartbeat', 'a commit with an old member epoch'), SWARM],
  },
  'first-members-get-extra': {
    what: 'the assignor always gives the extra partitions to the first members, so it moves partitions in a balanced group (KAFKA-18688)',
    faults: ['needless-move'],
    edits: edit('assignors', '(a, b) => b.keys.length - a.keys.length', '() => 0'),
    finders: [unit('assignors', 'moves nothing if nothing has changed')],
  },
  'regex-topic-not-watched': {
    what: 'groups that subscribe by regex do not notice that a topic has new partitions (KAFKA-18916)',
    faults: ['stuck-consumer'],
    edits: edit(
      'timeouts',
      'group.checkBy(step.nowMs);',
      'if (group.resolved.size === 0) group.checkBy(step.nowMs);',
    ),
    finders: [unit('resolve-regex-subscriptions', 'matched by a regex grows')],
  },
  'unsynced-member-stops-upgrade': {
    what: 'a classic member without an assignment keeps its group from being converted (KAFKA-17733)',
    faults: ['refused-member'],
    edits: edit(
      'classic-bytes',
      'if (assignment.length === 0) return { topics: [], hasUserData: false };',
      '',
    ),
    finders: [unit('conversion', 'does not give a new member the')],
  },
  'classic-owner-never-released': {
    what: 'a static member cannot switch to the new protocol, because its classic instance never leaves the group (KAFKA-17228)',
    faults: ['refused-member'],
    edits: edit('heartbeat', 'owner.isAway || owner.isClassic ||', 'owner.isAway ||'),
    finders: [unit('conversion', 'lets static members restart with the new')],
  },
  'repeated-join-fenced': {
    what: 'a join heartbeat cannot be retried after its response was lost (KAFKA-19233)',
    faults: ['refused-member'],
    edits: edit(
      'heartbeat',
      'before.mayDescribe = mayDescribe;',
      "if (before.progress.epoch > 0) throw new BrokerError('FENCED_MEMBER_EPOCH');",
    ),
    finders: [unit('heartbeat', 'a member that resends its initial heartbeat'), SWARM],
  },
  'group-not-found-while-loading': {
    what: 'a coordinator that is still loading reports that the group does not exist (librdkafka #5485)',
    faults: ['unloaded-coordinator'],
    edits: [
      {
        file: 'features/groups/handle-request.ts',
        search: 'const { mayDescribe, signal } = options;',
        replace:
          "const { mayDescribe, signal } = options; if (shard.leadership.isLoading) throw new BrokerError('GROUP_ID_NOT_FOUND');",
      },
    ],
    finders: [brokers('heartbeats fail with retriable errors during a')],
  },
  'assigned-without-leader': {
    what: 'a new topic is assigned before it has leaders, and a client leaves it unread (franz-go 9b92299f)',
    faults: ['stuck-consumer'],
    edits: edit(
      'target-assignment',
      'more <= room && haveLeaders(step, group, topic)',
      'more <= room',
    ),
    finders: [unit('heartbeat', 'partition is assigned only after it')],
  },
  'working-group-shown-empty': {
    what: 'tools that support only classic groups see no members in an active group (redpanda-data/console #1815)',
    faults: ['hidden-group'],
    edits: [
      {
        file: 'features/groups/state/describe.ts',
        search: 'if (group.consumers) return describeConsumers(group.consumers);',
        replace: '',
      },
    ],
    finders: [unit('heartbeat', 'returns its type, state and members')],
  },
  'epoch-told-before-commit': {
    what: 'a member receives an epoch whose record can still be lost',
    faults: ['two-owners'],
    edits: [
      {
        file: 'features/groups/active-group-coordinator.ts',
        search: "return reply.response.kind === 'heartbeat';",
        replace: "return reply.response.kind.endsWith('heartbeat');",
      },
    ],
    finders: [brokers('does not return a member epoch until')],
  },
};
