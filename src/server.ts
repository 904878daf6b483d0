/**
 * Assembles and starts a production broker, with the real disk, clock and network, and with its
 * Kafka, HTTP and WebSocket listeners.
 */
import type { BrokerConfig } from './config/resolved-config.ts';
import { listenersOf, type ListenerSettings } from './config/listeners.ts';
import type { BrokerApi } from './api/broker-api.ts';
import { endpointOf, voterHostOf, type Endpoint } from './cluster/advertised-addresses.ts';
import type { FrameBudget } from './gateway/memory/frame-budget.ts';
import { ReadTurns } from './base/read-turns.ts';
import { refuseCopies } from './cluster/metadata/initial-brokers.ts';
import { BrokerNode, type BrokerNodeModules } from './broker/broker-node.ts';
import { startReadinessLog } from './broker/diagnostics/health/startup-readiness-logger.ts';
import {
  logMemory,
  warnOfLocalAddresses,
  warnOfRisks,
} from './broker/diagnostics/health/startup-config-warnings.ts';
import { memoryOfEach, withinHeapLimit } from './nodejs/available-memory.ts';
import { suspectValues } from './nodejs/suspect-values.ts';
import {
  type HttpGatewayOptions,
  startHttpGateway,
  type HttpGateway,
  type HttpGatewayLimits,
  type ListenForHttp,
} from './gateway/http/server.ts';
import type { AddressLimitsOptions } from './gateway/access/address-limits.ts';
import {
  listenerMemory,
  type ListenerMemory,
  observeListenerMemory,
} from './gateway/memory/listener-memory.ts';
import { RejectionLog } from './gateway/access/rejection-log.ts';
import { startKafkaGateway, type KafkaGateway } from './gateway/kafka/tcp-listener.ts';
import { KAFKA_LIMITS, type KafkaLimits } from './gateway/kafka/limits.ts';
import { KafkaSessions } from './gateway/kafka/kafka-sessions.ts';
import { pendingLoginsWithin } from './gateway/access/pending-logins.ts';
import { KafkaWebSocketClients } from './gateway/kafka/kafka-web-socket-clients.ts';
import type { NodeId } from './model/ids.ts';
import type { Authentication } from './model/sasl-authentication-interfaces.ts';
import { authenticates, isEncrypted } from './model/security-protocol.ts';
import { installBackgroundCodecs } from './nodejs/thread-pool-compression.ts';
import { NodeClock } from './nodejs/node-clock.ts';
import { closeToOthers } from './nodejs/data-directory-permissions.ts';
import { NodeDisk } from './nodejs/node-disk.ts';
import { cachedDiskSpace, diskSpace, observeDiskSpace } from './nodejs/disk-space.ts';
import { createLogger } from './nodejs/logger.ts';
import { withinOpenFiles } from './nodejs/file-descriptor-limit.ts';
import { EventLoopLag } from './nodejs/event-loop-lag.ts';
import { type MetricDescription, PrometheusMeter } from './nodejs/prometheus-meter.ts';
import { installNatives } from './nodejs/natives.ts';
import { NodeRandom } from './nodejs/node-random.ts';
import { packageVersion } from './nodejs/package-version.ts';
import { DiskFault, type DiskLock } from './platform/disk.ts';
import type { Logger } from './platform/logger.ts';
import type { Address, Network } from './platform/network.ts';
import { PEER_HEADER_BYTES_MAX } from './protocol/peer-frame.ts';
import {
  META_PROPERTIES,
  readMetaProperties,
  type MetaProperties,
} from './storage/meta-properties.ts';
import type { CheckToken } from './security/bearer-exchange.ts';
import { createAuthentication } from './security/sasl-authenticator.ts';
import { SpillFile } from './gateway/memory/spill-file.ts';
import type { StorageRefused } from './storage/unusable-directory-error.ts';
import { BrokerTls } from './transport/broker-tls.ts';
import type { ServerTls } from './transport/server-tls.ts';
import { TcpNetwork, type TcpNetworkOptions } from './transport/tcp-network.ts';
import { TlsFilesFault } from './transport/pem-file-watcher.ts';
import type { BrokerRegistration } from './metadata/entities.ts';
import { unfencedBrokers } from './metadata/fenced-brokers.ts';
import { findDataPlace } from './nodejs/find-data-place.ts';
import { foreignFileIn, refusalForRoot } from './nodejs/data-directory-owner.ts';
import { ProblemError, withNext } from './model/problem.ts';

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
 * A startup error that the operator can fix. The message is one sentence that includes the next
 * step.
 */
export class StartRefused extends ProblemError {
  override readonly name = 'StartRefused';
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

/** Loads the broker's TLS certificates. Returns undefined if no certificate is configured. */
export async function openTls(
  config: BrokerConfig,
  modules: Pick<BrokerModules, 'clock' | 'logger' | 'meter'>,
): Promise<BrokerTls | undefined> {
  const { logger, meter } = modules;
  const refusals = new RejectionLog(modules);
  const refused = (remote: string | undefined, reason: string): void =>
    refusals.tell(reason, { remote, reason });
  try {
    const tls = await BrokerTls.open(config, { logger, refused });
    if (tls === undefined) return undefined;
    const help =
      'Unix time at which the certificate of this broker, or a CA in its chain, expires. Absent without TLS.';
    meter.gauge('flotilla_certificate_end_timestamp_seconds', help, [], () => [
      { labels: {}, value: tls.firstToExpire.endsAtMs / 1000 },
    ]);
    meter.gauge(
      'flotilla_certificate_info',
      'Always 1. The label names the certificate of the chain that expires first. Absent without TLS.',
      ['certificate'],
      () => [{ labels: { certificate: tls.firstToExpire.name }, value: 1 }],
    );
    return tls;
  } catch (error) {
    throw error instanceof TlsFilesFault ? new StartRefused(error) : error;
  }
}

export interface BrokerModules extends BrokerNodeModules {
  readonly meter: PrometheusMeter;
  /** Needed for listeners with TLS. */
  readonly tls?: BrokerTls | undefined;
  /**
   * Replaces the function with which the HTTP gateway listens for connections. If it is unset, the
   * gateway opens its own listening sockets.
   */
  readonly listen?: ListenForHttp;
  /** The network for Kafka clients, configured with their maximum frame size. */
  readonly kafkaNetwork: Pick<Network, 'listen'>;
  readonly memory: ListenerMemory;
}

export interface Gateways {
  readonly http: HttpGateway;
  /** One gateway per Kafka listener. Empty if none is configured. */
  readonly kafka: readonly KafkaGateway[];
  /**
   * The sessions of all Kafka clients, whether they connect over TCP or a WebSocket, or are
   * tunneled here by another broker.
   */
  readonly kafkaSessions: KafkaSessions;
}

export interface OpenBroker {
  readonly node: BrokerNode;
  readonly gateways: Gateways;
  /** The addresses that are advertised to the cluster and its clients. */
  readonly endpoint: Endpoint;
}

/**
 * Starts a broker with its gateways, and begins its registration. The data directory must be
 * formatted, and locked by this process.
 */
export async function openBroker(
  config: BrokerConfig,
  meta: MetaProperties,
  modules: BrokerModules,
): Promise<OpenBroker> {
  const createArchive = await loadArchive(config, meta, modules);
  const node = await BrokerNode.start(config, meta, { ...modules, createArchive });
  try {
    const voterHost = voterHostOf(config, meta);
    const gateways = await openGateways(config, { self: meta.nodeId, node, voterHost }, modules);
    const ports = {
      http: gateways.http.addresses.map(({ port }) => port),
      kafka: gateways.kafka.map(({ address }) => address.port),
    };
    const endpoint = endpointOf(config, ports, voterHost);
    node.register(endpoint);
    return { node, gateways, endpoint };
  } catch (error) {
    await node.stop();
    throw error;
  }
}

/** Loads the archive code only if it is configured. */
async function loadArchive(
  config: BrokerConfig,
  meta: MetaProperties,
  nodeModules: BrokerNodeModules,
): Promise<BrokerNodeModules['createArchive']> {
  if (config.remoteStorageUrl === undefined) return undefined;
  const { Archiver } = await import('./features/archive/archiver.ts');
  const { checkNewArchiveLocation } = await import('./features/archive/startup-check.ts');
  const { endpointOf, openObjectStore } = await import('./nodejs/object-stores/store-factory.ts');
  const location = {
    url: config.remoteStorageUrl,
    endpoint: config.remoteStorageEndpoint,
    region: config.remoteStorageRegion,
    credentialsFile: config.remoteStorageCredentialsLocation,
    encryption: config.remoteStorageEncryption,
    kmsKeyId: config.remoteStorageKmsKeyId,
  };
  const probed = openObjectStore(location, process.env);
  const effective = { ...config, remoteStorageEndpoint: endpointOf(location, process.env) };
  await checkNewArchiveLocation(probed, effective, meta, nodeModules).finally(() => probed.close());
  return (modules) => new Archiver(openObjectStore(location, process.env), modules);
}

async function openGateways(
  config: BrokerConfig,
  { self, node, voterHost }: { self: NodeId; node: BrokerNode; voterHost: string },
  modules: BrokerModules,
): Promise<Gateways> {
  const { logger, meter, memory, listen } = modules;
  const { clock } = node;
  observeListenerMemory(modules, memory, config.shares);
  const kafkaSessions = new KafkaSessions(
    {
      autoCreatesTopics: config.autoCreateTopicsEnable,
      diskSpace: () => diskSpace(config.dataDir),
      limits: kafkaLimits(config),
      memory,
      drainMs: config.websocketDrainMs,
    },
    {
      clock,
      logger,
      meter,
      broker: node.broker,
      authorizer: node.authorizer,
      quotas: node.quotas,
    },
  );
  const authentication = createAuthentication(
    { mechanisms: config.saslEnabledMechanisms, loginMsMax: config.connectionsMaxReauthMs },
    { users: node.users, clock, checkToken: await openTokenCheck(config, { clock, logger }) },
  );
  const others = node.replicas.peers;
  const http = await startHttpGateway({
    listeners: listenersOf(config, 'http').map((one) => ({ ...one, tls: tlsFor(one, modules) })),
    broker: node.broker,
    authorizer: node.authorizer,
    quotas: node.quotas,
    streams: node.streams,
    metadataCaughtUp: () => node.broker.own.metadataCaughtUp(),
    kafka: new KafkaWebSocketClients({
      self,
      sessions: kafkaSessions,
      others,
      clock,
      frameBudget: memory.frames,
      authentication,
    }),
    loadJsonSockets: async (shared) =>
      (await import('./json-socket/json-sockets.ts')).jsonSockets(shared),
    authentication,
    readiness: () => node.readiness(),
    brokerReadiness: lazyBrokerProbe(node),
    metricsText: () => meter.metricsText(),
    ...(await openRegistry(config, modules)),
    clock,
    logger,
    meter,
    limits: gatewayLimits(config),
    memory,
    limitMonitor: node.limits,
    allowedOrigins: config.allowedOrigins,
    advertisedHosts: advertisedHosts(config, voterHost),
    ...(config.httpPathPrefix === undefined ? {} : { pathPrefix: config.httpPathPrefix }),
    serverVersion: packageVersion(),
    consoleWrites: config.consoleWrites,
    ...(listen === undefined ? {} : { listen }),
  });
  try {
    const kafka = await openKafkaGateways(
      config,
      { sessions: kafkaSessions, authentication },
      modules,
    );
    return { http, kafka, kafkaSessions };
  } catch (error) {
    await http.close();
    throw error;
  }
}

/** Returns a readiness check that imports its implementation when it is first called. */
function lazyBrokerProbe(node: BrokerNode): () => Promise<readonly string[]> {
  let probe: Promise<{ reasons(): Promise<readonly string[]> }> | undefined;
  return async () => {
    probe ??= import('./broker/cluster-formation/readiness-probe.ts').then(
      ({ ReadinessProbe }) => new ReadinessProbe(node.memberParts),
    );
    return (await probe).reasons();
  };
}

/**
 * Registers the handler that admits new brokers to the cluster, and starts a background task that
 * replaces brokers that have lost their data. Resolves with a function that stops the background
 * task.
 */
async function startSelfHealing({ memberParts }: BrokerNode): Promise<() => void> {
  const { admitBrokers } = await import('./broker/cluster-formation/admit-new-brokers.ts');
  const { replacePredecessors } =
    await import('./broker/cluster-formation/replace-wiped-broker.ts');
  admitBrokers(memberParts);
  return replacePredecessors(memberParts);
}

/**
 * The host names that this broker advertises. They are computed without the listener ports, which
 * are not known yet and do not affect the hosts.
 */
function advertisedHosts(config: BrokerConfig, voterHost: string): string[] {
  const { host, listeners = [] } = endpointOf(config, { http: [], kafka: [] }, voterHost);
  return [...new Set([voterHost, host, ...listeners.map((listener) => listener.host)])];
}

async function openRegistry(
  { schemaRegistryUrl: url, schemaRegistryTokenLocation: tokenLocation }: BrokerConfig,
  modules: Pick<BrokerModules, 'clock' | 'logger'>,
): Promise<Partial<Pick<HttpGatewayOptions, 'schemas'>>> {
  if (url === undefined) return {};
  const { SchemaRegistry } = await import('./nodejs/schema-registry.ts');
  const registry = new SchemaRegistry({ url, tokenLocation }, modules);
  return { schemas: (query) => registry.schema(query) };
}

/** Loads the code that verifies bearer tokens, but only if OAUTHBEARER is enabled. */
async function openTokenCheck(
  config: BrokerConfig,
  modules: Pick<BrokerModules, 'clock' | 'logger'>,
): Promise<CheckToken | undefined> {
  if (!config.saslEnabledMechanisms.includes('OAUTHBEARER')) return undefined;
  const { openTokens } = await import('./security/jwt-verifier.ts');
  return openTokens(config, modules);
}

interface KafkaListenerContext {
  readonly sessions: KafkaSessions;
  /** Used by the listeners that require authentication. */
  readonly authentication: Authentication;
}

/** Opens all Kafka gateways, or none if one of them fails. */
async function openKafkaGateways(
  config: BrokerConfig,
  { sessions, authentication }: KafkaListenerContext,
  modules: BrokerModules,
): Promise<KafkaGateway[]> {
  const { kafkaNetwork, memory, logger } = modules;
  const gateways: KafkaGateway[] = [];
  try {
    for (const listener of listenersOf(config, 'kafka')) {
      const tls = tlsFor(listener, modules);
      const options = { ...kafkaConnectionOptions(config, memory.frames), logger };
      const isRejecting = (): boolean => sessions.isStarting;
      const network =
        tls === undefined ? kafkaNetwork : new TcpNetwork({ ...options, tls, isRejecting });
      const entrance = {
        ...listener,
        isEncrypted: tls !== undefined,
        authentication: authenticates(listener.protocol) ? authentication : undefined,
      };
      gateways.push(await startKafkaGateway(entrance, { network, sessions }));
    }
    return gateways;
  } catch (error) {
    await Promise.all(gateways.map((gateway) => gateway.close()));
    throw error;
  }
}

function tlsFor(
  { name, protocol }: ListenerSettings,
  { tls }: BrokerModules,
): ServerTls | undefined {
  if (!isEncrypted(protocol)) return undefined;
  if (tls === undefined) throw new StartRefused(`There is no certificate for listener ${name}.`);
  return tls.forClients(protocol);
}

export async function closeGateways({ http, kafka, kafkaSessions }: Gateways): Promise<void> {
  await Promise.all([
    http.close(),
    ...kafka.map((gateway) => gateway.close()),
    kafkaSessions.close(),
  ]);
}

export async function lockData(
  disk: NodeDisk,
  directory: string,
  lost: (reason: string) => void = () => undefined,
  marker?: string,
): Promise<DiskLock> {
  const foreign = foreignFileIn(directory);
  if (foreign !== undefined) throw new StartRefused(foreign);
  try {
    const lock = await disk.lock(`${directory}/lock`, lost, marker);
    const refusal = refusalForRoot(directory);
    if (refusal === undefined) return lock;
    await lock.release();
    throw new StartRefused(refusal);
  } catch (error) {
    if (!(error instanceof DiskFault)) throw error;
    if (error.kind === 'not-found') {
      throw new StartRefused(
        withNext(
          `There is no data directory ${directory}`,
          'if this broker has run before, mount its volume, or correct --data or data.dir. Otherwise see how to create one with "npx flotilla broker format --help" or, if this broker has lost its disk, how to join as a new broker: npx flotilla broker join --help',
        ),
      );
    }
    if (error.kind === 'not-permitted') {
      throw new StartRefused(`${directory} is not writable; check its owner and permissions.`);
    }
    if (error.kind === 'locked') {
      throw new StartRefused(
        `${directory} is in use (${error.message}); stop that broker, or use another directory for this one.`,
      );
    }
    throw new StartRefused(error.message);
  }
}

function gatewayLimits(config: BrokerConfig): Partial<HttpGatewayLimits> {
  return {
    frameBytesMax: config.frameMaxBytes,
    helloMsMax: config.websocketHelloTimeoutMs,
    requestsInFlightMax: config.connectionInflightMaxRequests,
    bytesInFlightMax: config.connectionInflightMaxBytes,
    unsentBytesMax: config.websocketBufferedMaxBytes,
    stallMsMax: config.websocketSlowReaderTimeoutMs,
    connectionsMax: config.connectionsMax,
    ...addressLimits(config),
    pendingLoginsMax: pendingLoginsWithin(config.connectionsMax),
    subscriptionsOfAllMax: config.subscriptionsMax,
    keyCacheBytesMax: config.keyCacheMaxBytes,
    pingMs: config.websocketPingIntervalMs,
    keepAliveMs: config.httpKeepAliveTimeoutMs,
    drainMs: config.websocketDrainMs,
  };
}

function kafkaLimits(config: BrokerConfig): Partial<KafkaLimits> {
  return {
    ...addressLimits(config),
    frameBytesMax: kafkaRequestBytesMax(config),
    fetchBytesMax: config.fetchMaxBytes,
    fetchSessionsMax: config.maxIncrementalFetchSessionCacheSlots,
    shareSessionsMax: config.groupShareMaxShareSessions,
    pendingLoginsMax: pendingLoginsWithin(config.connectionsMax),
    bytesInFlightMax: config.connectionInflightMaxBytes,
    requestsInFlightMax: Math.min(
      config.connectionInflightMaxRequests,
      KAFKA_LIMITS.requestsInFlightMax,
    ),
  };
}

function addressLimits(config: BrokerConfig): AddressLimitsOptions {
  return {
    connectionsPerAddressMax: config.maxConnectionsPerIp,
    newConnectionsPerAddressMax: config.maxConnectionCreationRatePerIp,
  };
}

/**
 * The maximum size of a Kafka request: the higher of `socket.request.max.bytes` and
 * `frame.max.bytes`. `frame.max.bytes` is included for compatibility, because older versions
 * applied it to Kafka clients too.
 */
function kafkaRequestBytesMax({ socketRequestMaxBytes, frameMaxBytes }: BrokerConfig): number {
  return Math.max(socketRequestMaxBytes, frameMaxBytes);
}

const BROKER_CONNECTIONS_MAX = 1024;

/**
 * The time limit for receiving one frame. A connection that sends one byte per second is not a real
 * client.
 */
const KAFKA_FRAME_MS_MAX = 30_000;
/**
 * How far a response frame may exceed `fetch.max.bytes`. A fetch response can be larger than that
 * limit for two reasons: it lists every partition in addition to the records, and it includes the
 * first batch regardless of the requested size.
 */
const ANSWER_SLACK_BYTES = 80 * 1024 * 1024;

/** The limits for Kafka client connections. */
export function kafkaConnectionOptions(
  config: BrokerConfig,
  frameBudget: FrameBudget,
): Partial<TcpNetworkOptions> {
  return {
    frameBytesMax: kafkaRequestBytesMax(config),
    frameBudget,
    readTurns: new ReadTurns((work) => setImmediate(work)),
    sentFrameBytesMax: config.fetchMaxBytes + ANSWER_SLACK_BYTES,
    frameMsMax: KAFKA_FRAME_MS_MAX,
    connectionsMax: config.connectionsMax,
  };
}
