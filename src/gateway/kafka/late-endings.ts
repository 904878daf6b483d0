/**
 * Up to version 4, an EndTxn does not say which transaction it is for. A client that gave up on a connection has sent it again
 * over a new one, and may have begun its next transaction there. If the first copy arrives then, it would end that one
 * halfway. So a door remembers the connection that last added to each transaction, and takes no end from an older one.
 */
import type { TransactionalProducer } from '../../transaction/requests.ts';

/** The transactions that were added to last. A late request is seconds old. */
const REMEMBERED_MAX = 20_000;

export interface ConnectionEndings {
  added(producer: TransactionalProducer): void;
  isLate(producer: TransactionalProducer): boolean;
}

export class LateEndings {
  private connections = 0;
  private readonly addedOver = new Map<string, number>();

  /** Call this once for each connection, when it opens. */
  open(): ConnectionEndings {
    this.connections += 1;
    const connection = this.connections;
    return {
      added: (producer) => this.note(keyOf(producer), connection),
      isLate: (producer) => connection < (this.addedOver.get(keyOf(producer)) ?? 0),
    };
  }

  private note(key: string, connection: number): void {
    const { addedOver } = this;
    const newest = Math.max(connection, addedOver.get(key) ?? 0);
    addedOver.delete(key);
    addedOver.set(key, newest);
    if (addedOver.size > REMEMBERED_MAX) addedOver.delete(addedOver.keys().next().value!);
  }
}

function keyOf({ producerId, producerEpoch }: TransactionalProducer): string {
  return `${producerId} ${producerEpoch}`;
}
