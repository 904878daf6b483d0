/** The directory layout and ports of `flotilla dev`. */
import { accessSync, constants, mkdirSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { CliError } from '../cli-error.ts';
import type { DevBroker } from './broker-list-file.ts';

/** Loopback only, because the dev cluster has no authentication. */
export const DEV_HOST = '127.0.0.1';

export interface DevLayout {
  readonly directory: string;
  readonly httpPort: number;
  readonly kafkaPort: number;
}

export interface DevNode {
  readonly nodeId: number;
  readonly url: string;
  readonly httpPort: number;
  readonly peerPort: number;
  readonly kafkaPort: number;
  readonly dataPath: string;
  readonly configPath: string;
  readonly logPath: string;
}

export function nodeOf(layout: DevLayout, broker: DevBroker): DevNode {
  const home = join(layout.directory, `broker-${broker.nodeId}`);
  const httpPort = layout.httpPort + broker.nodeId - 1;
  return {
    nodeId: broker.nodeId,
    url: `ws://${DEV_HOST}:${httpPort}`,
    httpPort,
    peerPort: broker.peerPort,
    kafkaPort: layout.kafkaPort + broker.nodeId - 1,
    dataPath: join(home, 'data'),
    configPath: join(home, 'broker.yaml'),
    logPath: join(home, 'broker.log'),
  };
}

/**
 * Returns a relative path if `path` is inside the working directory, and otherwise `path` itself.
 */
export function shortPath(path: string, workingDirectory = process.cwd()): string {
  const below = relative(workingDirectory, path);
  return below.startsWith('..') ? path : below;
}

export function makeDataDirectory(directory: string): void {
  try {
    makeDirectories(directory);
    accessSync(directory, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const isNotDirectory = code === 'EEXIST' || code === 'ENOTDIR';
    const why = isNotDirectory
      ? 'is not a directory'
      : code === 'ENOSPC'
        ? 'is on a full disk'
        : `cannot be created or written to by this user (${code})`;
    throw new CliError(
      `The data directory ${directory} ${why}.`,
      'choose another one with: npx flotilla dev --data DIRECTORY',
    );
  }
}

/** The directory holds the brokers' logs and data, so only its owner may access it. */
const FOR_OWNER = 0o700;

/**
 * Creates a directory and its parents. It does not use the `recursive` option, which makes Node
 * loop forever under /proc, where no directory can be created.
 */
function makeDirectories(path: string): void {
  try {
    mkdirSync(path, FOR_OWNER);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST' && statSync(path).isDirectory()) return;
    if (code !== 'ENOENT' || dirname(path) === path) throw error;
    makeDirectories(dirname(path));
    mkdirSync(path, FOR_OWNER);
  }
}
