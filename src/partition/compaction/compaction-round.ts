/**
 * Compares what a round of compaction has set out to do with what is written to its logs meanwhile.
 * If that is more, the next round takes longer than this one, and the backlog grows without bound.
 */
import { isAtOrBefore, type Position } from '../../model/log-position.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Rewriter, SegmentView } from '../../storage/log.ts';

export interface RoundPart {
  readonly rewriter: Pick<Rewriter, 'closed' | 'open'>;
  /** The segments that the round compacts. There is at least one. */
  readonly segments: readonly SegmentView[];
}

/** A shorter round leaves no backlog to speak of, however fast its logs grow. */
const LONG_ROUND_MS = 15_000;
const MEASURE_EVERY_MS = 250;

export class CompactionRound {
  private readonly clock: Clock;
  private readonly startedMs: number;
  private readonly logs: readonly { rewriter: RoundPart['rewriter']; end: Position }[];
  private readonly bytes: number;
  private readonly laterBytesAtStart: number;
  private measured = { atMs: -Infinity, growth: 0 };

  constructor(parts: readonly RoundPart[], clock: Clock) {
    this.clock = clock;
    this.startedMs = clock.monotonic();
    this.logs = parts.map(({ rewriter, segments }) => ({ rewriter, end: segments.at(-1)!.to }));
    this.bytes = parts.flatMap(({ segments }) => segments).reduce((sum, one) => sum + one.bytes, 0);
    this.laterBytesAtStart = this.laterBytes();
  }

  /** From 0 to 1, which it reaches when the round falls behind. */
  get urgency(): number {
    return Math.min(1, this.growth, (this.clock.monotonic() - this.startedMs) / LONG_ROUND_MS);
  }

  get isBehind(): boolean {
    return this.urgency === 1;
  }

  /** The bytes written since the round began, as a multiple of those that it compacts. */
  private get growth(): number {
    const atMs = this.clock.monotonic();
    if (atMs - this.measured.atMs >= MEASURE_EVERY_MS) {
      const growth = Math.max(0, this.laterBytes() - this.laterBytesAtStart) / this.bytes;
      this.measured = { atMs, growth };
    }
    return this.measured.growth;
  }

  private laterBytes(): number {
    let bytes = 0;
    for (const { rewriter, end } of this.logs) {
      for (const segment of [...rewriter.closed, rewriter.open])
        if (segment !== undefined && isAtOrBefore(end, segment.from)) bytes += segment.bytes;
    }
    return bytes;
  }
}
