/**
 * Formats an empty data directory, either to start a new cluster or to join an existing one.
 * founding-rules.ts decides which, and this file does the I/O. Until the directory
 * is formatted, it holds only a random directory id, so the broker can safely start over after a
 * crash.
 */
import { isUuidText, uuidToText } from '../../base/kafka-uuid-base64url.ts';
import { isAnyAddress, isLoopback } from '../../config/classify-listener-addresses.ts';
import { seedsOf, showSeed } from '../../config/parse-seed-addresses.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { formatOfLevel, METADATA_LEVEL } from '../../metadata/metadata-feature-level.ts';
import { nodeId, uuid, type NodeId, type Uuid } from '../../model/ids.ts';
import { sleep } from '../../platform/timers.ts';
import type { Address, Connection } from '../../platform/network.ts';
import {
  readWholeFile,
  removeIfThere,
  replaceFile,
} from '../../storage/disk/checksummed-binary-file.ts';
import {
  formatDirectory,
  LOCAL_BROKERS,
  PENDING_DIRECTORY_ID,
  requireUnformatted,
  type MetaProperties,
} from '../../storage/meta-properties.ts';
import { addressesOf } from '../../cluster/advertised-addresses.ts';
import {
  LISTEN_FIRST_MS,
  listenWhileEmpty,
  type EmptyBrokerModules,
} from './formation-listener.ts';
import { requireCertificateFor, requireOwnHost, respond, sendRequest } from './formation-rpc.ts';
import { confirmsFounding, nextStep, type SeedStatus } from './founding-rules.ts';
import type { ClusterIdentity, EmptyStatus, FormationRequest, StatusRequest } from './messages.ts';

const RETRY_MS = 500;
/**
 * If a broker of an existing cluster connects to this broker, this broker will not create a new
 * cluster for this long afterward.
 */
const MEMBER_MEMORY_MS = 15_000;

/**
 * The result of one attempt to create or join a cluster. On success, it holds the contents of
 * `meta.properties`. On failure, it holds the reasons why the broker has to wait and try again.
 */
type Attempt = { readonly meta: MetaProperties } | { readonly reasons: readonly string[] };

/** The other local brokers may have kept their data although the first one has lost its own. */
const ALLOWED = [LOCAL_BROKERS];

/**
 * Creates or joins a cluster through the seed brokers, and formats the data directory, which must
 * exist and be locked. If `clusterId` is given, the broker can only join that cluster. Resolves
 * with undefined if the signal is aborted first.
 */
export async function formatFromSeeds(
  config: BrokerConfig,
  clusterId: Uuid | undefined,
  modules: EmptyBrokerModules,
): Promise<MetaProperties | undefined> {
  const { clock, disk, signal } = modules;
  const { dataDir } = config;
  await requireUnformatted(disk, dataDir, ALLOWED);
  const directoryId = await pendingDirectoryId(dataDir, modules);
  const formation = new Formation(config, { directoryId, clusterId }, modules);
  const closeListener = await listenWhileEmpty(config, modules, {
    request: (connection, frame) =>
      void respond(connection, frame, clock, (request) => formation.status(request, connection)),
    dialedBy: (hello) => formation.noteMember(hello.nodeId, hello.clusterId),
  });
  try {
    while (!signal.aborted) {
      const attempt = await formation.attempt();
      if ('meta' in attempt) {
        await formatDirectory(disk, dataDir, attempt.meta, ALLOWED);
        await removeIfThere(disk, `${dataDir}/${PENDING_DIRECTORY_ID}`);
        return attempt.meta;
      }
      if (!signal.aborted) modules.waiting(attempt.reasons);
      await sleep(clock, RETRY_MS, signal).catch(() => undefined);
    }
    return undefined;
  } finally {
    await closeListener();
  }
}

/**
 * Returns the id of a directory that is not formatted yet, generating and storing one if necessary.
 * The id is random, so a wiped disk cannot be mistaken for the voter that it used to be.
 */
async function pendingDirectoryId(directory: string, modules: EmptyBrokerModules): Promise<Uuid> {
  const { disk } = modules;
  const bytes = await readWholeFile(disk, `${directory}/${PENDING_DIRECTORY_ID}`);
  const stored = new TextDecoder().decode(bytes);
  const id = isUuidText(stored) ? uuid(stored) : randomId(modules);
  // Write the id even if it was read from disk, because an earlier process may have crashed before
  // syncing the file.
  await disk.syncDirectory(directory.slice(0, directory.lastIndexOf('/')) || '/');
  await replaceFile(disk, directory, PENDING_DIRECTORY_ID, new TextEncoder().encode(id));
  return id;
}

function randomId({ random }: EmptyBrokerModules): Uuid {
  for (;;) {
    const id = uuidToText(random.bytes(16));
    // Skip an id that starts with a dash, because a command line would parse it as an option.
    if (!id.startsWith('-')) return uuid(id);
  }
}

interface Identity {
  readonly directoryId: Uuid;
  readonly clusterId: Uuid | undefined;
}

class Formation {
  private readonly config: BrokerConfig;
  private readonly self: Identity;
  private readonly modules: EmptyBrokerModules;
  private readonly seeds: readonly Address[];
  private readonly startedMs: number;
  private member: { readonly name: string; readonly seenMs: number } | undefined;
  /**
   * True if a seed broker announced, with a `prepare` request, that it is about to create a
   * cluster. The seed statuses that this broker has already collected might then be stale, so it
   * must not use them to join a cluster. Each new attempt clears the flag.
   */
  private isFenced = false;
  private isFormatting = false;
  private joinAttempts = 0;
  private refusal: { readonly cause: string; readonly reason: string } | undefined;

  constructor(config: BrokerConfig, self: Identity, modules: EmptyBrokerModules) {
    this.config = config;
    this.self = self;
    this.modules = modules;
    this.seeds = seedsOf(config);
    this.startedMs = modules.clock.monotonic();
  }

  status(request: FormationRequest, connection: Connection): EmptyStatus {
    if (request.kind === 'join') throw new Error('this broker does not belong to a cluster');
    const hosts = this.seeds.map(({ host }) => host);
    requireCertificateFor(connection, hosts);
    requireOwnHost(this.config, request.seedHost);
    if (request.kind === 'prepare') this.isFenced = true;
    return {
      kind: 'empty',
      directoryId: this.self.directoryId,
      level: METADATA_LEVEL,
      firstSeed: showSeed(this.seeds[0]!),
      objection: this.objection() ?? '',
    };
  }

  /**
   * Records that a broker of an existing cluster has connected. This is the only way to detect a
   * cluster whose surviving brokers are not among the seeds.
   */
  noteMember(id: NodeId, clusterId: Uuid): void {
    const seenMs = this.modules.clock.monotonic();
    this.member = { name: `broker ${id} of cluster ${clusterId}`, seenMs };
  }

  async attempt(): Promise<Attempt> {
    this.isFenced = false;
    const statuses = await this.askSeeds('status');
    const step = nextStep({ ...this.self, foundersMax: this.config.metadataVoters }, statuses);
    if (step.kind === 'wait') return step;
    if (step.kind === 'adopt') return this.enter(step.cluster, step.nodeId);
    if (step.kind === 'join') return this.join(step.clusterId, step.contacts, statuses);
    if (!confirmsFounding(statuses, await this.askSeeds('prepare'))) {
      return { reasons: ['A seed changed its state while this broker was founding the cluster.'] };
    }
    const cluster = {
      clusterId: randomId(this.modules),
      level: step.level,
      brokers: step.founders,
    };
    return this.formatAs(cluster, step.founders[0]!.nodeId);
  }

  private objection(): string | undefined {
    const { self, member } = this;
    const nowMs = this.modules.clock.monotonic();
    if (this.isFormatting) return 'it is becoming a member of a cluster';
    if (self.clusterId !== undefined) {
      return `it only joins cluster ${self.clusterId}, and ${this.config.dataDir} is empty; stop it, mount its volume or correct --data or data.dir, and start it again. Only if all data is lost for good, unset FLOTILLA_CLUSTER_ID to found a new one, and leave out --cluster-id`;
    }
    if (member !== undefined && nowMs - member.seenMs < MEMBER_MEMORY_MS) {
      return `${member.name} is running and connects to it; add that broker to seeds`;
    }
    return nowMs - this.startedMs < LISTEN_FIRST_MS ? 'it has only just started' : undefined;
  }

  private askSeeds(kind: StatusRequest['kind']): Promise<SeedStatus[]> {
    const requested = this.seeds.map(async (seed) => {
      const response = await sendRequest(seed, { kind, seedHost: seed.host }, this.modules);
      return { seed, response };
    });
    return Promise.all(requested);
  }

  /**
   * Asks to join an existing cluster. This is safe to retry: the cluster registers the directory id
   * first, so a repeated request gets the same node id.
   */
  private async join(
    clusterId: Uuid,
    contacts: readonly Address[],
    statuses: readonly SeedStatus[],
  ): Promise<Attempt> {
    const host = this.ownHost(statuses);
    if (host === undefined) {
      const reason = `Cluster ${clusterId} exists, but this broker does not know its own address; add it to seeds, or set advertised.host.`;
      return { reasons: [reason] };
    }
    const { brokerRack: rack } = this.config;
    const broker = {
      nodeId: nodeId(0),
      directoryId: this.self.directoryId,
      ...addressesOf(this.config, host),
      level: METADATA_LEVEL,
      place: this.modules.place,
      ...(rack === undefined ? {} : { rack }),
    };
    const contact = contacts[this.joinAttempts++ % contacts.length]!;
    const request = { kind: 'join', clusterId, host, broker } as const;
    const response = await sendRequest(contact, request, this.modules);
    if (response.kind === 'joined') {
      const own = { host: broker.host, port: broker.peerPort };
      const address = (await this.predecessorAddress(own, response.brokers)) ?? own;
      const others = [{ nodeId: response.nodeId, host: address.host, port: address.port }];
      const attempt = this.enter(response, response.nodeId);
      return 'meta' in attempt ? { meta: { ...attempt.meta, others } } : attempt;
    }
    const cause = response.kind === 'rejected' ? response.reason : 'unexpected response';
    const reason = `Cluster ${clusterId} exists, but ${showSeed(contact)} cannot add this broker to it: ${cause}.`;
    // The contacts take turns, and the log shows only a reason that stays the same.
    if (this.refusal?.cause !== cause) this.refusal = { cause, reason };
    return { reasons: [this.refusal.reason] };
  }

  /**
   * Returns the registered address of another broker if it reaches this process under a different
   * host name, as when the seeds have names and the cluster was formatted with IP addresses. This
   * broker takes over that address, because it replaces only brokers whose address equals its own.
   */
  private async predecessorAddress(
    own: Address,
    registered: readonly Address[],
  ): Promise<Address | undefined> {
    const { advertisedHost, peerHost } = this.config;
    // Either setting fixes the host that this broker and its predecessor register.
    if (advertisedHost !== undefined || !isAnyAddress(peerHost)) return undefined;
    const samePort = registered.filter(({ port }) => port === own.port);
    if (samePort.some(({ host }) => host === own.host)) return undefined;
    // The loopback address of a broker on another machine would reach this process too.
    const hosts = [...new Set(samePort.map(({ host }) => host))].filter(
      (host) => isLoopback(host) === isLoopback(own.host),
    );
    const responses = await Promise.all(
      hosts.map((host) =>
        sendRequest({ host, port: own.port }, { kind: 'status', seedHost: host }, this.modules),
      ),
    );
    const reached = hosts.filter((_, at) => this.isOwn(responses[at]!));
    return reached.length === 1 ? { host: reached[0]!, port: own.port } : undefined;
  }

  private isOwn(response: SeedStatus['response']): boolean {
    return response.kind === 'empty' && response.directoryId === this.self.directoryId;
  }

  /**
   * Returns this broker's own host name or address. If `advertised.host` is not set, the broker
   * looks for itself in the seed list: the seed that responded with this broker's directory id is
   * this broker.
   */
  private ownHost(statuses: readonly SeedStatus[]): string | undefined {
    const { advertisedHost, peerHost } = this.config;
    if (advertisedHost !== undefined) return advertisedHost.replaceAll(/[[\]]/g, '');
    const own = statuses.filter(({ response }) => this.isOwn(response));
    if (own.length === 1) return own[0]!.seed.host;
    return isAnyAddress(peerHost) ? undefined : peerHost;
  }

  private enter(cluster: ClusterIdentity, id: NodeId): Attempt {
    if (this.isFenced) return { reasons: ['The first seed is founding a cluster.'] };
    return this.formatAs(cluster, id);
  }

  private formatAs({ clusterId, level, brokers }: ClusterIdentity, id: NodeId): Attempt {
    this.isFormatting = true;
    const meta = {
      formatVersion: formatOfLevel(level),
      clusterId,
      nodeId: id,
      directoryId: this.self.directoryId,
      formatId: randomId(this.modules),
      voters: brokers,
      metadataLevel: level,
    };
    return { meta };
  }
}
