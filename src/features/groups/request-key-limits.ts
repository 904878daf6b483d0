/** Attaches a client's key limits to its group requests. state/key-limits.ts enforces them. */
import { decodeGroupRequest, encodeGroupRequest } from '../../api/group/codec.ts';
import type { GroupRequest, KeyLimits } from '../../api/group/requests.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import { SipHash, SIP_KEY_BYTES } from '../../base/sip-hash.ts';
import { KEY_LIMITS_LEVEL } from '../../metadata/metadata-feature-level.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { AllowedKeys } from '../../model/token-permission-restrictions.ts';
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/peer.js';
import { topicsOf } from './state/decode-member-metadata.ts';

const { GroupKeyLimits } = flotilla.peer.v1;

/** The key limit of a client that may read all keys. */
const ALL_KEYS = '';
const KEY_LIMIT = /^([\da-f]{32})?$/;
/** The hashes are stored, so the hash key is fixed. Only the issuer of tokens chooses the input. */
const hasher = new SipHash(new Uint8Array(SIP_KEY_BYTES));
const encoder = new TextEncoder();

/** A hash that is the same for all grants that allow the same keys. */
export function keyLimitOf({ prefixes, exact }: AllowedKeys): string {
  const shortest: string[] = [];
  for (const prefix of prefixes.toSorted())
    if (shortest.length === 0 || !prefix.startsWith(shortest.at(-1)!)) shortest.push(prefix);
  const keys = new Set(exact.filter((key) => !shortest.some((one) => key.startsWith(one))));
  const bytes = encoder.encode(JSON.stringify([shortest, [...keys].toSorted()]));
  hasher.of(bytes, 0, bytes.length);
  return Array.from(hasher.hash, (word) => word.toString(16).padStart(8, '0')).join('');
}

/** The topics whose offsets a request uses, or whose offsets its member is going to use. */
export function topicsUsedBy(request: GroupRequest): ReadonlySet<string> {
  if (request.kind === 'consumer-heartbeat') return new Set(request.topics);
  if (request.kind === 'commit-offsets') return new Set(request.offsets.map(({ topic }) => topic));
  if (request.kind === 'fetch-offsets') return new Set(request.partitions?.map((tp) => tp.topic));
  if (request.kind !== 'join') return new Set();
  return new Set(request.protocols.flatMap(({ metadata }) => [...(topicsOf(metadata) ?? [])]));
}

/**
 * Returns the request with the key limits that the coordinator must enforce. A member without a limit
 * gets `ALL_KEYS`. Any other client without a limit is an operator, who may read and move all offsets.
 *
 * Without tokens, nothing is added, so that offsets keep the format that more Kafka tools can read.
 */
export function withAllKeyLimits(
  request: GroupRequest,
  image: MetadataImage,
  acceptsTokens: boolean,
): GroupRequest {
  const isSupported = image.level >= KEY_LIMITS_LEVEL;
  if (request.kind === 'commit-offsets' && request.offsets.some((one) => 'keyLimit' in one)) {
    const offsets = request.offsets.map(({ keyLimit, ...one }) =>
      isSupported && keyLimit !== undefined && KEY_LIMIT.test(keyLimit)
        ? { ...one, keyLimit }
        : one,
    );
    request = { ...request, offsets };
  }
  const given = request.keyLimits;
  if (given === undefined && !(acceptsTokens && isSupported)) return request;
  const isMember =
    request.kind === 'commit-offsets' ? request.memberId !== '' : request.kind !== 'fetch-offsets';
  const keyLimits = new Map<string, string>();
  for (const topic of isSupported ? topicsUsedBy(request) : []) {
    const limit = given?.get(topic) ?? (isMember ? ALL_KEYS : undefined);
    if (limit !== undefined && image.topic(topic) !== undefined) keyLimits.set(topic, limit);
  }
  return { ...request, keyLimits: keyLimits.size > 0 ? keyLimits : undefined };
}

/** Protobuf merges adjacent messages. The decoder for clients skips the limits, and so do older brokers. */
export function encodeForwarded(request: GroupRequest): Uint8Array {
  const bytes = encodeGroupRequest(request);
  if (request.keyLimits === undefined) return bytes;
  const limits = Array.from(request.keyLimits, ([topic, limit]) => ({ topic, limit }));
  return new ByteWriter().bytes(bytes).bytes(GroupKeyLimits.encode({ limits }).finish()).finish();
}

export function decodeForwarded(bytes: Uint8Array): GroupRequest {
  const request = decodeGroupRequest(bytes);
  const { limits } = guarded('a group request', () => GroupKeyLimits.decode(bytes));
  if (limits.length === 0) return request;
  const keyLimits: KeyLimits = new Map(limits.map((one) => [one.topic ?? '', one.limit ?? '']));
  return { ...request, keyLimits };
}
