/** One end of the way between two threads. Messages arrive whole, once, and in order. */
export interface Channel {
  /** The message fills its buffer, and the buffer goes to the other thread: nobody here may use it afterwards. */
  send(message: Uint8Array): void;
  /** Messages wait until this is called. */
  handle(receive: (message: Uint8Array) => void): void;
  /** Runs the task when this thread has taken in all that has arrived for it. */
  atEndOfTurn(task: () => void): void;
}

export interface Thread {
  readonly channel: Channel;
  /** For a thread that has nothing left to do. */
  end(): Promise<void>;
}

/** Further threads of a broker, each of which runs a shard. One that ends by itself ends the broker. */
export interface Threads {
  /** `number` counts from 1. */
  start(number: number): Thread;
  /** Ends the broker at once, as a crash would. */
  fail(reason: string): void;
}
