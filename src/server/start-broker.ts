/**
 * Assembles and starts a production broker, with the real disk, clock and network, and with its
 * Kafka, HTTP and WebSocket listeners.
 */
import type { BrokerConfig } from '../config/resolved-config.ts';
import { listenersOf } from '../config/listeners.ts';
import type { BrokerApi } from '../api/broker-api.ts';
import { refuseCopies } from '../cluster/metadata/initial-brokers.ts';
import { startReadinessLog } from '../broker/diagnostics/health/startup-readiness-logger.ts';
import {
  logMemory,
  warnOfLocalAddresses,
  warnOfRisks,
} from '../broker/diagnostics/health/startup-config-warnings.ts';
import { memoryOfEach, withinHeapLimit } from '../nodejs/available-memory.ts';
import { suspectValues } from '../nodejs/suspect-values.ts';
import { listenerMemory } from '../gateway/memory/listener-memory.ts';
import type { NodeId } from '../model/ids.ts';
import { isEncrypted } from '../model/security-protocol.ts';
import { installBackgroundCodecs } from '../nodejs/thread-pool-compression.ts';
import { NodeClock } from '../nodejs/node-clock.ts';
import { closeToOthers } from '../nodejs/data-directory-permissions.ts';
import { NodeDisk } from '../nodejs/node-disk.ts';
import { cachedDiskSpace, diskSpace, observeDiskSpace } from '../nodejs/disk-space.ts';
import { createLogger } from '../nodejs/logger.ts';
import { withinOpenFiles } from '../nodejs/file-descriptor-limit.ts';
import { EventLoopLag } from '../nodejs/event-loop-lag.ts';
import { type MetricDescription, PrometheusMeter } from '../nodejs/prometheus-meter.ts';
import { installNatives } from '../nodejs/natives.ts';
import { NodeRandom } from '../nodejs/node-random.ts';
import { packageVersion } from '../nodejs/package-version.ts';
import { type DiskLock } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';
import type { Address } from '../platform/network.ts';
import { PEER_HEADER_BYTES_MAX } from '../protocol/peer-frame.ts';
import {
  META_PROPERTIES,
  readMetaProperties,
  type MetaProperties,
} from '../storage/meta-properties.ts';
import { SpillFile } from '../gateway/memory/spill-file.ts';
import type { StorageRefused } from '../storage/unusable-directory-error.ts';
import { TcpNetwork } from '../transport/tcp-network.ts';
import type { BrokerRegistration } from '../metadata/entities.ts';
import { unfencedBrokers } from '../metadata/fenced-brokers.ts';
import { findDataPlace } from '../nodejs/find-data-place.ts';
import { StartRefused } from './start-refused.ts';
import { openTls } from './open-tls.ts';
import { type BrokerModules, openBroker, startSelfHealing, closeGateways } from './open-broker.ts';
import { lockData } from './lock-data.ts';
import { BROKER_CONNECTIONS_MAX, kafkaConnectionOptions } from './listener-limits.ts';

export interface RunningBroker {
  readonly nodeId: NodeId;
  readonly httpAddress: Address;
  /** The address of the first listener for Kafka clients. Undefined if there is none. */
  readonly kafkaAddress: Address | undefined;
  readonly peerAddress: Address;
  /** The broker API for callers in this process. It checks no permissions. */
  readonly broker: BrokerApi;
  readonly logger: Logger;
  /**
   * Resolves with the reason if the broker has shut itself down because it must not take part in
   * the cluster. The caller must still call `stop`.
   */
  readonly excluded: Promise<StorageRefused>;
  readonly registrations: () => readonly BrokerRegistration[];
  describeMetrics(): readonly MetricDescription[];
  /** Transfers leaderships, then stops. */
  stop(): Promise<void>;
}

/**
 * Starts a broker. `end` is called if the broker loses the lock on its data directory. That
 * callback must exit the process before anything more is written, because another process may be
 * using the directory. `reason` is a sentence without the final period. `localBrokers` is the number
 * of brokers that share this container or machine.
 */
export async function startBroker(
  config: BrokerConfig,
  end: (reason: string) => void,
  localBrokers = 1,
): Promise<RunningBroker> {
  const root = createLogger({ level: config.logLevel, pretty: process.stdout.isTTY });
  installNatives();
  installBackgroundCodecs();
  const disk = new NodeDisk();
  const lost = (reason: string): void => {
    root.error('data-directory-taken', { reason });
    end(reason);
  };
  const lock = await lockData(disk, config.dataDir, lost, `${config.dataDir}/${META_PROPERTIES}`);
  try {
    const meta = await readMetaProperties(disk, config.dataDir);
    if (config.nodeId !== undefined && config.nodeId !== meta.nodeId) {
      throw new StartRefused(
        `${config.dataDir} is formatted for broker ${meta.nodeId}, but node.id (${config.origins['node.id']}) is ${config.nodeId}; correct one of them.`,
      );
    }
    const logger = root.child({ node: meta.nodeId });
    warnOfRisks(config, logger);
    for (const value of suspectValues(config)) logger.warn('setting-value-suspect', value);
    await closeToOthers(config.dataDir);
    const limited = withinHeapLimit(await withinOpenFiles(config, logger));
    logMemory(limited, memoryOfEach(localBrokers), logger);
    return await open(limited, meta, { disk, lock, logger });
  } catch (error) {
    await lock.release();
    throw error;
  }
}

async function open(
  config: BrokerConfig,
  meta: MetaProperties,
  opened: { disk: NodeDisk; lock: DiskLock; logger: Logger },
): Promise<RunningBroker> {
  const { disk, lock, logger } = opened;
  // Leave space for a peer frame header, so that a request of the maximum size can still be
  // forwarded to another broker.
  const frameBytesMax = config.peerFrameMaxBytes + PEER_HEADER_BYTES_MAX;
  const loopLag = new EventLoopLag();
  const clock = new NodeClock((ms) => loopLag.noteLate(ms));
  const file = new SpillFile({ disk, clock, directory: config.dataDir });
  const memory = listenerMemory(clock, config.shares, { file, logger });
  const meter = new PrometheusMeter({ loopLag });
  observeDiskSpace(meter, config.dataDir);
  const tls = await openTls(config, { clock, logger, meter });
  const peerNetwork = new TcpNetwork({
    frameBytesMax,
    // Other brokers can tunnel up to `config.connectionsMax` client connections to this port. Add
    // that number to the limit, so that there is always room for the brokers' own connections.
    connectionsMax: BROKER_CONNECTIONS_MAX + config.connectionsMax,
    logger,
  });
  const modules: BrokerModules = {
    disk,
    logger,
    clock,
    meter,
    network: tls?.forPeers(peerNetwork) ?? peerNetwork,
    tls,
    kafkaNetwork: new TcpNetwork({ ...kafkaConnectionOptions(config, memory.frames), logger }),
    memory,
    random: new NodeRandom(),
    place: findDataPlace(config.dataDir),
    program: {
      version: packageVersion(),
      runtime: `Node.js ${process.version}, ${process.platform} ${process.arch}`,
      metricsText: () => meter.metricsText(),
      diskSpace: () => diskSpace(config.dataDir),
      recentDiskSpace: cachedDiskSpace(config.dataDir),
    },
  };
  const successor = await refuseCopies(config.dataDir, meta, modules);
  const { node, gateways, endpoint } = await openBroker(config, meta, { ...modules, successor });
  const stopSelfHealing = config.seeds.length === 0 ? undefined : await startSelfHealing(node);
  logger.info('broker-started', {
    version: packageVersion(),
    http: gateways.http.address,
    kafka: gateways.kafka[0]?.address,
    peer: node.peerAddress,
    data: config.dataDir,
    advertised: endpoint.listeners!.map(
      ({ door, name, host, port }) => `${door} ${name}://${host}:${port}`,
    ),
  });
  warnOfLocalAddresses(config, endpoint, logger);
  const { host, port } = gateways.http.address;
  const scheme = isEncrypted(listenersOf(config, 'http')[0]!.protocol) ? 'wss' : 'ws';
  const endReadinessLog = startReadinessLog({
    clock,
    logger,
    readiness: () => node.readiness(),
    sentence: `Broker ${meta.nodeId} is ready: ${scheme}://${host}:${port}, peers on port ${node.peerAddress.port}.`,
  });
  return {
    nodeId: meta.nodeId,
    httpAddress: gateways.http.address,
    kafkaAddress: gateways.kafka[0]?.address,
    peerAddress: node.peerAddress,
    broker: node.broker,
    logger,
    excluded: node.excluded,
    registrations: () => unfencedBrokers(node.memberParts.metadata.image),
    describeMetrics: () => meter.describe(),
    stop: async () => {
      endReadinessLog();
      stopSelfHealing?.();
      await closeGateways(gateways);
      await node.stop();
      tls?.close();
      await lock.release();
      logger.info('broker-stopped');
    },
  };
}
