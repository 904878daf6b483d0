/**
 * A generation holds archived records whose offsets the log has given to other records. It is a
 * complete archive in a numbered folder, so `restore --from` and `archive check` read it like any
 * other. No broker deletes from it.
 */
import type { ObjectStore } from '../../../platform/object-store.ts';
import { generationsPrefix } from './object-key-layout.ts';

export function generationOf(store: ObjectStore, clusterId: string, number: number): ObjectStore {
  const folder = `${generationsPrefix(clusterId)}${number}`;
  const root = `${folder}/`;
  return {
    url: `${store.url}/${folder}`,
    get: (key, range) => store.get(root + key, range),
    put: (key, chunks, condition) => store.put(root + key, chunks, condition),
    list: async (prefix, after) =>
      (await store.list(root + prefix, after && root + after)).map((key) => key.slice(root.length)),
    delete: (key) => store.delete(root + key),
    close: () => undefined,
  };
}

/** The number of the generation at `url`, or undefined if that is a cluster's own archive. */
export function generationAt(url: string, clusterId: string): number | undefined {
  const [, parent, number] = /^(.*\/)(\d{1,9})\/?$/.exec(url) ?? [];
  return parent?.endsWith(`/${generationsPrefix(clusterId)}`) ? Number(number) : undefined;
}

export async function listGenerations(store: ObjectStore, clusterId: string) {
  const prefix = generationsPrefix(clusterId);
  const generations: ObjectStore[] = [];
  for (let [key] = await store.list(prefix); key !== undefined;) {
    const [folder] = key.slice(prefix.length).split('/');
    if (/^\d{1,9}$/.test(folder!)) generations.push(generationOf(store, clusterId, Number(folder)));
    // "~" sorts after every character of the archive's keys.
    const next = `${prefix}${folder}/~`;
    [key] = await store.list(prefix, next > key ? next : key);
  }
  return generations;
}
