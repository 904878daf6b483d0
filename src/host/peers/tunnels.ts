/**
 * The tunnels that this broker opened or accepted. A tunnel is a client connection that one broker
 * relays to another. It closes when the link to the other broker closes.
 */
import type { NodeId } from '../../model/ids.ts';
import { HandshakeRejected } from './handshake.ts';
import type { PassedClient } from './handshake-frame-codec.ts';
import { Tunnel } from './tunnel.ts';

/** Accepts a tunnel that another broker opened. */
export type AcceptTunnel = (tunnel: Tunnel) => TunnelClient;

export interface TunnelClient {
  drain(): void;
}

/** Connects to the peer and runs the handshake. Rejects with the reason on failure. */
export type OpenTunnel = (peer: NodeId, tunnel: Tunnel) => Promise<void>;

export class Tunnels {
  private readonly byPeer = new Map<NodeId, Set<Tunnel>>();
  private readonly arrivedMax: number;
  private readonly openTunnel: OpenTunnel;
  private acceptTunnel: AcceptTunnel | undefined;
  /** The number of tunnels that other brokers opened. */
  private arrived = 0;

  constructor(arrivedMax: number, openTunnel: OpenTunnel) {
    this.arrivedMax = arrivedMax;
    this.openTunnel = openTunnel;
  }

  onTunnel(accept: AcceptTunnel): void {
    this.acceptTunnel = accept;
  }

  /**
   * Opens a tunnel that relays a client connection to `peer`. The caller may set the tunnel's
   * handlers immediately, but data is sent only after `opened` has resolved. If the tunnel cannot
   * be opened, `opened` rejects with the reason.
   */
  open(peer: NodeId, client: PassedClient): { tunnel: Tunnel; opened: Promise<void> } {
    const tunnel: Tunnel = new Tunnel(client, {
      opened: () => undefined,
      draining: () => undefined,
      ended: () => this.forget(peer, tunnel),
    });
    this.remember(peer, tunnel);
    return { tunnel, opened: this.openTunnel(peer, tunnel) };
  }

  /**
   * Accepts a tunnel from a peer. Throws HandshakeRejected if this broker does not accept clients
   * yet or has too many tunnels.
   */
  accept(peer: NodeId, client: PassedClient): Tunnel {
    const accept = this.acceptTunnel;
    if (accept === undefined)
      throw new HandshakeRejected('this broker does not accept clients yet');
    if (this.arrived >= this.arrivedMax) {
      throw new HandshakeRejected(`this broker has ${this.arrived} tunnels, the maximum`);
    }
    let session: TunnelClient | undefined;
    const tunnel: Tunnel = new Tunnel(client, {
      opened: () => (session = accept(tunnel)),
      draining: () => session?.drain(),
      ended: () => {
        this.arrived -= 1;
        this.forget(peer, tunnel);
      },
    });
    this.arrived += 1;
    this.remember(peer, tunnel);
    return tunnel;
  }

  disconnected(peer: NodeId): void {
    for (const tunnel of [...(this.byPeer.get(peer) ?? [])]) {
      tunnel.end(`broker ${peer} can no longer be reached`);
    }
  }

  stop(): void {
    for (const peer of [...this.byPeer.keys()]) this.disconnected(peer);
  }

  private remember(peer: NodeId, tunnel: Tunnel): void {
    const tunnels = this.byPeer.get(peer) ?? new Set();
    this.byPeer.set(peer, tunnels.add(tunnel));
  }

  private forget(peer: NodeId, tunnel: Tunnel): void {
    this.byPeer.get(peer)?.delete(tunnel);
  }
}
