/**
 * Receives the heartbeats of idle Raft groups from one other broker, which sends them together in
 * one list. Most heartbeats do not change from one list to the next. An unchanged heartbeat is
 * accepted without being decoded, as long as the local replica is still idle
 * (idle-heartbeats.ts).
 */
import type { PartitionKey } from '../model/topic-partition.ts';
import {
  IDLE_HEARTBEAT_BYTES,
  decodeIdleHeartbeat,
  isEmptySlot,
  isSameHeartbeat,
} from './wire/idle-heartbeat.ts';
import type { IdleHeartbeat } from './wire/peer-item.ts';

/**
 * A replica's response to an idle heartbeat. `quiesced` means that the replica accepted the
 * heartbeat and needs no more Raft ticks until it is woken.
 */
export type HeartbeatOutcome = 'refused' | 'accepted' | { readonly quiesced: PartitionKey };

export interface HeartbeatReceiverModules {
  /** Passes the heartbeat to its replica. */
  readonly handleHeartbeat: (beat: IdleHeartbeat) => HeartbeatOutcome;
  /**
   * Wakes a quiesced (idle) replica whose heartbeat has changed or is missing from the latest list.
   */
  readonly wake: (key: PartitionKey) => void;
}

export class HeartbeatReceiver {
  private readonly modules: HeartbeatReceiverModules;
  private latest = new DataView(new ArrayBuffer(0));
  /** The quiesced (idle) replicas, by their index in the latest list of heartbeats. */
  private readonly quiesced: (PartitionKey | undefined)[] = [];
  private readonly slots = new Map<PartitionKey, number>();
  /** When the latest list of heartbeats arrived, in ticks. */
  lastContactTick = 0;

  constructor(modules: HeartbeatReceiverModules) {
    this.modules = modules;
  }

  /**
   * Processes a list of heartbeats for idle Raft groups, and returns the indexes of the rejected
   * heartbeats. Returns undefined if nothing has changed, meaning that every replica in the list
   * was already quiesced (idle) and stays so.
   */
  received(beats: Uint8Array, nowTicks: number): number[] | undefined {
    const { quiesced, latest: before } = this;
    // Copy the list of heartbeats, because it is kept longer than the frame in which it arrived.
    const bytes = new Uint8Array(beats);
    this.latest = new DataView(bytes.buffer);
    const count = bytes.length / IDLE_HEARTBEAT_BYTES;
    const refused: number[] = [];
    let hasChanges = false;
    for (let place = 0; place < Math.max(count, quiesced.length); place += 1) {
      const key = quiesced[place];
      if (key !== undefined) {
        if (place < count && isSameHeartbeat(before, this.latest, place)) continue;
        this.modules.wake(key);
        hasChanges = true;
      }
      if (place >= count || isEmptySlot(this.latest, place)) continue;
      hasChanges = true;
      const outcome = this.modules.handleHeartbeat(decodeIdleHeartbeat(bytes, place));
      if (outcome === 'refused') refused.push(place);
      else if (outcome !== 'accepted') this.markQuiesced(outcome.quiesced, place);
    }
    quiesced.length = Math.min(quiesced.length, count);
    this.lastContactTick = nowTicks;
    return hasChanges ? refused : undefined;
  }

  /**
   * Called when an idle replica becomes active again. Removes the replica from `quiesced`, so that
   * it receives every heartbeat again.
   */
  woken(key: PartitionKey): void {
    const place = this.slots.get(key);
    if (place === undefined) return;
    this.slots.delete(key);
    this.quiesced[place] = undefined;
  }

  wakeAll(): void {
    for (const key of [...this.slots.keys()]) this.modules.wake(key);
  }

  private markQuiesced(key: PartitionKey, place: number): void {
    // Pad the array up to index `place`. Assigning beyond its end would make it a sparse array,
    // which is slower.
    while (this.quiesced.length < place) this.quiesced.push(undefined);
    this.quiesced[place] = key;
    this.slots.set(key, place);
  }
}
