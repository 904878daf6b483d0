/**
 * Adds a broker to a running cluster. The empty data directory is formatted with the next free node
 * id, and the broker is then registered, because the cluster rejects unknown brokers. Every step is
 * safe to repeat.
 */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BrokerApi } from '../../api/broker-api.ts';
import { registerBroker } from '../../broker/admin-operations/register-broker.ts';
import { listBrokers, type BrokerList } from '../../broker/admin-operations/list-brokers.ts';
import { addressesOf } from '../../cluster/advertised-addresses.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { BrokerRegistration } from '../../metadata/entities.ts';
import { showForming } from '../../metadata/forming.ts';
import { formatOfLevel, METADATA_LEVEL } from '../../metadata/metadata-feature-level.ts';
import { nodeId, uuid, type NodeId, type Uuid } from '../../model/ids.ts';
import { makeDataDirectory } from '../../nodejs/data-directory-permissions.ts';
import { NodeDisk } from '../../nodejs/node-disk.ts';
import { lockData } from '../../server/lock-data.ts';
import {
  formatDirectory,
  formatUnused,
  LOCAL_BROKERS,
  META_PROPERTIES,
  readMetaProperties,
  type MetaProperties,
} from '../../storage/meta-properties.ts';
import { CliError } from '../cli-error.ts';
import type { BrokerOption } from '../connect/broker-urls.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import { ConnectionFactory } from '../connect/connection-factory.ts';
import { tlsOptions } from '../connect/tls.ts';
import { hasJoined, localClusterId, storedRack } from '../local-brokers/data-directories.ts';
import { newId } from '../generate-kafka-uuid.ts';
import { changeCluster, readFromCluster } from '../output-options.ts';
import { printNotice } from '../output/stdout.ts';
import { isLoopback } from '../../config/classify-listener-addresses.ts';
import { votedDefaultsOf } from '../../cluster/cluster-defaults.ts';
import { findDataPlace } from '../../nodejs/find-data-place.ts';

interface JoinOptions {
  readonly urls: readonly string[];
  /** The node id to join with. Default: the next free id. */
  readonly nodeId: number | undefined;
}

/** The options and cluster calls that are needed to register a new broker. */
interface Admission {
  /** The node id to join with. Default: the next free id. */
  readonly nodeId: number | undefined;
  /**
   * The host to advertise if a listener binds to a wildcard address such as 0.0.0.0. Undefined if
   * no such host is known.
   */
  readonly voterHost?: string;
  readonly read: () => Promise<Cluster>;
  readonly register: (broker: BrokerRegistration) => Promise<void>;
}

interface Cluster {
  readonly clusterId: Uuid;
  readonly list: BrokerList;
}

interface Opened {
  readonly disk: NodeDisk;
  readonly directory: string;
  readonly config: BrokerConfig;
  readonly cluster: Cluster;
}

const MEMBER_CHECK_TIMEOUT_MS = 3000;

export async function joinCluster(config: BrokerConfig, options: JoinOptions): Promise<void> {
  const directory = resolve(config.dataDir);
  if (await hasJoined(directory)) return checkMember(config, options.urls);
  const target = { broker: options.urls };
  const read = () => readFromCluster(target, readCluster);
  const cluster = await read();
  if (cluster.list.forming !== undefined) {
    throw new CliError(
      `${showForming(cluster.list.forming)}.`,
      'start all of its first brokers, then run this command again.',
    );
  }
  if (cluster.list.level === 0) {
    throw new CliError(
      'This cluster takes no new brokers before its upgrade is finished.',
      'upgrade all brokers, then run: npx flotilla cluster upgrade --finalize',
    );
  }
  if (!existsSync(join(directory, META_PROPERTIES)))
    refuseLocalAddress(config, addressesOf(config).host, cluster.list.brokers);
  // Fall back to the rack that is stored in the data directory. The cluster identifies a machine by
  // host and rack, so a broker that rejoined without its rack would appear to run on a different
  // machine.
  const brokerRack = config.brokerRack ?? (await storedRack(config.dataDir));
  const id = await formatAndRegister({ ...config, brokerRack }, cluster, {
    nodeId: options.nodeId,
    read,
    register: (broker) => registerAfterRecovery(broker, target),
  });
  printNotice(`Broker ${id} joins cluster ${cluster.clusterId}.`);
}

async function registerAfterRecovery(
  broker: BrokerRegistration,
  target: BrokerOption,
): Promise<void> {
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await changeCluster(target, (client) => client.ask(registerBroker, { broker }));
    } catch (error) {
      if (!isBrokerError(error) || error.errorName !== 'COORDINATOR_LOAD_IN_PROGRESS') throw error;
      if (isFirst) printNotice(`Waiting: ${error.message}`);
    }
  }
}

/**
 * Renews the registration of a broker that has run before. Throws if the data directory belongs to
 * another cluster, or if the node id is registered with a different data directory.
 *
 * Any other failure is ignored, without a retry. This broker must be able to start while the other
 * brokers are down, because they might need its vote to elect a leader.
 */
async function checkMember(config: BrokerConfig, urls: readonly string[]): Promise<void> {
  const directory = resolve(config.dataDir);
  const meta = await readMetaProperties(new NodeDisk(), directory);
  const brokerRack = config.brokerRack ?? (await storedRack(directory));
  const connection = await connectOnce(urls).catch(() => undefined);
  if (connection === undefined) return;
  try {
    requireCluster(directory, meta, connection.hello.clusterId);
    const broker = registrationOf({ ...config, brokerRack }, meta);
    const timeout = once(AbortSignal.timeout(MEMBER_CHECK_TIMEOUT_MS), 'abort');
    await Promise.race([connection.ask(registerBroker, { broker }), timeout]).catch(
      (error: unknown) => {
        if (isDuplicate(error)) throw error;
      },
    );
  } finally {
    await connection.close();
  }
}

async function connectOnce(urls: readonly string[]) {
  const { connectAny } = await import('../../client/connection/node-connection.ts');
  const login = await new ConnectionFactory().login();
  const signal = AbortSignal.timeout(MEMBER_CHECK_TIMEOUT_MS);
  return connectAny(urls, { ...login, ssl: tlsOptions(urls), signal });
}

function registrationOf(
  config: BrokerConfig,
  meta: MetaProperties,
  voterHost?: string,
): BrokerRegistration {
  return {
    nodeId: meta.nodeId,
    directoryId: meta.directoryId,
    ...addressesOf(config, voterHost),
    level: METADATA_LEVEL,
    place: findDataPlace(config.dataDir),
    defaults: votedDefaultsOf(config),
    ...(config.brokerRack === undefined ? {} : { rack: config.brokerRack }),
  };
}

function isDuplicate(error: unknown): boolean {
  return isBrokerError(error) && error.errorName === 'DUPLICATE_BROKER_REGISTRATION';
}

function requireCluster(
  directory: string,
  meta: Pick<MetaProperties, 'clusterId'>,
  clusterId: string,
): void {
  if (meta.clusterId === clusterId) return;
  throw new CliError(
    `${directory} belongs to cluster ${meta.clusterId}, not to ${clusterId}.`,
    'give this broker its own directory with --data.',
  );
}

/**
 * Formats the data directory if necessary, registers the broker, and returns its node id. The
 * controller never gives the same node id to two data directories.
 */
export async function formatAndRegister(
  config: BrokerConfig,
  cluster: Cluster,
  admission: Admission,
): Promise<NodeId> {
  const directory = resolve(config.dataDir);
  const disk = new NodeDisk();
  await makeDataDirectory(disk, directory);
  const lock = await lockData(disk, directory);
  try {
    return await joinAs(admission, { disk, directory, config, cluster });
  } finally {
    await lock.release();
  }
}

async function joinAs(admission: Admission, opened: Opened): Promise<NodeId> {
  const { config } = opened;
  let meta = await formatted(admission, opened);
  for (;;) {
    try {
      await admission.register(registrationOf(config, meta, admission.voterHost));
      return meta.nodeId;
    } catch (error) {
      if (!isDuplicate(error)) throw error;
      // Another broker may have joined at the same time and taken this id.
      const next = await reformatted(admission, { ...opened, cluster: await admission.read() });
      if (next === undefined) throw error;
      meta = next;
    }
  }
}

export async function readCluster(broker: BrokerApi): Promise<Cluster> {
  return {
    clusterId: (await broker.describeCluster()).clusterId,
    list: await broker.ask(listBrokers, {}),
  };
}

async function formatted(
  admission: Admission,
  { disk, directory, config, cluster }: Opened,
): Promise<MetaProperties> {
  const { clusterId } = cluster;
  if (existsSync(join(directory, META_PROPERTIES))) {
    const meta = await readMetaProperties(disk, directory);
    requireCluster(directory, meta, clusterId);
    return meta;
  }
  const meta = newMeta(admission, config, cluster);
  const local = await localClusterId(directory);
  if (local !== undefined)
    requireCluster(join(directory, LOCAL_BROKERS), { clusterId: local }, clusterId);
  await formatDirectory(disk, directory, meta, [LOCAL_BROKERS]);
  return meta;
}

/**
 * Formats the directory again with another node id. Returns undefined if a broker has already used
 * the directory, because a used directory must keep its node id.
 */
async function reformatted(
  admission: Admission,
  { disk, directory, config, cluster }: Opened,
): Promise<MetaProperties | undefined> {
  const meta = newMeta(admission, config, cluster);
  return (await formatUnused(disk, directory, meta)) ? meta : undefined;
}

/** Uses the requested node id, or the next free one. */
function newMeta(
  admission: Admission,
  config: BrokerConfig,
  { clusterId, list }: Cluster,
): MetaProperties {
  const taken = list.brokers.map((one) => one.nodeId);
  const id = admission.nodeId ?? Math.max(0, ...taken) + 1;
  if (taken.some((one) => one === id)) {
    throw new CliError(
      `Node id ${id} is taken, or was taken once; ids are never reused.`,
      'leave --node-id out to get the next free one.',
    );
  }
  const { voterHost: host } = admission;
  const port = config.advertisedPeerPort ?? config.peerPort;
  const contacts = list.brokers.filter(({ state }) => state !== 'removed');
  return {
    // Use the cluster's current format, so that this broker can also be downgraded until the
    // upgrade is finalized.
    formatVersion: formatOfLevel(list.level),
    clusterId,
    nodeId: nodeId(id),
    directoryId: uuid(newId()),
    formatId: uuid(newId()),
    voters: contacts.map((one) => ({
      nodeId: one.nodeId,
      host: one.host,
      port: one.peerPort,
      directoryId: one.directoryId,
    })),
    ...(host === undefined ? {} : { others: [{ nodeId: nodeId(id), host, port }] }),
    metadataLevel: list.level,
  };
}

/**
 * Throws if the new broker would advertise a loopback `host` to a cluster on other machines. The
 * cluster's brokers and clients would then connect to their own machines instead. Loopback is
 * accepted if `advertised.host` is set explicitly, or if all brokers run on one machine.
 */
export function refuseLocalAddress(
  { advertisedHost }: Pick<BrokerConfig, 'advertisedHost'>,
  host: string,
  brokers: readonly { readonly host: string }[],
): void {
  const far = brokers.find((broker) => !isLoopback(broker.host));
  if (advertisedHost !== undefined || !isLoopback(host) || far === undefined) return;
  throw new CliError(
    `The brokers of this cluster are on other machines, such as ${far.host}, and would be told that this one is at ${host}.`,
    'set peer.host to the address of this machine, or advertised.host to the name or address at which the others reach it.',
  );
}
