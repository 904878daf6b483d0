/**
 * Limits how many bytes of synced entries all logs of a broker together keep in memory. Above the limit, the log that
 * was used longest ago gives up its entries: its followers have probably read them. So does a log that is not used for a
 * while. A log cannot give up what only the journal has, and that may be more than the limit. So it is asked again only when
 * its files have got more, or each write would ask all logs.
 */
import { invariant } from '../../base/invariant.ts';

export interface CacheMember {
  /** Gives up what it can and returns how many bytes it still holds. It can give up no more until it calls `loosened`. */
  release(): number;
}

/** A link in a ring, in the order of use. To delete from a Map and set again for every write would rebuild it all the time. */
class Place {
  before: Place = this;
  after: Place = this;
  bytes = 0;
  /** Used since the last call of `releaseIdle`. */
  isUsed = false;
  /** It has given up what it could, and is not in the ring. */
  isStuck = false;
  readonly member: CacheMember;

  constructor(member: CacheMember) {
    this.member = member;
  }

  leave(): void {
    this.before.after = this.after;
    this.after.before = this.before;
    this.before = this.after = this;
  }

  moveBefore(other: Place): void {
    this.leave();
    this.before = other.before;
    this.after = other;
    other.before.after = this;
    other.before = this;
  }
}

export class CacheBudget {
  private totalBytes = 0;
  private readonly places = new Map<CacheMember, Place>();
  /** The member that was used longest ago is after it. */
  private readonly ring = new Place({ release: () => 0 });

  private readonly bytesMax: number;

  constructor(bytesMax: number) {
    invariant(bytesMax > 0, 'a budget is positive');
    this.bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.totalBytes;
  }

  /** The member was used and now holds `bytes`. */
  update(member: CacheMember, bytes: number): void {
    let place = this.places.get(member);
    if (place === undefined) this.places.set(member, (place = new Place(member)));
    place.isUsed = true;
    if (!place.isStuck) place.moveBefore(this.ring);
    this.resize(place, bytes);
    this.trim();
  }

  /** The member may be able to give up more than at its last `release`. */
  loosened(member: CacheMember): void {
    const place = this.places.get(member);
    if (place?.isStuck !== true) return;
    place.isStuck = false;
    place.moveBefore(this.ring);
    this.trim();
  }

  /** Called at intervals: members that were not used since the last call give up what they can. */
  releaseIdle(): void {
    for (const place of this.places.values()) {
      if (!place.isUsed) this.release(place);
      place.isUsed = false;
    }
  }

  forget(member: CacheMember): void {
    const place = this.places.get(member);
    if (place === undefined) return;
    this.totalBytes -= place.bytes;
    place.leave();
    this.places.delete(member);
  }

  private trim(): void {
    const { ring } = this;
    while (this.totalBytes > this.bytesMax && ring.after !== ring) this.release(ring.after);
  }

  private release(place: Place): void {
    place.isStuck = true;
    place.leave();
    this.resize(place, place.member.release());
  }

  private resize(place: Place, bytes: number): void {
    if (bytes === 0) return this.forget(place.member);
    this.totalBytes += bytes - place.bytes;
    place.bytes = bytes;
  }
}
