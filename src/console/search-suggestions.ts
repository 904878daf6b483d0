/** Finds the search suggestions for a text, best matches first. */
export interface Found {
  readonly kind: 'page' | 'topic' | 'partition' | 'group' | 'stream' | 'broker';
  readonly name: string;
  readonly address: string;
}

export interface Names {
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: readonly { readonly partition: number }[];
  }[];
  readonly groups: readonly { readonly groupId: string }[];
  readonly streams: readonly { readonly name: string }[];
  readonly brokers: readonly { readonly nodeId: number }[];
  readonly pages: readonly { readonly path: string; readonly inNavigation: string | undefined }[];
}

export function findNames(text: string, names: Names): Found[] {
  const wanted = text.trim().toLowerCase();
  return [...everything(wanted, names)]
    .flatMap((found) => {
      const rank = rankOf(found.name.toLowerCase(), wanted);
      return rank === undefined ? [] : [{ found, rank }];
    })
    .toSorted((a, b) => a.rank - b.rank || a.found.name.length - b.found.name.length)
    .map(({ found }) => found);
}

function* everything(wanted: string, names: Names): Generator<Found> {
  const { topics, groups, streams, brokers, pages } = names;
  for (const { path, inNavigation } of pages) {
    if (inNavigation !== undefined) yield { kind: 'page', name: inNavigation, address: path };
  }
  for (const { name, partitions } of topics) {
    const address = `/topics/${encodeURIComponent(name)}`;
    yield { kind: 'topic', name, address };
    // There can be many partitions, so offer them only once the user has typed a slash.
    if (!wanted.includes('/')) continue;
    for (const { partition } of partitions) {
      yield { kind: 'partition', name: `${name}/${partition}`, address: `${address}/${partition}` };
    }
  }
  for (const { groupId } of groups) {
    yield { kind: 'group', name: groupId, address: `/groups/${encodeURIComponent(groupId)}` };
  }
  for (const name of new Set(streams.map((stream) => stream.name))) {
    yield { kind: 'stream', name, address: `/streams/${encodeURIComponent(name)}` };
  }
  for (const { nodeId } of brokers) {
    yield { kind: 'broker', name: `broker ${nodeId}`, address: `/brokers/${nodeId}` };
  }
}

/**
 * Returns 0 if the name equals the search text, 1 if it starts with the text, and 2 if it contains
 * the text elsewhere. Returns undefined if there is no match.
 */
function rankOf(name: string, wanted: string): number | undefined {
  if (name === wanted) return 0;
  const at = name.indexOf(wanted);
  if (at < 0) return undefined;
  return at === 0 ? 1 : 2;
}
