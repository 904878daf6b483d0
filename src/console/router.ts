/** Hash-based routing: `#/topics/orders/0?tab=replicas`. */
import { computed, signal } from '@preact/signals';

const hash = signal(location.hash);
addEventListener('hashchange', () => (hash.value = location.hash));

/** The path of the page, such as `/topics/orders/0`. */
export const path = computed(() => hash.value.replace(/^#/, '').split('?')[0] || '/');

const query = computed(() => new URLSearchParams(hash.value.split('?')[1]));

/**
 * Reads a query parameter. These hold tabs, filters and any other state that a link should
 * preserve.
 */
export function parameter(name: string): string | undefined {
  return query.value.get(name) ?? undefined;
}

/**
 * Sets a query parameter, or removes it if `value` is undefined. It adds no history entry, so Back
 * still goes to the previous page.
 */
export function setParameter(name: string, value: string | undefined): void {
  const next = new URLSearchParams(query.peek());
  if (value === undefined) next.delete(name);
  else next.set(name, value);
  const text = next.size === 0 ? '' : `?${next}`;
  history.replaceState(null, '', `#${path.peek()}${text}`);
  hash.value = location.hash;
}

/** Builds a link to a page, URL-encoding the interpolated names: `` href`/groups/${groupId}` ``. */
export function href(parts: TemplateStringsArray, ...names: readonly (string | number)[]): string {
  return `#${String.raw({ raw: parts }, ...names.map((name) => encodeURIComponent(name)))}`;
}

export function go(address: string): void {
  location.hash = address;
}
