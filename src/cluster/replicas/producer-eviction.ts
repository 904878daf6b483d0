/**
 * Frees the producer state of a broker's replicas: that of expired producers, and that of the
 * longest-idle producers while the broker holds more than `broker.producers.max`.
 *
 * Each broker decides for its own replicas, so the replicas of a partition can evict different
 * producers. None evicts a producer that may still be retrying a batch, so a new leader recognizes
 * the same retries as the old one.
 */
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import { PRODUCERS_MAX } from '../../partition/producer-table.ts';
import type { Producers } from '../../partition/producers.ts';
import type { Meter } from '../../platform/metrics.ts';
import type { LimitMonitor } from '../limit-monitor.ts';

export interface ProducerEvictionModules {
  readonly host: Pick<MultiRaftHost, 'allReplicas'>;
  readonly meter: Meter;
  readonly limits: LimitMonitor;
}

/** Five times the default of `delivery.timeout.ms`, after which a producer stops retrying. */
const IDLE_MS_MIN = 10 * 60 * 1000;
/** Eviction goes below the limit, so that it does not have to sort all producers at every check. */
const KEPT_RATIO = 0.9;

export class ProducerEviction {
  private readonly producersMax: number;
  private readonly modules: ProducerEvictionModules;

  constructor(producersMax: number, modules: ProducerEvictionModules) {
    this.producersMax = producersMax;
    this.modules = modules;
    const { meter, limits } = modules;
    meter.gauge(
      'flotilla_producers',
      'Idempotent producers that this broker remembers, counted once for each partition that they wrote to.',
      [],
      () => [{ labels: {}, value: this.count }],
    );
    limits.watch('producers', producersMax, () => this.count);
    // Evicting idle producers is harmless, and some applications leave one behind every few seconds.
    const recent = (table: Producers): number => table.size - table.idleTimes(IDLE_MS_MIN).length;
    limits.watch('partition-producers', PRODUCERS_MAX, () =>
      this.tables.reduce((most, table) => Math.max(most, recent(table)), 0),
    );
  }

  /** Called periodically. */
  run(): void {
    const { tables, producersMax } = this;
    for (const table of tables) table.forgetExpired();
    const { count } = this;
    if (count <= producersMax) return;
    const idleTimes = Float64Array.from(
      tables.flatMap((table) => table.idleTimes(IDLE_MS_MIN)),
    ).toSorted();
    const surplus = count - Math.floor(KEPT_RATIO * producersMax);
    const idleMsMin = idleTimes[Math.max(0, idleTimes.length - surplus)];
    if (idleMsMin === undefined) return;
    for (const table of tables) table.evictIdle(idleMsMin);
  }

  private get tables(): Producers[] {
    return [...this.modules.host.allReplicas()].flatMap(({ producers }) => producers ?? []);
  }

  private get count(): number {
    return this.tables.reduce((sum, { size }) => sum + size, 0);
  }
}
