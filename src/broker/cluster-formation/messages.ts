/**
 * The requests that a new broker sends to the seed brokers in order to create or join a cluster. A
 * broker is new if its data directory is not formatted yet.
 *
 * The requests go to the inter-broker port, and each connection carries one request and one
 * response. Decoders ignore trailing bytes, so that later versions can append fields.
 */
import { ByteReader, MalformedBytes } from '../../base/byte-reader.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import { uuidToBytes } from '../../base/kafka-uuid-base64url.ts';
import { FORMATION_MAGIC } from '../../host/peers/handshake-frame-codec.ts';
import type { BrokerRegistration } from '../../metadata/entities.ts';
import {
  decodeMetadataRequest,
  encodeMetadataRequest,
} from '../../metadata/controller-requests.ts';
import { idFromWire, nodeIdFromWire } from '../../metadata/protobuf-field-conversions.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';
import type { MetaVoter } from '../../storage/meta-properties.ts';

export type FormationRequest = StatusRequest | JoinRequest;

export interface StatusRequest {
  /**
   * The seed brokers are polled twice before a new cluster is created. The first poll uses `status`
   * and the second uses `prepare` (founding-rules.ts).
   */
  readonly kind: 'status' | 'prepare';
  /**
   * The seed host that the sender connected to. With stale DNS, the request may arrive at another
   * broker, so the receiver rejects the request if it advertises a different host.
   */
  readonly seedHost: string;
}

export interface JoinRequest {
  readonly kind: 'join';
  readonly clusterId: Uuid;
  /** The sender's host in the list of seeds, or its advertised host if it is not a seed. */
  readonly host: string;
  /** The joining broker's registration. Its node id is ignored, because the cluster assigns one. */
  readonly broker: BrokerRegistration;
}

export type FormationResponse = EmptyStatus | MemberStatus | Joined | Rejection;

export interface EmptyStatus {
  readonly kind: 'empty';
  readonly directoryId: Uuid;
  /** The highest cluster feature version (metadata level) that the broker supports. */
  readonly level: number;
  /**
   * The first entry of the responding broker's `seeds` setting. Brokers create a new cluster
   * together only if they all have the same first entry.
   */
  readonly firstSeed: string;
  /**
   * The reason why the responding broker objects to founding a new cluster now. Empty if it has no
   * objection.
   */
  readonly objection: string;
}

export interface ClusterIdentity {
  readonly clusterId: Uuid;
  readonly level: number;
  readonly brokers: readonly MetaVoter[];
}

/**
 * The status response of a broker that already belongs to a cluster. If that broker was one of the
 * cluster's initial voters, `brokers` lists all the initial voters. Otherwise `brokers` is empty.
 */
export interface MemberStatus extends ClusterIdentity {
  readonly kind: 'member';
}

/** The response to a successful join. `brokers` lists the other brokers of the cluster. */
export interface Joined extends ClusterIdentity {
  readonly kind: 'joined';
  readonly nodeId: NodeId;
}

export interface Rejection {
  readonly kind: 'rejected';
  /** The reason for the rejection, as a sentence fragment without a final period. */
  readonly reason: string;
}

const VERSION = 1;
const REQUEST_KINDS = ['status', 'prepare', 'join'] as const;
const RESPONSE_KINDS = ['empty', 'member', 'joined', 'rejected'] as const;
const ID_BYTES = 16;
const REASON_LENGTH_MAX = 2000;

export function encodeRequest(request: FormationRequest): Uint8Array {
  const writer = startFrame(REQUEST_KINDS.indexOf(request.kind));
  if (request.kind !== 'join') return writer.string(request.seedHost).finish();
  const registration = encodeMetadataRequest({ kind: 'register-broker', broker: request.broker });
  writer.bytes(uuidToBytes(request.clusterId)).string(request.host);
  return writer.uint32(registration.length).bytes(registration).finish();
}

/** Throws MalformedBytes. */
export function decodeRequest(frame: Uint8Array): FormationRequest {
  const reader = new ByteReader(frame);
  const kind = readKind(reader, REQUEST_KINDS);
  if (kind !== 'join') return { kind, seedHost: reader.string() };
  const [clusterId, host] = [readId(reader), reader.string()];
  const registration = decodeMetadataRequest(reader.bytes(reader.uint32()));
  if (registration.kind !== 'register-broker') {
    throw new MalformedBytes('a join request does not contain a registration');
  }
  return { kind, clusterId, host, broker: registration.broker };
}

export function encodeResponse(response: FormationResponse): Uint8Array {
  const writer = startFrame(RESPONSE_KINDS.indexOf(response.kind));
  if (response.kind === 'rejected') return writer.string(response.reason).finish();
  writer.uint16(response.level);
  if (response.kind === 'empty') {
    writer.bytes(uuidToBytes(response.directoryId));
    return writer.string(response.firstSeed).string(response.objection).finish();
  }
  writer.bytes(uuidToBytes(response.clusterId)).uint16(response.brokers.length);
  for (const { nodeId, directoryId, host, port } of response.brokers) {
    writer.uint32(nodeId).bytes(uuidToBytes(directoryId)).string(host).uint16(port);
  }
  if (response.kind === 'joined') writer.uint32(response.nodeId);
  return writer.finish();
}

/** Throws MalformedBytes if the frame is not a valid response. */
export function decodeResponse(frame: Uint8Array): FormationResponse {
  const reader = new ByteReader(frame);
  const kind = readKind(reader, RESPONSE_KINDS);
  if (kind === 'rejected') return { kind, reason: reader.string() };
  const level = reader.uint16();
  if (kind === 'empty') {
    const directoryId = readId(reader);
    return { kind, level, directoryId, firstSeed: reader.string(), objection: reader.string() };
  }
  const clusterId = readId(reader);
  const brokers: MetaVoter[] = [];
  for (let left = reader.uint16(); left > 0; left -= 1) {
    const [nodeId, directoryId] = [nodeIdFromWire(reader.uint32()), readId(reader)];
    brokers.push({ nodeId, directoryId, host: reader.string(), port: reader.uint16() });
  }
  if (kind === 'member') return { kind, level, clusterId, brokers };
  return { kind, level, clusterId, brokers, nodeId: nodeIdFromWire(reader.uint32()) };
}

/**
 * Builds a rejection response from an error. The error message is truncated, because it might
 * contain arbitrarily long text from the request.
 */
export function rejection(cause: unknown): Rejection {
  const text = cause instanceof Error ? cause.message : String(cause);
  return { kind: 'rejected', reason: text.slice(0, REASON_LENGTH_MAX).replace(/\.$/, '') };
}

function startFrame(kind: number): ByteWriter {
  return new ByteWriter(128).uint32(FORMATION_MAGIC).uint16(VERSION).uint8(kind);
}

function readKind<Kind>(reader: ByteReader, kinds: readonly Kind[]): Kind {
  if (reader.uint32() !== FORMATION_MAGIC)
    throw new MalformedBytes('this is not a Flotilla broker');
  const version = reader.uint16();
  if (version !== VERSION) {
    throw new MalformedBytes(`formation protocol version ${version} is not supported`);
  }
  const kind = kinds[reader.uint8()];
  if (kind === undefined) throw new MalformedBytes('the kind of the message is unknown');
  return kind;
}

function readId(reader: ByteReader): Uuid {
  return idFromWire(reader.bytes(ID_BYTES));
}
