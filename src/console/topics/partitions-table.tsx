import { showWait } from '../../api/views/topics.ts';
import { Badge } from '../components/badge.tsx';
import { Table, type Column } from '../components/table.tsx';
import { Age } from '../components/time.tsx';
import { href } from '../router.ts';
import { bytes, count, countOfMessages, dateTime, UNKNOWN } from '../format-values.ts';
import { hasGaps } from './contents.ts';
import type { PartitionView, TopicView } from './response-types.ts';

export function Partitions({ topic }: { readonly topic: TopicView }) {
  return (
    <>
      {topic.notAsked.map(({ nodeId, reason }) => (
        <p key={nodeId} class="stale" role="status">
          Broker {nodeId} could not be reached, so the sizes of its partitions are missing: {reason}
        </p>
      ))}
      <Table
        label="Partitions"
        rows={topic.partitions}
        columns={columnsOf(topic)}
        keyOf={({ partition }) => String(partition)}
        hrefOf={({ partition }) => href`/topics/${topic.name}/${partition}`}
      />
    </>
  );
}

const columnsOf = (topic: TopicView): readonly Column<PartitionView>[] => [
  { title: 'Partition', value: ({ partition }) => partition },
  {
    title: 'Leader',
    value: ({ leader }) => leader,
    cell: ({ leader }) => (leader === null ? <Badge tone="bad">none</Badge> : <>broker {leader}</>),
  },
  {
    title: 'In sync',
    value: ({ inSyncReplicas, replicas }) => inSyncReplicas.length / replicas.length,
    cell: (partition) => <InSync {...partition} />,
  },
  {
    title: 'Records',
    value: offsetsIn,
    cell: (partition) => countOfMessages(offsetsIn(partition), hasGaps(topic)),
    isNumber: true,
  },
  {
    title: 'First offset',
    value: ({ startOffset }) => startOffset,
    isNumber: true,
    isExtra: true,
  },
  {
    title: 'Next offset',
    value: ({ endOffset }) => endOffset,
    isNumber: true,
    isExtra: true,
  },
  {
    title: 'Size',
    value: ({ sizeBytes }) => sizeBytes,
    cell: ({ sizeBytes }) => bytes(sizeBytes),
    isNumber: true,
    isExtra: true,
  },
  ...(topic.isCompacted ? COMPACTION : []),
];

const COMPACTION: readonly Column<PartitionView>[] = [
  {
    title: 'Not compacted',
    value: ({ compaction }) => compaction && compaction.dirtyShare,
    cell: ({ compaction }) => <Dirty compaction={compaction} />,
    isNumber: true,
  },
  {
    title: 'Last compacted',
    value: ({ compaction }) => compaction?.lastPassMs ?? null,
    cell: ({ compaction }) =>
      compaction?.lastPassMs ? <Age ms={compaction.lastPassMs} /> : UNKNOWN,
    isExtra: true,
  },
  {
    title: 'Compaction blocked by',
    value: ({ compaction }) => (compaction && showWait(compaction, dateTime)) ?? null,
    weight: 2,
  },
];

function Dirty({ compaction }: Pick<PartitionView, 'compaction'>) {
  if (compaction === null) return <>{UNKNOWN}</>;
  const { dirtyShare, oldestDirtyMs } = compaction;
  const text = `${Math.round(100 * dirtyShare)} %`;
  if (oldestDirtyMs === undefined) return <>{text}</>;
  return (
    <span title={`The oldest uncompacted record is from ${dateTime(oldestDirtyMs)}`}>{text}</span>
  );
}

function offsetsIn({ startOffset, endOffset }: PartitionView): number | null {
  return startOffset === null || endOffset === null ? null : endOffset - startOffset;
}

function InSync({ replicas, inSyncReplicas }: PartitionView) {
  const missing = replicas.filter((replica) => !inSyncReplicas.includes(replica));
  const text = `${count(inSyncReplicas.length)} of ${count(replicas.length)}`;
  if (missing.length === 0) return <Badge tone="good">{text}</Badge>;
  return (
    <Badge tone="wait" title={`Lagging or offline: broker ${missing.join(', ')}`}>
      {text}
    </Badge>
  );
}
