import { KafkaJSNonRetriableError } from '../errors.ts';

/** The loops, tables and workers that a typed topic has to end when it is closed. */
export class Resources {
  private readonly topic: string;
  private readonly open = new Set<AsyncDisposable>();
  private isClosed = false;

  constructor(topic: string) {
    this.topic = topic;
  }

  add(resource: AsyncDisposable): void {
    this.checkOpen();
    this.open.add(resource);
  }

  delete(resource: AsyncDisposable): void {
    this.open.delete(resource);
  }

  checkOpen(): void {
    if (this.isClosed) throw closedError(this.topic);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all([...this.open].map(async (resource) => resource[Symbol.asyncDispose]()));
  }
}

export function closedError(topic: string): Error {
  return new KafkaJSNonRetriableError(`The object for topic ${topic} is closed.`);
}
