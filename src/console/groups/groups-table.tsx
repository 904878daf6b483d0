/** A table of groups with their lag and its trend. */
import type { ReadonlySignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import type { GroupListing } from '../../api/group/requests.ts';
import { Show, Incomplete } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import type { View } from '../broker-client/use-api-subscription.ts';
import { href } from '../router.ts';
import type { GroupsView } from '../response-types.ts';
import { count } from '../format-values.ts';
import './groups.css';
import { GroupState, stateLabel } from './group-state-badge.tsx';
import { Trend, trendLabel } from './lag-trend.tsx';
import { isLagUnknown, showPartialLag, unlistedNotice } from '../../api/views/unknown-lag.ts';

/**
 * The columns of the groups table. The extra columns in `more` are inserted before the lag column.
 */
export function groupColumns(
  lagTitle: string,
  more: readonly Column<GroupListing>[] = [],
): readonly Column<GroupListing>[] {
  return [
    { title: 'Group', value: ({ groupId }) => groupId, weight: 2.6 },
    { title: 'Type', value: ({ type }) => type ?? 'classic', isExtra: true, weight: 1.8 },
    {
      title: 'State',
      value: ({ state }) => stateLabel(state),
      cell: ({ state }) => <GroupState state={state} />,
      isExtra: true,
      weight: 1.3,
    },
    {
      title: 'Members',
      value: ({ members }) => members,
      cell: ({ members }) => count(members),
      isNumber: true,
      isExtra: true,
    },
    ...more,
    {
      title: lagTitle,
      value: ({ lag, partialLag }) => lag ?? partialLag,
      cell: (group) => (isLagUnknown(group) ? showPartialLag(group.partialLag) : count(group.lag)),
      isNumber: true,
      weight: 1.6,
    },
    {
      title: 'Trend',
      value: ({ trend }) => trendLabel(trend),
      cell: ({ trend, lag, delayed }) => <Trend trend={trend} lag={lag} delayed={delayed} />,
      weight: 1.9,
    },
  ];
}

interface GroupsTableProps {
  readonly label: string;
  readonly view: ReadonlySignal<View<GroupsView>>;
  readonly columns: readonly Column<GroupListing>[];
  readonly sorted: (groups: readonly GroupListing[]) => readonly GroupListing[];
  /** Shown if there are no groups. */
  readonly children: ComponentChildren;
}

export function GroupsTable({ label, view, columns, sorted, children }: GroupsTableProps) {
  return (
    <Show view={view}>
      {(listed) => (
        <>
          <Incomplete notice={unlistedNotice(listed)} />
          <Table
            label={label}
            noun="group"
            isPartial={listed.unlisted !== undefined}
            rows={sorted(listed.groups)}
            columns={columns}
            keyOf={({ groupId }) => groupId}
            hrefOf={({ groupId }) => href`/groups/${groupId}`}
            empty={listed.unlisted ? 'No other group was found.' : children}
          />
        </>
      )}
    </Show>
  );
}
