/** Interns values: each distinct text gets a number, in order of first appearance. */
export class Numbering<T> {
  readonly values: T[] = [];
  private readonly numbers = new Map<string, number>();

  numberOf(text: string, make: () => T): number {
    let number = this.numbers.get(text);
    if (number === undefined) {
      number = this.values.length;
      this.numbers.set(text, number);
      this.values.push(make());
    }
    return number;
  }
}
