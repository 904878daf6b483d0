/**
 * Holds the codec for consumer group messages once group-codec.ts has installed it.
 * Connections get the codec from this module instead of importing it, so that the `core` and
 * `light` client builds can load it on demand.
 */
import type { GroupRequest, GroupResponse } from '../api/group/requests.ts';

export const installed: {
  codec?: {
    readonly encode: (request: GroupRequest) => Uint8Array;
    readonly decode: (bytes: Uint8Array) => GroupResponse;
  };
} = {};
