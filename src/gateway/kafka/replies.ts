/**
 * Sends the responses of one connection in request order: a response that is ready early waits for
 * those before it. The session limits their number and size.
 */
type Chunks = readonly Uint8Array[];

interface Place {
  /** Undefined until the response is ready. */
  answer: Chunks | 'none' | undefined;
  /** The size of the response while it is held back. */
  heldBytes: number;
}

export class Replies {
  private readonly send: (chunks: Chunks) => void;
  private readonly places: Place[] = [];
  private held = 0;

  constructor(send: (chunks: Chunks) => void) {
    this.send = send;
  }

  /** The number of requests whose response has not been sent yet. */
  get openCount(): number {
    return this.places.length;
  }

  /** The total size of the responses that are held back. */
  get heldBytes(): number {
    return this.held;
  }

  /**
   * Returns the function that responds to the next request. Call it once, with 'none' if the
   * request has no response.
   */
  open(): (answer: Chunks | 'none') => void {
    const place: Place = { answer: undefined, heldBytes: 0 };
    this.places.push(place);
    return (answer) => {
      place.answer = answer;
      if (place === this.places[0]) this.sendReady();
      else this.hold(place, answer);
    };
  }

  private hold(place: Place, answer: Chunks | 'none'): void {
    if (answer === 'none') return;
    for (const { length } of answer) place.heldBytes += length;
    this.held += place.heldBytes;
  }

  private sendReady(): void {
    let first = this.places[0];
    while (first?.answer !== undefined) {
      this.places.shift();
      this.held -= first.heldBytes;
      if (first.answer !== 'none') this.send(first.answer);
      first = this.places[0];
    }
  }
}
