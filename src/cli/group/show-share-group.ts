/**
 * `group describe` for a share group: its members, the progress in each partition, and which member
 * holds which records.
 */
import { shellOperand } from '../../base/shell-quoting.ts';
import type { BrokerDescription } from '../../api/broker-api.ts';
import { countOf, showDuration } from '../../base/format-units.ts';
import type { GroupView, PartitionView } from '../../broker/diagnostics/groups/group-view.ts';
import { recordsIn, showRange } from '../../broker/diagnostics/groups/describe-share-group.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { UnfinishedRecords } from '../../api/share/requests.ts';
import { oneLine, renderJson, renderTable, type Column } from '../output/table.ts';
import { showTotalLag } from './group-offsets.ts';

export interface FoundQueue {
  readonly view: GroupView;
  readonly coordinator: BrokerDescription;
}

type Range = UnfinishedRecords & TopicPartition;
type Member = ReturnType<typeof membersOf>[number];

/** The maximum number of offset ranges in the text output. The JSON output is not limited. */
const RANGES_SHOWN_MAX = 50;

const MEMBER_COLUMNS: readonly Column<Member>[] = [
  { head: 'MEMBER', cell: (member) => member.memberId },
  { head: 'CLIENT', cell: (member) => member.clientId },
  { head: 'HOST', cell: (member) => member.clientHost },
  { head: 'HOLDS', cell: (member) => member.holds },
  { head: 'TOPICS', cell: (member) => member.topics.join(',') },
];

const PARTITION_COLUMNS: readonly Column<PartitionView>[] = [
  { head: 'TOPIC', cell: (row) => row.topic },
  { head: 'PARTITION', cell: (row) => row.partition },
  { head: 'START', cell: (row) => row.offset },
  { head: 'END', cell: (row) => row.end },
  { head: 'LAG', cell: (row) => row.lag },
  { head: 'LOCKS', cell: (row) => row.delivery?.unfinished },
  { head: 'TREND', cell: (row) => row.trend },
  { head: 'OLDEST', cell: (row) => duration(row.unreadSinceMs && Date.now() - row.unreadSinceMs) },
  { head: 'DELAYED', cell: (row) => row.delivery?.delayed },
];

const RANGE_COLUMNS: readonly Column<Range>[] = [
  { head: 'PARTITION', cell: showTopicPartition },
  { head: 'OFFSETS', cell: showRange },
  { head: 'STATE', cell: (range) => range.state },
  { head: 'ATTEMPTS', cell: (range) => range.attempts },
  { head: 'MEMBER', cell: (range) => range.memberId },
  { head: 'HELD', cell: (range) => duration(range.heldMs) },
  { head: 'ENDS-IN', cell: (range) => duration(range.leftMs) },
  { head: 'LAST-REASON', cell: (range) => range.reason },
];

export function renderQueue({ view, coordinator }: FoundQueue): string {
  const { group, rules } = view;
  const { partitions } = view;
  const lags = partitions.flatMap((one) => one.lag ?? []);
  const lag = lags.length === 0 ? undefined : lags.reduce((sum, one) => sum + one, 0);
  const columns: readonly Column<GroupView['group']>[] = [
    { head: 'GROUP', cell: (one) => one.groupId },
    { head: 'TYPE', cell: (one) => one.type },
    { head: 'STATE', cell: (one) => one.state },
    { head: 'MEMBERS', cell: (one) => one.members.length },
    { head: 'LAG', cell: () => showTotalLag(lag, partitions) },
    { head: 'MAX-ATTEMPTS', cell: () => rules?.attemptsMax },
    { head: 'MAX-LOCKS', cell: () => rules?.locksMax },
    { head: 'DEAD-LETTERS', cell: () => rules && (rules.deadLetterTopic ?? 'none') },
    { head: 'COORDINATOR', cell: () => coordinator.nodeId },
  ];
  const id = shellOperand(group.groupId);
  const notes = [
    ...partitions.flatMap((one) => {
      const obstacle = one.delivery?.obstacle;
      return obstacle === undefined ? [] : `${showTopicPartition(one)}: ${obstacle}`;
    }),
    ...(partitions.some(({ offset }) => offset === undefined)
      ? ['START is "-" where no member has fetched yet.']
      : []),
    ...(lag ? [`To see why it is behind: npx flotilla group explain ${id}`] : []),
    ...(rules?.deadLetterTopic
      ? [`To list its dead letters: npx flotilla group dead-letters list ${id}`]
      : []),
  ];
  return [
    renderTable(columns, [group]),
    group.members.length === 0 ? '' : renderTable(MEMBER_COLUMNS, membersOf(view)),
    partitions.length === 0 ? '' : renderTable(PARTITION_COLUMNS, partitions),
    renderRanges(partitions),
    notes.map((note) => `${oneLine(note)}\n`).join(''),
  ]
    .filter((part) => part !== '')
    .join('\n');
}

/**
 * Renders the table of unfinished records. Those with the most delivery attempts come first, and
 * ties are broken by how long a member has held them.
 */
function renderRanges(partitions: readonly PartitionView[]): string {
  const ranges = rangesOf(partitions)
    .toSorted((a, b) => b.attempts - a.attempts || (b.heldMs ?? 0) - (a.heldMs ?? 0))
    .slice(0, RANGES_SHOWN_MAX);
  if (ranges.length === 0) return '';
  const all = partitions.reduce((sum, { delivery }) => sum + (delivery?.unfinished ?? 0), 0);
  const rest = all - recordsIn(ranges);
  const more = rest > 0 ? `... and ${countOf(rest, 'more unfinished record')}\n` : '';
  return `${renderTable(RANGE_COLUMNS, ranges)}${more}`;
}

export function queueJson({ view, coordinator }: FoundQueue): string {
  const partitions = view.partitions.map((one) => {
    const { topic, partition, offset: startOffset, end, lag, trend, unreadSinceMs } = one;
    return { topic, partition, startOffset, end, lag, trend, unreadSinceMs, ...one.delivery };
  });
  const { group, rules } = view;
  return renderJson({ ...group, members: membersOf(view), coordinator, rules, partitions });
}

function rangesOf(partitions: readonly PartitionView[]): Range[] {
  return partitions.flatMap(({ topic, partition, delivery }) =>
    (delivery?.records ?? []).map((range) => ({ ...range, topic, partition })),
  );
}

function membersOf({ group, signs, partitions }: GroupView) {
  const topics = new Map(signs?.members.map((one) => [one.memberId, one.topics]));
  const held = new Map<string | undefined, number>();
  for (const range of rangesOf(partitions)) {
    held.set(range.memberId, (held.get(range.memberId) ?? 0) + recordsIn([range]));
  }
  return group.members.map(({ memberId, clientId, clientHost }) => ({
    memberId,
    clientId,
    clientHost,
    topics: topics.get(memberId) ?? [],
    holds: held.get(memberId) ?? 0,
  }));
}

function duration(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : showDuration(ms);
}
