/** `#/groups/ID`: a group's dead letters, diagnosis, assignments, lag and history. */
import { useSignal } from '@preact/signals';
import { showAssignment, type MemberProgress } from '../../api/views/group-rebalance-progress.ts';
import { Badge, type Tone } from '../components/badge.tsx';
import { Facts } from '../components/definition-list.tsx';
import { Empty, Show } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { LAST_HEARTBEAT, MEMBER_COLUMNS, partitionColumns } from '../groups/columns.tsx';
import { Findings } from '../groups/stalled-group-diagnosis.tsx';
import '../groups/groups.css';
import { GroupState } from '../groups/group-state-badge.tsx';
import { MoveOffsets } from '../groups/reset-offsets.tsx';
import { Queue } from '../groups/share-group-page.tsx';
import {
  nameOf,
  type ExplanationView,
  type GroupView,
  type MemberRow,
  type PartitionRow,
} from '../groups/response-types.ts';
import { Timeline } from '../groups/event-history.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import { count } from '../format-values.ts';
import { withDeadLetters } from '../../api/views/dead-letter-count.ts';
import { DeadLetterDialog, type LetterChoice } from '../groups/dead-letter-dialog.tsx';
import { DeadLetters } from '../groups/dead-letters.tsx';
import { useGroupLetters, type GroupLetters } from '../groups/use-group-letters.ts';

const MEMBER: Column<PartitionRow> = {
  title: 'Member',
  value: ({ memberId }) => memberId,
  isExtra: true,
  weight: 2,
};
const PARTITIONS = [...partitionColumns('Committed'), MEMBER];
/** The graph makes room, because the lag only rises while keys wait. */
const WITH_WAITING_KEYS = [
  ...partitionColumns('Committed', {
    title: 'Waiting keys',
    value: ({ waitingKeys }) => waitingKeys?.keys ?? 0,
    isNumber: true,
    weight: 1.3,
  }).filter(({ title }) => title !== 'Recent lag'),
  MEMBER,
];

const PROGRESS: Readonly<Record<MemberProgress, readonly [word: string, tone: Tone, why: string]>> =
  {
    stable: ['stable', 'good', 'The member has its target assignment'],
    behind: [
      'behind',
      'wait',
      'The member has not received its target assignment yet, or still has to release partitions',
    ],
    waiting: ['waiting', 'wait', 'Other members still own partitions of its target assignment'],
  };

/**
 * The columns of the member table for a group that uses the new consumer protocol (KIP-848). Each
 * member of such a group has its own epoch and target assignment, so the table shows the member's
 * epoch and its progress toward that assignment.
 */
const RECONCILING: readonly Column<MemberRow>[] = [
  ...MEMBER_COLUMNS.map((column, at) => ({ ...column, isExtra: at > 0 })),
  {
    title: 'Protocol',
    value: (one) => (one.isClassic ? 'classic' : 'consumer'),
    isExtra: true,
    weight: 1.4,
  },
  { title: 'Epoch', value: ({ memberEpoch }) => memberEpoch, isNumber: true, isExtra: true },
  {
    title: 'Progress',
    value: ({ progress }) => progress,
    cell: ({ progress = 'stable' }) => {
      const [word, tone, why] = PROGRESS[progress];
      return (
        <Badge tone={tone} title={why}>
          {word}
        </Badge>
      );
    },
    weight: 2.2,
  },
  { title: 'Partitions', value: ({ assigned = [] }) => showAssignment(assigned), weight: 2 },
  { title: 'Target', value: ({ target = [] }) => showAssignment(target), isExtra: true, weight: 2 },
  { ...LAST_HEARTBEAT, weight: 1.5 },
];

export function Group({ groupId }: { readonly groupId: string }) {
  const path = `/v1/groups/${encodeURIComponent(groupId)}`;
  const view = useView<GroupView>(path, 2000);
  const explanation = useView<ExplanationView>(`${path}/explain`, 3000);
  const isMissing = view.value.error?.name === 'GROUP_ID_NOT_FOUND';
  const letters = useGroupLetters(groupId, isMissing ? 'missing' : view.value.value);
  const counts = letters?.count ? [letters.count, ...letters.others] : [];
  const hasLetters = (letters?.count?.count ?? 0) > 0;
  // The section moves while a retry runs, so it cannot hold the dialog.
  const chosen = useSignal<LetterChoice | undefined>(undefined);
  const lettersSection = (
    <LettersSection
      group={view.value.value}
      letters={letters}
      choose={(choice) => (chosen.value = choice)}
    />
  );
  return (
    <>
      <div>
        <a href="#/groups">Groups</a>
        <h1>
          <UserText text={groupId} />
        </h1>
      </div>
      {hasLetters && lettersSection}
      {isMissing ? (
        <Empty>
          There is no group with this id. It may have expired, or no consumer has joined it yet.
          <a href="#/groups">See all groups</a>
        </Empty>
      ) : (
        <>
          <section aria-label="Diagnosis">
            <Show view={explanation}>
              {({ findings, notAsked }) => (
                <Findings findings={withDeadLetters(findings, counts)} notAsked={notAsked} />
              )}
            </Show>
          </section>
          <Show view={view}>
            {(group) =>
              group.type === 'share' ? <Queue group={group} /> : <Details group={group} />
            }
          </Show>
        </>
      )}
      {!hasLetters && lettersSection}
      <section>
        <h2>History</h2>
        <Timeline groupId={groupId} />
      </section>
      {chosen.value && (
        <DeadLetterDialog
          {...chosen.value}
          onClose={() => {
            chosen.value = undefined;
            letters?.refresh();
          }}
        />
      )}
    </>
  );
}

function LettersSection({
  group,
  letters,
  choose,
}: {
  readonly group: GroupView | undefined;
  readonly letters: GroupLetters | undefined;
  readonly choose: (choice: LetterChoice) => void;
}) {
  // Most consumer groups have no dead-letter topic, so their section appears only once it is read.
  if (group?.type !== 'share' && letters?.count === undefined) return null;
  return (
    <section>
      <h2>Dead letters</h2>
      {letters ? (
        <DeadLetters key={letters.queue.groupId} {...letters} choose={choose} />
      ) : (
        <p class="quiet">
          {group?.rules
            ? 'The group has no dead-letter topic, so it drops the records that it gives up on.'
            : "The dead-letter topic is part of the group's configs, which you do not have permission to see."}
        </p>
      )}
    </section>
  );
}

function Details({ group }: { readonly group: GroupView }) {
  const { state, members, partitions, lag, protocolName } = group;
  const reads = (memberId: string): readonly PartitionRow[] =>
    partitions.filter((one) => one.memberId === memberId);
  const classic: Column<MemberRow> = {
    title: 'Partitions',
    value: ({ memberId }) => reads(memberId).length,
    cell: ({ memberId }) => <AssignedPartitions partitions={reads(memberId)} />,
    weight: 4,
  };
  const hasEpochs = group.type === 'consumer';
  const columns = hasEpochs
    ? RECONCILING
    : [
        ...MEMBER_COLUMNS.map((column, at) => ({ ...column, isExtra: at > 0 })),
        classic,
        LAST_HEARTBEAT,
      ];
  return (
    <>
      <Facts
        of={{
          Type: hasEpochs ? 'consumer group' : 'classic group',
          State: <GroupState state={state} />,
          Members: count(members.length),
          Partitions: count(partitions.length),
          Lag: count(lag),
          Assignor: protocolName || '–',
          ...(hasEpochs && {
            Epoch: `${group.generationId} (target: ${group.assignmentEpoch})`,
          }),
        }}
      />
      <section>
        <h2>Members</h2>
        {members.length === 0 ? (
          <p class="quiet">This group has no members.</p>
        ) : (
          <Table
            label="Members"
            rows={members}
            columns={columns}
            keyOf={({ memberId }) => memberId}
          />
        )}
      </section>
      <section>
        <h2>Lag</h2>
        <Table
          label="Lag"
          noun="partition"
          rows={partitions}
          columns={partitions.some((one) => one.waitingKeys) ? WITH_WAITING_KEYS : PARTITIONS}
          keyOf={nameOf}
          empty={<Empty>The group has not committed any offsets yet.</Empty>}
        />
      </section>
      <section>
        <h2>Reset offsets</h2>
        <MoveOffsets group={group} />
      </section>
    </>
  );
}

function AssignedPartitions({ partitions }: { readonly partitions: readonly PartitionRow[] }) {
  if (partitions.length === 0) return <Badge>none</Badge>;
  const topics = [...new Set(partitions.map(({ topic }) => topic))];
  const names = showAssignment(
    topics.map((topic) => ({
      topic,
      partitions: partitions.filter((one) => one.topic === topic).map(({ partition }) => partition),
    })),
  );
  return <span title={names}>{names}</span>;
}
