/**
 * The share partitions that a broker with several threads leads. Each shard has its own; to a worker they look like one
 * leader. It acquires in one shard at a time, as it does at one broker at a time (share/worker.ts).
 */
import type { NodeId } from '../../model/ids.ts';
import type { Clock } from '../../platform/clock.ts';
import type {
  AcknowledgeRequest,
  AcknowledgeResponse,
  FetchedPartition,
  PartitionProgress,
  SharedPartition,
} from '../../share/requests.ts';
import type { Acquired, ShareLeader, WorkerFetch, WorkerId } from '../share/share-leader.ts';

export interface ShardedSharesModules {
  readonly clock: Clock;
  /** A number below `count`. Counted turns could fall in step with the worker's turns among brokers. */
  readonly draw: (count: number) => number;
  /** By the number of the shard. The first is the main thread, which refuses partitions that do not exist. */
  readonly leaders: readonly ShareLeader[];
  readonly shardOf: (tp: SharedPartition) => number;
  readonly stop: () => void;
}

export class ShardedShares implements ShareLeader {
  private readonly modules: ShardedSharesModules;
  /** The acquisitions that are under way and wanted. */
  private readonly running = new Map<string, { broker: NodeId; serials: Set<number> }>();
  /** News in one shard ends a worker's wait, but not that in the others. Its next wait joins those. */
  private readonly waits = new Map<string, Promise<void>>();

  constructor(modules: ShardedSharesModules) {
    this.modules = modules;
  }

  async acquire(fetch: WorkerFetch): Promise<Acquired> {
    const key = keyOf(fetch);
    const { broker, serials } = this.running.get(key) ?? { ...fetch, serials: new Set<number>() };
    this.running.set(key, { broker, serials: serials.add(fetch.serial) });
    try {
      return await this.acquireInTurn(fetch, () => serials.has(fetch.serial));
    } finally {
      serials.delete(fetch.serial);
      if (serials.size === 0 && this.running.get(key)?.serials === serials)
        this.running.delete(key);
    }
  }

  async ready(fetch: WorkerFetch): Promise<void> {
    const waits = this.split(fetch).map(([shard, part]) => {
      const { groupId, partitions } = part.request;
      const key = JSON.stringify([keyOf(part), part.takesLast, groupId, partitions]);
      let wait = this.waits.get(key);
      if (wait === undefined) {
        wait = this.modules.leaders[shard]!.ready(part).finally(() => this.waits.delete(key));
        this.waits.set(key, wait);
      }
      return wait;
    });
    // A wait that was joined may be a longer one.
    await this.within(fetch.request.waitMsMax, waits);
  }

  async acknowledge(request: AcknowledgeRequest): Promise<AcknowledgeResponse> {
    let lockMs = 0;
    const partitions = await this.atShards(request.partitions, async (leader, some) => {
      const response = await leader.acknowledge({ ...request, partitions: some });
      lockMs = response.lockMs;
      return response.partitions;
    });
    return { kind: 'acknowledge', lockMs, partitions };
  }

  async release(worker: WorkerId, serial?: number): Promise<void> {
    const serials = this.running.get(keyOf(worker))?.serials;
    if (serial === undefined) serials?.clear();
    else serials?.delete(serial);
    await Promise.all(this.modules.leaders.map((leader) => leader.release(worker, serial)));
  }

  measure(
    groupId: string,
    stored: readonly PartitionProgress[],
  ): Promise<readonly PartitionProgress[]> {
    return this.atShards(stored, (leader, some) => leader.measure(groupId, some));
  }

  /** A broker that is lost cannot report the end of its connections. Each shard releases its own records. */
  endThrough(isLost: (broker: NodeId) => boolean): void {
    for (const { broker, serials } of this.running.values()) if (isLost(broker)) serials.clear();
  }

  stop(): void {
    this.modules.stop();
  }

  private async acquireInTurn(fetch: WorkerFetch, isWanted: () => boolean): Promise<Acquired> {
    const parts = this.split(fetch);
    const errors: FetchedPartition[] = [];
    const first = this.modules.draw(parts.length);
    for (let turn = 0; ; turn += 1) {
      const [shard, part] = parts[(first + turn) % parts.length]!;
      const { response, isLast } = await this.modules.leaders[shard]!.acquire(part);
      // The release has reached that shard behind the call.
      if (!isWanted()) return { response: { ...response, partitions: [] }, isLast: false };
      const partitions = [...errors, ...response.partitions];
      if (turn === parts.length - 1 || partitions.some(({ error }) => error === undefined)) {
        return { response: { ...response, partitions }, isLast };
      }
      errors.push(...response.partitions);
    }
  }

  private within(waitMs: number, waits: readonly Promise<void>[]): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = this.modules.clock.setTimer(waitMs, resolve);
      void Promise.race(waits)
        .then(resolve, reject)
        .finally(() => timer.cancel());
    });
  }

  private split(fetch: WorkerFetch): [shard: number, part: WorkerFetch][] {
    const { partitions = [] } = fetch.request;
    return Array.from(this.placesByShard(partitions), ([shard, places]) => {
      const request = { ...fetch.request, partitions: places.map((at) => partitions[at]!) };
      return [shard, { ...fetch, request }];
    });
  }

  /** Asks each shard once, before it returns. The answers are in the order of `asked`. */
  private async atShards<Asked extends SharedPartition, Answer>(
    asked: readonly Asked[],
    ask: (leader: ShareLeader, some: readonly Asked[]) => Promise<readonly Answer[]>,
  ): Promise<Answer[]> {
    const answers: Answer[] = [];
    const calls = Array.from(this.placesByShard(asked), async ([shard, places]) => {
      const found = await ask(
        this.modules.leaders[shard]!,
        places.map((at) => asked[at]!),
      );
      places.forEach((at, index) => (answers[at] = found[index]!));
    });
    await Promise.all(calls);
    return answers;
  }

  /** Never empty: somebody has to answer. */
  private placesByShard(asked: readonly SharedPartition[]): ReadonlyMap<number, number[]> {
    const places = new Map<number, number[]>(asked.length === 0 ? [[0, []]] : []);
    for (const [at, tp] of asked.entries()) {
      const shard = this.modules.shardOf(tp);
      if (!places.has(shard)) places.set(shard, []);
      places.get(shard)!.push(at);
    }
    return places;
  }
}

function keyOf({ broker, worker }: WorkerId): string {
  return `${broker}:${worker}`;
}
