import type { Connection } from '../platform/network.ts';

/**
 * A `Connection` whose `close` also accepts a close code. Any `Connection` fits this type, but only
 * WebSocket connections use the code.
 */
export type SessionConnection = Omit<Connection, 'close'> & {
  close(reason: string, code?: number): void;
};
