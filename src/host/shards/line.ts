/**
 * Calls between the main thread and a shard. All calls and answers of one turn leave as one message. The other side begins the
 * calls in the order in which they were made, so what was told before a question is known when it is answered.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Channel } from '../../platform/threads.ts';
import { MessageReader } from './message-reader.ts';
import { MessageWriter } from './message-writer.ts';

type Handler = (...parameters: never[]) => unknown;
type Handlers<Calls> = { readonly [Name in keyof Calls]: Handler };

/** What the other side serves. Arguments and answers are plain data, of which it gets copies. */
export interface Remote<Calls extends Handlers<Calls>> {
  /** Nobody waits for it. If it throws, the thread ends. */
  tell<Name extends keyof Calls & string>(name: Name, ...values: Parameters<Calls[Name]>): void;
  ask<Name extends keyof Calls & string>(
    name: Name,
    ...values: Parameters<Calls[Name]>
  ): Promise<Awaited<ReturnType<Calls[Name]>>>;
}

interface Asker {
  readonly resolve: (answer: never) => void;
  readonly reject: (error: unknown) => void;
}

/** `[name, number, arguments]`, with the number 0 if nobody waits; or `[one of these, number, value]`. */
type Entry = readonly [string | number, number, unknown];
const ANSWER = 0;
const FAILURE = 1;
const RECEIPT = 2;

/** A long turn sends what it has, so that the other thread can begin. A batch keeps its whole message in memory. */
const MESSAGE_BYTES = 256 * 1024;
const RECEIPT_EVERY_BYTES = 1024 * 1024;
const WAITING_BYTES_MAX = 64 * 1024 * 1024;
const NUMBER_MAX = 0x3fff_ffff;

export class Line {
  private readonly channel: Channel;
  private readonly writer = new MessageWriter();
  private readonly reader = new MessageReader();
  private readonly handlers = new Map<string, Handler>();
  private readonly askers = new Map<number, Asker>();
  private lastTasks: (() => void)[] = [];
  private lastNumber = 0;
  private isScheduled = false;
  private isClosed = false;
  /** Sent, and not known to be read. */
  private waitingBytes = 0;
  /** Read, and the other side does not know it. */
  private readBytes = 0;

  constructor(channel: Channel) {
    this.channel = channel;
    channel.handle((message) => this.received(message));
  }

  /** The other thread does not keep up. Whoever can say a thing again later drops it. */
  get isFull(): boolean {
    return this.waitingBytes > WAITING_BYTES_MAX;
  }

  serve<Calls extends Handlers<Calls>>(handlers: Calls): void {
    for (const [name, handler] of Object.entries<Handler>(handlers)) {
      this.handlers.set(name, handler);
    }
  }

  to<Calls extends Handlers<Calls>>(): Remote<Calls> {
    return {
      tell: (name, ...values) => this.write([name, 0, values]),
      ask: (name, ...values) => this.ask(name, values),
    };
  }

  /** Runs the task just before the message of this turn leaves, so that it can add to it. */
  atEndOfTurn(task: () => void): void {
    this.lastTasks.push(task);
    this.schedule();
  }

  /** The other thread has stopped. */
  close(): void {
    this.isClosed = true;
    for (const { reject } of this.askers.values()) {
      reject(new BrokerError('NETWORK_EXCEPTION', 'This broker stops; the outcome is unknown.'));
    }
    this.askers.clear();
  }

  private ask(name: string, values: readonly unknown[]): Promise<never> {
    if (this.isClosed) {
      return Promise.reject(new BrokerError('NOT_LEADER_OR_FOLLOWER', 'This broker stops.'));
    }
    const number = (this.lastNumber = (this.lastNumber % NUMBER_MAX) + 1);
    return new Promise((resolve, reject) => {
      this.write([name, number, values]);
      this.askers.set(number, { resolve, reject });
    });
  }

  private write(entry: Entry): void {
    if (this.isClosed) return;
    this.writer.add(entry);
    if (this.writer.bytes >= MESSAGE_BYTES) this.flush();
    else this.schedule();
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.channel.atEndOfTurn(() => {
      for (const task of this.lastTasks) task();
      this.lastTasks = [];
      this.isScheduled = false;
      this.flush();
    });
  }

  private flush(): void {
    if (this.writer.isEmpty || this.isClosed) return;
    this.waitingBytes += this.writer.bytes;
    this.channel.send(this.writer.finish());
  }

  private received(message: Uint8Array): void {
    if (this.isClosed) return;
    for (const [what, number, value] of this.reader.read(message) as Entry[]) {
      if (what === RECEIPT) this.waitingBytes -= number;
      else if (typeof what === 'number') this.answered(number, what === ANSWER, value);
      else if (number === 0) this.call(what, value);
      else this.answer(what, number, value);
    }
    this.readBytes += message.length;
    if (this.readBytes < RECEIPT_EVERY_BYTES) return;
    this.write([RECEIPT, this.readBytes, undefined]);
    this.readBytes = 0;
  }

  private call(name: string, values: unknown): unknown {
    return this.handlers.get(name)!(...(values as never[]));
  }

  private answer(name: string, number: number, values: unknown): void {
    try {
      this.answerWith(number, Promise.resolve(this.call(name, values)));
    } catch (error) {
      this.reply([FAILURE, number, error]);
    }
  }

  /** On its own, so that nothing that waits refers to the arguments: they may hold a large batch. */
  private answerWith(number: number, answer: Promise<unknown>): void {
    answer.then(
      (value) => this.reply([ANSWER, number, value]),
      (error: unknown) => this.reply([FAILURE, number, error]),
    );
  }

  /** An error may refer to anything. That must fail one call, and not the broker. */
  private reply(entry: Entry): void {
    try {
      this.write(entry);
    } catch (error) {
      const [what, number, value] = entry;
      this.write([FAILURE, number, new Error(String(what === FAILURE ? value : error))]);
    }
  }

  private answered(number: number, isAnswer: boolean, value: unknown): void {
    const asker = this.askers.get(number)!;
    this.askers.delete(number);
    if (isAnswer) asker.resolve(value as never);
    else asker.reject(value);
  }
}
