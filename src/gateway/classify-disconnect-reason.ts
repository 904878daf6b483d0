import type { ConnectionEnd } from '../api/group/requests.ts';
import { NO_ANSWER } from '../platform/network.ts';

export type { ConnectionEnd } from '../api/group/requests.ts';

/**
 * Determines from the close `reason` whether the client stopped responding (`silent`) or closed the
 * connection (`closed`). Use this only if the broker did not close the connection itself.
 */
export function connectionEndOf(reason: string): ConnectionEnd {
  return reason.startsWith(NO_ANSWER) ? 'silent' : 'closed';
}
