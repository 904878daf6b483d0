import type { Connection } from '../platform/network.ts';

/** Any `Connection` fits this type. WebSocket connections also use the close code. */
export type SessionConnection = Omit<Connection, 'close'> & {
  close(reason: string, code?: number): void;
};
