/** Opens a broker's files: those shared by all partitions and those of each partition. */
import type { Clock } from '../../platform/clock.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Random } from '../../platform/random.ts';
import type { HardStateStore } from '../../storage/hard-state.ts';
import { openHardStateStore } from '../../storage/hard-state-store.ts';
import { DescriptorRetryDisk } from '../../storage/disk/descriptor-retry-disk.ts';
import { ReservedSpace } from '../../storage/disk/reserved-space.ts';
import type { HostOptions } from '../multi-raft-options.ts';
import { removeDeletedDirectories } from './partition-directories.ts';
import { PeerIdentities } from '../peers/peer-identities.ts';
import { RemovedPeers } from '../peers/removed-peers.ts';
import { SetAsideLogs } from './set-aside-logs.ts';
import { ReplicaFiles } from './replica-files.ts';
import { ReplicaMarks } from './replica-marks.ts';
import { StartHistory } from './start-history.ts';
import { StartHistoryUpdater } from './start-history-updater.ts';

export interface BrokerFiles {
  readonly disk: DescriptorRetryDisk;
  readonly reserve: ReservedSpace;
  readonly hardState: HardStateStore;
  readonly identities: PeerIdentities;
  readonly removed: RemovedPeers;
  readonly setAside: SetAsideLogs;
  readonly starts: StartHistory;
  readonly timeMarks: StartHistoryUpdater;
  readonly files: ReplicaFiles;
  /** Counts the completed syncs of all logs and the journal. */
  readonly syncs: { readonly count: number };
}

interface BrokerFilesModules {
  readonly clock: Clock;
  readonly random: Random;
  readonly disk: Disk;
  readonly logger: Logger;
  readonly observer: { synced(seconds: number): void };
}

export async function openBrokerFiles(
  options: HostOptions,
  modules: BrokerFilesModules,
): Promise<BrokerFiles> {
  const { data: directory, reserveBytes: bytes } = options;
  const disk = new DescriptorRetryDisk(modules.disk, modules);
  const reserve = await ReservedSpace.open({ ...modules, disk, directory, bytes });
  try {
    return { disk, reserve, ...(await openWith(reserve, options, { ...modules, disk })) };
  } catch (error) {
    await reserve.close();
    throw error;
  }
}

/**
 * Opens the files that all partitions share, and lets essential writes use the reserved disk space.
 * A broker must be able to start, vote and complete handshakes on a full disk. Otherwise it would
 * never learn which data it can delete.
 */
async function openWith(
  reserve: ReservedSpace,
  options: HostOptions,
  modules: BrokerFilesModules,
): Promise<Omit<BrokerFiles, 'disk' | 'reserve'>> {
  const { clock, logger, random, observer } = modules;
  const { data } = options;
  const disk = reserve.priorityDisk;
  await removeDeletedDirectories(disk, data);
  const starts = await StartHistory.open(disk, data, random);
  const timeMarks = new StartHistoryUpdater(starts, modules);
  const hardState = await openHardStateStore({
    disk,
    clock,
    logger,
    written: () => timeMarks.written(),
    path: `${data}/hard-state`,
  });
  const identities = await PeerIdentities.open(disk, data);
  const removed = await RemovedPeers.open(disk, data);
  const setAside = new SetAsideLogs(data, modules);
  await setAside.refresh();
  const syncs = { count: 0 };
  const files = await ReplicaFiles.open(options, {
    ...modules,
    reserve,
    hardState,
    marks: await ReplicaMarks.open(disk, data),
    synced: (seconds) => {
      syncs.count += 1;
      timeMarks.written();
      observer.synced(seconds);
    },
  });
  return { hardState, identities, removed, setAside, starts, timeMarks, files, syncs };
}
