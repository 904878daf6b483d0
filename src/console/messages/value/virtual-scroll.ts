/**
 * Represents a long text as lines that are built on demand, so that a view renders only the visible
 * ones.
 */

export type SpanKind = 'plain' | 'key' | 'string' | 'number' | 'word' | 'place' | 'unseen';

export interface Span {
  readonly kind: SpanKind;
  readonly text: string;
  /** The name of an invisible character, for its tooltip. */
  readonly title?: string;
}

export interface ShownLines {
  readonly count: number;
  line(index: number): readonly Span[];
}

/**
 * A growable list of integers, such as the start position of each line. It uses a typed array to
 * save memory, because a text can have hundreds of thousands of lines.
 */
export class NumberList {
  length = 0;
  private numbers = new Uint32Array(256);

  push(value: number): void {
    if (this.length === this.numbers.length) {
      const larger = new Uint32Array(this.length * 2);
      larger.set(this.numbers);
      this.numbers = larger;
    }
    this.numbers[this.length] = value;
    this.length += 1;
  }

  at(index: number): number {
    return this.numbers[index] ?? 0;
  }
}

/** Returns `at`, or the position before it if cutting there would split a surrogate pair. */
export function cutBefore(text: string, at: number): number {
  const unit = text.charCodeAt(at);
  return unit >= 0xdc00 && unit <= 0xdfff ? at - 1 : at;
}
