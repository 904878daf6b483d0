/**
 * Processes the lists of beats (heartbeats of idle partitions) received from one broker. Nearly all
 * beats are the same as in the previous list and go to replicas that have not changed since. Those
 * replicas are resting (see heartbeats.ts), and their beats count as accepted without being
 * decoded.
 */
import type { PartitionKey } from '../model/topic-partition.ts';
import { BEAT_BYTES, decodeBeat, isEmptyBeat, isSameBeat } from './wire/beats-wire.ts';
import type { Beat } from './wire/peer-item.ts';

/** A replica's response to a beat. `resting` means that it accepted the beat and is now resting. */
export type Heard = 'refused' | 'accepted' | { readonly resting: PartitionKey };

export interface BeatsFromModules {
  /** Passes the beat to its replica. */
  readonly hear: (beat: Beat) => Heard;
  /** Wakes a resting replica because no beat keeps it resting any longer. */
  readonly rouse: (key: PartitionKey) => void;
}

export class BeatsFrom {
  private readonly modules: BeatsFromModules;
  private latest = new DataView(new ArrayBuffer(0));
  /** The resting replicas, by their slot in the latest list. */
  private readonly resting: (PartitionKey | undefined)[] = [];
  private readonly places = new Map<PartitionKey, number>();
  /** When the latest list arrived, in ticks. */
  heardAt = 0;

  constructor(modules: BeatsFromModules) {
    this.modules = modules;
  }

  /**
   * Returns the slots whose replicas rejected their beat, or undefined if all replicas were resting
   * and still are.
   */
  received(beats: Uint8Array, nowTicks: number): number[] | undefined {
    const { resting, latest: before } = this;
    // A copy, because the list outlives its frame.
    const bytes = new Uint8Array(beats);
    this.latest = new DataView(bytes.buffer);
    const count = bytes.length / BEAT_BYTES;
    const refused: number[] = [];
    let hasNews = false;
    for (let place = 0; place < Math.max(count, resting.length); place += 1) {
      const key = resting[place];
      if (key !== undefined) {
        if (place < count && isSameBeat(before, this.latest, place)) continue;
        this.modules.rouse(key);
        hasNews = true;
      }
      if (place >= count || isEmptyBeat(this.latest, place)) continue;
      hasNews = true;
      const outcome = this.modules.hear(decodeBeat(bytes, place));
      if (outcome === 'refused') refused.push(place);
      else if (outcome !== 'accepted') this.rests(outcome.resting, place);
    }
    resting.length = Math.min(resting.length, count);
    this.heardAt = nowTicks;
    return hasNews ? refused : undefined;
  }

  /** The replica woke up, so it must process the next beat itself. */
  roused(key: PartitionKey): void {
    const place = this.places.get(key);
    if (place === undefined) return;
    this.places.delete(key);
    this.resting[place] = undefined;
  }

  rouseAll(): void {
    for (const key of [...this.places.keys()]) this.modules.rouse(key);
  }

  private rests(key: PartitionKey, place: number): void {
    // Avoids a sparse array, which would be slow.
    while (this.resting.length < place) this.resting.push(undefined);
    this.resting[place] = key;
    this.places.set(key, place);
  }
}
