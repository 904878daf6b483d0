/**
 * Checks that the archive bucket belongs to this cluster before the broker reads from it or writes
 * to it. The controller claims a bucket in three steps:
 *
 *   1. It stores a random token in the cluster metadata.
 *   2. It writes the token to an object in the bucket, which identifies this cluster as the owner.
 *   3. It records in the metadata that the object has been written.
 *
 * After a failover, the new controller can safely repeat any step.
 */
import { ownerKey } from './format/object-key-layout.ts';
import { ownedByAnother, probeStore, requireConditionalWrites } from './format/store-check.ts';
import { uuidToText } from '../../base/kafka-uuid-base64url.ts';
import {
  jsonEntry,
  OWNERSHIP,
  ownershipOf,
  type Ownership,
} from '../../metadata/archive-entries.ts';
import { entriesBefore } from '../../metadata/entries.ts';
import { ObjectStoreError } from '../../platform/object-store.ts';
import type { ArchiveContext } from './context.ts';
import { areSameBytes } from '../../base/bytes.ts';

export class BucketCheck {
  /**
   * Counts the successful checks. The bucket may have been replaced between two of them, so what was
   * read before the latest one is not to be trusted.
   */
  generation = 0;
  private readonly context: ArchiveContext;
  /**
   * Identifies the bucket ownership metadata that was current at the last successful check. If that
   * metadata changes, the bucket must be checked again.
   */
  private verified: object | undefined;

  constructor(context: ArchiveContext) {
    this.context = context;
  }

  get isVerified(): boolean {
    return this.verified === this.context.image().entriesVersion(OWNERSHIP.kind);
  }

  /**
   * Verifies that the bucket belongs to this cluster. Resolves without verifying anything if the
   * controller has not yet claimed the bucket for the cluster.
   */
  async verify(isController: boolean): Promise<void> {
    const { image, logger, store, metadataCaughtUp } = this.context;
    if (ownershipOf(image())?.isStored !== true) {
      // A cluster that is still starting has no controller and no metadata level (feature version)
      // yet. That is not an error.
      const isCurrent = await metadataCaughtUp().then(
        () => image().level > 0,
        () => false,
      );
      if (!isCurrent) return;
      if (isController) await this.claim();
      if (ownershipOf(image())?.isStored !== true) return;
    }
    const version = image().entriesVersion(OWNERSHIP.kind);
    const { key, bytes } = await this.requireOwner();
    await requireConditionalWrites(store, key, bytes);
    this.verified = version;
    this.generation += 1;
    logger.info('archive-ready', { url: store.url });
  }

  /**
   * Throws unless the bucket contains the object that identifies this cluster as its owner. Call
   * this before drawing any conclusion from a missing object, because the whole bucket may be gone.
   */
  async requireOwner(): Promise<{ readonly key: string; readonly bytes: Uint8Array }> {
    const { store, clusterId, image } = this.context;
    const key = ownerKey(clusterId);
    const bytes = ownerObject(ownershipOf(image())?.token ?? '');
    const found = await store.get(key);
    if (found !== undefined && areSameBytes(found.bytes, bytes)) return { key, bytes };
    this.verified = undefined;
    if (found !== undefined) throw ownedByAnother();
    throw new ObjectStoreError(
      "this cluster's archive is not there; correct remote.storage.url, or start a new archive with: npx flotilla archive reset --bucket",
    );
  }

  private async claim(): Promise<void> {
    const { store, clusterId, self, image, random } = this.context;
    const before = ownershipOf(image());
    if (before?.isStored === true) return;
    const token = before?.token ?? uuidToText(random.bytes(16));
    const [key, bytes] = [ownerKey(clusterId), ownerObject(token)];
    if (!areSameBytes((await store.get(key))?.bytes ?? bytes, bytes)) throw ownedByAnother();
    // Test the object store before changing the metadata, so that nothing is recorded for an
    // unsuitable store.
    await probeStore(store, clusterId, self);
    if (before === undefined) await this.record({ token, isStored: false });
    if (ownershipOf(image())?.token !== token) return;
    await store.put(key, [bytes], 'if-absent');
    await this.requireOwner();
    await this.record({ token, isStored: true });
  }

  /**
   * Stores the ownership token in the cluster metadata, together with whether the token has been
   * written to the bucket. Does nothing if a concurrent claim has changed that metadata entry.
   */
  private async record(ownership: Ownership): Promise<void> {
    const { admin, image, metadataCaughtUp } = this.context;
    if ((ownershipOf(image())?.token ?? ownership.token) !== ownership.token) return;
    const change = { set: [jsonEntry(OWNERSHIP, ownership)], removed: [] };
    const before = entriesBefore((kind) => image().entries(kind), change);
    if (!ownership.isStored && before[0]!.value !== undefined) return;
    await admin.changeEntriesFrom(change, before);
    await metadataCaughtUp();
  }
}

function ownerObject(token: string): Uint8Array {
  return new TextEncoder().encode(`flotilla-archive-owner 1\n${token}\n`);
}
