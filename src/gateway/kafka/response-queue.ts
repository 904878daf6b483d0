/**
 * Sends the responses of one connection in request order: a response that is ready early waits for
 * the earlier responses. The session limits the number and size of the waiting responses.
 */
import type { SendQueue } from '../memory/send-queue.ts';
import type { UnsentFrame } from '../memory/unsent-frames.ts';

type Chunks = readonly Uint8Array[];

interface Slot {
  /**
   * The encoded response, or 'none' if the request has no response. Undefined while the request is
   * still being handled.
   */
  answer: UnsentFrame | 'none' | undefined;
}

export class ResponseQueue {
  private readonly sendQueue: Pick<SendQueue, 'send' | 'park'>;
  private readonly slots: Slot[] = [];
  private held = 0;

  constructor(sendQueue: Pick<SendQueue, 'send' | 'park'>) {
    this.sendQueue = sendQueue;
  }

  /** The number of requests whose response has not been sent yet. */
  get openCount(): number {
    return this.slots.length;
  }

  /** The total size of the responses that are ready but are waiting for an earlier response. */
  get heldBytes(): number {
    return this.held;
  }

  /**
   * Reserves the next place in the response order, and returns a function that supplies the
   * response. Call that function exactly once. Pass 'none' if the request has no response.
   */
  open(): (response: Chunks | 'none') => void {
    const slot: Slot = { answer: undefined };
    this.slots.push(slot);
    return (response) => {
      if (response !== 'none' && slot !== this.slots[0]) {
        slot.answer = this.sendQueue.park(response);
        this.held += slot.answer.bytes;
        return;
      }
      slot.answer = 'none';
      if (response !== 'none') this.sendQueue.send(response);
      this.sendReady();
    };
  }

  private sendReady(): void {
    for (let answer; (answer = this.slots[0]?.answer) !== undefined;) {
      this.slots.shift();
      if (answer === 'none') continue;
      this.held -= answer.bytes;
      this.sendQueue.send(answer);
    }
  }
}
