/** Finds out what the data directory of a stopped broker holds, without changing it. */
import type { NodeId, Uuid } from '../../model/ids.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import { SILENT_LOGGER } from '../../platform/logger.ts';
import { OverlayDisk } from '../../storage/disk/overlay-disk.ts';
import { openHardStateStore } from '../../storage/hard-state-store.ts';
import { JOURNAL_FILES } from '../../storage/journal/bounds-file.ts';
import {
  claimedNodeId,
  DISCARDED,
  HARD_STATE,
  isUnused,
  META_PROPERTIES,
  readMetaProperties,
  type MetaProperties,
} from '../../storage/meta-properties.ts';
import { StorageDamaged } from '../../storage/unusable-directory-error.ts';
import { PeerIdentities } from '../peers/peer-identities.ts';
import { RemovedPeers } from '../peers/removed-peers.ts';
import { isPartitionDirectory } from './discard-files.ts';
import { namesIn, readOwner } from './partition-directories.ts';
import { SET_ASIDE } from './set-aside-logs.ts';
import { StartHistory, STARTS } from './start-history.ts';
import { StoredLogs, type StoredLogsModules } from './stored-logs.ts';
import { readUnclaimed } from './stray-partitions.ts';

export type Occupant =
  | { readonly kind: 'none' }
  /** `nodeId` is undefined if `meta.properties` is missing or too damaged to tell. */
  | { readonly kind: 'broker' | 'partly-discarded'; readonly nodeId: NodeId | undefined };

export interface HeldReplica extends TopicPartition {
  readonly topicId: Uuid | undefined;
  /** Undefined if the log cannot be opened. */
  readonly offsets: { readonly first: number; readonly end: number } | undefined;
}

export interface DirectoryContents {
  /** Undefined if `meta.properties` is damaged or missing. */
  readonly meta: MetaProperties | undefined;
  /** Why the broker can never start with this directory, apart from its removal. */
  readonly damage: string | undefined;
  readonly knowsRemoval: boolean;
  /** True if it has logs that the broker kept although the cluster did not assign them to it. */
  readonly hasSparedLogs: boolean;
  readonly replicas: readonly HeldReplica[];
}

type Modules = Omit<StoredLogsModules, 'fault'>;

/** Needs no lock. */
export async function findOccupant(disk: Disk, data: string): Promise<Occupant> {
  const names = (await disk.list(data)).map(({ name }) => name);
  if (names.includes(DISCARDED) && !names.includes(META_PROPERTIES)) {
    return { kind: 'partly-discarded', nodeId: await claimedNodeId(disk, `${data}/${DISCARDED}`) };
  }
  const nodeId = await claimedNodeId(disk, `${data}/${META_PROPERTIES}`);
  // Kafka's directories have a `meta.properties` and partition directories too, but none of these.
  if (![HARD_STATE, JOURNAL_FILES, STARTS].some((name) => names.includes(name))) {
    const isOurs = await readMetaProperties(disk, data).then(
      () => true,
      () => false,
    );
    return isOurs ? { kind: 'broker', nodeId } : { kind: 'none' };
  }
  const isBeingFormatted =
    !names.includes(META_PROPERTIES) && (await isUnused(disk, data).catch(() => false));
  return isBeingFormatted ? { kind: 'none' } : { kind: 'broker', nodeId };
}

/** Rejects with StorageRefused if a newer version has written the directory. */
export async function inspectDirectory(data: string, modules: Modules): Promise<DirectoryContents> {
  const disk = new OverlayDisk(modules.disk);
  let damage: string | undefined;
  const noteDamage = (error: unknown): undefined => {
    if (error instanceof StorageDamaged) damage ??= error.problem;
    else if (error instanceof DiskFault && error.kind === 'io') damage ??= error.message;
    else throw error;
  };
  const hasMeta = (await namesIn(disk, data))?.includes(META_PROPERTIES) === true;
  if (!hasMeta) damage = `${data}/${META_PROPERTIES} is missing`;
  const meta = hasMeta ? await readMetaProperties(disk, data).catch(noteDamage) : undefined;
  const path = `${data}/${HARD_STATE}`;
  const votes = await openHardStateStore({ disk, path, logger: SILENT_LOGGER }).catch(noteDamage);
  await votes?.close();
  await PeerIdentities.open(disk, data).catch(noteDamage);
  const starts = await StartHistory.open(disk, data, modules.random).catch(noteDamage);
  if (starts?.outdatedFor !== undefined) {
    damage ??= `${data} is an older copy than broker ${starts.outdatedFor} has seen`;
  }
  const logs = new StoredLogs(data, { ...modules, fault: () => undefined });
  try {
    const failure = await logs.openJournals().catch((error: unknown) => {
      if (meta !== undefined) throw error;
    });
    if (failure !== undefined) noteDamage(failure);
    const removed = await RemovedPeers.open(disk, data).catch(noteDamage);
    const setAside = (await namesIn(disk, `${data}/${SET_ASIDE}`)) ?? [];
    const unclaimed = await readUnclaimed(disk, data).catch(noteDamage);
    const replicas = await listReplicas(disk, data, logs);
    return {
      meta,
      damage,
      knowsRemoval: meta !== undefined && removed?.has(meta.nodeId) === true,
      hasSparedLogs: setAside.length > 0 || (unclaimed?.size ?? 0) > 0,
      replicas,
    };
  } finally {
    await logs.close();
  }
}

async function listReplicas(disk: Disk, data: string, logs: StoredLogs): Promise<HeldReplica[]> {
  const replicas: HeldReplica[] = [];
  for (const entry of await disk.list(data)) {
    const [, stem, number] = /^(.+)-(\d+)(?:\.stray)?$/.exec(entry.name) ?? [];
    if (stem === undefined || !(await isPartitionDirectory(disk, data, entry))) continue;
    const directory = `${data}/${entry.name}`;
    const owner = await readOwner(disk, directory).catch(() => undefined);
    const tp = { topic: owner?.topic ?? stem, partition: Number(number) };
    const offsets =
      owner &&
      (await logs.read(
        {
          directory,
          id: { topicId: owner.topicId, partition: tp.partition },
          generation: owner.generation,
        },
        showTopicPartition(tp),
        async (log) => ({ first: log.logStartOffset, end: log.lastPosition.nextOffset }),
      ));
    replicas.push({ ...tp, topicId: owner?.topicId, offsets });
  }
  return replicas.sort((a, b) => a.topic.localeCompare(b.topic, 'en') || a.partition - b.partition);
}
