/**
 * Brings the states of this broker's share partitions to their coordinators. One write is under way for each group, and the next
 * carries all that has changed meanwhile, so load makes writes larger and not more. A write has whole states, and may be
 * repeated: a new coordinator costs no locks.
 */
import type { Clock } from '../../platform/clock.ts';
import type {
  CoordinatorAnswer,
  CoordinatorCall,
  StateWrite,
  Written,
} from '../../share/coordinator-calls.ts';
import { sleep } from './waiting.ts';

export type AskCoordinator = (groupId: string, call: CoordinatorCall) => Promise<CoordinatorAnswer>;

export interface Writer {
  readonly groupId: string;
  /** Undefined: it is closed. */
  prepareWrite(): PreparedWrite | undefined;
}

export interface PreparedWrite {
  readonly write: StateWrite;
  done(isTaken: boolean, isCoordinatorFull: boolean): void;
  /** The write will be tried again. */
  failed(error: unknown): void;
}

/** With one more state of the largest kind, it still fits into a batch of the coordinator. */
const WRITE_BYTES_MAX = 128 * 1024;
/** The key of a record, at most. */
const KEY_BYTES = 900;
const RETRY_MS = 100;

export class StateWrites {
  private readonly clock: Clock;
  private readonly ask: AskCoordinator;
  /** The groups that have a write under way, and who waits for the next. */
  private readonly waiting = new Map<string, Set<Writer>>();

  constructor(clock: Clock, ask: AskCoordinator) {
    this.clock = clock;
    this.ask = ask;
  }

  add(writer: Writer): void {
    const known = this.waiting.get(writer.groupId);
    if (known !== undefined) return void known.add(writer);
    const writers = new Set([writer]);
    this.waiting.set(writer.groupId, writers);
    void this.run(writer.groupId, writers);
  }

  private async run(groupId: string, writers: Set<Writer>): Promise<void> {
    // The other partitions of the same request come along.
    await Promise.resolve();
    while (writers.size > 0) {
      const prepared = take(writers);
      if (prepared.size === 0) continue;
      const writes = Array.from(prepared.values(), ({ write }) => write);
      let answer: Written;
      try {
        answer = (await this.ask(groupId, { kind: 'write', writes })) as Written;
      } catch (error) {
        for (const [writer, one] of prepared) {
          one.failed(error);
          writers.add(writer);
        }
        await sleep(this.clock, RETRY_MS);
        continue;
      }
      [...prepared.values()].forEach((one, at) =>
        one.done(answer.isTaken[at] === true, answer.isFull),
      );
    }
    this.waiting.delete(groupId);
  }
}

function take(writers: Set<Writer>): Map<Writer, PreparedWrite> {
  const prepared = new Map<Writer, PreparedWrite>();
  let bytes = 0;
  for (const writer of writers) {
    if (bytes >= WRITE_BYTES_MAX) break;
    writers.delete(writer);
    const one = writer.prepareWrite();
    if (one === undefined) continue;
    prepared.set(writer, one);
    bytes += KEY_BYTES + (one.write.state?.length ?? 0);
  }
  return prepared;
}
