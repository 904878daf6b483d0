/**
 * Sends the responses of one connection in request order: a response that is ready early waits for
 * the earlier responses. The session limits the number and size of the waiting responses.
 */
type Chunks = readonly Uint8Array[];

interface Slot {
  /**
   * The encoded response, or 'none' if the request has no response. Undefined while the request is
   * still being handled.
   */
  answer: Chunks | 'none' | undefined;
  /** The size of the response while it waits for an earlier response. */
  heldBytes: number;
}

export class ResponseQueue {
  private readonly send: (chunks: Chunks) => void;
  private readonly slots: Slot[] = [];
  private held = 0;

  constructor(send: (chunks: Chunks) => void) {
    this.send = send;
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
    const slot: Slot = { answer: undefined, heldBytes: 0 };
    this.slots.push(slot);
    return (response) => {
      slot.answer = response;
      if (slot === this.slots[0]) this.sendReady();
      else this.hold(slot, response);
    };
  }

  private hold(slot: Slot, response: Chunks | 'none'): void {
    if (response === 'none') return;
    for (const { length } of response) slot.heldBytes += length;
    this.held += slot.heldBytes;
  }

  private sendReady(): void {
    let first = this.slots[0];
    while (first?.answer !== undefined) {
      this.slots.shift();
      this.held -= first.heldBytes;
      if (first.answer !== 'none') this.send(first.answer);
      first = this.slots[0];
    }
  }
}
