/**
 * Keeps the schedule and cancel requests that one broker routes in their order of arrival, although
 * a request with ids takes several round trips. It holds only the requests that are in flight.
 */
import { murmur2 } from '../../record/murmur2.ts';

export interface Turn {
  /** Resolves once the earlier requests with any of the request's keys have sent their writes. */
  readonly begun: Promise<unknown>;
  /** Call this once the request has sent its writes. */
  readonly pass: () => void;
}

export class RequestOrder {
  /** By topic id and the hash of a key. */
  private readonly turns = new Queues();
  /** By topic id and record id. */
  private readonly requests = new Queues();

  /** True if every request so far has sent its writes. */
  get isIdle(): boolean {
    return this.turns.isEmpty;
  }

  /** Starts `work` once the earlier requests with any of these ids have ended. */
  async run<Result>(
    topicId: string,
    { ids, keys }: { readonly ids: readonly string[]; readonly keys: readonly Uint8Array[] },
    work: (turn: Turn) => Promise<Result>,
  ): Promise<Result> {
    const request = this.requests.enter(ids.map((id) => `${topicId}:${id}`));
    const turn = this.turns.enter(keys.map((key) => `${topicId}:${murmur2(key)}`));
    try {
      await request.begun;
      return await work(turn);
    } finally {
      turn.pass();
      request.pass();
    }
  }
}

/** One queue for each name. Only its last entry is stored, which waits for the one before it. */
class Queues {
  private readonly last = new Map<string, Promise<unknown>>();

  get isEmpty(): boolean {
    return this.last.size === 0;
  }

  enter(names: readonly string[]): Turn {
    const { last } = this;
    const earlier = new Set(names.map((name) => last.get(name)));
    const begun = Promise.all([...earlier].filter((one) => one !== undefined));
    let pass!: () => void;
    const passed = new Promise<void>((resolve) => (pass = resolve)).then(() => begun);
    for (const name of names) last.set(name, passed);
    void passed.then(() => {
      for (const name of names) if (last.get(name) === passed) last.delete(name);
    });
    return { begun, pass };
  }
}
