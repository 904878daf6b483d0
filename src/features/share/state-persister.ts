/**
 * Writes the states of this broker's share partitions to their coordinators. Each group has at most
 * one write in flight, and the next write carries everything that changed in the meantime, so load
 * makes writes larger rather than more frequent. A write contains everything that is not stored yet
 * and can be retried, so a coordinator failover loses no locks.
 */
import { sleep } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import type {
  CoordinatorAnswer,
  CoordinatorCall,
  StateWrite,
  Written,
} from '../groups/state/share/coordinator-rpc-codec.ts';

export type CallCoordinator = (
  groupId: string,
  call: CoordinatorCall,
) => Promise<CoordinatorAnswer>;

export interface Writer {
  readonly groupId: string;
  /**
   * Returns the share partition's state for the next write to the coordinator, or undefined if the
   * share partition is closed.
   */
  prepareWrite(): PreparedWrite | undefined;
}

export interface PreparedWrite {
  readonly write: StateWrite;
  done(isTaken: boolean, isCoordinatorFull: boolean): void;
  /** Called if the write failed. It will be retried. */
  failed(error: unknown): void;
}

/**
 * The size at which no more share partition states are added to a write. The last state that is
 * added can push the write over this limit. So the limit must be lower than the coordinator's
 * maximum batch size by at least the size of the largest possible state.
 */
const WRITE_BYTES_MAX = 128 * 1024;
/** An upper bound on the size of a record's key. */
const KEY_BYTES = 900;
const RETRY_MS = 100;

export class StatePersister {
  private readonly clock: Clock;
  private readonly ask: CallCoordinator;
  /**
   * Has an entry for each group with a write in flight. The value is the set of share partitions
   * whose state will go into that group's next write.
   */
  private readonly waiting = new Map<string, Set<Writer>>();

  constructor(clock: Clock, ask: CallCoordinator) {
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
    // Yield first, so that the other share partitions that the same client request changes can join
    // this write.
    await Promise.resolve();
    while (writers.size > 0) {
      const prepared = take(writers);
      if (prepared.size === 0) continue;
      const writes = Array.from(prepared.values(), ({ write }) => write);
      let response: Written;
      try {
        response = (await this.ask(groupId, { kind: 'write', writes })) as Written;
      } catch (error) {
        for (const [writer, one] of prepared) {
          one.failed(error);
          writers.add(writer);
        }
        await sleep(this.clock, RETRY_MS);
        continue;
      }
      [...prepared.values()].forEach((one, at) =>
        one.done(response.isTaken[at] === true, response.isFull),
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
    for (const { state } of [one.write, ...(one.write.pages ?? [])]) {
      bytes += KEY_BYTES + (state?.length ?? 0);
    }
  }
  return prepared;
}
