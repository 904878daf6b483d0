import { nodeId } from '../../model/ids.ts';
import type { MetaProperties } from '../../storage/meta-properties.ts';
import type { VoterArgument } from '../option-value-parsers.ts';

/**
 * Records new broker addresses in a stopped broker's data directory (see storage/address-rewrite.ts).
 * Holds the directory lock while it runs.
 */
export async function relocate(
  directory: string,
  brokers: readonly VoterArgument[],
): Promise<MetaProperties> {
  const [{ writeAddresses }, { NodeDisk }, { lockData }] = await Promise.all([
    import('../../storage/address-rewrite.ts'),
    import('../../nodejs/node-disk.ts'),
    import('../../server/lock-data.ts'),
  ]);
  const disk = new NodeDisk();
  const lock = await lockData(disk, directory);
  try {
    const places = brokers.map(({ nodeId: id, host, port }) => ({
      nodeId: nodeId(id),
      host,
      port,
    }));
    return await writeAddresses(disk, directory, places);
  } finally {
    await lock.release();
  }
}
