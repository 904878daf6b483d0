/**
 * The handshake between two brokers, which establishes who the peer is and whether it belongs to
 * this cluster. It takes three frames:
 *
 *   dialer: hello -> listener: hello or refusal -> dialer: welcome or refusal
 *
 * Neither side reads normal messages until the handshake has succeeded. The listener must wait for
 * the third frame, because it could otherwise mistake a `refusal` for a normal message. Each side
 * saves the peer's identity to disk before it processes the first message.
 *
 * The handshake also detects a data directory that was restored from an old copy. Broker A's hello
 * includes the latest version of broker B's directory that A has seen. If B's directory is older
 * than that version, B rejects the connection (start-history.ts).
 */
import { messageOf } from '../../base/error-message.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Connection } from '../../platform/network.ts';
import { startPauseTolerantTimer } from '../../platform/pause-tolerant-timer.ts';
import {
  decodeHello,
  encodeHello,
  isFormationFrame,
  type Hello,
  type Opening,
  type PassedClient,
  type RefusalCause,
} from './handshake-frame-codec.ts';
import { rejoinAdvice, type PeerIdentities } from './peer-identities.ts';
import type { SeenStart, StartHistory } from '../files/start-history.ts';
import { discardAdvice } from '../../model/discard-advice.ts';

/** The nonces that bind the two bulk connections to a main connection (`Hello.nonce`). */
export interface Nonces {
  readonly own: Uuid;
  readonly theirs: Uuid;
}

/**
 * The object that takes over the connection after the handshake. It handles this broker's own
 * traffic with the peer (a link, or its bulk connection) or a proxied client connection (a tunnel).
 */
export interface HandshakeTarget {
  /**
   * Called when the handshake succeeds. From then on, this object owns the connection and handles
   * its events.
   */
  attach(connection: Connection, hello: Hello, isDialedHere: boolean, nonces?: Nonces): void;
  /** The handshake failed, so `attach` will not be called. */
  disconnected(connection: Connection, reason: string): void;
}

export interface HandshakeModules {
  readonly clock: Clock;
  readonly identities: PeerIdentities;
  readonly starts: StartHistory;
  /** This broker's hello message, without the `start` field, which is added for each connection. */
  readonly self: Hello;
  /** The directory id that the metadata has for a broker, if any. */
  readonly expectedDirectory: (peer: NodeId) => Uuid | undefined;
  /** True if the broker was removed from this cluster and may not rejoin. */
  readonly isRemoved: (peer: NodeId) => boolean;
  /** False while the cluster has a fenced broker that is not replaced yet. */
  readonly isComplete: () => boolean;
  /** True if the broker's last registration is from a release before 0.13.0. */
  readonly wasOld?: (peer: NodeId) => boolean;
  /** Describes the broker that has taken over a removed broker's address. */
  readonly successorOf?: (peer: NodeId) => string | undefined;
  /**
   * Returns the host names and addresses of the cluster's brokers. The TLS certificate of a
   * connecting broker must be valid for one of them.
   */
  readonly hosts: () => Iterable<string>;
  /**
   * Returns the object that manages this broker's connection to the peer (its link). The connection
   * is handed to that object after the handshake. Undefined if the peer is not in the local
   * metadata.
   */
  readonly linkOf: (peer: NodeId) => HandshakeTarget | undefined;
  /**
   * Handles connections from brokers that are not in this broker's metadata, for which `linkOf`
   * returns undefined (unknown-peers.ts).
   */
  readonly unknownPeers: {
    readonly mayCome: (peer: NodeId) => boolean;
    readonly welcome: (peer: NodeId) => HandshakeTarget;
  };
  /**
   * Accepts a tunnel, which is a client connection that another broker of this cluster relays to
   * this broker. Throws HandshakeRejected if there are too many tunnels.
   */
  readonly acceptTunnel: (peer: NodeId, client: PassedClient) => HandshakeTarget;
  /** Returns a nonce for a main connection. Without one, the broker offers no bulk connections. */
  readonly drawNonce: () => Uuid | undefined;
  /** Returns undefined unless the nonce belongs to the current main connection to the peer. */
  readonly acceptBulk: (peer: NodeId, nonce: Uuid) => HandshakeTarget | undefined;
  /** Returns a rejection if another process is already running under this identity. */
  readonly checkDuplicateBroker: (hello: Hello) => Promise<Refusal | undefined>;
  /** Called when a broker has lost its data. `reason` includes advice for the operator. */
  readonly lostDisk: (peer: NodeId, reason: string) => void;
  /**
   * Called when `peer` has seen a newer state of this broker's directory. This broker then stops
   * taking part in the cluster.
   */
  readonly outdated: (peer: NodeId) => Promise<Refusal>;
  readonly otherProtocol?: OtherProtocol;
}

/**
 * Lets another protocol, such as the one for admitting new brokers, share the inter-broker port.
 * The function receives the first frame of each incoming connection. If it returns true, it takes
 * over the connection and no handshake runs.
 */
export type OtherProtocol = (connection: Connection, frame: Uint8Array) => boolean;

export interface Refusal {
  readonly reason: string;
  readonly cause?: RefusalCause;
  readonly isComplete?: true;
  readonly sender?: NodeId;
  readonly successor?: string;
}

const HANDSHAKE_MS_MAX = 3000;

export class HandshakeRejected extends Error {
  override readonly name = 'HandshakeRejected';
  /** The peer's reason, if it was the peer that rejected the handshake. */
  readonly theirs: (Refusal & { readonly from: NodeId | undefined }) | undefined;

  constructor(message: string, theirs?: HandshakeRejected['theirs']) {
    super(message);
    this.theirs = theirs;
  }
}

/** The peer closed the connection, and gave no reason. */
export class HandshakeHungUp extends HandshakeRejected {}

/**
 * Runs the handshake on the dialing side. Resolves when the connection has been handed to the
 * `PeerLink` for `peer`.
 */
export function handshakeAsDialer(
  modules: HandshakeModules,
  connection: Connection,
  peer: NodeId,
): Promise<void> {
  return runHandshake(modules, connection, { peer, as: () => modules.linkOf(peer)! });
}

/**
 * Runs the handshake on the dialing side of a tunnel, which relays a client's connection to another
 * broker. Resolves when the tunnel has taken over the connection.
 */
export function handshakeForTunnel(
  modules: HandshakeModules,
  connection: Connection,
  { peer, client, tunnel }: { peer: NodeId; client: PassedClient; tunnel: HandshakeTarget },
): Promise<void> {
  return runHandshake(modules, connection, { peer, client, as: () => tunnel });
}

/** Runs the handshake on the dialing side of a bulk connection. `bulkFor` is the peer's nonce. */
export function handshakeForBulk(
  modules: HandshakeModules,
  connection: Connection,
  { peer, bulkFor, target }: { peer: NodeId; bulkFor: Uuid; target: HandshakeTarget },
): Promise<void> {
  return runHandshake(modules, connection, { peer, bulkFor, as: () => target });
}

/**
 * Runs the handshake on the listening side. A failure closes the connection, and the caller logs
 * it.
 */
export function handshakeAsListener(
  modules: HandshakeModules,
  connection: Connection,
): Promise<void> {
  return runHandshake(modules, connection, undefined);
}

/** The broker being dialed, and the purpose of the connection. */
interface DialTarget {
  readonly peer: NodeId;
  readonly client?: PassedClient;
  readonly bulkFor?: Uuid;
  readonly as: () => HandshakeTarget;
}

function runHandshake(
  modules: HandshakeModules,
  connection: Connection,
  called: DialTarget | undefined,
): Promise<void> {
  return new Promise((resolve, reject) => {
    let acceptedTarget: HandshakeTarget | undefined;
    let other: Hello | undefined;
    let nonce: Uuid | undefined;
    let state: 'waiting' | 'checking' | 'offered' | 'open' | 'ended' = 'waiting';
    const timer = startPauseTolerantTimer(modules.clock, HANDSHAKE_MS_MAX, () =>
      end('the handshake timed out'),
    );

    function end(reason: string, refusal?: HandshakeRejected, Failure = HandshakeRejected): void {
      if (state === 'open' || state === 'ended') return;
      // The dialer of a bulk connection reports a failure itself, and carries on without it.
      const isOptional = other?.isIdentityCheck === true || other?.bulkFor !== undefined;
      const isAnswered = state === 'offered' && isOptional;
      state = 'ended';
      timer.cancel();
      connection.close(reason);
      acceptedTarget?.disconnected(connection, reason);
      if (isAnswered && refusal === undefined) resolve();
      else reject(refusal ?? new Failure(reason));
    }

    function failed(error: unknown): void {
      const reason = messageOf(error);
      end(reason, error instanceof HandshakeRejected ? error : undefined);
    }

    function refuse(refusal: Refusal): never {
      connection.send([encodeHello({ kind: 'refusal', ...refusal })]);
      throw new HandshakeRejected(refusal.reason);
    }

    async function introduce(peer: NodeId): Promise<void> {
      const hello = await helloTo(modules, peer);
      if (state === 'ended') return;
      const { client, bulkFor } = called ?? {};
      const isMain = called === undefined ? other?.nonce !== undefined : !client && !bulkFor;
      // An unknown peer gets no nonce, because this broker has no address at which to dial it.
      if (isMain && modules.linkOf(peer) !== undefined) nonce = modules.drawNonce();
      const sent = {
        ...hello,
        ...(client && { client }),
        ...(bulkFor && { bulkFor }),
        ...(nonce && { nonce }),
      };
      connection.send([encodeHello({ kind: 'hello', hello: sent })]);
    }

    async function check(frame: Uint8Array): Promise<void> {
      const opening = decodeHello(frame);
      if (opening.kind !== 'hello') throw refusalOf(opening, called?.peer);
      const { hello } = opening;
      other = hello;
      const refusal = await refusalFor(modules, hello, connection, called?.peer);
      if (refusal !== undefined) refuse(refusal);
      const isMember = modules.linkOf(hello.nodeId) !== undefined;
      if (hello.isIdentityCheck !== true && isMember) await modules.identities.remember(hello);
      if (called === undefined) {
        if (state === 'ended' || state === 'open') return;
        if (hello.isIdentityCheck !== true) acceptedTarget = offeredTo(hello);
        await introduce(hello.nodeId);
        if (state === 'checking') state = 'offered';
      } else {
        await rememberStart(modules, hello);
        if (state === 'ended' || state === 'open') return;
        connection.send([encodeHello({ kind: 'welcome' })]);
        open(called.as());
      }
      connection.resume();
    }

    function offeredTo({ nodeId, client, bulkFor }: Hello): HandshakeTarget {
      if (bulkFor !== undefined) {
        const reason = `the bulk connection of broker ${nodeId} belongs to no open connection`;
        return modules.acceptBulk(nodeId, bulkFor) ?? refuse({ reason });
      }
      if (client === undefined)
        return modules.linkOf(nodeId) ?? modules.unknownPeers.welcome(nodeId);
      try {
        return modules.acceptTunnel(nodeId, client);
      } catch (error) {
        if (!(error instanceof HandshakeRejected)) throw error;
        return refuse({ reason: error.message });
      }
    }

    async function confirm(frame: Uint8Array): Promise<void> {
      const opening = decodeHello(frame);
      if (opening.kind !== 'welcome' || acceptedTarget === undefined) {
        throw refusalOf(opening, other?.nodeId);
      }
      await rememberStart(modules, other!);
      if (state === 'ended') return;
      open(acceptedTarget);
      connection.resume();
    }

    function open(to: HandshakeTarget): void {
      acceptedTarget = to;
      state = 'open';
      timer.cancel();
      const theirs = other!.nonce;
      to.attach(
        connection,
        other!,
        called !== undefined,
        nonce && theirs && { own: nonce, theirs },
      );
      resolve();
    }

    connection.handle({
      frame: (frame) => {
        if (state === 'ended' || state === 'open') return;
        const isFirst = called === undefined && state === 'waiting';
        const isTaken = isFirst && modules.otherProtocol?.(connection, frame) === true;
        if (isTaken || (isFirst && isFormationFrame(frame))) {
          // A seed listens before it can admit brokers. The sender retries, and reports a lasting
          // failure itself.
          if (!isTaken) connection.close('this broker does not admit brokers');
          state = 'ended';
          timer.cancel();
          resolve();
          return;
        }
        // Stop reading while this frame is checked. The peer might finish its side of the handshake
        // first and start sending messages. They must stay in the socket until this broker has
        // accepted the peer.
        connection.pause();
        const step = state === 'offered' ? confirm : check;
        state = 'checking';
        step(frame).catch(failed);
      },
      closed: (reason) => end(`closed during the handshake: ${reason}`, undefined, HandshakeHungUp),
    });
    if (called !== undefined) introduce(called.peer).catch(failed);
  });
}

async function helloTo({ self, starts }: HandshakeModules, peer: NodeId): Promise<Hello> {
  const start = await starts.now();
  const seen = starts.seenOf(peer);
  return { ...self, start, ...(seen === undefined ? {} : { seen }) };
}

/**
 * Records how recent the peer's data directory is, so that this broker can tell if the peer later
 * starts from an older copy (start-history.ts). Call this only after the handshake has
 * succeeded. Otherwise a peer that is rejected for running on an older copy could overwrite the
 * newer record.
 */
async function rememberStart({ starts, linkOf }: HandshakeModules, hello: Hello): Promise<void> {
  const { nodeId, formatId, start } = hello;
  // Persist nothing for a peer that is not in the metadata, because its id may later be assigned to
  // another broker.
  if (start === undefined || linkOf(nodeId) === undefined) return;
  const storing = starts.remember(nodeId, { formatId, ...start });
  // Wait only for a new start. Later marks are stored in the background, as they are on an open
  // connection. On a slow disk, that can take longer than a handshake may.
  if (starts.hasStored(nodeId, start)) storing.catch(() => undefined);
  else await storing;
}

function refusalOf(opening: Opening, from: NodeId | undefined): HandshakeRejected {
  if (opening.kind !== 'refusal') {
    return new HandshakeRejected(
      `unexpected handshake message from the other broker: received ${opening.kind}`,
    );
  }
  const { reason, cause, successor, sender } = opening;
  return new HandshakeRejected(`rejected by the other broker: ${reason}`, {
    reason,
    from: sender ?? from,
    ...(successor && { successor }),
    ...(cause === undefined ? {} : { cause }),
  });
}

/**
 * True if another broker has seen a newer state of this broker's data directory. In that case this
 * broker is running on an outdated copy of its directory.
 */
export function isOutdated(
  { starts, self }: Pick<HandshakeModules, 'starts' | 'self'>,
  seen: SeenStart,
): boolean {
  return seen.formatId === self.formatId && !starts.knows(seen);
}

async function refusalFor(
  modules: HandshakeModules,
  hello: Hello,
  connection: Connection,
  expected: NodeId | undefined,
): Promise<Refusal | undefined> {
  const { clusterId } = modules.self;
  if (hello.clusterId !== clusterId) {
    const reason = `broker ${hello.nodeId} belongs to cluster ${hello.clusterId}, not to ${clusterId}`;
    return { reason };
  }
  if (modules.isRemoved(hello.nodeId)) {
    const refusal = removedFrom(clusterId, hello.nodeId, modules.successorOf?.(hello.nodeId));
    return {
      ...refusal,
      sender: modules.self.nodeId,
      ...(modules.isComplete() && { isComplete: true }),
    };
  }
  const uncertified = certificateFault(modules, hello, connection);
  if (uncertified !== undefined) return { reason: uncertified };
  if (hello.isUpTo013 && modules.wasOld?.(hello.nodeId)) {
    const reason = `broker ${hello.nodeId} runs a release before 0.13.0, which cannot run alongside that of broker ${modules.self.nodeId}; stop it, upgrade it and start it again`;
    return { reason };
  }
  const fault = faultOf(modules, hello, expected);
  if (fault !== undefined) {
    // If the peer's data directory is not the one known for its node id, there are two possible
    // causes. If the known broker is still running, the peer is a second broker with the same id.
    // Otherwise the peer has lost its disk.
    if (!hasOtherDisk(modules, hello)) return { reason: fault };
    const other = await modules.checkDuplicateBroker(hello);
    if (other === undefined) modules.lostDisk(hello.nodeId, fault);
    return other ?? { reason: fault, cause: 'wiped' };
  }
  const { seen, nodeId } = hello;
  if (seen !== undefined && isOutdated(modules, seen)) return modules.outdated(nodeId);
  return modules.checkDuplicateBroker(hello);
}

export function removedFrom(clusterId: Uuid, peer: NodeId, successor?: string): Refusal {
  const reason =
    `broker ${peer} was removed from cluster ${clusterId}, and its id cannot be reused; ` +
    `to add it again as a new broker, ${discardAdvice(peer)}, and then run: npx flotilla broker join`;
  return { reason, cause: 'removed', ...(successor && { successor }) };
}

/**
 * Returns an error message unless the peer's certificate is valid for a known broker host. Without
 * this check, any server with a certificate from the same CA could pose as a broker.
 */
function certificateFault(
  { hosts }: HandshakeModules,
  { nodeId }: Hello,
  { isFor }: Connection,
): string | undefined {
  if (isFor === undefined || [...hosts()].some(isFor)) return undefined;
  return `the certificate of broker ${nodeId} names no host at which a broker is known here; if it is right, name its host in peer.ssl.names on every broker`;
}

function faultOf(
  modules: HandshakeModules,
  hello: Hello,
  expected: NodeId | undefined,
): string | undefined {
  const { self } = modules;
  if (expected !== undefined && hello.nodeId !== expected) {
    return `broker ${hello.nodeId} answered at the address of broker ${expected}; check the addresses`;
  }
  const isKnown = hello.nodeId === self.nodeId || modules.linkOf(hello.nodeId) !== undefined;
  if (!isKnown && !mayConnectAsUnknown(modules, hello)) {
    return `broker ${hello.nodeId} is not a member of this cluster`;
  }
  if (isOtherDirectory(modules, hello)) {
    const directory = modules.expectedDirectory(hello.nodeId);
    return `broker ${hello.nodeId} has data directory ${hello.directoryId}, but the cluster knows it with ${directory}; its disk was wiped or replaced. ${rejoinAdvice(hello.nodeId)}`;
  }
  return modules.identities.faultOf(hello);
}

function isOtherDirectory({ expectedDirectory }: HandshakeModules, hello: Hello): boolean {
  const directory = expectedDirectory(hello.nodeId);
  return directory !== undefined && directory !== hello.directoryId;
}

/**
 * Whether the peer's data directory differs from the one that the cluster knows. Also detects a
 * disk that was reformatted with the same directory id.
 */
function hasOtherDisk(modules: HandshakeModules, hello: Hello): boolean {
  return isOtherDirectory(modules, hello) || modules.identities.faultOf(hello) !== undefined;
}

function mayConnectAsUnknown(
  { unknownPeers }: HandshakeModules,
  { nodeId, client }: Hello,
): boolean {
  return client === undefined && unknownPeers.mayCome(nodeId);
}
