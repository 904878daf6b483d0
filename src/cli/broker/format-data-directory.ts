import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { uuidToText } from '../../base/kafka-uuid-base64url.ts';
import { METADATA_LEVEL } from '../../metadata/metadata-feature-level.ts';
import { nodeId, uuid } from '../../model/ids.ts';
import { DiskFault, type Disk, type DiskLock } from '../../platform/disk.ts';
import type { MetaProperties } from '../../storage/meta-properties.ts';
import type { VoterArgument } from '../option-value-parsers.ts';
import { CliError } from '../cli-error.ts';
import { newId } from '../generate-kafka-uuid.ts';
import { endAtOnce } from './end-at-once.ts';

export interface FormatOptions {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly voters: readonly VoterArgument[];
  /** Lock the directory, and fail if another process is using or formatting it. */
  readonly locks?: boolean;
  /**
   * A check that runs before the directory is formatted. If it resolves to false, formatting is
   * skipped.
   */
  readonly mayFormat?: (meta: MetaProperties) => Promise<boolean>;
}

/**
 * Formats `directory` as a broker's data directory. The directory id is taken from this broker's
 * entry in `options.voters`. If the entry has none, the id is derived from the cluster id and the
 * node id.
 */
export async function formatBroker(
  directory: string,
  options: FormatOptions,
): Promise<MetaProperties | undefined> {
  const voters = options.voters.map((voter) => ({
    nodeId: nodeId(voter.nodeId),
    host: voter.host,
    port: voter.port,
    directoryId: uuid(voter.directoryId ?? directoryIdOf(options.clusterId, voter.nodeId)),
  }));
  const own = voters.find((voter) => voter.nodeId === options.nodeId);
  if (own === undefined) {
    throw new CliError(`Node ${options.nodeId} is not among the voters.`, 'name it in --voters.');
  }
  const { FORMAT_VERSION, formatDirectory } = await import('../../storage/meta-properties.ts');
  const meta = {
    formatVersion: FORMAT_VERSION,
    clusterId: uuid(options.clusterId),
    nodeId: nodeId(options.nodeId),
    directoryId: own.directoryId,
    formatId: uuid(newId()),
    voters,
    metadataLevel: METADATA_LEVEL,
  };
  const path = resolve(directory);
  return inDataDirectory(path, options, async (disk) => {
    if ((await options.mayFormat?.(meta)) === false) return undefined;
    await formatDirectory(disk, path, meta);
    return meta;
  });
}

/**
 * Creates the data directory and runs `work` in it. Common disk errors are converted into messages
 * that tell the user what to do.
 */
export async function inDataDirectory<T>(
  path: string,
  { locks }: Pick<FormatOptions, 'locks'>,
  work: (disk: Disk) => Promise<T>,
): Promise<T> {
  const { NodeDisk } = await import('../../nodejs/node-disk.ts');
  const { makeDataDirectory } = await import('../../nodejs/data-directory-permissions.ts');
  const disk = new NodeDisk();
  let lock: DiskLock | undefined;
  try {
    await makeDataDirectory(disk, path);
    if (locks === true) lock = await disk.lock(`${path}/lock`, endAtOnce);
    return await work(disk);
  } catch (error) {
    if (!(error instanceof DiskFault)) throw error;
    const { kind, message } = error;
    if (kind === 'locked') {
      throw new CliError(
        `${path} is in use (${message}).`,
        'stop that broker, or name another directory.',
      );
    }
    if (kind !== 'not-permitted') throw error;
    throw new CliError(
      `${path} is not writable by this user (id ${process.getuid?.()}).`,
      'check the owner and the permissions of the directory.',
    );
  } finally {
    await lock?.release();
  }
}

/**
 * Derives a directory id from the cluster id and the node id, so that every broker computes the
 * same value without coordination. Reformatting a directory does not change its directory id. A
 * reformat is detected through the separate format id, which is generated each time a directory is
 * formatted.
 */
function directoryIdOf(clusterId: string, node: number): string {
  const hash = createHash('sha256').update(`${clusterId}/${node}`).digest();
  return uuidToText(hash.subarray(0, 16));
}
