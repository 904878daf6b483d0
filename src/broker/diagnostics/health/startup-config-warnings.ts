/** Logs startup warnings for settings that are valid but may not do what the operator expects. */
import { isLoopback } from '../../../config/classify-listener-addresses.ts';
import { listenersOf } from '../../../config/listeners.ts';
import { memoryShortageOf } from '../../../config/memory-shortage.ts';
import { requiresAuthentication } from '../../../config/validate-tls-settings.ts';
import type { BrokerConfig } from '../../../config/resolved-config.ts';
import type { Logger } from '../../../platform/logger.ts';
import type { Endpoint } from '../../../cluster/advertised-addresses.ts';
import { listenersOfSilentClients, SILENT_CLIENTS } from '../../../config/warnings.ts';

export function warnOfRisks(config: BrokerConfig, logger: Logger): void {
  const listeners = [...listenersOf(config, 'http'), ...listenersOf(config, 'kafka')];
  const unknown = listeners.filter(({ protocol }) => !requiresAuthentication(config, protocol));
  const hosts = unknown.map(({ host }) => host);
  if (config.peerSsl !== 'required') hosts.push(config.peerHost);
  const open = [...new Set(hosts)].filter((host) => !isLoopback(host));
  if (open.length > 0) {
    logger.warn('listening-without-authentication', {
      hosts: open,
      consequence: 'anyone who can reach these addresses can read, write and delete all data',
    });
  }
  const silent = listenersOfSilentClients(config);
  if (silent.length > 0) {
    logger.warn('certificates-not-required', { listeners: silent, ...SILENT_CLIENTS });
  }
}

/** Runs before the broker loads its state, so that it is in the log of one that dies of that. */
export function logMemory(config: BrokerConfig, availableBytes: number, logger: Logger): void {
  const mibOf = (bytes: number): number => Math.round(bytes / 2 ** 20);
  logger.info('memory', {
    mib: mibOf(config.memoryBytes),
    origin: config.origins['memory.bytes'],
    heapMib: mibOf(config.shares.heap),
    stateMib: mibOf(config.shares.stateBytesMax),
  });
  const shortage = memoryShortageOf(config, availableBytes);
  if (shortage !== undefined) logger.warn('memory-too-low', { ...shortage });
}

/**
 * Warns if a listener accepts remote clients but advertises a loopback address, which would send
 * them to their own machine. An explicitly configured address causes no warning.
 */
export function warnOfLocalAddresses(
  config: BrokerConfig,
  endpoint: Endpoint,
  logger: Logger,
): void {
  for (const door of ['http', 'kafka'] as const) {
    for (const { name, host, advertised } of listenersOf(config, door)) {
      const told = endpoint.listeners!.find((one) => one.door === door && one.name === name)!;
      if (advertised !== undefined || isLoopback(host) || !isLoopback(told.host)) continue;
      logger.warn('advertised-address-is-local', {
        listener: `${door} ${name}`,
        told: `${told.host}:${told.port}`,
        next: 'set advertised.host, advertised.listeners or advertised.http.listeners',
      });
    }
  }
}
