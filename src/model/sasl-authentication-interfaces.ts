/**
 * The authentication interfaces for all listeners. Logins are SASL exchanges, and the mechanisms
 * have Kafka's names.
 */
import type { Principal } from './principal.ts';

/** Where the client connects from, and to which listener. */
export interface ClientOrigin extends Pick<Principal, 'host' | 'door' | 'listener'> {
  /**
   * True if the connection is encrypted. This matters because some mechanisms send a secret in
   * clear text.
   */
  readonly isEncrypted: boolean;
}

export interface Authentication {
  /** The mechanisms that are offered to this client, best first. */
  mechanisms(client: ClientOrigin): readonly string[];
  /**
   * Starts a SASL exchange. Returns undefined if the client is not allowed to use this mechanism.
   */
  begin(mechanism: string, client: ClientOrigin): SaslExchange | undefined;
  /** Calls `gone` when the client's user is deleted. Returns a function that unsubscribes. */
  onUserGone?(principal: Principal, gone: () => void): () => void;
}

/** One login attempt. It ends with a principal or a rejection, and is not reused. */
export interface SaslExchange {
  /**
   * Handles the client's next SASL message. If authentication fails, it rejects with
   * SASL_AUTHENTICATION_FAILED. The error message is safe to send to the client, because it does
   * not reveal whether the user exists.
   */
  answer(message: Uint8Array): Promise<SaslResponse>;
  /** The identity that the client claimed, for logging only. */
  readonly claim?: LoginClaim;
}

export interface LoginClaim {
  /** The user name that the client tried to log in with. */
  readonly user?: string;
  /** The reason for the rejection, if it must not be revealed to the client. */
  readonly cause?: string;
}

export interface SaslResponse {
  /** The reply to the client, which may be empty. */
  readonly reply: Uint8Array;
  /** Set once the client has authenticated. Valid until `expiresAtMs`. */
  readonly principal?: Principal;
}
