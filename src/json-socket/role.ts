/** The interface between a JSON socket and its writer, reader or member. */
import type { ClientCall } from '../gateway/http/request-handling/client-call.ts';
import type { ConnectionGuard } from '../platform/connection-guard.ts';
import type { Logger } from '../platform/logger.ts';
import type { EmbeddedClient, EmbeddedClientOptions } from './embedded-client.ts';
import type { SharedMemory } from './shared-memory.ts';

export interface Role {
  /** The memory of the records that the role holds. */
  readonly heldBytes: number;
  /** True while the socket should not be read. */
  readonly isFull: boolean;
  /** Throws if the frame is invalid. */
  frame(frame: Uint8Array): void;
  /** Takes on no more records, and resolves when the client has all that it is owed. */
  finish(ackMsMax: number): Promise<void>;
  /** Drops everything at once. */
  abort(): void;
}

export interface RoleHost {
  readonly call: ClientCall;
  readonly guard: ConnectionGuard;
  readonly logger: Logger;
  readonly memory: SharedMemory;
  /** False while the client has much unread data. */
  readonly hasRoom: boolean;
  /** Resolves when there may be room again, or the socket is ending. */
  roomChanged(): Promise<unknown>;
  send(frames: readonly string[]): void;
  /** Called when `heldBytes` or `isFull` may have changed. */
  update(): void;
  /** Ends the socket, after the role has finished. `isSent` means that it has the error frame. */
  fail(error: unknown, isSent?: boolean): void;
  embed(options?: Partial<Pick<EmbeddedClientOptions, 'isFull' | 'isolated'>>): EmbeddedClient;
}
