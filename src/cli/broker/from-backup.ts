import type { MetaProperties } from '../../storage/meta-properties.ts';

/** host/files/from-backup.ts says what it does. Nobody else may use the directory meanwhile. */
export async function fromBackup(directory: string): Promise<MetaProperties> {
  const [{ acceptBackup }, { readMetaProperties }, { NodeDisk }, { lockData }] = await Promise.all([
    import('../../host/files/from-backup.ts'),
    import('../../storage/meta-properties.ts'),
    import('../../nodejs/disk.ts'),
    import('../../server.ts'),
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
