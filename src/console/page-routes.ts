/** Every page of the console. To add one, write `pages/NAME.tsx` and one line here; docs/internals/hacking.md says how. */
import type { ComponentType } from 'preact';
import type { Names } from './path-parameters.ts';

export interface PageEntry {
  /** The path pattern. The page receives its `:name` parameters as props. */
  readonly path: string;
  /** The page's label in the navigation. Pages without one are reached through links. */
  readonly inNavigation: string | undefined;
  readonly load: () => Promise<ComponentType<never>>;
}

export const PAGES: readonly PageEntry[] = [
  page('/', 'Overview', async () => (await import('./pages/overview.tsx')).Overview),
  page('/topics', 'Topics', async () => (await import('./pages/topics-and-groups.ts')).Topics),
  page(
    '/topics/:topic',
    undefined,
    async () => (await import('./pages/topics-and-groups.ts')).Topic,
  ),
  page('/streams', 'Streams', async () => (await import('./pages/streams.tsx')).Streams),
  page('/streams/:name', undefined, async () => (await import('./pages/streams.tsx')).Stream),
  page('/groups', 'Groups', async () => (await import('./pages/topics-and-groups.ts')).Groups),
  page(
    '/groups/:groupId',
    undefined,
    async () => (await import('./pages/topics-and-groups.ts')).Group,
  ),
  page(
    '/transactions',
    'Transactions',
    async () => (await import('./pages/topics-and-groups.ts')).Transactions,
  ),
  page('/leaders', 'Leaders', async () => (await import('./pages/brokers-and-leaders.ts')).Leaders),
  page(
    '/topics/:topic/:partition',
    undefined,
    async () => (await import('./pages/brokers-and-leaders.ts')).Partition,
  ),
  page('/access', 'Access', async () => (await import('./pages/access-control.tsx')).Access),
  page(
    '/access/:principal',
    undefined,
    async () => (await import('./pages/access-control.tsx')).User,
  ),
  page(
    '/brokers/:nodeId',
    undefined,
    async () => (await import('./pages/brokers-and-leaders.ts')).Broker,
  ),
  page('/learn', 'Learn', async () => (await import('./pages/raft-tutorial.tsx')).Learn),
];

function page<Path extends string>(
  path: Path,
  inNavigation: string | undefined,
  load: () => Promise<ComponentType<Names<Path>>>,
): PageEntry {
  return { path, inNavigation, load: load as PageEntry['load'] };
}
