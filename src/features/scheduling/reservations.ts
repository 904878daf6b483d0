/**
 * Orders the requests that schedule the same id, by timestamp ordering. Each attempt of a request
 * has a version, and reserves its ids in every partition before it stores its records.
 *
 * Of two attempts, the lower one therefore either stores its record before the higher one looks for
 * it, or is refused and starts again with a higher version.
 */
import { extend, FNV_BASIS } from '../../base/fnv.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Entry } from './pending-record-index.ts';

/** Reservations are forgotten in generations. One ends after this long, or at this size. */
const GENERATION_MS = 10_000;
const GENERATION_SIZE_MAX = 50_000;
const HOLD_MS = 2000;

/** Versions follow the clock, so that an attempt rarely starts below an earlier one. */
export function versionAfter(version: number, clock: Clock): number {
  return Math.max(version + 1, Math.floor(clock.now() * 1000));
}

export class Reservations {
  private readonly clock: Clock;
  /** Versions by the hash of a topic and an id. A collision costs only another attempt. */
  private versions = new Map<number, number>();
  private olderVersions = new Map<number, number>();
  private generationEndMs = 0;
  /** No version that was forgotten, stored, or reserved with an earlier leader is above this. */
  private floor: number;
  /** No version in the maps is above this, so most attempts need no lookup. */
  private ceiling = 0;
  /** True while an id that is not in the maps has never been reserved. */
  private isComplete = true;
  /** By offset, when each hold ends. The earliest end comes first. */
  private readonly holds = new Map<number, number>();

  constructor(clock: Clock) {
    this.clock = clock;
    this.floor = versionAfter(0, clock);
  }

  /** Call this for each version in the log that an earlier leader wrote. */
  raiseFloor(version: number): void {
    this.floor = Math.max(this.floor, version);
  }

  /** Call this if an earlier leader may have reserved ids. */
  markIncomplete(): void {
    this.isComplete = false;
  }

  /** Reserves all of the ids, or returns a version that the next attempt must exceed. */
  reserve(topicId: string, ids: readonly string[], version: number): number | undefined {
    this.forgetOld();
    const hashes = hashesOf(topicId, ids);
    const contested = version > this.ceiling ? [] : hashes;
    const highest = contested.reduce((most, one) => Math.max(most, this.get(one)), this.floor);
    if (highest >= version) return highest;
    for (const hash of hashes) this.set(hash, version);
    return undefined;
  }

  /** Refuses the attempts below `version`, also if they have already reserved these ids. */
  fence(topicId: string, ids: readonly string[], version: number): void {
    this.forgetOld();
    for (const hash of hashesOf(topicId, ids)) this.set(hash, Math.max(this.get(hash), version));
  }

  /** Version 0 asks whether the id has never been reserved. */
  isReserved(topicId: string, id: string, version: number): boolean {
    if (version === 0 && !this.isComplete) return false;
    return this.get(fnv1a(id, fnv1a(topicId))) === version;
  }

  /** Gives a record's replacement in another partition time to finish before it is fenced. */
  hold({ offset }: Entry): void {
    this.holds.delete(offset);
    this.holds.set(offset, this.clock.monotonic() + HOLD_MS);
  }

  isHeld({ offset }: Entry): boolean {
    const untilMs = this.holds.get(offset);
    return untilMs !== undefined && this.clock.monotonic() < untilMs;
  }

  private get(hash: number): number {
    return this.versions.get(hash) ?? this.olderVersions.get(hash) ?? 0;
  }

  private set(hash: number, version: number): void {
    this.versions.set(hash, version);
    this.ceiling = Math.max(this.ceiling, version);
  }

  private forgetOld(): void {
    const nowMs = this.clock.monotonic();
    for (const [offset, untilMs] of this.holds) {
      if (untilMs > nowMs) break;
      this.holds.delete(offset);
    }
    if (nowMs < this.generationEndMs && this.versions.size < GENERATION_SIZE_MAX) return;
    if (this.olderVersions.size > 0) this.markIncomplete();
    for (const version of this.olderVersions.values()) this.raiseFloor(version);
    [this.olderVersions, this.versions] = [this.versions, new Map()];
    this.generationEndMs = nowMs + GENERATION_MS;
  }
}

function hashesOf(topicId: string, ids: readonly string[]): number[] {
  const seed = fnv1a(topicId);
  return ids.map((id) => fnv1a(id, seed));
}

/** Every scheduler hashes every id, so this works on the string, without encoding it. */
function fnv1a(text: string, seed = FNV_BASIS): number {
  let hash = seed;
  for (let at = 0; at < text.length; at += 1) hash = extend(hash, text.charCodeAt(at));
  return hash;
}
