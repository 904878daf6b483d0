/**
 * Batches the heartbeats of idle Raft groups, which have nothing to replicate, into one list for a
 * peer broker.
 *
 * Each group keeps the same slot in every list. The receiver can therefore compare a list with the
 * previous one and process only the slots that changed.
 */
import type { Term } from '../model/ids.ts';
import type { PartitionKey } from '../model/topic-partition.ts';
import { IDLE_HEARTBEAT_BYTES, encodeIdleHeartbeat } from './wire/idle-heartbeat.ts';
import type { IdleHeartbeat } from './wire/peer-item.ts';

interface Sender {
  readonly key: PartitionKey;
  readonly term: Term;
}

export interface HeartbeatList {
  readonly bytes: Uint8Array;
  /**
   * The replicas that supplied a fresh heartbeat for this list, keyed by slot. Each of them must be
   * told whether the follower accepted its heartbeat. Replicas that are quiesced (no longer ticked)
   * are not included, because their previous heartbeat is simply repeated.
   */
  readonly awake: ReadonlyMap<number, Sender>;
}

export class HeartbeatSender {
  private bytes = new Uint8Array(16 * IDLE_HEARTBEAT_BYTES);
  private readonly slots = new Map<PartitionKey, number>();
  private readonly taken: (PartitionKey | undefined)[] = [];
  private readonly free: number[] = [];
  private added = new Map<number, Sender>();
  /**
   * The slots of the replicas that were recently active, which the next `list` call must check. A
   * replica keeps its slot if it has called `add` in this heartbeat interval, or if it has been
   * quiesced (is no longer ticked). Otherwise `list` frees the slot.
   */
  private unsettled = new Set<number>();

  /** The partitions that have a slot in the list of heartbeats. */
  get keys(): Iterable<PartitionKey> {
    return this.slots.keys();
  }

  keyAt(place: number): PartitionKey | undefined {
    return this.taken[place];
  }

  add(key: PartitionKey, beat: IdleHeartbeat): void {
    const place = this.slots.get(key) ?? this.take(key);
    this.bytes.set(encodeIdleHeartbeat(beat), place * IDLE_HEARTBEAT_BYTES);
    this.added.set(place, { key, term: beat.term });
  }

  /**
   * Called when a quiesced (idle) replica becomes active. An active replica keeps its slot in the
   * heartbeat list only as long as it calls `add` in every heartbeat interval.
   */
  woken(key: PartitionKey): void {
    const place = this.slots.get(key);
    if (place !== undefined) this.unsettled.add(place);
  }

  /**
   * Returns the list of heartbeats to send in this interval. A replica that is quiesced (no longer
   * ticked) does not call `add`, so its previous heartbeat is reused.
   */
  list(isQuiesced: (key: PartitionKey) => boolean): HeartbeatList {
    const awake = this.added;
    for (const place of this.unsettled) {
      const key = this.taken[place]!;
      if (!awake.has(place) && !isQuiesced(key)) this.leave(key, place);
    }
    this.unsettled = new Set(awake.keys());
    this.added = new Map();
    if (this.slots.size === 0) this.taken.length = this.free.length = 0;
    return { bytes: this.bytes.slice(0, this.taken.length * IDLE_HEARTBEAT_BYTES), awake };
  }

  private take(key: PartitionKey): number {
    const place = this.free.pop() ?? this.taken.length;
    this.taken[place] = key;
    this.slots.set(key, place);
    const end = (place + 1) * IDLE_HEARTBEAT_BYTES;
    if (end > this.bytes.length) {
      const larger = new Uint8Array(2 * end);
      larger.set(this.bytes);
      this.bytes = larger;
    }
    return place;
  }

  /** Frees the partition's slot in the list of heartbeats. An empty slot is filled with zeros. */
  private leave(key: PartitionKey, place: number): void {
    this.bytes.fill(0, place * IDLE_HEARTBEAT_BYTES, (place + 1) * IDLE_HEARTBEAT_BYTES);
    this.slots.delete(key);
    this.taken[place] = undefined;
    this.free.push(place);
  }
}
