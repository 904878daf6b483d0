import { KafkaJSNotImplemented } from '../errors.ts';

/**
 * A codec package that may be missing or unavailable for this platform. Loading is attempted once.
 */
export class OptionalPackage<T> {
  private readonly name: string;
  private readonly load: () => Promise<T>;
  private loading: Promise<{ readonly found: T } | { readonly error: unknown }> | undefined;

  constructor(name: string, load: () => Promise<T>) {
    this.name = name;
    this.load = load;
  }

  async loaded(): Promise<T | undefined> {
    const outcome = await this.outcome();
    return 'found' in outcome ? outcome.found : undefined;
  }

  async needed(): Promise<T> {
    const outcome = await this.outcome();
    if ('found' in outcome) return outcome.found;
    throw new KafkaJSNotImplemented(
      `This compression requires the package ${this.name}; run: npm install ${this.name}`,
      { cause: outcome.error },
    );
  }

  private outcome() {
    this.loading ??= this.load().then(
      (found) => ({ found }),
      (error: unknown) => ({ error }),
    );
    return this.loading;
  }
}
