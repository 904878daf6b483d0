/** When a round's events are due, what they hold, and which of them the groups have handled. */
import { FLEET, type Handled, RAMP_MS, type Round } from './plan.ts';

/** Independent random moments, as for the requests of many users. */
export function dueTimesOf({ rate, startMs, measureMs }: Round): Float64Array {
  const spanMs = RAMP_MS + measureMs;
  const length = Math.round((rate * spanMs) / 1000);
  return Float64Array.from({ length }, () => startMs + Math.random() * spanMs).sort();
}

export function encodeEvent({ id }: Round, index: number, dueMs: number): Buffer {
  const value = Buffer.alloc(FLEET.eventBytes, 'x');
  value.writeUInt32BE(id, 0);
  value.writeUInt32BE(index, 4);
  value.writeDoubleBE(dueMs, 8);
  return value;
}

export class HandledEvents {
  private readonly round: Round;
  private readonly indexes = Array.from({ length: FLEET.groups }, () => new Set<number>());
  private readonly members = new Set<number>();
  private readonly latenciesMs: number[] = [];
  private lastMs = 0;

  constructor(round: Round) {
    this.round = round;
  }

  /** Members are numbered across the groups. Only a group's first handling of an event counts. */
  add(member: number, { buffer, byteOffset, length }: Uint8Array, atMs: number): void {
    const view = new DataView(buffer, byteOffset, length);
    const [indexes, index] = [this.indexes[groupOf(member)]!, view.getUint32(4)];
    if (view.getUint32(0) !== this.round.id || indexes.has(index)) return;
    indexes.add(index);
    this.members.add(member);
    this.lastMs = atMs;
    const dueMs = view.getFloat64(8);
    if (dueMs >= this.round.startMs + RAMP_MS) this.latenciesMs.push(atMs - dueMs);
  }

  /** Summed over the groups. */
  missingOf(sent: number): number {
    return this.indexes.reduce((sum, { size }) => sum + sent - size, 0);
  }

  figures(sent: number): Handled {
    const missing = this.missingOf(sent);
    if (missing > 0) throw new Error(`The groups have missed ${missing} of their events.`);
    const sorted = Float64Array.from(this.latenciesMs).sort();
    const at = (share: number): number => sorted[Math.floor(sorted.length * share)]!;
    const { startMs, measureMs } = this.round;
    return {
      p50Ms: at(0.5),
      p99Ms: at(0.99),
      reachedRate: (1000 * sent) / Math.max(this.lastMs - startMs, RAMP_MS + measureMs),
      idleMembers: FLEET.groups * FLEET.members - this.members.size,
    };
  }
}

export function groupOf(member: number): number {
  return member % FLEET.groups;
}
