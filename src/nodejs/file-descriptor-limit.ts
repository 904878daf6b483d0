/**
 * Limits the number of client connections, so that the process does not run out of file
 * descriptors.
 */
import { readFile } from 'node:fs/promises';
import { listenersOf } from '../config/listeners.ts';
import type { BrokerConfig } from '../config/resolved-config.ts';
import type { Logger } from '../platform/logger.ts';

/**
 * Lowers the connection limit if clients could otherwise use up the descriptors that partitions
 * need.
 */
export async function withinOpenFiles(config: BrokerConfig, logger: Logger): Promise<BrokerConfig> {
  const filesMax = await openFilesMax();
  const listeners = listenersOf(config, 'http').length + listenersOf(config, 'kafka').length;
  const connectionsMax = connectionsWithin(filesMax, { ...config, listeners });
  if (connectionsMax === config.connectionsMax) return config;
  logger.warn('connections-limited', {
    reason: `this process may open ${filesMax} files, so each listener accepts ${connectionsMax} connections instead of the ${config.connectionsMax} of connections.max; raise the limit of open files (LimitNOFILE in systemd, --ulimit nofile in Docker)`,
  });
  return { ...config, connectionsMax };
}

/** Returns the process's soft limit on open files, or undefined if it cannot be read from /proc. */
export async function openFilesMax(path = '/proc/self/limits'): Promise<number | undefined> {
  const limits = await readFile(path, 'utf8').catch(() => '');
  const [, soft] = /^Max open files\s+(\d+)/m.exec(limits) ?? [];
  return soft === undefined ? undefined : Number(soft);
}

/**
 * The connection limit per listener. All listeners together may use half of the descriptors, which
 * leaves the other half for partitions and peers.
 */
export function connectionsWithin(
  filesMax: number | undefined,
  { connectionsMax, listeners }: { readonly connectionsMax: number; readonly listeners: number },
): number {
  if (filesMax === undefined) return connectionsMax;
  return Math.min(connectionsMax, Math.max(1, Math.floor(filesMax / 2 / listeners)));
}
