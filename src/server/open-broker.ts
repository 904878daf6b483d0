/** Assembles a broker with its listeners, in a process of its own or in a test. */
import type { BrokerConfig } from '../config/resolved-config.ts';
import { listenersOf, type ListenerSettings } from '../config/listeners.ts';
import { endpointOf, voterHostOf, type Endpoint } from '../cluster/advertised-addresses.ts';
import { BrokerNode, type BrokerNodeModules } from '../broker/broker-node.ts';
import {
  type HttpGatewayOptions,
  startHttpGateway,
  type HttpGateway,
  type ListenForHttp,
} from '../gateway/http/server.ts';
import { type ListenerMemory, observeListenerMemory } from '../gateway/memory/listener-memory.ts';
import { startKafkaGateway, type KafkaGateway } from '../gateway/kafka/tcp-listener.ts';
import { KafkaSessions } from '../gateway/kafka/kafka-sessions.ts';
import { KafkaWebSocketClients } from '../gateway/kafka/kafka-web-socket-clients.ts';
import type { NodeId } from '../model/ids.ts';
import type { Authentication } from '../model/sasl-authentication-interfaces.ts';
import { authenticates, isEncrypted } from '../model/security-protocol.ts';
import { diskSpace } from '../nodejs/disk-space.ts';
import { PrometheusMeter } from '../nodejs/prometheus-meter.ts';
import { packageVersion } from '../nodejs/package-version.ts';
import type { Network } from '../platform/network.ts';
import { type MetaProperties } from '../storage/meta-properties.ts';
import type { CheckToken } from '../security/bearer-exchange.ts';
import { createAuthentication } from '../security/sasl-authenticator.ts';
import { BrokerTls } from '../transport/broker-tls.ts';
import type { ServerTls } from '../transport/server-tls.ts';
import { TcpNetwork } from '../transport/tcp-network.ts';
import { StartRefused } from './start-refused.ts';
import { gatewayLimits, kafkaLimits, kafkaConnectionOptions } from './listener-limits.ts';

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
  const { Archiver } = await import('../features/archive/archiver.ts');
  const { checkNewArchiveLocation } = await import('../features/archive/startup-check.ts');
  const { endpointOf, openObjectStore } = await import('../nodejs/object-stores/store-factory.ts');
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
      (await import('../json-socket/json-sockets.ts')).jsonSockets(shared),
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
    probe ??= import('../broker/cluster-formation/readiness-probe.ts').then(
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
export async function startSelfHealing({ memberParts }: BrokerNode): Promise<() => void> {
  const { admitBrokers } = await import('../broker/cluster-formation/admit-new-brokers.ts');
  const { replacePredecessors } =
    await import('../broker/cluster-formation/replace-wiped-broker.ts');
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
  const { SchemaRegistry } = await import('../nodejs/schema-registry.ts');
  const registry = new SchemaRegistry({ url, tokenLocation }, modules);
  return { schemas: (query) => registry.schema(query) };
}

/** Loads the code that verifies bearer tokens, but only if OAUTHBEARER is enabled. */
async function openTokenCheck(
  config: BrokerConfig,
  modules: Pick<BrokerModules, 'clock' | 'logger'>,
): Promise<CheckToken | undefined> {
  if (!config.saslEnabledMechanisms.includes('OAUTHBEARER')) return undefined;
  const { openTokens } = await import('../security/jwt-verifier.ts');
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
