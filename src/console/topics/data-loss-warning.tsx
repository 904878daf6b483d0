/** Shows what deleting a topic's records would lose, for the confirmation dialogs. */
import type { ComponentChildren } from 'preact';
import type { GroupListing } from '../../api/group/requests.ts';
import { knownLag } from '../../api/views/unknown-lag.ts';
import { countOf } from '../../base/format-units.ts';
import { UserText } from '../components/untrusted-text.tsx';
import { useRights } from '../broker-client/cluster-permissions.ts';
import { useView } from '../broker-client/use-api-subscription.ts';
import type { TopicView } from './response-types.ts';
import { bytes } from '../format-values.ts';
import { contentsOf, messagesIn } from './contents.ts';
import { furthestBehindFirst, useReaders } from './readers.tsx';

const NAMED_MAX = 5;

function lossOf(group: GroupListing): number {
  return knownLag(group) + (group.delayed ?? 0);
}

/** The topic as the broker reports it now. `isKnown` is false until a dialog can show all of it. */
export function useCurrentTopic(name: string) {
  const { value, error } = useView<TopicView>(`/v1/topics/${encodeURIComponent(name)}`).value;
  const readers = useReaders(name).value;
  const isKnown = value !== undefined && (readers.value ?? readers.error) !== undefined;
  return { topic: value, isKnown, refusal: error?.message };
}

export function AllRecords({ topic }: { readonly topic: TopicView }) {
  const contents = contentsOf(topic);
  return (
    <Losses name={topic.name}>
      <strong>{messagesIn(contents)}</strong>
      {contents.records === null &&
        ' (their number is unknown, because a partition is unavailable)'}
      {contents.sizeBytes !== null && `, ${bytes(contents.sizeBytes)}`}
    </Losses>
  );
}

export function Losses({
  name,
  children,
}: {
  readonly name: string;
  readonly children: ComponentChildren;
}) {
  const { value, error } = useReaders(name).value;
  const seesAll = useRights()?.cluster.includes('describe') === true;
  const groups = furthestBehindFirst(value?.groups ?? []).toSorted((a, b) => lossOf(b) - lossOf(a));
  const more = groups.length - NAMED_MAX;
  return (
    <ul class="losses">
      <li>{children}. This cannot be undone.</li>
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
      {value?.unlisted && <li>Some groups could not be listed, and may read it too.</li>}
      {value?.groups.length === 0 && !value.unlisted && (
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
