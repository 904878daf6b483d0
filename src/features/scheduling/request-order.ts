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

interface Subject {
  readonly ids: readonly string[];
  readonly keys: readonly Uint8Array[];
  /** Equal for requests that store the same ids in the same partitions. */
  readonly placement?: string | undefined;
}

interface Entry extends Turn {
  /** Resolves once this entry and the earlier ones have passed. */
  readonly passed: Promise<unknown>;
  /** The `passed` of the entry that is directly ahead in all of the queues, if there is one. */
  readonly onlyAhead: Promise<unknown> | undefined;
}

interface Group {
  readonly placement: string;
  readonly begun: Promise<unknown>;
  /** Requests can join until the group has begun. */
  isOpen: boolean;
  /** The `passed` of the last member. */
  last: Promise<unknown>;
}

export class RequestOrder {
  /** By topic id and the hash of a key. */
  private readonly turns = new Queues();
  /** By topic id and record id. */
  private readonly requests = new Queues();
  /** By the `passed` of each member. */
  private readonly groups = new WeakMap<Promise<unknown>, Group>();

  /** True if every request so far has sent its writes. */
  get isIdle(): boolean {
    return this.turns.isEmpty;
  }

  /**
   * Starts `work` once the earlier requests with any of these ids have ended.
   *
   * Requests that wait directly behind each other with the same `placement` form a group. All but
   * the last of them first call `workTogether` at the same time, and `work` only if that resolves
   * with false. The last one runs alone, so that no repeated attempt of another can overwrite it.
   */
  async run(
    topicId: string,
    { ids, keys, placement }: Subject,
    work: (turn: Turn) => Promise<void>,
    workTogether?: (turn: Turn, group: object) => Promise<boolean>,
  ): Promise<void> {
    const request = this.requests.enter(ids.map((id) => `${topicId}:${id}`));
    const names = keys.map((key) => `${topicId}:${murmur2(key)}`);
    // This orders the writes of a group whose records have no keys.
    if (placement !== undefined) names.push(`${topicId}:${placement}`);
    const turn = this.turns.enter(names);
    try {
      if (placement !== undefined) {
        const group = this.join(request, placement);
        await group.begun;
        group.isOpen = false;
        if (group.last !== request.passed && (await workTogether?.(turn, group))) return;
      }
      await request.begun;
      await work(turn);
    } finally {
      turn.pass();
      request.pass();
    }
  }

  private join(request: Entry, placement: string): Group {
    const ahead = request.onlyAhead && this.groups.get(request.onlyAhead);
    const group =
      ahead?.isOpen && ahead.placement === placement
        ? ahead
        : { placement, begun: request.begun, isOpen: true, last: request.passed };
    group.last = request.passed;
    this.groups.set(request.passed, group);
    return group;
  }
}

/** One queue for each name. Only its last entry is stored, which waits for the one before it. */
class Queues {
  private readonly last = new Map<string, Promise<unknown>>();

  get isEmpty(): boolean {
    return this.last.size === 0;
  }

  enter(names: readonly string[]): Entry {
    const { last } = this;
    const earlier = new Set(names.map((name) => last.get(name)));
    const begun = Promise.all([...earlier].filter((one) => one !== undefined));
    let pass!: () => void;
    const passed = new Promise<void>((resolve) => (pass = resolve)).then(() => begun);
    for (const name of names) last.set(name, passed);
    void passed.then(() => {
      for (const name of names) if (last.get(name) === passed) last.delete(name);
    });
    return { begun, pass, passed, onlyAhead: earlier.size === 1 ? [...earlier][0] : undefined };
  }
}
