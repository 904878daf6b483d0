/** Where connections find what group-codec.ts has installed, without importing it. */
import type { GroupRequest, GroupResponse } from '../group/requests.ts';

export const installed: {
  codec?: {
    readonly encode: (request: GroupRequest) => Uint8Array;
    readonly decode: (bytes: Uint8Array) => GroupResponse;
  };
} = {};
