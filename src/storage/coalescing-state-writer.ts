/**
 * Persists a value that changes often. Each write stores the whole value, and changes that are made
 * during a write go into the next one. If a write fails, the next call to `store` tries again.
 */
export class CoalescingStateWriter {
  private readonly write: () => Promise<void>;
  private changes = 0;
  private changesStored = 0;
  private storing: Promise<void> | undefined;

  /** `write` must store the state as of the moment it is called. */
  constructor(write: () => Promise<void>) {
    this.write = write;
  }

  get isStored(): boolean {
    return this.changesStored === this.changes;
  }

  changed(): void {
    this.changes += 1;
  }

  /** Resolves when every change so far is durable. */
  async store(): Promise<void> {
    const wanted = this.changes;
    while (this.changesStored < wanted) {
      this.storing ??= this.writeOnce().finally(() => (this.storing = undefined));
      await this.storing;
    }
  }

  private async writeOnce(): Promise<void> {
    const upTo = this.changes;
    await this.write();
    this.changesStored = upTo;
  }
}
