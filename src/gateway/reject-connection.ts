import type { SessionConnection } from './session-connection.ts';

/** Ends a connection that gets no session. */
export function rejectConnection(
  connection: SessionConnection,
  reason: string,
  code?: number,
): void {
  connection.handle({ frame: () => undefined, closed: () => undefined });
  connection.close(reason, code);
}
