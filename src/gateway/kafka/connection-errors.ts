import { CLOSE } from '../../protocol/websocket-close-codes.ts';

/** Thrown to close the connection when the protocol has no response for the situation. */
export class Disconnect extends Error {
  override readonly name = 'Disconnect';
  /** The WebSocket close code to send if the client is connected over a WebSocket. */
  readonly code: number;

  constructor(message: string, code: number = CLOSE.policy) {
    super(message);
    this.code = code;
  }
}

/**
 * Closes a connection whose login has expired. This is not the client's fault: a client that does
 * not support re-authentication simply reconnects.
 */
export class LoginExpired extends Disconnect {}
