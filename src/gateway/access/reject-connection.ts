import type { SessionConnection } from '../session-connection-type.ts';

/** Closes a connection without creating a session. */
export function rejectConnection(
  connection: SessionConnection,
  reason: string,
  code?: number,
): void {
  connection.handle({ frame: () => undefined, closed: () => undefined });
  connection.close(reason, code);
}
