/**
 * A release before 0.13.0 cannot run alongside this one. Its hello is the same as that of 0.13.0, so
 * the level in its last registration tells them apart.
 */
import { readOwner } from '../../host/files/partition-directories.ts';
import { StoredLogs } from '../../host/files/stored-logs.ts';
import { askAt, type IdentityCheckModules } from '../../host/peers/identity-check.ts';
import type { BrokerRegistration } from '../../metadata/entities.ts';
import { BASE_LEVEL } from '../../metadata/metadata-feature-level.ts';
import { METADATA_TOPIC } from '../../model/topic-partition.ts';
import { BASE_FORMAT } from '../../storage/directory-format.ts';
import { StorageRefused } from '../../storage/unusable-directory-error.ts';
import type { MetaProperties } from '../../storage/meta-properties.ts';
import { imageOfLog } from './brokers-in-log.ts';
import { METADATA_PARTITION } from './metadata-partition.ts';

export function isOld(broker: BrokerRegistration | undefined): boolean {
  return broker !== undefined && (broker.level ?? 0) < BASE_LEVEL;
}

/**
 * Rejects with StorageRefused if an old broker is running. This must precede the migration of the
 * directory, so that the operator can still start the old release on it.
 */
export async function refuseOldBrokers(
  directory: string,
  { formatVersion, nodeId, directoryId, clusterId, formatId }: MetaProperties,
  modules: IdentityCheckModules,
): Promise<void> {
  if (formatVersion >= BASE_FORMAT) return;
  // The start itself reports a directory that cannot be read.
  const brokers = await storedBrokers(directory, modules).catch(() => []);
  const self = { nodeId, directoryId, clusterId, formatId };
  const old = brokers.filter((broker) => broker.nodeId !== nodeId && isOld(broker));
  const responses = await Promise.all(
    old.map(({ host, peerPort }) => askAt({ host, port: peerPort }, self, modules)),
  );
  for (const response of responses) response?.connection.close('it was only for a single query');
  for (const response of responses) {
    if (response?.opening?.kind !== 'hello' || !response.opening.hello.isUpTo013) continue;
    throw new StorageRefused(
      `Broker ${response.opening.hello.nodeId} runs a release before 0.13.0, from which there is no rolling upgrade. Stop all brokers, back up their data directories, and then start them all with this version. Until then, this broker can run its previous version.`,
    );
  }
}

async function storedBrokers(
  data: string,
  modules: IdentityCheckModules,
): Promise<readonly BrokerRegistration[]> {
  const directory = `${data}/${METADATA_TOPIC}-0`;
  const { generation = 0 } = (await readOwner(modules.disk, directory)) ?? {};
  const logs = new StoredLogs(data, { ...modules, fault: () => undefined });
  try {
    await logs.openJournals();
    const replica = { directory, id: METADATA_PARTITION, generation };
    return (await logs.read(replica, METADATA_TOPIC, (log) => imageOfLog({ log })))?.brokers ?? [];
  } finally {
    await logs.close();
  }
}
