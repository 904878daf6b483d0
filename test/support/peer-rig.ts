/**
 * A test fixture for connections between brokers. Each `PeerSide` simulates one broker's end,
 * including the handshake and the stored identities of its peers.
 */
import { uuidToText } from '../../src/base/kafka-uuid-base64url.ts';
import {
  handshakeAsDialer,
  handshakeAsListener,
  handshakeForBulk,
  handshakeForTunnel,
  type HandshakeModules,
  type Refusal,
} from '../../src/host/peers/handshake.ts';
import type { Hello } from '../../src/host/peers/handshake-frame-codec.ts';
import { PeerIdentities } from '../../src/host/peers/peer-identities.ts';
import type { PeerItem } from '../../src/host/wire/peer-item.ts';
import {
  PeerLink,
  type PeerLinkModules,
  type PeerLinkOptions,
} from '../../src/host/peers/peer-link.ts';
import { StartHistory } from '../../src/host/files/start-history.ts';
import { Tunnels } from '../../src/host/peers/tunnels.ts';
import { nodeId, uuid, type NodeId, type Uuid } from '../../src/model/ids.ts';
import type { Clock } from '../../src/platform/clock.ts';
import type { Connection, Network } from '../../src/platform/network.ts';
import type { Simulation } from '../../src/sim/simulation.ts';
import { SILENT } from './log-entries.ts';

export const PEER_PORT = 9090;
export const CLUSTER_ID = uuid('CCCCCCCCCCCCCCCCCCCCCA');

export function hostOf(id: number): string {
  return `broker-${id}`;
}

/**
 * Returns a fixed UUID for broker `id`. Pass 'D' for its `directoryId`, or 'F' for its `formatId`.
 */
export function idOf(kind: 'D' | 'F', id: number): Uuid {
  return uuid(`${kind}${String(id).padStart(20, '0')}A`);
}

export function helloOf(id: number, changes: Partial<Hello> = {}): Hello {
  return {
    nodeId: nodeId(id),
    clusterId: CLUSTER_ID,
    directoryId: idOf('D', id),
    formatId: idOf('F', id),
    ...changes,
  };
}

/**
 * Creates a request with a body of the given size. The body is never transmitted, because the fake
 * encoder (`encodeIds`) writes only the request id.
 */
export function requestItem(id: number, bytes = 0): PeerItem {
  return { kind: 'request', id, body: new Uint8Array(bytes), payloads: [] };
}

export function responseItem(id: number, bytes = 0): PeerItem {
  return { kind: 'response', id, body: new Uint8Array(bytes), payloads: [] };
}

function encodeIds(items: readonly PeerItem[]): Uint8Array[] {
  return [
    Uint8Array.from(items, (item) =>
      item.kind === 'request' || item.kind === 'response' ? item.id : 0,
    ),
  ];
}

export class PeerSide {
  readonly self: Hello;
  readonly network: Network;
  readonly clock: Clock;
  readonly events: string[] = [];
  /** The item ids in each received frame. */
  readonly frames: number[][] = [];
  readonly refusals: string[] = [];
  /**
   * If set, the handshake rejects every connecting broker with this error. Tests use it to simulate
   * a duplicate broker, which has the same identity as a broker that is already running.
   */
  atWork: Refusal | undefined;
  /** False stands for a release without bulk connections. `encodeIds` cannot number frames. */
  hasBulk = false;
  /** Whether the peers' last registrations are from a release before 0.13.0. */
  arePeersOld = false;
  readonly links = new Map<NodeId, PeerLink>();
  readonly tunnels: Tunnels;
  private readonly handshake: HandshakeModules;
  private readonly simulation: Simulation;

  private constructor(
    simulation: Simulation,
    self: Hello,
    opened: { readonly identities: PeerIdentities; readonly starts: StartHistory },
    tunnelsMax: number,
  ) {
    this.simulation = simulation;
    this.self = self;
    const host = hostOf(self.nodeId);
    this.network = simulation.network.node(host);
    this.clock = simulation.clock(host);
    const nonces = simulation.random(`nonces/${self.nodeId}`);
    this.handshake = {
      clock: this.clock,
      ...opened,
      self,
      isComplete: () => false,
      expectedDirectory: (peer) => idOf('D', peer),
      isRemoved: () => false,
      wasOld: () => this.arePeersOld,
      hosts: () => [hostOf(1), hostOf(2)],
      linkOf: (peer) => this.links.get(peer),
      unknownPeers: { mayCome: () => false, welcome: (peer) => this.links.get(peer)! },
      acceptTunnel: (peer, client) => this.tunnels.accept(peer, client),
      drawNonce: () => (this.hasBulk ? uuid(uuidToText(nonces.bytes(16))) : undefined),
      acceptBulk: (peer, nonce) => this.links.get(peer)?.acceptBulk(nonce),
      checkDuplicateBroker: () => Promise.resolve(this.atWork),
      lostDisk: () => undefined,
      outdated: (peer) => {
        this.note(`outdated for ${peer}`);
        return Promise.resolve({ reason: 'an older copy', cause: 'outdated' });
      },
    };
    this.tunnels = new Tunnels(tunnelsMax, async (peer, tunnel) => {
      const connection = await this.network.connect({ host: hostOf(peer), port: PEER_PORT });
      const client = tunnel.remote;
      await handshakeForTunnel(this.handshake, connection, { peer, client, tunnel });
    });
  }

  static async start(simulation: Simulation, self: Hello, tunnelsMax = 8): Promise<PeerSide> {
    const disk = simulation.disk(hostOf(self.nodeId));
    await disk.makeDirectory('/data');
    const identities = await PeerIdentities.open(disk, '/data');
    const random = simulation.random(`starts/${self.nodeId}`);
    const starts = await StartHistory.open(disk, '/data', random);
    return new PeerSide(simulation, self, { identities, starts }, tunnelsMax);
  }

  /**
   * Starts accepting peer connections. `isFor` simulates the check of whether a connecting broker's
   * certificate is valid for a host name.
   */
  async listen(isFor?: Connection['isFor']): Promise<void> {
    await this.network.listen({ host: hostOf(this.self.nodeId), port: PEER_PORT }, (connection) => {
      Object.assign(connection, { isFor });
      handshakeAsListener(this.handshake, connection).catch((error: Error) => {
        this.refusals.push(error.message);
      });
    });
  }

  /** Makes one connection attempt with a handshake, as a peer link does. */
  async dial(peer: number, at = peer): Promise<void> {
    const connection = await this.network.connect({ host: hostOf(at), port: PEER_PORT });
    await handshakeAsDialer(this.handshake, connection, nodeId(peer));
  }

  linkTo(
    peer: number,
    options: Partial<PeerLinkOptions> = {},
    modules: Partial<PeerLinkModules> = {},
  ): PeerLink {
    const link = new PeerLink(
      {
        peer: nodeId(peer),
        isDialer: this.self.nodeId < peer,
        address: () => ({ host: hostOf(peer), port: PEER_PORT }),
        reconnectMsMin: 20,
        reconnectMsMax: 500,
        bufferedBytesMax: 1 << 20,
        frameBytesMax: 1 << 16,
        ...options,
      },
      {
        network: this.network,
        clock: this.clock,
        random: this.simulation.random(`link/${this.self.nodeId}`),
        logger: {
          ...SILENT,
          warn: (event, fields) => this.note(`${event}: ${String(fields?.['reason'])}`),
        },
        runHandshake: (connection, node) => handshakeAsDialer(this.handshake, connection, node),
        runBulkHandshake: (connection, dial) => handshakeForBulk(this.handshake, connection, dial),
        encode: encodeIds,
        received: (_from, frame) => this.frames.push([...frame]),
        entriesLost: () => undefined,
        opened: (node) => this.note(`opened ${node}`),
        closed: (node, reason) => this.note(`closed ${node}: ${reason}`),
        ...modules,
      },
    );
    this.links.set(nodeId(peer), link);
    return link;
  }

  private note(event: string): void {
    this.events.push(event);
  }
}
