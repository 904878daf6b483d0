/**
 * Tests a new archive location before the broker starts, so that a configuration mistake stops a
 * rollout at its first broker. A location that has passed once is not tested here again, because a
 * deleted bucket or revoked keys must not prevent a restart.
 */
import { probeStore } from './format/store-check.ts';
import { messageOf } from '../../base/error-message.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { withTimeout } from '../../platform/timers.ts';
import { StoreMisconfigured, type ObjectStore } from '../../platform/object-store.ts';
import { encodeCheckedText } from '../../storage/disk/checksummed-text-file.ts';
import { readWholeFile, replaceFile } from '../../storage/disk/checksummed-binary-file.ts';
import type { MetaProperties } from '../../storage/meta-properties.ts';
import { StorageRefused } from '../../storage/unusable-directory-error.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { areSameBytes } from '../../base/bytes.ts';

const LOCATION_FILE = 'archive-location';
const TIMEOUT_MS = 10_000;

/**
 * Tests the object store location that is configured for tiered storage, unless that location has
 * passed the test before. Rejects only if the store is misconfigured. If the store is merely
 * unavailable, the error is logged and the broker starts.
 */
export async function checkNewArchiveLocation(
  store: ObjectStore,
  { dataDir, remoteStorageEndpoint: endpoint = '' }: BrokerConfig,
  { clusterId, nodeId }: MetaProperties,
  { disk, clock, logger }: { readonly disk: Disk; readonly clock: Clock; readonly logger: Logger },
): Promise<void> {
  const { url } = store;
  const location = encodeCheckedText(['flotilla-archive-location 1', url, endpoint]);
  const tested = await readWholeFile(disk, `${dataDir}/${LOCATION_FILE}`).catch(() => undefined);
  if (tested !== undefined && areSameBytes(tested, location)) return;
  try {
    await withTimeout(clock, TIMEOUT_MS, probeStore(store, clusterId, nodeId), () => {
      throw new Error(`it did not respond within ${TIMEOUT_MS} ms`);
    });
    await replaceFile(disk, dataDir, LOCATION_FILE, location);
  } catch (error) {
    if (error instanceof StoreMisconfigured) {
      throw new StorageRefused(`The archive at ${url} cannot be used: ${error.message}.`);
    }
    logger.error('archive-unavailable', { url, reason: messageOf(error) });
  }
}
