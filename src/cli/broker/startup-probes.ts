/**
 * Provides the real network, health probes and logger to a broker that has not formatted its data
 * directory yet.
 */
import type { EmptyBrokerModules } from '../../broker/cluster-formation/formation-listener.ts';
import { listenersOf } from '../../config/listeners.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { startWaitingServer } from '../../gateway/http/waiting-server.ts';
import { isEncrypted } from '../../model/security-protocol.ts';
import { NodeClock } from '../../nodejs/node-clock.ts';
import { NodeDisk } from '../../nodejs/node-disk.ts';
import { createLogger } from '../../nodejs/logger.ts';
import { PrometheusMeter } from '../../nodejs/prometheus-meter.ts';
import { NodeRandom } from '../../nodejs/node-random.ts';
import { openTls } from '../../server/open-tls.ts';
import { TcpNetwork } from '../../transport/tcp-network.ts';
import { WaitingLog } from './waiting-log.ts';

const FRAME_BYTES_MAX = 1024 * 1024;
const CONNECTIONS_MAX = 1024;

export async function whileEmpty<T>(
  config: BrokerConfig,
  signal: AbortSignal,
  work: (modules: EmptyBrokerModules) => Promise<T>,
): Promise<T> {
  const logger = createLogger({ level: config.logLevel, pretty: process.stdout.isTTY });
  const clock = new NodeClock();
  const meter = new PrometheusMeter({ processMetrics: false });
  const tls = await openTls(config, { clock, logger, meter });
  const plain = new TcpNetwork({
    frameBytesMax: FRAME_BYTES_MAX,
    connectionsMax: CONNECTIONS_MAX,
    logger,
  });
  const log = new WaitingLog(clock, logger);
  let reasons: readonly string[] = ['This broker is looking for the other brokers.'];
  const waiting = (latest: readonly string[]): void => {
    reasons = latest;
    log.update(latest);
  };
  let closeProbes: (() => Promise<void>) | undefined;
  try {
    closeProbes = await startWaitingServer({
      listeners: listenersOf(config, 'http').map((listener) => {
        const { protocol } = listener;
        return { ...listener, tls: isEncrypted(protocol) ? tls?.forClients(protocol) : undefined };
      }),
      pathPrefix: config.httpPathPrefix,
      showsReasons: ({ protocol }) => protocol === 'PLAINTEXT' && config.anonymousAccess === 'all',
      reasons: () => reasons,
      logger,
    });
    const network = tls?.forPeers(plain) ?? plain;
    const [disk, random] = [new NodeDisk(), new NodeRandom()];
    return await work({ clock, disk, network, random, logger, signal, waiting });
  } finally {
    await closeProbes?.();
    tls?.close();
  }
}
