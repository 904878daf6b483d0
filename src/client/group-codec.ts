/** The messages of groups. Builds with groups install them at their start; `core` and `light` load them if they ever need them. */
import { decodeGroupResponse, encodeGroupRequest } from '../group/codec.ts';
import { installed } from './group-codec-slot.ts';

export function installGroupCodec(): NonNullable<typeof installed.codec> {
  return (installed.codec ??= { encode: encodeGroupRequest, decode: decodeGroupResponse });
}
