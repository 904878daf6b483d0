/**
 * The ReadIndex requests in flight. The Raft core completes them by id once a quorum has confirmed
 * leadership.
 */
import { BrokerError } from '../model/errors.ts';
import type { Position } from '../model/log-position.ts';

interface PendingRead {
  readonly resolve: (readIndex: Position) => void;
  readonly reject: (error: BrokerError) => void;
}

export class PendingReads {
  private readonly pending = new Map<number, PendingRead>();
  private nextId = 1;

  /**
   * Registers a ReadIndex request. Returns the id to pass to the Raft core, and a promise of the
   * log position at which leadership was confirmed.
   */
  open(): { readonly id: number; readonly confirmed: Promise<Position> } {
    const id = this.nextId;
    this.nextId += 1;
    const confirmed = new Promise<Position>((resolve, reject) => {
      this.pending.set(id, { resolve, reject });
    });
    return { id, confirmed };
  }

  confirm(ids: readonly number[], readIndex: Position): void {
    for (const id of ids) this.take(id)?.resolve(readIndex);
  }

  refuse(ids: readonly number[]): void {
    for (const id of ids) {
      this.take(id)?.reject(
        new BrokerError(
          'NOT_LEADER_OR_FOLLOWER',
          'The leader could not confirm that it still leads.',
        ),
      );
    }
  }

  refuseAll(): void {
    this.refuse([...this.pending.keys()]);
  }

  private take(id: number): PendingRead | undefined {
    const read = this.pending.get(id);
    this.pending.delete(id);
    return read;
  }
}
