/** The two ways for an application to receive records: with a handler, or in a loop. */
import { type Deferred, deferred } from '../deferred.ts';
import type { SharedMessage } from '../types/share.ts';
import { ACCEPT, type AcquiredRecord } from './acquired-record.ts';

export interface Receiver {
  /** How many records the receiver can accept now. */
  readonly demand: number;
  /**
   * True if records may be prefetched for this receiver. This is the case for a handler, which
   * takes the next record as soon as it can. It is false for a `for await` loop, which might not
   * ask for another record.
   */
  readonly isEager: boolean;
  /** The receiver calls `ended` when the application is done with the record. */
  take(delivery: AcquiredRecord, ended: () => void): void;
  /** Called when the worker stops. */
  end(): void;
}

export function handlerReceiver(handler: (message: SharedMessage) => unknown): Receiver {
  const handle = async (delivery: AcquiredRecord): Promise<void> => {
    try {
      await handler(delivery.message);
      void delivery.decide(ACCEPT);
    } catch (error) {
      delivery.fail(error);
    }
  };
  return {
    demand: Infinity,
    isEager: true,
    take: (delivery, ended) => void handle(delivery).then(ended),
    end: () => undefined,
  };
}

type Step = IteratorResult<SharedMessage, undefined>;
export const DONE: Step = { done: true, value: undefined };

/**
 * Delivers records to the application's `for await` loop. Records are fetched only when the loop
 * asks for one. They are not prefetched, because the loop might never ask for another record.
 */
export class LoopReceiver implements Receiver {
  readonly isEager = false;
  private readonly waiting: Deferred<Step>[] = [];
  private hasEnded = false;

  get demand(): number {
    return this.waiting.length;
  }

  next(): Promise<Step> {
    if (this.hasEnded) return Promise.resolve(DONE);
    const step = deferred<Step>();
    this.waiting.push(step);
    return step.promise;
  }

  take(delivery: AcquiredRecord, ended: () => void): void {
    delivery.onOver = ended;
    this.waiting.shift()!.resolve({ done: false, value: delivery.message });
  }

  end(): void {
    this.hasEnded = true;
    for (const step of this.waiting.splice(0)) step.resolve(DONE);
  }
}
