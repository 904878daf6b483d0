/**
 * Measures the idle groups (state/idle-groups.ts) in this broker's replicas. They make room when it
 * is needed, so they count toward no limit and no warning.
 */
import type { ClusterContext } from '../../cluster/context.ts';
import type { EvictableState } from '../../cluster/state-memory.ts';
import type { GroupShard } from './group-shard.ts';
import type { GroupSettings } from './state/coordinator-settings.ts';
import { idleGroupsOf } from './state/idle-groups.ts';

type Modules = Pick<ClusterContext, 'clock' | 'skippedSince'>;

interface ShardUsage {
  readonly groupIds: ReadonlySet<string>;
  readonly sizeBytes: number;
  readonly memoryBytes: number;
  readonly atMs: number;
  /** The size of the whole image at that time. */
  readonly imageBytes: number;
}

/** A measurement scans all offsets, so it is kept for this long, unless the image changes much. */
const AGE_MS_MAX = 60_000;
const CHANGE_RATIO_MAX = 1 / 32;

export class IdleGroupUsage implements EvictableState {
  private readonly modules: Modules;
  private readonly settings: GroupSettings;
  private readonly shards: () => readonly GroupShard[];
  private measured = new WeakMap<GroupShard, ShardUsage>();

  constructor(modules: Modules, settings: GroupSettings, shards: () => readonly GroupShard[]) {
    this.modules = modules;
    this.settings = settings;
    this.shards = shards;
  }

  of(shard: GroupShard): ShardUsage {
    const { image } = shard;
    const atMs = this.modules.clock.monotonic();
    const last = this.measured.get(shard);
    const isCurrent =
      last !== undefined &&
      atMs - last.atMs < AGE_MS_MAX &&
      Math.abs(image.sizeBytes - last.imageBytes) <= CHANGE_RATIO_MAX * last.imageBytes;
    if (isCurrent) return last;
    const groups = this.groupsOf(shard);
    const usage = {
      groupIds: new Set(groups.map(({ groupId }) => groupId)),
      sizeBytes: groups.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
      memoryBytes: groups.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0),
      atMs,
      imageBytes: image.sizeBytes,
    };
    this.measured.set(shard, usage);
    return usage;
  }

  bytes(): number {
    return this.shards().reduce((sum, shard) => sum + this.of(shard).memoryBytes, 0);
  }

  cutoffFor(bytes: number): number | undefined {
    this.measured = new WeakMap();
    const groups = this.shards()
      .flatMap((shard) => this.groupsOf(shard))
      .toSorted((a, b) => a.usedAtMs - b.usedAtMs);
    let freed = 0;
    const last = groups.find(({ memoryBytes }) => (freed += memoryBytes) >= bytes);
    return (last ?? groups.at(-1))?.usedAtMs;
  }

  evict(usedUntilMs: number): void {
    for (const shard of this.shards()) shard.activeCoordinator?.evictIdle(usedUntilMs);
  }

  private groupsOf({ image }: GroupShard) {
    const { clock, skippedSince } = this.modules;
    const rule = { settings: this.settings, dateMs: clock.now(), skippedSince };
    return idleGroupsOf(image, rule).map((one) => ({ ...one, ...image.costOf(one.groupId) }));
  }
}
