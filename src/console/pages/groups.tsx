/** `#/groups`: all groups, and which of them fall behind. */
import type { GroupListing } from '../../api/group/requests.ts';
import { Command } from '../components/copyable-cli-command.tsx';
import { groupColumns, GroupsTable } from '../groups/groups-table.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import type { GroupsView } from '../response-types.ts';

const COLUMNS = groupColumns('Lag');
const BY_NAME = new Intl.Collator('en', { numeric: true });

function byName(groups: readonly GroupListing[]): readonly GroupListing[] {
  return groups.toSorted((a, b) => BY_NAME.compare(a.groupId, b.groupId));
}

export function Groups() {
  const groups = useView<GroupsView>('/v1/groups', 3000);
  return (
    <>
      <h1>Groups</h1>
      <GroupsTable label="Groups" view={groups} columns={COLUMNS} sorted={byName}>
        There are no consumer groups yet, or none that you may see. To create one:
        <Command line="npx flotilla consume TOPIC -g my-group" />
      </GroupsTable>
    </>
  );
}
