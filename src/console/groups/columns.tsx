/** Table columns shared by the pages of all group types. */
import { partitionColumn } from '../components/partition-column.tsx';
import { Sparkline } from '../components/sparkline.tsx';
import type { Column } from '../components/table.tsx';
import { Age } from '../components/time.tsx';
import { count } from '../format-values.ts';
import { nameOf, type MemberRow, type PartitionRow } from './response-types.ts';
import { Trend, trendLabel } from './lag-trend.tsx';

export const MEMBER_COLUMNS: readonly Column<MemberRow>[] = [
  { title: 'Member', value: ({ memberId }) => memberId, weight: 3 },
  { title: 'Client', value: ({ clientId }) => clientId, isExtra: true, weight: 1.5 },
  { title: 'Host', value: ({ clientHost }) => clientHost.replace(/^\//, ''), weight: 1.5 },
];

export const LAST_HEARTBEAT: Column<MemberRow> = {
  title: 'Last heartbeat',
  value: ({ heardAtMs }) => heardAtMs,
  cell: ({ heardAtMs }) => (heardAtMs === null ? '' : <Age ms={heardAtMs} />),
  isExtra: true,
  weight: 1.6,
};

/**
 * The table columns for a group's partitions. The extra columns in `more` are inserted after the
 * lag column.
 */
export function partitionColumns(
  offsetTitle: string,
  ...more: Column<PartitionRow>[]
): readonly Column<PartitionRow>[] {
  return [
    partitionColumn(2),
    {
      title: offsetTitle,
      value: ({ offset }) => offset,
      cell: ({ offset }) => count(offset),
      isNumber: true,
      isExtra: true,
    },
    {
      title: 'End',
      value: ({ highWatermark }) => highWatermark,
      cell: ({ highWatermark }) => count(highWatermark),
      isNumber: true,
      isExtra: true,
    },
    { title: 'Lag', value: ({ lag }) => lag, cell: ({ lag }) => count(lag), isNumber: true },
    ...more,
    {
      title: 'Trend',
      value: ({ trend }) => trendLabel(trend),
      cell: ({ trend, lag, delayed }) => <Trend trend={trend} lag={lag} delayed={delayed} />,
      weight: 1.7,
    },
    {
      title: 'Recent lag',
      value: () => undefined,
      cell: (one) => <Sparkline values={lagsOf(one)} points={21} label={`Lag of ${nameOf(one)}`} />,
      isExtra: true,
      weight: 1.5,
    },
    {
      title: 'Oldest unread',
      value: ({ unreadSinceMs }) => unreadSinceMs,
      cell: ({ unreadSinceMs }) => (unreadSinceMs === null ? '' : <Age ms={unreadSinceMs} />),
      isExtra: true,
      weight: 1.2,
    },
  ];
}

function lagsOf({ lags, lag }: PartitionRow): readonly number[] {
  const measured = lags.map(([, one]) => one);
  return lag === null || measured.at(-1) === lag ? measured : [...measured, lag];
}
