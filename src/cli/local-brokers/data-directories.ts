/**
 * The files that `--brokers N` stores in `DATA/brokers`: a data directory for each additional
 * broker, the default rack, and a marker file that says that replicas still have to be balanced.
 */
import { existsSync, readdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { BalanceRange } from '../../metadata/plan-replica-balancing.ts';
import type { Uuid } from '../../model/ids.ts';
import { NodeDisk } from '../../nodejs/node-disk.ts';
import { readWholeFile, replaceFile } from '../../storage/disk/checksummed-binary-file.ts';
import {
  claimedNodeId,
  isUnused,
  META_PROPERTIES,
  readMetaProperties,
} from '../../storage/meta-properties.ts';
import { CliError } from '../cli-error.ts';
import { localDirectory } from './options.ts';
import { discardAdvice } from '../../model/discard-advice.ts';

const RACK = 'rack';
const BALANCE_PENDING = 'balance-pending';

const disk = new NodeDisk();

/**
 * Returns the default rack, which is the host name that the machine had at the first startup. The
 * rack is stored on disk because a container gets a new host name at each startup. If the rack
 * changed with it, the brokers of one machine would be in two racks until all of them had
 * registered again.
 */
export async function defaultRack(dataDir: string, hostName = hostname()): Promise<string> {
  const directory = localDirectory(dataDir);
  const stored = await storedRack(dataDir);
  if (stored !== undefined) return stored;
  if (/^(localhost(\..*)?)?$/.test(hostName)) {
    throw new CliError(
      `The host name "${hostName}" cannot serve as a rack, because other machines may have it too.`,
      'set broker.rack to a name that only this machine has.',
    );
  }
  await replaceFile(disk, directory, RACK, new TextEncoder().encode(`${hostName}\n`));
  return hostName;
}

export async function storedRack(dataDir: string): Promise<string | undefined> {
  const bytes = await readWholeFile(disk, join(localDirectory(dataDir), RACK));
  return bytes === undefined ? undefined : new TextDecoder().decode(bytes).trim();
}

/**
 * True if a broker has ever run on this data directory, which proves that the cluster accepted the
 * node id stored there.
 */
export async function hasJoined(directory: string): Promise<boolean> {
  return isFormatted(directory) && !(await isUnused(disk, directory));
}

/**
 * Throws if `--brokers` is lower than the number of brokers that have data on this machine. The
 * brokers that are not started would keep their replicas, which leaves those partitions one failure
 * away from an outage.
 */
export async function rejectStrandedBrokers(dataDir: string, brokers: number): Promise<void> {
  const directory = localDirectory(dataDir);
  const stranded = formattedPositions(directory).filter((position) => position > brokers);
  if (stranded.length === 0) return;
  const last = Math.max(...stranded);
  const path = join(directory, String(last));
  // Put the stored node id in the suggested command only if this broker finished joining the
  // cluster. If the join was interrupted, the id might belong to a broker on another machine.
  const id = (await hasJoined(path)) ? (await readMetaProperties(disk, path)).nodeId : undefined;
  const discard = discardAdvice(
    id ?? (await claimedNodeId(disk, join(path, META_PROPERTIES))),
    path,
  );
  throw new CliError(
    `${path} belongs to local broker ${last}, which may hold replicas and would not be started.`,
    `start with --brokers ${last}. To run fewer brokers, then run "npx flotilla broker remove ${id ?? 'NODE_ID'}" and ${discard}.`,
  );
}

/** The cluster that the additional brokers belong to. Undefined if there are none. */
export async function localClusterId(dataDir: string): Promise<Uuid | undefined> {
  const directory = localDirectory(dataDir);
  const [position] = formattedPositions(directory);
  if (position === undefined) return undefined;
  return (await readMetaProperties(disk, join(directory, String(position)))).clusterId;
}

/** True if other local brokers have run here, but the first one has no data yet or any more. */
export async function lacksFirstBroker(dataDir: string): Promise<boolean> {
  if (await hasJoined(dataDir)) return false;
  const directory = localDirectory(dataDir);
  const paths = formattedPositions(directory).map((position) => join(directory, String(position)));
  return (await Promise.all(paths.map(hasJoined))).includes(true);
}

/** The lowest value of `--brokers` that starts every broker of this directory, or 1 if it is unreadable. */
export function storedBrokerCount(dataDir: string): number {
  try {
    return Math.max(1, ...formattedPositions(localDirectory(dataDir)));
  } catch {
    return 1;
  }
}

export function isFormatted(directory: string): boolean {
  return existsSync(join(directory, META_PROPERTIES));
}

function formattedPositions(directory: string): number[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory)
    .filter((name) => /^\d+$/.test(name) && isFormatted(join(directory, name)))
    .map(Number);
}

/**
 * Creates the marker file that says that replicas still have to be balanced. Call this before a
 * broker joins, so that the broker gets its replicas even if the process crashes between the join
 * and the balancing. A marker that exists keeps its range.
 */
export async function markBalancePending(dataDir: string, range: BalanceRange): Promise<void> {
  if (isBalancePending(dataDir)) return;
  await replaceFile(
    disk,
    localDirectory(dataDir),
    BALANCE_PENDING,
    new TextEncoder().encode(range),
  );
}

/** The marker of version 0.12.0 and earlier is empty. */
export async function pendingBalanceRange(dataDir: string): Promise<BalanceRange> {
  const bytes = await readWholeFile(disk, join(localDirectory(dataDir), BALANCE_PENDING));
  return new TextDecoder().decode(bytes) === 'machines' ? 'machines' : 'cluster';
}

export function isBalancePending(dataDir: string): boolean {
  return existsSync(join(localDirectory(dataDir), BALANCE_PENDING));
}

export async function clearBalancePending(dataDir: string): Promise<void> {
  await disk.remove(join(localDirectory(dataDir), BALANCE_PENDING));
}
