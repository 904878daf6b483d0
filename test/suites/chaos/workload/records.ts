/** The records of a run. Each has a unique id, and a value that reveals corruption. */

const PADDING_MAX = 180;

export class Ids {
  private next = 1;

  /** Reserves `count` consecutive ids, and returns the first. */
  take(count: number): number {
    const first = this.next;
    this.next += count;
    return first;
  }
}

export function valueOf(id: number): string {
  return `${id} ${'x'.repeat(id % PADDING_MAX)}`;
}

/**
 * Returns the id in a record's value. Returns -1, which is not a valid id, if `valueOf` could not
 * have produced the value.
 */
export function idOf(value: { toString(): string } | null): number {
  const text = value === null ? '' : value.toString();
  const id = Number.parseInt(text, 10);
  return text === valueOf(id) ? id : -1;
}

export function messagesOf(first: number, count: number, partition: number) {
  return Array.from({ length: count }, (_, at) => ({ value: valueOf(first + at), partition }));
}
