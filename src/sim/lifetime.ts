/**
 * One incarnation of a node, from its start until it is killed. Timers, disk completions and
 * network events all belong to an incarnation. Once it has ended, nothing reaches its code anymore,
 * and its promises never settle.
 */
export class Lifetime {
  private ended = false;
  /** The callbacks that wait while the process is suspended. */
  private held: (() => void)[] | undefined;

  get isOver(): boolean {
    return this.ended;
  }

  get isSuspended(): boolean {
    return this.held !== undefined;
  }

  end(): void {
    this.ended = true;
    this.held = undefined;
  }

  /** Stops timers and deliveries as SIGSTOP does. */
  suspend(): void {
    if (!this.ended) this.held ??= [];
  }

  /** Returns the callbacks that were held during the suspension, in order. */
  resume(): readonly (() => void)[] {
    const held = this.held ?? [];
    this.held = undefined;
    return held;
  }

  /**
   * Wraps `fire` so that it is dropped after this incarnation has ended, and held while it is
   * suspended.
   */
  guard(fire: () => void): () => void {
    return () => {
      if (this.ended) return;
      if (this.held === undefined) fire();
      else this.held.push(fire);
    };
  }
}

/** Returns a promise that never settles, which is the result of any call made by a killed node. */
export function never<T>(): Promise<T> {
  return new Promise<T>(() => {});
}
