/**
 * Installs the codec for consumer group messages. Client builds with group support call this at
 * startup. The `core` and `light` builds load the codec on demand.
 */
import { decodeGroupResponse, encodeGroupRequest } from '../api/group/codec.ts';
import { installed } from './lazy-group-codec.ts';

export function installGroupCodec(): NonNullable<typeof installed.codec> {
  return (installed.codec ??= { encode: encodeGroupRequest, decode: decodeGroupResponse });
}
