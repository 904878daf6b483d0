/**
 * The beats of one broker. Nearly all of them repeat what they said before, to replicas to which nothing has happened
 * since. These replicas rest, and such a beat counts as accepted without being decoded.
 */
import type { PartitionKey } from '../model/topic-partition.ts';
import { BEAT_BYTES, decodeBeat, isEmptyBeat, isSameBeat } from './wire/beats-wire.ts';
import type { Beat } from './wire/peer-item.ts';

/** What a replica makes of a beat. The key is that of a replica that rests from now on. */
export type Heard = 'refused' | 'accepted' | { readonly resting: PartitionKey };

export interface BeatsFromModules {
  /** Gives the beat to its replica. */
  readonly hear: (beat: Beat) => Heard;
  /** No beat speaks for the resting replica any more. */
  readonly rouse: (key: PartitionKey) => void;
}

export class BeatsFrom {
  private readonly modules: BeatsFromModules;
  private latest = new DataView(new ArrayBuffer(0));
  /** The replicas that rest, by their place in the latest list. */
  private readonly resting: (PartitionKey | undefined)[] = [];
  private readonly places = new Map<PartitionKey, number>();
  /** When the latest list came, in ticks. */
  heardAt = 0;

  constructor(modules: BeatsFromModules) {
    this.modules = modules;
  }

  /** Returns the places whose replicas do not agree. Undefined if all replicas rest and go on resting. */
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

  /** Something happened to the replica, so it must hear the next beat itself. */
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
    // Holes would make the list slow.
    while (this.resting.length < place) this.resting.push(undefined);
    this.resting[place] = key;
    this.places.set(key, place);
  }
}
