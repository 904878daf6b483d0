/**
 * Lets a running broker respond to brokers whose data directory is still empty, and add them to its
 * cluster.
 */
import { isFormationFrame } from '../../host/peers/handshake-frame-codec.ts';
import { isLoopback } from '../../config/classify-listener-addresses.ts';
import { seedsOf } from '../../config/parse-seed-addresses.ts';
import type { BrokerRegistration } from '../../metadata/entities.ts';
import { nodeId, type NodeId } from '../../model/ids.ts';
import type { Connection } from '../../platform/network.ts';
import { requireCertificateFor, requireOwnHost, respond } from './formation-rpc.ts';
import type { MemberParts } from './required-broker-components.ts';
import {
  rejection,
  type FormationRequest,
  type FormationResponse,
  type Joined,
  type JoinRequest,
} from './messages.ts';
import { requireSamePlace } from './require-same-place.ts';

const LOST_MAJORITY_ADVICE =
  'If a majority of the brokers is down, start them, each with the directory that it used last. If a majority has lost its data for good, continue with the remaining brokers: npx flotilla cluster recover';

export function admitBrokers(parts: MemberParts): void {
  const { config, meta, clock, host, metadata } = parts;
  const isFounder = meta.voters.some((voter) => voter.nodeId === meta.nodeId);
  let isAdmitting = false;

  async function handle(request: FormationRequest, from: Connection): Promise<FormationResponse> {
    const hosts = [...seedsOf(config), ...metadata.image.brokers].map((one) => one.host);
    requireCertificateFor(from, hosts);
    if (request.kind !== 'join') {
      requireOwnHost(config, request.seedHost);
      const { clusterId, metadataLevel: level = 0, voters } = meta;
      return { kind: 'member', clusterId, level, brokers: isFounder ? voters : [] };
    }
    // The certificate must name the joining broker's own host. Otherwise, one broker's certificate
    // would be enough to replace any other broker.
    if (from.isFor !== undefined && ![request.host, request.broker.host].every(from.isFor)) {
      throw new Error(`the caller's certificate does not name its host, ${request.broker.host}`);
    }
    if (request.clusterId !== meta.clusterId) {
      throw new Error(`it belongs to cluster ${meta.clusterId}`);
    }
    // Catch up with the metadata log before checking `isAdmitting`. That way, if the metadata
    // partition has lost its majority, every joining broker gets an error that says so, instead of
    // "another broker is joining".
    await parts.caughtUp().catch(async (cause: unknown) => {
      // If most hosts have made the same mistake, a recovery would give up intact disks.
      await requireSamePlace(request.broker, parts);
      throw new Error(`${rejection(cause).reason}. ${LOST_MAJORITY_ADVICE}`, { cause });
    });
    await requireSamePlace(request.broker, parts);
    if (isAdmitting) throw new Error('another broker is joining');
    isAdmitting = true;
    try {
      return await admit(request, parts);
    } finally {
      isAdmitting = false;
    }
  }

  host.peers.onOtherProtocol((connection, frame) => {
    if (!isFormationFrame(frame)) return false;
    void respond(connection, frame, clock, (request) => handle(request, connection));
    return true;
  });
}

/**
 * Registers the joining broker. The request is safe to retry, even through another broker, because
 * a directory id always gets the same node id.
 */
async function admit(request: JoinRequest, parts: MemberParts): Promise<Joined> {
  const { meta, admin, metadata, logger } = parts;
  const { clusterId } = meta;
  await parts.caughtUp();
  if (metadata.image.level === 0) await finishFounding(request, parts);
  const id = nodeIdFor(request.broker, parts);
  await admin.registerBroker({ ...request.broker, nodeId: id });
  logger.info('broker-admitted', { broker: id, host: request.broker.host });
  const { brokers, level } = metadata.image;
  const others = brokers
    .filter((broker) => broker.nodeId !== id && !parts.host.peers.isRemoved(broker.nodeId))
    .map(({ nodeId: other, directoryId, host, peerPort }) => {
      return { nodeId: other, directoryId, host, port: peerPort };
    });
  return { kind: 'joined', nodeId: id, clusterId, level, brokers: others };
}

function nodeIdFor(joining: BrokerRegistration, { meta, metadata, host }: MemberParts): NodeId {
  const { brokers, removedBrokers } = metadata.image;
  // If the joining broker's data directory is already registered, reuse its node id. If that
  // registration has since been removed, the broker gets a new node id below.
  const known = brokers.find(({ directoryId }) => directoryId === joining.directoryId);
  if (known !== undefined) return known.nodeId;
  const running = brokers.find(
    (one) => hasSameAddress(one, joining) && host.peers.isConnected(one.nodeId),
  );
  if (running !== undefined) {
    throw new Error(`broker ${running.nodeId} is still connected from the same address`);
  }
  const own = metadata.image.broker(meta.nodeId);
  if (isLoopback(joining.host) && own !== undefined && !isLoopback(own.host)) {
    throw new Error(`other machines cannot reach ${joining.host}; set peer.host`);
  }
  const all = [...brokers, ...removedBrokers];
  return nodeId(Math.max(0, ...all.map((one) => one.nodeId)) + 1);
}

/**
 * Completes the registration of a new cluster's initial voters (its founders). No other broker can
 * join until all of them have registered.
 *
 * Suppose that an initial voter loses its disk before it has registered. It can then never register
 * itself. So this function registers it, after which it can be replaced like any other broker that
 * lost its disk.
 */
async function finishFounding({ host, broker }: JoinRequest, parts: MemberParts): Promise<void> {
  const { admin, metadata } = parts;
  const { voters, metadataLevel: level = 0 } = parts.meta;
  if (level === 0) {
    throw new Error('its upgrade is not finalized; run: npx flotilla cluster upgrade --finalize');
  }
  const lost = voters.find((voter) => voter.host === host && voter.port === broker.peerPort);
  if (lost !== undefined && metadata.image.broker(lost.nodeId) === undefined) {
    const { nodeId: id, directoryId } = lost;
    await admin.registerBroker({ ...broker, nodeId: id, directoryId, level });
  }
  await admin.raiseLevel(level, voters.length);
  await parts.caughtUp();
  if (metadata.image.level === 0) throw new Error('not all of its founders have started yet');
}

export function hasSameAddress(a: BrokerRegistration, b: BrokerRegistration): boolean {
  return a.host === b.host && a.peerPort === b.peerPort;
}
