/**
 * Reads the list of brokers that this broker knows at startup from `meta.properties` in its data
 * directory.
 */
import type { PeerAddress } from '../../host/peers/peer-connections.ts';
import { checkIdentity, type IdentityCheckModules } from '../../host/peers/identity-check.ts';
import type { BrokerRegistration } from '../../metadata/entities.ts';
import type { Founding } from '../../metadata/forming.ts';
import type { Configuration } from '../../model/log-entry.ts';
import type { MetaProperties } from '../../storage/meta-properties.ts';
import { refuseOldBrokers } from './old-brokers.ts';

export function peerAddressOf({
  nodeId,
  directoryId,
  host,
  peerPort,
}: BrokerRegistration): PeerAddress {
  return { nodeId, directoryId, address: { host, port: peerPort } };
}

/**
 * Checks that the data directory is not an outdated copy, or a copy of a running broker's
 * directory, and that no peer is too old. Rejects with StorageRefused otherwise. Call this before `BrokerNode.start`.
 */
export async function refuseCopies(
  directory: string,
  meta: MetaProperties,
  modules: IdentityCheckModules,
): Promise<string | undefined> {
  await refuseOldBrokers(directory, meta, modules);
  const { nodeId, directoryId, clusterId, formatId } = meta;
  return await checkIdentity(
    {
      directory,
      self: { nodeId, directoryId, clusterId, formatId },
      brokers: meta.voters.map(voterAddress),
    },
    modules,
  );
}

/**
 * Returns the initial Raft configuration of the metadata partition. A broker that is not one of the
 * cluster's initial voters starts with an empty list of voters, and learns them from the leader.
 */
export function bootstrapConfiguration(meta: MetaProperties): Configuration {
  const voters = meta.voters.map(({ nodeId, directoryId }) => ({ nodeId, directoryId }));
  const isFounder = voters.some(({ nodeId }) => nodeId === meta.nodeId);
  return {
    voters: isFounder ? voters : [],
    learners: [],
  };
}

export function foundingOf({ metadataLevel = 0, voters }: MetaProperties): Founding {
  return { level: metadataLevel, founders: voters.map(({ nodeId }) => nodeId) };
}

export function voterAddress(voter: MetaProperties['voters'][number]): PeerAddress {
  const { nodeId, directoryId, host, port } = voter;
  return { nodeId, directoryId, address: { host, port } };
}
