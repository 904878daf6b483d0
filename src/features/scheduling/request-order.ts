/**
 * Keeps the schedule and cancel requests that one broker routes in their order of arrival, although
 * a request takes several round trips. It holds only the requests that are in flight.
 */
export class RequestOrder {
  /** By topic id. Resolves once the topic's latest request has had its turn. */
  private readonly turns = new Map<string, Promise<void>>();
  /** By topic id and record id. Resolves once the latest request with that id has ended. */
  private readonly ends = new Map<string, Promise<void>>();

  /**
   * Starts `work` once the earlier requests with any of these ids have ended. Before it writes,
   * `work` must await `inTurn`, which resolves once the topic's earlier requests have sent their writes.
   */
  async run<Result>(
    topicId: string,
    ids: readonly string[],
    work: (inTurn: () => Promise<void>) => Promise<Result>,
  ): Promise<Result> {
    const { turns, ends } = this;
    const keys = ids.map((id) => `${topicId}:${id}`);
    const earlier = new Set(keys.flatMap((key) => ends.get(key) ?? []));
    const previous = turns.get(topicId) ?? Promise.resolve();
    let ready!: () => void;
    let end!: () => void;
    const turn = new Promise<void>((resolve) => (ready = resolve)).then(() => previous);
    const ended = new Promise<void>((resolve) => (end = resolve));
    turns.set(topicId, turn);
    void turn.then(() => turns.get(topicId) === turn && turns.delete(topicId));
    for (const key of keys) ends.set(key, ended);
    try {
      await Promise.all(earlier);
      return await work(() => {
        ready();
        return turn;
      });
    } finally {
      ready();
      end();
      for (const key of keys) if (ends.get(key) === ended) ends.delete(key);
    }
  }
}
