/** Per-second counts of the recent traffic on the partitions that this broker leads. */
import type { Traffic, TrafficBySecond } from '../../api/views/brokers.ts';
import type { Clock } from '../../platform/clock.ts';

interface Second {
  at: number;
  traffic: { -readonly [Key in keyof Traffic]: Traffic[Key] };
}

export const TRAFFIC_SECONDS = 60;
const MS = 1000;
const NOTHING: Traffic = { bytesIn: 0, recordsIn: 0, bytesOut: 0, recordsOut: 0 };

export class RecentTraffic {
  private readonly clock: Pick<Clock, 'now'>;
  /**
   * A ring buffer with the traffic of each recent second. It has one more slot than is reported,
   * because the current second is incomplete.
   */
  private readonly seconds: Second[] = Array.from({ length: TRAFFIC_SECONDS + 1 }, () => ({
    at: -1,
    traffic: { ...NOTHING },
  }));

  constructor(clock: Pick<Clock, 'now'>) {
    this.clock = clock;
  }

  appended(bytes: number, records: number): void {
    const { traffic } = this.current();
    traffic.bytesIn += bytes;
    traffic.recordsIn += records;
  }

  fetched(bytes: number, records: number): void {
    const { traffic } = this.current();
    traffic.bytesOut += bytes;
    traffic.recordsOut += records;
  }

  committed(seconds: number): void {
    const { traffic } = this.current();
    const micros = Math.round(seconds * 1e6);
    const { count = 0, totalMicros = 0, maxMicros = 0 } = traffic.commits ?? {};
    traffic.commits = {
      count: count + 1,
      totalMicros: totalMicros + micros,
      maxMicros: Math.max(maxMicros, micros),
    };
  }

  /** Returns the traffic of completed seconds, oldest first. */
  latest(): TrafficBySecond {
    const now = Math.floor(this.clock.now() / MS);
    const shown: [string, Traffic][] = [];
    for (let at = now - TRAFFIC_SECONDS; at < now; at += 1) {
      const second = this.seconds[slotOf(at)]!;
      shown.push([String(at), second.at === at ? { ...second.traffic } : NOTHING]);
    }
    return Object.fromEntries(shown);
  }

  private current(): Second {
    const at = Math.floor(this.clock.now() / MS);
    const second = this.seconds[slotOf(at)]!;
    if (second.at !== at) {
      second.at = at;
      second.traffic = { ...NOTHING };
    }
    return second;
  }
}

/**
 * Returns the ring buffer slot for `at`, a time in seconds since 1970. `at` can be negative,
 * because a simulation's clock may start before 1970.
 */
function slotOf(at: number): number {
  const length = TRAFFIC_SECONDS + 1;
  return ((at % length) + length) % length;
}
