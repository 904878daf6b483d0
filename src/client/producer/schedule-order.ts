/**
 * Orders one producer's `schedule` and `cancelScheduled` calls for one topic.
 *
 * A `schedule` call sends a request only while each earlier one has ended or has its last request
 * in flight. Calls with one request are therefore pipelined, and their retries are sent in order too.
 * A record names the last unfinished request with its key, so that it fails if that one has failed.
 * A cancellation affects only its ids, so it runs strictly between the other calls with those ids.
 * So does a call that changes an id's key, because a retry of the earlier one would replace it.
 *
 * The producer's backlog limits the number of calls, and its delivery timeout ends every wait.
 */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';

/** Calls `send` when the earlier calls allow it. */
export type Turn = <T>(isLast: boolean, send: () => Promise<T>) => Promise<T>;

/** A schedule request. Its id is empty once it has ended. */
export interface Request {
  id: string;
  attempt?: Promise<unknown>;
}

interface Call {
  isLastInFlight: boolean;
  wake?: () => void;
}

/** The hash of each id's key. A call waits for the earlier ones unless these are equal; NaN never is. */
type Keys = ReadonlyMap<string, number | null>;

/** The calls with an id so far. */
interface Users {
  /** Those of the last call. */
  readonly keys: Keys;
  /** Resolves once all have ended. */
  readonly all: Promise<unknown>;
  /** Resolves once the last call could begin. */
  readonly begun: Promise<unknown>;
}

export class ScheduleOrder {
  /** The last unfinished request with each key, by the key's hash. */
  readonly lastByKey = new Map<number | null, Request>();
  /** The `schedule` calls that have not ended, by number. */
  private readonly calls = new Map<number, Call>();
  private readonly byId = new Map<string, Users>();
  private count = 0;
  /** The number of the first call that the later ones must wait for. */
  private first = 0;

  cancel<T>(
    ids: readonly string[],
    signal: AbortSignal,
    work: (turn: Turn) => Promise<T>,
  ): Promise<T> {
    return this.withIds(new Map(ids.map((id) => [id, NaN])), signal, () =>
      work((_, send) => send()),
    );
  }

  async schedule(
    keys: Keys,
    signal: AbortSignal,
    work: (turn: Turn) => Promise<void>,
  ): Promise<void> {
    const number = this.count++;
    const call: Call = { isLastInFlight: false };
    this.calls.set(number, call);
    const leave = (): void => {
      this.calls.delete(number);
      call.wake?.();
      this.advance();
    };
    const unlisten = listenForAbort(signal, leave);
    const turn: Turn = async (isLast, send) => {
      while (!signal.aborted && this.first < number)
        await new Promise<void>((resolve) => (call.wake = resolve));
      try {
        const response = send();
        call.isLastInFlight = isLast;
        this.advance();
        return await response;
      } catch (error) {
        call.isLastInFlight = false;
        this.first = Math.min(this.first, number);
        this.advance();
        throw error;
      }
    };
    try {
      await this.withIds(keys, signal, () => work(turn));
    } finally {
      unlisten();
      leave();
    }
  }

  private advance(): void {
    while (this.first < this.count && this.calls.get(this.first)?.isLastInFlight !== false)
      this.first += 1;
    this.calls.get(this.first)?.wake?.();
  }

  private async withIds<T>(keys: Keys, signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    if (keys.size === 0) return work();
    const ids = [...keys.keys()];
    const { byId } = this;
    const earlier = [...new Set(ids.map((id) => byId.get(id)))].filter((one) => one !== undefined);
    const before = Promise.all(earlier.map((one) => one.all));
    const mayFollow = ids.every(
      (id) => !byId.has(id) || byId.get(id)!.keys.get(id) === keys.get(id),
    );
    const begun = mayFollow ? Promise.all(earlier.map((one) => one.begun)) : before;
    const ended = Promise.withResolvers<void>();
    const all = ended.promise
      .then(() => before)
      .then(() => {
        for (const id of ids) if (byId.get(id) === users) byId.delete(id);
      });
    const users: Users = { keys, all, begun: begun.then(() => undefined) };
    for (const id of ids) byId.set(id, users);
    const unlisten = listenForAbort(signal, ended.resolve);
    try {
      await begun;
      return await work();
    } finally {
      unlisten();
      ended.resolve();
    }
  }
}
