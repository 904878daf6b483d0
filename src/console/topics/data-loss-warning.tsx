/** Shows what deleting a topic's records would lose, for the confirmation dialogs. */
import type { GroupListing } from '../../api/group/requests.ts';
import { knownLag } from '../../api/views/unknown-lag.ts';
import { countOf } from '../../base/format-units.ts';
import { UserText } from '../components/untrusted-text.tsx';
import { useRights } from '../broker-client/cluster-permissions.ts';
import { bytes } from '../format-values.ts';
import { messagesIn, type Contents } from './contents.ts';
import { furthestBehindFirst, useReaders } from './readers.tsx';

const NAMED_MAX = 5;

function lossOf(group: GroupListing): number {
  return knownLag(group) + (group.delayed ?? 0);
}

export function Losses(contents: Contents) {
  const { name, sizeBytes } = contents;
  const { value, error } = useReaders(name).value;
  const seesAll = useRights()?.cluster.includes('describe') === true;
  const groups = furthestBehindFirst(value?.groups ?? []).toSorted((a, b) => lossOf(b) - lossOf(a));
  const more = groups.length - NAMED_MAX;
  return (
    <ul class="losses">
      <li>
        <strong>{messagesIn(contents)}</strong>
        {sizeBytes !== null && `, ${bytes(sizeBytes)}`}. This cannot be undone.
      </li>
      {groups.slice(0, NAMED_MAX).map(({ groupId, members = 0, lag = 0, delayed = 0 }) => (
        <li key={groupId}>
          Group{' '}
          <strong>
            <UserText text={groupId} />
          </strong>{' '}
          reads it{members > 0 && ` with ${countOf(members, 'member')}`}
          {lag > 0 ? `, and has not read ${countOf(lag, 'record')} yet.` : '.'}
          {delayed > 0 && ` It has ${countOf(delayed, 'record')} waiting for a retry.`}
        </li>
      ))}
      {more > 0 && <li>{countOf(more, 'more group reads', 'more groups read')} it.</li>}
      {value?.groups.length === 0 && (
        <li>
          {seesAll
            ? 'No consumer group reads it.'
            : 'You do not have permission to see which groups read it.'}
        </li>
      )}
      {error !== undefined && <li>The groups that read it could not be listed: {error.message}</li>}
    </ul>
  );
}
