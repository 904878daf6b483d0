/**
 * Generates the ids of re-created replicas.
 *
 * A replica is normally identified by its broker's directory id. Suppose that a replica is removed
 * or loses its log, and is then created again on the same broker. The new replica does not remember
 * what the old one acknowledged, so Raft must not mistake it for the old one. It therefore gets a
 * synthetic directory id. That id encodes the replica generation, a counter that increases across
 * the whole cluster.
 */
import { uuidToBytes, uuidToText } from '../base/kafka-uuid-base64url.ts';
import { uuid, type Uuid } from './ids.ts';

/**
 * The prefix of the synthetic directory id that a re-created replica uses. It is 9 bytes long, or
 * 12 characters as text. Real directory ids are random or hashed, and never start with it.
 */
const PREFIX = new TextEncoder().encode('successor');
const PREFIX_CHARACTERS = 12;
const NUMBER_AT = 10;

export function replicaOfGeneration(generation: number): Uuid {
  const bytes = new Uint8Array(16);
  bytes.set(PREFIX);
  const view = new DataView(bytes.buffer);
  view.setUint16(NUMBER_AT, Math.floor(generation / 2 ** 32));
  view.setUint32(NUMBER_AT + 2, generation % 2 ** 32);
  return uuid(uuidToText(bytes));
}

const PREFIX_TEXT = replicaOfGeneration(0).slice(0, PREFIX_CHARACTERS);

/**
 * Caches the replica generation encoded in each directory id, because every acknowledgment needs
 * the generation and decoding an id takes several microseconds.
 */
const decoded = new Map<Uuid, number>();
const DECODED_MAX = 10_000;

/**
 * Returns the replica generation encoded in a synthetic directory id, or 0 if the id is a broker's
 * real directory id.
 */
export function generationOf(directoryId: Uuid): number {
  if (!directoryId.startsWith(PREFIX_TEXT)) return 0;
  const known = decoded.get(directoryId);
  if (known !== undefined) return known;
  if (decoded.size >= DECODED_MAX) decoded.clear();
  const generation = decode(directoryId);
  decoded.set(directoryId, generation);
  return generation;
}

function decode(directoryId: Uuid): number {
  const view = new DataView(uuidToBytes(directoryId).buffer);
  return view.getUint16(NUMBER_AT) * 2 ** 32 + view.getUint32(NUMBER_AT + 2);
}
