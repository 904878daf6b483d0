/**
 * The first three frames of a connection between brokers. They settle who the other is and whether it belongs to this
 * cluster.
 *
 *   dialer: hello -> listener: hello or refusal -> dialer: welcome or refusal
 *
 * Nothing else is read before both sides accept each other, and the identity is on disk before the first message
 * counts. The listener waits for the welcome, because a refusal must not be taken for a message.
 *
 * Each hello says which start of the other broker its sender has seen last. If the receiver's directory does not know
 * that start, the directory is an older copy, and the receiver refuses (start-history.ts).
 */
import type { NodeId, Uuid } from '../../model/ids.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Connection } from '../../platform/network.ts';
import { startPauseTolerantTimer } from '../../platform/pause-tolerant-timer.ts';
import {
  decodeHello,
  encodeHello,
  type Hello,
  type Opening,
  type PassedClient,
  type RefusalCause,
} from './peer-hello.ts';
import { rejoinAdvice, type PeerIdentities } from './peer-identity.ts';
import type { SeenStart, StartHistory } from '../files/start-history.ts';

/** What a connection becomes once both sides know each other: a link, or a tunnel. */
export interface HandshakeTarget {
  /** The greeting is over: the connection and its handlers belong to this one. */
  attach(connection: Connection, hello: Hello, isDialedHere: boolean): void;
  /** The greeting failed, so `attach` will not be called. */
  disconnected(connection: Connection, reason: string): void;
}

export interface HandshakeModules {
  readonly clock: Clock;
  readonly identities: PeerIdentities;
  readonly starts: StartHistory;
  /** The hello of this broker, without its start. */
  readonly self: Hello;
  /** The directory that the metadata names for a broker, if it names one. */
  readonly expectedDirectory: (peer: NodeId) => Uuid | undefined;
  /** It was a broker of this cluster, and may not come back. */
  readonly isRemoved: (peer: NodeId) => boolean;
  /** Where this broker knows brokers of the cluster. The certificate of one that calls names one of them. */
  readonly hosts: () => Iterable<string>;
  /** Undefined if the metadata here does not name the peer. */
  readonly linkOf: (peer: NodeId) => HandshakeTarget | undefined;
  /** For peers without a link (unknown-peers.ts). */
  readonly unknownPeers: {
    readonly mayCome: (peer: NodeId) => boolean;
    readonly welcome: (peer: NodeId) => HandshakeTarget;
  };
  /** Accepts a tunnel from a broker of this cluster. Throws HandshakeRejected if there are too many. */
  readonly acceptTunnel: (peer: NodeId, client: PassedClient) => HandshakeTarget;
  /** Returns a refusal if another process already works under this identity. */
  readonly otherAtWork: (hello: Hello) => Promise<Refusal | undefined>;
  /** Called when a broker has lost its data, with a sentence that says what helps. */
  readonly lostDisk: (peer: NodeId, reason: string) => void;
  /** Called when `peer` knows a newer state of this broker's directory. The broker takes no part from then on. */
  readonly outdated: (peer: NodeId) => Promise<Refusal>;
}

export interface Refusal {
  readonly reason: string;
  readonly cause?: RefusalCause;
}

const HANDSHAKE_MS_MAX = 3000;

export class HandshakeRejected extends Error {
  override readonly name = 'HandshakeRejected';
  /** The other broker's reason, if the other broker refused. */
  readonly theirs: (Refusal & { readonly from: NodeId | undefined }) | undefined;

  constructor(message: string, theirs?: HandshakeRejected['theirs']) {
    super(message);
    this.theirs = theirs;
  }
}

/** For the dialing side. Resolves when the link has the connection. */
export function handshakeAsDialer(
  modules: HandshakeModules,
  connection: Connection,
  peer: NodeId,
): Promise<void> {
  return runHandshake(modules, connection, { peer, as: () => modules.linkOf(peer)! });
}

/** Greets from the dialing side too. Resolves when the tunnel has the connection. */
export function handshakeForTunnel(
  modules: HandshakeModules,
  connection: Connection,
  { peer, client, tunnel }: { peer: NodeId; client: PassedClient; tunnel: HandshakeTarget },
): Promise<void> {
  return runHandshake(modules, connection, { peer, client, as: () => tunnel });
}

/** For the listening side. A failure ends the connection, and the caller logs it. */
export function handshakeAsListener(
  modules: HandshakeModules,
  connection: Connection,
): Promise<void> {
  return runHandshake(modules, connection, undefined);
}

/** The broker that the dialer called, and the purpose of the connection. */
interface Called {
  readonly peer: NodeId;
  readonly client?: PassedClient;
  readonly as: () => HandshakeTarget;
}

function runHandshake(
  modules: HandshakeModules,
  connection: Connection,
  called: Called | undefined,
): Promise<void> {
  return new Promise((resolve, reject) => {
    let greeted: HandshakeTarget | undefined;
    let other: Hello | undefined;
    let state: 'waiting' | 'checking' | 'offered' | 'open' | 'ended' = 'waiting';
    const timer = startPauseTolerantTimer(modules.clock, HANDSHAKE_MS_MAX, () =>
      end('the greeting took too long'),
    );

    function end(reason: string, refusal?: HandshakeRejected): void {
      if (state === 'open' || state === 'ended') return;
      const isAnswered = state === 'offered' && other?.isQuestion === true;
      state = 'ended';
      timer.cancel();
      connection.close(reason);
      greeted?.disconnected(connection, reason);
      if (isAnswered && refusal === undefined) resolve();
      else reject(refusal ?? new HandshakeRejected(reason));
    }

    function failed(error: unknown): void {
      const reason = error instanceof Error ? error.message : String(error);
      end(reason, error instanceof HandshakeRejected ? error : undefined);
    }

    function refuse(refusal: Refusal): never {
      connection.send([encodeHello({ kind: 'refusal', ...refusal })]);
      throw new HandshakeRejected(refusal.reason);
    }

    async function introduce(peer: NodeId): Promise<void> {
      const hello = await helloTo(modules, peer);
      if (state === 'ended') return;
      const client = called?.client;
      const sent = client === undefined ? hello : { ...hello, client };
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
      if (hello.isQuestion !== true && isMember) await modules.identities.remember(hello);
      if (called === undefined) {
        if (state === 'ended' || state === 'open') return;
        if (hello.isQuestion !== true) greeted = offeredTo(hello);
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

    function offeredTo({ nodeId, client }: Hello): HandshakeTarget {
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
      if (opening.kind !== 'welcome' || greeted === undefined) {
        throw refusalOf(opening, other?.nodeId);
      }
      await rememberStart(modules, other!);
      if (state === 'ended') return;
      open(greeted);
      connection.resume();
    }

    function open(to: HandshakeTarget): void {
      greeted = to;
      state = 'open';
      timer.cancel();
      to.attach(connection, other!, called !== undefined);
      resolve();
    }

    connection.handle({
      frame: (frame) => {
        if (state === 'ended' || state === 'open') return;
        // The peer may send as soon as it accepts us. Its messages wait in the socket until we accept it too.
        connection.pause();
        const step = state === 'offered' ? confirm : check;
        state = 'checking';
        step(frame).catch(failed);
      },
      closed: (reason) => end(`closed during the greeting: ${reason}`),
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
 * Runs only when both sides have accepted each other. Otherwise an older copy that was refused could be remembered as
 * the newest.
 */
async function rememberStart({ starts, linkOf }: HandshakeModules, hello: Hello): Promise<void> {
  const { nodeId, formatId, start } = hello;
  // Nothing of a guest goes to the disk: it may be a stranger under an id that another broker is still to get.
  if (start !== undefined && linkOf(nodeId) !== undefined)
    await starts.remember(nodeId, { formatId, ...start });
}

function refusalOf(opening: Opening, from: NodeId | undefined): HandshakeRejected {
  if (opening.kind !== 'refusal') {
    return new HandshakeRejected(
      `the greeting of the other broker is out of order: received ${opening.kind}`,
    );
  }
  const { reason, cause } = opening;
  return new HandshakeRejected(`rejected by the other broker: ${reason}`, {
    reason,
    from,
    ...(cause === undefined ? {} : { cause }),
  });
}

/** Whether another broker has seen a newer state of this directory. */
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
  if (modules.isRemoved(hello.nodeId)) return removedFrom(clusterId, hello.nodeId);
  const uncertified = certificateFault(modules, hello, connection);
  if (uncertified !== undefined) return { reason: uncertified };
  const fault = faultOf(modules, hello, expected);
  if (fault !== undefined) {
    // It is no broker that has lost its disk if that one works: then somebody has given its id to another one.
    if (!hasOtherDisk(modules, hello)) return { reason: fault };
    const other = await modules.otherAtWork(hello);
    if (other === undefined) modules.lostDisk(hello.nodeId, fault);
    return other ?? { reason: fault };
  }
  const { seen, nodeId } = hello;
  if (seen !== undefined && isOutdated(modules, seen)) return modules.outdated(nodeId);
  return modules.otherAtWork(hello);
}

export function removedFrom(clusterId: Uuid, peer: NodeId): Refusal {
  const reason =
    `broker ${peer} was removed from cluster ${clusterId}, and its id is not used again; ` +
    'to bring the machine back, let it join with an empty directory: npx flotilla broker join';
  return { reason, cause: 'removed' };
}

/** Checks the names in a certificate: otherwise any server of the same authority could pass as a broker. */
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
  if (!isKnown && !mayVisit(modules, hello)) {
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

/** Also one that was formatted again with the same directory id. */
function hasOtherDisk(modules: HandshakeModules, hello: Hello): boolean {
  return isOtherDirectory(modules, hello) || modules.identities.faultOf(hello) !== undefined;
}

function mayVisit({ unknownPeers }: HandshakeModules, { nodeId, client }: Hello): boolean {
  return client === undefined && unknownPeers.mayCome(nodeId);
}
