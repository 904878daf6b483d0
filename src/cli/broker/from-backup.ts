import type { MetaProperties } from '../../storage/meta-properties.ts';

/**
 * Prepares a data directory that was restored from a backup, so that a broker can start on it (see
 * host/files/from-backup.ts). The directory is locked during the preparation.
 */
export async function fromBackup(directory: string): Promise<MetaProperties> {
  const [{ acceptBackup }, { readMetaProperties }, { NodeDisk }, { lockData }] = await Promise.all([
    import('../../host/files/from-backup.ts'),
    import('../../storage/meta-properties.ts'),
    import('../../nodejs/node-disk.ts'),
    import('../../server/lock-data.ts'),
  ]);
  const disk = new NodeDisk();
  const lock = await lockData(disk, directory);
  try {
    const meta = await readMetaProperties(disk, directory);
    await acceptBackup(disk, directory);
    return meta;
  } finally {
    await lock.release();
  }
}
