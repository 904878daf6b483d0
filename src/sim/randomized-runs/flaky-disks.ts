/**
 * Injects two kinds of disk faults: corrupted sectors in old segments, and periods in which a
 * broker runs out of file descriptors. Several brokers can have corrupted sectors, but each record
 * is damaged on at most one broker. So the cluster must survive these faults without failures or
 * data loss.
 */
import { partitionDirectory } from '../../host/files/partition-directories.ts';
import { LOG_SUFFIX } from '../../storage/recovery/directory-repair.ts';
import { encodePartitionIdentity } from '../../storage/segments/segment-block-header.ts';
import { DATA_DIRECTORY, hostOf } from '../sim-cluster.ts';
import { sealsOf } from './damage-targets.ts';
import type { FaultContext } from './fault-context.ts';
import { TOPIC } from './plan.ts';

/**
 * A partition's offsets are divided into ranges of this size. Within each range, only one broker's
 * copy of the records may be damaged.
 */
const OFFSETS = 8;

export function loseSectors({ world, random }: FaultContext): boolean {
  const { fleet, simulation } = world;
  let count = 0;
  for (const id of fleet.up) {
    const disk = simulation.disk(hostOf(id));
    for (const { id: partition, topic } of fleet.hostedLogs(id)) {
      if (topic !== TOPIC || random.chance(0.5)) continue;
      const directory = partitionDirectory(DATA_DIRECTORY, topic, partition.partition);
      const files = [...disk.syncedFiles(directory)].filter(([name]) => name.endsWith(LOG_SUFFIX));
      // Do not damage the last segment, because a broker reads it when it starts after a crash.
      const older = files.sort(([a], [b]) => (a < b ? -1 : 1)).slice(0, -1);
      const places = older.flatMap(([name, node]) =>
        sealsOf(node, encodePartitionIdentity(partition))
          .filter(({ seal }) => isOwn(seal.prev.nextOffset, id, fleet.ids.length))
          .map(({ at }) => ({ path: `${directory}/${name}`, at })),
      );
      const place = places[random.integer(0, Math.max(0, places.length - 1))];
      if (place === undefined) continue;
      disk.corrupt(place.path, place.at + random.integer(0, 100), 0xff);
      simulation.trace(`swarm: ${place.path} of ${id} has lost a sector at ${place.at}`);
      count += 1;
    }
  }
  return count > 0;
}

function isOwn(offset: number, id: number, brokers: number): boolean {
  const isOwnRange = Math.floor(offset / OFFSETS) % brokers === id % brokers;
  // The same record must never be damaged on two brokers. So the log is divided into ranges of
  // `OFFSETS` offsets, and each range can be damaged on only one broker. Only the first half of a
  // range is used, because a damaged write can contain several records and must not reach into the
  // next range.
  return isOwnRange && offset % OFFSETS < OFFSETS / 2;
}

export function takeAllFiles({ world, random }: FaultContext): boolean {
  const { fleet, simulation } = world;
  for (const id of fleet.ids) {
    if (random.chance(0.4)) continue;
    const disk = simulation.disk(hostOf(id));
    for (const operation of ['open', 'syncDirectory', 'list'] as const) {
      disk.failAll(operation, DATA_DIRECTORY, 'too-many-files');
    }
    simulation.after(random.integer(50, 3000), () => disk.clearFaults());
  }
  return true;
}
