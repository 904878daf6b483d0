/**
 * What a probe has observed. A probe sends numbered records to every partition at a steady rate,
 * reads them with a consumer group, and prints one line per event:
 *
 *   acknowledged|failed|delivered PARTITION SEQUENCE SENT_MS NOW_MS
 *
 * The times are milliseconds since 1970. The probe takes them itself, so that they do not depend on
 * when the line is read.
 */
export const PROBE = { topic: 'probe', partitions: 6, consumers: 3, intervalMs: 50 } as const;

export type EventKind = 'acknowledged' | 'failed' | 'delivered';

export interface ProbeEvent {
  readonly partition: number;
  readonly sequence: number;
  readonly sentMs: number;
  readonly atMs: number;
}

export interface Window {
  readonly startMs: number;
  readonly endMs: number;
}

export interface Gap {
  readonly ms: number;
  /** True if the gap had not ended by the end of the window, so that `ms` is a lower bound. */
  readonly isOpen: boolean;
}

export function keyOf({ partition, sequence }: Pick<ProbeEvent, 'partition' | 'sequence'>): string {
  return `${partition} ${sequence}`;
}

export class History {
  private readonly events: Record<EventKind, ProbeEvent[]> = {
    acknowledged: [],
    failed: [],
    delivered: [],
  };
  private readonly delivered = new Set<string>();

  /** Ignores a line that is no event. A repeated delivery is no progress, so it is ignored too. */
  add(line: string): void {
    const match = /^(acknowledged|failed|delivered) (\d+) (\d+) (\d+) (\d+)$/.exec(line);
    if (match === null) return;
    const kind = match[1] as EventKind;
    const [partition = 0, sequence = 0, sentMs = 0, atMs = 0] = match.slice(2).map(Number);
    const event = { partition, sequence, sentMs, atMs };
    if (kind === 'delivered') {
      if (this.isDelivered(event)) return;
      this.delivered.add(keyOf(event));
    }
    this.events[kind].push(event);
  }

  within(kind: EventKind, { startMs, endMs }: Window): ProbeEvent[] {
    return this.events[kind].filter(({ atMs }) => atMs >= startMs && atMs < endMs);
  }

  isDelivered(event: ProbeEvent): boolean {
    return this.delivered.has(keyOf(event));
  }

  /** Whether every partition has acknowledged and delivered a record sent at `ms` or later. */
  hasCaughtUp(ms: number): boolean {
    return [this.events.acknowledged, this.events.delivered].every((events) => {
      const newer = events.filter(({ sentMs }) => sentMs >= ms);
      return new Set(newer.map(({ partition }) => partition)).size === PROBE.partitions;
    });
  }

  /** The longest time within the window for which any one partition had no such event. */
  longestGap(kind: EventKind, window: Window): Gap {
    const lastMs = Array.from({ length: PROBE.partitions }, () => window.startMs);
    let closedMs = 0;
    for (const { partition, atMs } of this.within(kind, window)) {
      closedMs = Math.max(closedMs, atMs - lastMs[partition]!);
      lastMs[partition] = atMs;
    }
    const openMs = window.endMs - Math.min(...lastMs);
    return { ms: Math.max(closedMs, openMs), isOpen: openMs > closedMs };
  }
}
