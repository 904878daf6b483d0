import { invariant } from './invariant.ts';

/**
 * A FIFO queue with a maximum number of items. `offer` returns false when it is full, and the
 * caller decides what to do.
 */
export class BoundedQueue<T> {
  private items: (T | undefined)[] = [];
  private head = 0;

  private readonly itemsMax: number;

  constructor(itemsMax: number) {
    invariant(itemsMax > 0, 'a queue holds at least one item');
    this.itemsMax = itemsMax;
  }

  get size(): number {
    return this.items.length - this.head;
  }

  /** The item that `poll` would return. */
  get first(): T | undefined {
    return this.items[this.head];
  }

  offer(item: T): boolean {
    if (this.size >= this.itemsMax) return false;
    this.items.push(item);
    return true;
  }

  poll(): T | undefined {
    if (this.size === 0) return undefined;
    const item = this.items[this.head];
    this.items[this.head] = undefined;
    this.head += 1;
    if (this.head > 1024 && this.head * 2 > this.items.length) {
      this.items = this.items.slice(this.head);
      this.head = 0;
    }
    return item;
  }
}
