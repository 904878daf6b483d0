/**
 * Encodes and decodes group requests and responses, both for the WebSocket and for forwarding to
 * the coordinator. Decoding does not copy byte fields, so they share memory with the input buffer.
 */
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/group.js';
import { requestFromWire, requestToWire } from './request-codec.ts';
import type { GroupRequest, GroupResponse } from './requests.ts';
import { responseFromWire, responseToWire } from './response-codec.ts';
import { plainBytes } from '../../base/bytes.ts';

const wire = flotilla.group.v1;

export function encodeGroupRequest(request: GroupRequest): Uint8Array {
  return plainBytes(wire.GroupRequest.encode(requestToWire(request)).finish());
}

/** Throws MalformedBytes. */
export function decodeGroupRequest(bytes: Uint8Array): GroupRequest {
  return guarded('a group request', () => requestFromWire(wire.GroupRequest.decode(bytes)));
}

export function encodeGroupResponse(response: GroupResponse): Uint8Array {
  return plainBytes(wire.GroupResponse.encode(responseToWire(response)).finish());
}

/** Throws MalformedBytes. */
export function decodeGroupResponse(bytes: Uint8Array): GroupResponse {
  return guarded('a group response', () => responseFromWire(wire.GroupResponse.decode(bytes)));
}
