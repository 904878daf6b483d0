/**
 * Encodes and decodes the handshake frames (see handshake.ts for their order): magic, version,
 * kind, then fields. Everything is validated, because anyone can connect.
 */
import { ByteReader, MalformedBytes } from '../../base/byte-reader.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import { uuidToBytes, uuidToText } from '../../base/kafka-uuid-base64url.ts';
import type { Address } from '../../platform/network.ts';
import { nodeId, NODE_ID_MAX, uuid, type NodeId, type Uuid } from '../../model/ids.ts';
import type { PeerIdentity } from './peer-identities.ts';
import type { SeenStart, StartMark } from '../files/start-history.ts';

/** A client whose connection is tunneled from one broker to another (tunnel.ts). */
export interface PassedClient extends Address {
  /** The user named in the client's certificate. */
  readonly certifiedName?: string;
  /**
   * Set if the client's listener requires a login. The receiving broker then authenticates the
   * client by that listener's rules.
   */
  readonly login?: { readonly listener: string; readonly isEncrypted: boolean };
}

export interface Hello extends PeerIdentity {
  readonly clusterId: Uuid;
  /**
   * Set if the connecting broker opens this connection to relay a client's traffic. Undefined for a
   * regular connection between brokers.
   */
  readonly client?: PassedClient;
  // The current version of the sender's data directory. The receiver uses it to detect a directory
  // that was restored from an old copy (start-history.ts).
  readonly start?: StartMark;
  /** When the sender's process started, according to the sender's clock. */
  readonly sinceMs?: number;
  /**
   * The last startup of the receiving broker that the sender has seen. The receiver compares it
   * with its own startup history to detect that it is running on an old copy of its data directory
   * (start-history.ts).
   */
  readonly seen?: SeenStart;
  /**
   * True if the sender is only running its startup identity check (identity-check.ts). It
   * needs the handshake response, but does not want a lasting connection.
   */
  readonly isIdentityCheck?: true;
  /** True if the sender runs 0.13.0 or an older release. Their hellos do not tell them apart. */
  readonly isUpTo013?: true;
  /**
   * Set if the sender supports bulk connections. The receiver returns it in `bulkFor` when it dials
   * one, which binds that connection to this one.
   */
  readonly nonce?: Uuid;
  /** Set on a bulk connection: the nonce that the receiver sent on the main connection. */
  readonly bulkFor?: Uuid;
}

/**
 * Why broker A rejected a handshake from broker B:
 * - `outdated`: A itself is running on an old copy of its data directory.
 * - `runs-already`: another process is already running with B's identity.
 * - `removed`: B was removed from the cluster.
 * - `wiped`: A knows B with another data directory.
 * - `unformatted`: A has no data yet.
 *
 * A rejection without a cause means that A does not accept B as a member of the cluster.
 */
export type RefusalCause = 'outdated' | 'runs-already' | 'removed' | 'wiped' | 'unformatted';

export type Opening =
  | { readonly kind: 'hello'; readonly hello: Hello }
  /** The connecting broker sends this to accept the hello of the broker that it dialed. */
  | { readonly kind: 'welcome' }
  | {
      readonly kind: 'refusal';
      readonly reason: string;
      readonly cause?: RefusalCause;
      /** With `removed`: the sender's cluster has no fenced broker that is still to be replaced. */
      readonly isComplete?: true;
      /** With `removed`: a sentence that says which broker has the address now, and where its data is. */
      readonly successor?: string;
      /** With `removed`: who says so. It need not be the broker that was dialed at this address. */
      readonly sender?: NodeId;
    };

/** "FLPR" in ASCII. */
const MAGIC = 0x464c5052;
/**
 * The version of the whole peer protocol. Any other version is rejected with a message that names
 * it.
 */
const VERSION = 1;
const KIND_HELLO = 1;
const KIND_REFUSAL = 2;
const KIND_WELCOME = 3;
const KIND_TUNNEL_HELLO = 4;
/**
 * Opens a tunnel (a client connection that one broker relays to another) for a client that must log
 * in. This is a separate frame kind, so that a broker without login support rejects the tunnel
 * instead of giving the client full access.
 */
const KIND_LOGIN_TUNNEL_HELLO = 5;
const KIND_BULK_HELLO = 6;
/**
 * The tags of the optional fields. These fields follow the required ones, and each is encoded as a
 * tag, a length and a value. A decoder skips tags that it does not know.
 */
const TAG_START = 1;
const TAG_SINCE = 2;
const TAG_SEEN = 3;
const TAG_IDENTITY_CHECK = 4;
const TAG_CAUSE = 5;
const TAG_CERTIFIED_NAME = 6;
/** Without this tag, 0.13.0 does not split a large snapshot into pieces. */
const TAG_PIECES = 7;
const TAG_COMPLETE = 8;
const TAG_NONCE = 9;
const TAG_SUCCESSOR = 10;
const TAG_SENDER = 11;
const TAG_AFTER_013 = 12;
/** The latest time that a Date can represent. */
const DATE_MS_MAX = 8.64e15;
const ID_BYTES = 16;
const MARK_BYTES = ID_BYTES + 8;
const CAUSES: readonly RefusalCause[] = [
  'outdated',
  'runs-already',
  'removed',
  'wiped',
  'unformatted',
];

export function encodeHello(opening: Opening): Uint8Array {
  const writer = new ByteWriter(128).uint32(MAGIC).uint16(VERSION);
  if (opening.kind === 'welcome') return writer.uint8(KIND_WELCOME).finish();
  if (opening.kind === 'refusal') {
    writer.uint8(KIND_REFUSAL).string(opening.reason);
    if (opening.cause !== undefined) {
      writer.uint8(TAG_CAUSE).uint16(1).uint8(CAUSES.indexOf(opening.cause));
    }
    if (opening.isComplete) writer.uint8(TAG_COMPLETE).uint16(0);
    if (opening.sender !== undefined) writer.uint8(TAG_SENDER).uint16(4).uint32(opening.sender);
    if (opening.successor !== undefined) {
      const text = new ByteWriter(128).string(opening.successor).finish();
      writer.uint8(TAG_SUCCESSOR).uint16(text.length).bytes(text);
    }
    return writer.finish();
  }
  const { hello } = opening;
  const { client } = hello;
  writer
    .uint8(kindFor(hello))
    .uint32(hello.nodeId)
    .bytes(uuidToBytes(hello.clusterId))
    .bytes(uuidToBytes(hello.directoryId))
    .bytes(uuidToBytes(hello.formatId));
  if (hello.bulkFor !== undefined) writer.bytes(uuidToBytes(hello.bulkFor));
  if (client !== undefined) writer.uint16(client.port).string(client.host);
  if (client?.login !== undefined) {
    writer.uint8(client.login.isEncrypted ? 1 : 0).string(client.login.listener);
  }
  if (hello.start !== undefined) {
    writeMark(writer.uint8(TAG_START).uint16(MARK_BYTES), hello.start);
  }
  if (hello.sinceMs !== undefined) writer.uint8(TAG_SINCE).uint16(8).int64(hello.sinceMs);
  if (hello.seen !== undefined) {
    writer.uint8(TAG_SEEN).uint16(ID_BYTES + MARK_BYTES);
    writeMark(writer.bytes(uuidToBytes(hello.seen.formatId)), hello.seen);
  }
  if (hello.isIdentityCheck === true) writer.uint8(TAG_IDENTITY_CHECK).uint16(0);
  writer.uint8(TAG_PIECES).uint16(0);
  if (hello.isUpTo013 !== true) writer.uint8(TAG_AFTER_013).uint16(0);
  if (hello.nonce !== undefined) {
    writer.uint8(TAG_NONCE).uint16(ID_BYTES).bytes(uuidToBytes(hello.nonce));
  }
  if (client?.certifiedName !== undefined) {
    const name = new TextEncoder().encode(client.certifiedName);
    writer.uint8(TAG_CERTIFIED_NAME).uint16(name.length).bytes(name);
  }
  return writer.finish();
}

/** "FLFM", the start of a new broker's request to a seed (broker/cluster-formation/messages.ts). */
export const FORMATION_MAGIC = 0x464c464d;

export function isFormationFrame(frame: Uint8Array): boolean {
  return frame.length >= 4 && new ByteReader(frame).uint32() === FORMATION_MAGIC;
}

export function decodeHello(frame: Uint8Array): Opening {
  const reader = new ByteReader(frame);
  if (reader.uint32() !== MAGIC) throw new MalformedBytes('this is not a Flotilla broker');
  const version = reader.uint16();
  if (version !== VERSION) {
    throw new MalformedBytes(`peer protocol version ${version} is not supported, only ${VERSION}`);
  }
  const kind = reader.uint8();
  if (kind === KIND_REFUSAL) {
    const reason = reader.string();
    return { kind: 'refusal', reason, ...readCause(reader, reason) };
  }
  if (kind === KIND_WELCOME) return { kind: 'welcome' };
  if (![KIND_HELLO, KIND_TUNNEL_HELLO, KIND_LOGIN_TUNNEL_HELLO, KIND_BULK_HELLO].includes(kind)) {
    throw new MalformedBytes(`unknown handshake message kind ${kind}`);
  }
  const node = reader.uint32();
  if (node > NODE_ID_MAX) throw new MalformedBytes('a node id is out of range');
  const hello = {
    nodeId: nodeId(node),
    clusterId: readUuid(reader),
    directoryId: readUuid(reader),
    formatId: readUuid(reader),
  };
  if (kind === KIND_HELLO) {
    return { kind: 'hello', hello: { ...hello, ...readMore(readTagged(reader)) } };
  }
  if (kind === KIND_BULK_HELLO) {
    const bulkFor = readUuid(reader);
    return { kind: 'hello', hello: { ...hello, bulkFor, ...readMore(readTagged(reader)) } };
  }
  const port = reader.uint16();
  const address = { host: reader.string(), port };
  const login = kind === KIND_TUNNEL_HELLO ? {} : { login: readLogin(reader) };
  const fields = readTagged(reader);
  const client = { ...address, ...login, ...readCertifiedName(fields.get(TAG_CERTIFIED_NAME)) };
  return { kind: 'hello', hello: { ...hello, client, ...readMore(fields) } };
}

function readCertifiedName(field: ByteReader | undefined): Pick<PassedClient, 'certifiedName'> {
  if (field === undefined) return {};
  return { certifiedName: new TextDecoder().decode(field.bytes(field.remaining)) };
}

function readMore(
  fields: ReadonlyMap<number, ByteReader>,
): Pick<Hello, 'start' | 'sinceMs' | 'seen' | 'isIdentityCheck' | 'isUpTo013' | 'nonce'> {
  const [start, since, seen, nonce] = [TAG_START, TAG_SINCE, TAG_SEEN, TAG_NONCE].map((tag) =>
    fields.get(tag),
  );
  return {
    ...(start === undefined ? {} : { start: readMark(start) }),
    ...(since === undefined ? {} : { sinceMs: readTime(since) }),
    ...(seen === undefined ? {} : { seen: { formatId: readUuid(seen), ...readMark(seen) } }),
    ...(fields.has(TAG_IDENTITY_CHECK) ? { isIdentityCheck: true } : {}),
    ...(fields.has(TAG_AFTER_013) ? {} : { isUpTo013: true }),
    ...(nonce === undefined ? {} : { nonce: readUuid(nonce) }),
  };
}

function kindFor({ client, bulkFor }: Hello): number {
  if (bulkFor !== undefined) return KIND_BULK_HELLO;
  if (client === undefined) return KIND_HELLO;
  return client.login === undefined ? KIND_TUNNEL_HELLO : KIND_LOGIN_TUNNEL_HELLO;
}

function readLogin(reader: ByteReader): NonNullable<PassedClient['login']> {
  return { isEncrypted: reader.uint8() === 1, listener: reader.string() };
}

function readCause(
  reader: ByteReader,
  reason: string,
): {
  cause?: RefusalCause;
  isComplete?: true;
  successor?: string;
  sender?: NodeId;
} {
  const fields = readTagged(reader);
  const cause = CAUSES[fields.get(TAG_CAUSE)?.uint8() ?? CAUSES.length] ?? refusalCauseIn(reason);
  const successor = fields.get(TAG_SUCCESSOR)?.string();
  const sender = fields.get(TAG_SENDER)?.uint32();
  return {
    ...(sender !== undefined && sender <= NODE_ID_MAX && { sender: nodeId(sender) }),
    ...(cause && { cause }),
    ...(successor && { successor }),
    ...(fields.has(TAG_COMPLETE) && { isComplete: true }),
  };
}

function readTagged(reader: ByteReader): Map<number, ByteReader> {
  const fields = new Map<number, ByteReader>();
  while (reader.remaining > 0) {
    const tag = reader.uint8();
    fields.set(tag, new ByteReader(reader.bytes(reader.uint16())));
  }
  return fields;
}

function writeMark(writer: ByteWriter, { start, startId, mark }: StartMark): void {
  writer.uint32(start).bytes(uuidToBytes(startId)).uint32(mark);
}

function readTime(reader: ByteReader): number {
  const ms = reader.int64();
  if (Math.abs(ms) > DATE_MS_MAX) throw new MalformedBytes('a time is out of range');
  return ms;
}

function readMark(reader: ByteReader): StartMark {
  return { start: reader.uint32(), startId: readUuid(reader), mark: reader.uint32() };
}

function readUuid(reader: ByteReader): Uuid {
  return uuid(uuidToText(reader.bytes(ID_BYTES)));
}

/** A broker of 0.13.0 sends these two causes only as words. */
function refusalCauseIn(reason: string): RefusalCause | undefined {
  if (reason.includes('wiped or replaced')) return 'wiped';
  return reason.endsWith('is not formatted yet') ? 'unformatted' : undefined;
}
