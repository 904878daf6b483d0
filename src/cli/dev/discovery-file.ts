/**
 * While `flotilla dev` is running, it keeps a `dev.json` file in the data directory so that other
 * commands can find the cluster.
 *
 * Those commands send credentials to the brokers listed in the file, and the directory could come
 * from an untrusted source. The file is therefore used only if this user or root owns it and all
 * listed brokers are local.
 */
import { readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isLoopback } from '../../config/classify-listener-addresses.ts';
import { CliError } from '../cli-error.ts';

export interface RunningDev {
  readonly pid: number;
  readonly controlPath: string;
  readonly brokers: readonly { readonly nodeId: number; readonly url: string }[];
}

const FILE = 'dev.json';

/** The file is overwritten and later deleted, so it must not be a user's own. */
export function refuseForeignFile(directory: string): void {
  const path = join(directory, FILE);
  // A power cut can leave our own file empty.
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) === 0) return;
  if (typeof parseFile(path)?.controlPath === 'string') return;
  throw new CliError(
    `${path} was not written by "flotilla dev", which needs that name.`,
    'choose another directory with --data.',
  );
}

export function writeRunningDev(directory: string, running: RunningDev): void {
  const path = join(directory, FILE);
  writeFileSync(`${path}.new`, `${JSON.stringify(running, undefined, 2)}\n`);
  renameSync(`${path}.new`, path);
}

export function removeRunningDev(directory: string): void {
  rmSync(join(directory, FILE), { force: true });
}

/** Returns undefined if the file is missing, stale or untrusted. */
export function readRunningDev(directory: string): RunningDev | undefined {
  const path = join(directory, FILE);
  try {
    if (!isOwn(path)) return undefined;
    const running = parseFile(path);
    if (!Array.isArray(running?.brokers) || typeof running.controlPath !== 'string')
      return undefined;
    if (!running.brokers.every(({ url }) => isHere(url))) return undefined;
    return isAlive(running.pid) ? running : undefined;
  } catch {
    return undefined;
  }
}

/** Every command reads this file, and loading fs-extra for it would take as long as starting Node. */
function parseFile(path: string): RunningDev | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as RunningDev;
  } catch {
    return undefined;
  }
}

function isOwn(path: string): boolean {
  // Windows has no uid-based file ownership.
  if (process.getuid === undefined) return true;
  return [0, process.getuid()].includes(statSync(path).uid);
}

function isHere(url: string): boolean {
  return isLoopback(new URL(url).hostname.replace(/^\[(.*)\]$/, '$1'));
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
