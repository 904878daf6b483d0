/** Finds topics, partitions, groups, streams and brokers by parts of their names. */
import { useSignal } from '@preact/signals';
import { Dialog } from './components/dialog.tsx';
import { UserText } from './components/untrusted-text.tsx';
import { useView } from './broker-client/use-api-subscription.ts';
import { PAGES } from './page-routes.ts';
import { namesIn } from './path-parameters.ts';
import { go } from './router.ts';
import { findNames, type Found } from './search-suggestions.ts';
import type { ClusterView, GroupsView, TopicsView } from './response-types.ts';

const SHOWN_MAX = 12;

interface StreamsView {
  readonly streams: readonly { readonly name: string }[];
  readonly total: number;
  readonly unlisted?: readonly unknown[];
}

/** `first` is the text that was typed while the dialog was loading. */
export function Search({
  first,
  onClose,
}: {
  readonly first: string;
  readonly onClose: () => void;
}) {
  const text = useSignal(first);
  const at = useSignal(0);
  const topics = useView<TopicsView>('/v1/topics').value;
  const groups = useView<GroupsView>('/v1/groups').value;
  const cluster = useView<ClusterView>('/v1/cluster').value;
  const streams = useView<StreamsView>('/console/streams', 2000).value;
  // The broker lists only the first streams, so the others are found by the start of their name.
  const isCut = streams.value !== undefined && streams.value.total > streams.value.streams.length;
  const prefix = new URLSearchParams({ prefix: text.value.trim() });
  const others = useView<StreamsView>(isCut ? `/console/streams?${prefix}` : undefined, 2000).value;
  const views = [topics, groups, cluster, streams];
  const isLoading = views.some(({ value, error }) => value === undefined && error === undefined);
  const isPartial =
    isCut ||
    Boolean(streams.value?.unlisted?.length || groups.value?.unlisted?.length) ||
    views.some(({ staleSinceMs }) => staleSinceMs !== undefined);
  const found = findNames(text.value, {
    topics: topics.value?.topics ?? [],
    groups: groups.value?.groups ?? [],
    streams: [streams, others].flatMap(({ value }) => value?.streams ?? []),
    brokers: cluster.value?.brokers ?? [],
    pages: PAGES,
  })
    .filter(({ address }) => PAGES.some(({ path }) => namesIn(path, address) !== undefined))
    .slice(0, SHOWN_MAX);
  const open = ({ address }: Found): void => {
    onClose();
    go(address);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key] ?? 0;
    if (step !== 0) event.preventDefault();
    at.value = Math.max(0, Math.min(found.length - 1, at.value + step));
    const chosen = found[at.value];
    if (event.key === 'Enter' && chosen !== undefined) open(chosen);
  };
  return (
    <Dialog title="Search" onClose={onClose}>
      <input
        class="search-input"
        type="text"
        role="combobox"
        aria-label="Search topics, partitions, groups, streams and brokers"
        placeholder="Topic, partition, group, stream or broker"
        aria-expanded="true"
        aria-controls="search-results"
        aria-activedescendant={found.length === 0 ? undefined : `found-${at.value}`}
        autofocus
        value={text.value}
        onInput={({ currentTarget }) => {
          text.value = currentTarget.value;
          at.value = 0;
        }}
        onKeyDown={onKeyDown}
      />
      <ul id="search-results" class="search-results" role="listbox" aria-label="Results">
        {found.map((one, index) => (
          <li
            key={one.address}
            id={`found-${index}`}
            role="option"
            aria-selected={index === at.value}
            onClick={() => open(one)}
          >
            <UserText text={one.name} />
            <span class="quiet">{one.kind}</span>
          </li>
        ))}
      </ul>
      {found.length === 0 && (
        <p class="quiet">
          {isLoading
            ? 'Searching…'
            : `No results${isPartial ? ' among the names that could be listed' : ''}.`}
        </p>
      )}
    </Dialog>
  );
}
