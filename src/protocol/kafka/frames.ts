/**
 * Encodes and decodes whole frames: the size prefix, the header and the API's body. Decoders take a
 * frame without its size prefix. Encoders return a list of chunks that includes the size prefix.
 *
 * Requests use header version 1, or 2 in flexible versions. Responses use header version 0, or 1 in
 * flexible versions. Request header version 0 is not supported, because it was used by only one
 * version of one API, and brokers no longer serve that version.
 */
import { smallBytes } from '../../base/small-buffer-pool.ts';
import type { Api } from './api-definition.ts';
import { compileStruct } from './compile.ts';
import {
  apiNameOf,
  APIS,
  type ApiName,
  type RequestBody,
  type RequestDraft,
  type ResponseBody,
  type ResponseDraft,
} from './api-registry.ts';
import { scalarCodec } from './scalar-codecs.ts';
import { isWithin } from './api-version-range.ts';
import { REQUEST_ELEMENTS_MAX, WireReader } from './wire-reader.ts';
import { WireWriter } from './wire-writer.ts';

/** The fields of a request header that are needed to encode the response. */
export interface Call<Name extends ApiName = ApiName> {
  readonly name: Name;
  readonly version: number;
  readonly correlationId: number;
}

interface RequestOf<Name extends ApiName> extends Call<Name> {
  readonly kind: 'request';
  readonly clientId: string | null;
  readonly body: RequestBody<Name>;
}

/** A request of any API, discriminated by `name`. */
export type KafkaRequest<Name extends ApiName = ApiName> = { [N in Name]: RequestOf<N> }[Name];

/**
 * A request with an API or version that cannot be decoded. Kafka closes the connection, except for
 * ApiVersions (key 18), which gets a version 0 response with UNSUPPORTED_VERSION.
 */
export interface UnknownRequest {
  readonly kind: 'unknown';
  readonly key: number;
  readonly version: number;
  readonly correlationId: number;
}

/**
 * The client id is always a regular nullable string, even in flexible versions, where other strings
 * use the compact encoding. That lets a broker read the header of a request whose version it does
 * not know.
 */
const CLIENT_ID = scalarCodec('string', { flexible: false, nullable: true });
const TAGGED_FIELDS = compileStruct({}, 0, true);

/**
 * Decodes a request, or throws MalformedBytes. Byte fields and record batches are not copied, so
 * they share memory with `frame`.
 *
 * As in Kafka, extra bytes after the request are ignored. librdkafka 2.1 and newer sends such bytes
 * after a Metadata request for all topics.
 */
export function decodeRequest(frame: Uint8Array): KafkaRequest | UnknownRequest {
  const reader = new WireReader(frame);
  reader.elementsMax = REQUEST_ELEMENTS_MAX;
  const key = reader.int16();
  const version = reader.int16();
  const correlationId = reader.int32();
  const name = apiNameOf(key);
  if (name === undefined || !isWithin(APIS[name].versions, version)) {
    return { kind: 'unknown', key, version, correlationId };
  }
  const api: Api = APIS[name];
  const clientId = CLIENT_ID.read(reader);
  if (version >= api.flexibleFrom) TAGGED_FIELDS.read(reader);
  const body = api.request.readFirst(reader, version);
  return { kind: 'request', name, version, correlationId, clientId, body } as KafkaRequest;
}

export function encodeResponse<Name extends ApiName>(
  call: Call<Name>,
  draft: ResponseDraft<Name>,
  mapError?: WireWriter['mapError'],
): Uint8Array[] {
  const { name, version, correlationId } = call;
  const api: Api = APIS[name];
  const writer = new WireWriter(smallBytes(256)).int32(0).int32(correlationId);
  writer.mapError = mapError;
  if (hasTaggedHeader(api, version)) writer.unsignedVarint(0);
  api.response.write(writer, version, draft);
  return sized(writer);
}

/** Encodes a request frame, for code that acts as a Kafka client. */
export function encodeRequest<Name extends ApiName>(
  call: Call<Name> & { readonly clientId: string | null },
  draft: RequestDraft<Name>,
): Uint8Array[] {
  const { name, version, correlationId, clientId } = call;
  const api: Api = APIS[name];
  const writer = new WireWriter().int32(0).int16(api.key).int16(version).int32(correlationId);
  CLIENT_ID.write(writer, clientId);
  if (version >= api.flexibleFrom) writer.unsignedVarint(0);
  api.request.write(writer, version, draft);
  return sized(writer);
}

/**
 * A response header holds only the correlation id, so `name` and `version` must come from the
 * request. Throws MalformedBytes.
 */
export function decodeResponse<Name extends ApiName>(
  name: Name,
  version: number,
  frame: Uint8Array,
): { correlationId: number; body: ResponseBody<Name> } {
  const api: Api = APIS[name];
  const reader = new WireReader(frame);
  const correlationId = reader.int32();
  if (hasTaggedHeader(api, version)) TAGGED_FIELDS.read(reader);
  return { correlationId, body: api.response.read(reader, version) as ResponseBody<Name> };
}

/**
 * The ApiVersions response header never has tagged fields, because the client does not know the
 * broker's versions yet (KIP-511).
 */
function hasTaggedHeader(api: Api, version: number): boolean {
  return version >= api.flexibleFrom && api.name !== 'ApiVersions';
}

/** Fills in the size prefix, which counts the bytes that follow it. */
function sized(writer: WireWriter): Uint8Array[] {
  writer.setUint32(0, writer.size - 4);
  return writer.chunks();
}
