/** Sizes the fetches of one Kafka connection, within the broker's memory for responses. */
import type { ReadBudget } from '../../cluster/local-broker.ts';
import { abortable } from '../../platform/timers.ts';
import type { Reservation, ResponseMemory } from '../memory/response-memory.ts';
import type { KafkaLimits } from './limits.ts';

export interface ConnectionMemoryModules {
  readonly memory: ResponseMemory;
  readonly limits: KafkaLimits;
  /** The connection's response bytes that have not been written to the network yet. */
  readonly unsentBytes: () => number;
  /** Called when a fetch's byte limit is reduced because the shared memory is exhausted. */
  readonly cutShort: () => void;
}

export interface FetchReservation extends ReadBudget {
  close(): void;
}

export class ConnectionMemory {
  private readonly modules: ConnectionMemoryModules;
  /** Bytes reserved for fetches that have no response yet. */
  private reading = 0;

  constructor(modules: ConnectionMemoryModules) {
    this.modules = modules;
  }

  /**
   * Opens a memory reservation for one fetch, limited to the number of bytes that `most` returns.
   * Close the reservation when the response is ready.
   */
  openReservation(most: () => number): FetchReservation {
    const { memory, cutShort } = this.modules;
    let own = 0;
    /** Covers the first batch, which may exceed `own`. */
    let turn: Reservation | undefined;
    let offered: (() => void) | undefined;
    const resize = (bytes: number): number => {
      if (offered) memory.withdraw(offered);
      this.reading += bytes - own;
      memory.change(bytes - own);
      return (own = bytes);
    };
    const keep = (bytes: number, firstBatchBytes?: number): void => {
      if (firstBatchBytes !== undefined) memory.sawBatch(firstBatchBytes);
      turn?.close();
      turn = undefined;
      resize(bytes);
    };
    return {
      admit: (signal) => {
        turn ??= memory.tryReserve();
        // A fetch that has records must not wait, because the others may be waiting for it.
        if (turn !== undefined || own > 0) return turn !== undefined;
        cutShort();
        const waiting = abortable<Reservation>((admitted) => memory.wait(admitted), signal);
        return waiting.then((one) => Boolean((turn = one))).catch(() => false);
      },
      take: (wanted) => {
        resize(0);
        return resize(this.shareOf(Math.min(wanted, most())));
      },
      keep,
      offer: (respond) => {
        resize(own);
        memory.offerIfFull((offered = respond));
      },
      close: () => keep(0),
    };
  }

  private shareOf(wanted: number): number {
    const { memory, limits, unsentBytes, cutShort } = this.modules;
    const own = limits.fetchBytesInFlight - this.reading - unsentBytes();
    const most = Math.min(wanted, limits.fetchBytesMax, Math.max(own, limits.fetchBytesLeast));
    const share = Math.min(most, Math.max(memory.roomFor(most), limits.fetchBytesLeast));
    if (share < most) cutShort();
    return share;
  }
}
