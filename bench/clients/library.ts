/** A client library of JavaScript, in the few words that this comparison needs. */

export interface ClientLibrary {
  /** Gives what sends one batch of `values` to the only partition of `topic`, and resolves when it is acknowledged. */
  openProducer(topic: string): Promise<(values: readonly Buffer[]) => Promise<void>>;
  /** From the first record on, one by one as an application gets them, until `take` says that it has all. */
  read(topic: string, take: (value: Buffer) => boolean): Promise<void>;
}

/** What an application sends. */
export interface SendShape {
  readonly recordBytes: number;
  readonly recordsEach: number;
  /** How many sends wait for their answer at the same time. */
  readonly inFlight: number;
}

export const BATCHES: SendShape = { recordBytes: 1024, recordsEach: 1000, inFlight: 5 };

/** What bench/loads/javascript-client.ts asks a process for. */
export interface ClientOrder {
  readonly library: 'flotilla' | 'kafkajs' | 'platformatic';
  /** As this library wants them. */
  readonly servers: readonly string[];
  readonly topic: string;
  readonly kind: 'produce' | 'read';
  /** For `produce`. */
  readonly shape: SendShape;
  readonly warmupMs: number;
  readonly measureMs: number;
  /** That the topic holds: for `read`. */
  readonly records: number;
}

export interface ClientResult {
  readonly recordsPerSecond: number;
  readonly clientCpuMicrosPerRecord: number;
}
