/** Tests whether an object store can hold an archive. The tests leave nothing behind. */
import { StoreMisconfigured, type ObjectStore } from '../../../platform/object-store.ts';
import { OWNER, probeKey } from './object-key-layout.ts';

const PROBE = new TextEncoder().encode('probe\n');

/**
 * Checks that the store supports the operations that the archive needs, using a temporary object.
 * The object's key includes the node id, because several brokers can run this check at the same
 * time.
 */
export async function probeStore(
  store: ObjectStore,
  clusterId: string,
  nodeId: number,
): Promise<void> {
  // Each cluster has its own folder in the archive, with an `OWNER` object in it. An `OWNER` object
  // at the top level means that the configured URL wrongly points at a cluster's folder, not at the
  // root of the archive.
  if ((await store.get(OWNER)) !== undefined) throw ownedByAnother();
  const key = probeKey(clusterId, nodeId);
  await store.put(key, [PROBE]);
  try {
    await requireConditionalWrites(store, key, PROBE);
    await store.list(`${clusterId}/`);
  } finally {
    await store.delete(key);
  }
}

/**
 * Throws if the store ignores conditional writes. The object at `key` must already contain `bytes`,
 * so that the test writes change nothing even if they wrongly succeed.
 */
export async function requireConditionalWrites(
  store: ObjectStore,
  key: string,
  bytes: Uint8Array,
): Promise<void> {
  for (const condition of ['if-absent', { ifMatch: `"${'0'.repeat(32)}"` }] as const) {
    if ((await store.put(key, [bytes], condition)) === undefined) continue;
    throw new StoreMisconfigured(
      'the server ignores conditional writes; use one that supports If-Match and If-None-Match',
    );
  }
}

export function ownedByAnother(): StoreMisconfigured {
  return new StoreMisconfigured(
    'it holds the archive of another cluster; use a different prefix in remote.storage.url',
  );
}
