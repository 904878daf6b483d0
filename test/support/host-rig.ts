/**
 * Starts a `MultiRaftHost`, the component that runs a broker's replicas, in the simulator without the rest
 * of the broker. Tests use it for the code in `broker/` that depends on a `MultiRaftHost`.
 */
import {
  MultiRaftHost,
  type PartitionSpec,
  type HostLimits,
} from '../../src/host/multi-raft-host.ts';
import { nodeId } from '../../src/model/ids.ts';
import type { ReplicaId } from '../../src/model/log-entry.ts';
import type { PartitionId } from '../../src/model/topic-partition.ts';
import type { Simulation } from '../../src/sim/simulation.ts';
import { FORMAT_VERSION, formatDirectory } from '../../src/storage/meta-properties.ts';
import { SETTINGS, SILENT } from './log-entries.ts';
import { CLUSTER_ID, hostOf, idOf, PEER_PORT } from './peer-rig.ts';

export const DATA = '/data';

export function replicaIdOf(id: number): ReplicaId {
  return { nodeId: nodeId(id), directoryId: idOf('D', id) };
}

/**
 * Returns the spec of a partition whose Raft voters are the brokers in `voters`. By default, broker
 * 1 is the only voter, so it can become leader without any other broker.
 */
export function specOf(topic: string, partition: number, voters = [1]): PartitionSpec {
  let number = 0;
  for (let i = 0; i < topic.length; i += 1) number = number * 3 + topic.charCodeAt(i);
  return {
    id: { topicId: idOf('D', 1000 + number), partition },
    topic,
    configuration: { voters: voters.map(replicaIdOf), learners: [] },
    settings: SETTINGS,
  };
}

export async function startHost(
  simulation: Simulation,
  id: number,
  limits: Partial<HostLimits> = {},
  metadataPartition?: PartitionId,
): Promise<MultiRaftHost> {
  const name = hostOf(id);
  const disk = simulation.disk(name);
  await disk.makeDirectory(DATA);
  if ((await disk.list(DATA)).length === 0) {
    const voters = [{ ...replicaIdOf(id), host: name, port: PEER_PORT }];
    const ids = { clusterId: CLUSTER_ID, formatId: idOf('F', id), ...replicaIdOf(id) };
    await formatDirectory(disk, DATA, { formatVersion: FORMAT_VERSION, voters, ...ids });
  }
  const host = await MultiRaftHost.start(
    {
      self: replicaIdOf(id),
      clusterId: CLUSTER_ID,
      formatId: idOf('F', id),
      data: DATA,
      listen: { host: name, port: PEER_PORT },
      tickMs: 20,
      heartbeatTicks: 5,
      electionTicksMin: 30,
      electionTicksMax: 60,
      lagTicksMax: 1500,
      flushConcurrency: 4,
      journalBytes: 1024 * 1024,
      reserveBytes: 256 * 1024,
      producerExpirationMs: 86_400_000,
      ...(metadataPartition === undefined ? {} : { metadataPartition }),
      limits: {
        appendBytesMax: 1 << 20,
        inflightBytesMax: 8 << 20,
        uncommittedBytesMax: 64 << 20,
        unsyncedBytesMax: 256 << 20,
        waitersPerPartitionMax: 100,
        peerBufferedBytesMax: 8 << 20,
        peerFrameBytesMax: 1 << 20,
        forwardedMax: 100,
        tunnelsMax: 100,
        snapshotEveryBytes: 1 << 20,
        producerCheckpointBytes: 1 << 20,
        tailCacheBytes: 1 << 20,
        cacheBytesMax: 1 << 22,
        slabs: { slabBytes: 8192, bytesMax: 1 << 22, overwritesReleased: true },
        indexCacheBytesMax: 1 << 20,
        ...limits,
      },
    },
    {
      clock: simulation.clock(name),
      random: simulation.random(name),
      disk,
      network: simulation.network.node(name),
      logger: SILENT,
      observer: {
        elected: () => undefined,
        committedAfter: () => undefined,
        appended: () => undefined,
        synced: () => undefined,
      },
    },
  );
  host.run();
  return host;
}

/** Gives the brokers each other's addresses. The broker with the lower id dials. */
export function introduce(host: MultiRaftHost, ids: readonly number[]): void {
  host.peers.set(
    ids.map((id) => ({ ...replicaIdOf(id), address: { host: hostOf(id), port: PEER_PORT } })),
  );
}
