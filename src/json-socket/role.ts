/** The interface between a JSON socket and its writer, reader or member. */
import type { ClientCall } from '../gateway/http/request-handling/client-call.ts';
import type { StartPacer } from '../gateway/reading/start-pacer.ts';
import type { JsonSocketModules } from '../gateway/ws/json-upgrade.ts';
import type { ConnectionGuard } from '../platform/connection-guard.ts';
import type { DeliveryQueue } from '../platform/delivery-queue.ts';
import type { Address } from '../platform/network.ts';
import type { SharedMemory } from './shared-memory.ts';
import type { SliceCache } from './slice-cache.ts';

export interface Role {
  /** The memory of the records that the role holds. */
  readonly heldBytes?: number;
  /** True while the socket should not be read. */
  readonly isFull?: boolean;
  /** True while the role's own deadline replaces the timeouts for pings and for reading. */
  readonly hasOwnDeadline?: boolean;
  /** Throws if the frame is invalid. */
  frame(frame: Uint8Array): void;
  /** Takes on no more records, and resolves when the client has all that it is owed. */
  finish?(ackMsMax: number): Promise<void>;
  /** Called when the socket has closed. */
  closed?(): void;
}

export interface RoleHost {
  readonly modules: JsonSocketModules & {
    readonly memory: SharedMemory;
    readonly cache: SliceCache;
    /** Thousands of members can acknowledge at once, and each is then sent its next record. */
    readonly acks: DeliveryQueue;
    /** A writer looks up its topic every second, and must not wait behind readers that start. */
    readonly writerLookups: StartPacer;
  };
  readonly call: ClientCall;
  readonly guard: ConnectionGuard;
  readonly remote: Address;
  /** False while the client has much unread data. */
  readonly hasRoom: boolean;
  /** Resolves when there may be room again, or the socket is ending. */
  roomChanged(): Promise<unknown>;
  send(frames: readonly string[]): void;
  /** Sends each line as a frame, once the client's quota allows it. */
  sendRecords(lines: string, authorize: () => void): Promise<void>;
  /** Called when `heldBytes` or `isFull` may have changed. */
  update(): void;
  /** Ends the socket, after the role has finished. `isSent` means that it has the error frame. */
  fail(error: unknown, isSent?: boolean): void;
  /** Ends the socket at once. */
  close(error: unknown): void;
}
