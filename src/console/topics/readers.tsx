/** The groups that read a topic, with their lag on it. */
import type { ReadonlySignal } from '@preact/signals';
import { shellOperand } from '../../base/shell-quoting.ts';
import type { GroupListing } from '../../api/group/requests.ts';
import { countOf } from '../../base/format-units.ts';
import { Command } from '../components/copyable-cli-command.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { groupColumns, GroupsTable } from '../groups/groups-table.tsx';
import { useRights } from '../broker-client/cluster-permissions.ts';
import { useView, type View } from '../broker-client/use-api-subscription.ts';
import { href } from '../router.ts';
import type { GroupsView } from '../response-types.ts';
import { count } from '../format-values.ts';
import { knownLag } from '../../api/views/unknown-lag.ts';

export type Readers = ReadonlySignal<View<GroupsView>>;

export function useReaders(topic: string): Readers {
  return useView<GroupsView>(`/v1/topics/${encodeURIComponent(topic)}/groups`, 3000);
}

const COLUMNS = groupColumns('Lag on this topic', [
  {
    title: 'Partitions',
    value: ({ partitions }) => partitions,
    cell: ({ partitions }) => count(partitions),
    isNumber: true,
    isExtra: true,
  },
]);

export function ReadersTable({ topic, readers }: { readonly topic: string; readers: Readers }) {
  return (
    <GroupsTable
      label="Groups that read this topic"
      view={readers}
      columns={COLUMNS}
      sorted={furthestBehindFirst}
    >
      No group that you may see reads this topic. Try it:
      <Command line={`npx flotilla consume ${shellOperand(topic, '-g my-group')}`} />
    </GroupsTable>
  );
}

const NAMED_MAX = 3;

/** Shows the names of the first few groups that read the topic, for the page header. */
export function ReadBy({ readers }: { readonly readers: Readers }) {
  const seesAll = useRights()?.cluster.includes('describe') === true;
  const { groups, unlisted } = readers.value.value ?? {};
  if (groups === undefined) return null;
  // Show "no consumer groups" only if this user has permission to see all groups.
  if (groups.length === 0) return seesAll && !unlisted ? <> · no consumer groups</> : null;
  const named = furthestBehindFirst(groups).slice(0, NAMED_MAX);
  const more = groups.length - named.length;
  return (
    <>
      {' · read by '}
      {named.map(({ groupId, lag }, at) => (
        <span key={groupId}>
          {at > 0 && ', '}
          <a href={href`/groups/${groupId}`}>
            <UserText text={groupId} />
          </a>
          {lag !== undefined && lag > 0 && ` (${count(lag)} behind)`}
        </span>
      ))}
      {more > 0 && ` and ${countOf(more, 'more group', 'more groups')}`}
    </>
  );
}

export function furthestBehindFirst(groups: readonly GroupListing[]): readonly GroupListing[] {
  return groups.toSorted((a, b) => knownLag(b) - knownLag(a) || (a.groupId < b.groupId ? -1 : 1));
}
