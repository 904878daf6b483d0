/** Tests whether an object store can hold an archive. The tests leave nothing behind. */
import {
  StoreMisconfigured,
  type ObjectStore,
  ObjectStoreError,
} from '../../../platform/object-store.ts';
import { OWNER, probeKey } from './object-key-layout.ts';
import { areSameBytes } from '../../../base/bytes.ts';

/**
 * Takes a temporary object through everything that the archive does with a head. The object's key
 * includes the node id, because several brokers can run this check at the same time.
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
  await store.delete(key);
  try {
    await createAndUpdate(store, key);
    const [folder, before] = [`${clusterId}/`, key.slice(0, -1)];
    if (!(await store.list(folder, before)).includes(key))
      throw unusable('does not list a new object');
    if ((await store.list(folder, key)).includes(key))
      throw unusable('ignores start-after in a list');
  } catch (error) {
    await store.delete(key).catch(() => undefined);
    throw error;
  }
  await store.delete(key);
  if ((await store.get(key)) !== undefined) throw unusable('still returns a deleted object');
}

async function createAndUpdate(store: ObjectStore, key: string): Promise<void> {
  const [first, second, third] = [1, 2, 3].map((n) => new TextEncoder().encode(`probe ${n}\n`)) as [
    Uint8Array,
    Uint8Array,
    Uint8Array,
  ];
  const write = async (bytes: Uint8Array, etag: string | undefined): Promise<string> => {
    const written = await store.put(
      key,
      [bytes],
      etag === undefined ? 'if-absent' : { ifMatch: etag },
    );
    if (written !== undefined) return written;
    // A delayed request of an earlier check may have changed the object.
    if ((await store.get(key))?.etag !== etag)
      throw new ObjectStoreError('the test object has changed');
    throw unusable('rejects a conditional write whose condition holds');
  };
  await write(first, undefined);
  const [found, part] = [await store.get(key), await store.get(key, { start: 2, length: 3 })];
  if (found === undefined || !areSameBytes(found.bytes, first))
    throw unusable('does not return a new object');
  if (part === undefined || !areSameBytes(part.bytes, first.subarray(2, 5)))
    throw unusable('returns the wrong range of an object');
  // A leader updates a head with the ETag of its read, and then with that of its own write.
  await write(third, await write(second, found.etag));
  await requireConditionalWrites(store, key, third);
}

function unusable(fault: string): StoreMisconfigured {
  return new StoreMisconfigured(`the server ${fault}`);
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
