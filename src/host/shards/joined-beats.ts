/**
 * Makes one list of the beats that the shards have for a broker, which expects one at each heartbeat and knows nothing of
 * shards. The places of the shards take turns in it, so that a beat keeps its place when another shard's list grows.
 */
import type { NodeId } from '../../model/ids.ts';
import { BEAT_BYTES } from '../beats-wire.ts';
import type { BeatItem } from '../heartbeats.ts';

export type BeatsItem = Extract<BeatItem, { kind: 'beats' }>;
export type BeatAnswer = Extract<BeatItem, { kind: 'beat-answer' }>;

export interface BeatWays {
  readonly toPeer: (to: NodeId, item: BeatItem) => void;
  /** Shard 0 is the host. */
  readonly toShard: (shard: number, from: NodeId, item: BeatItem) => void;
}

/** After so many lists without an answer, the oldest counts as lost. */
const UNANSWERED_MAX = 8;

export class JoinedBeats {
  private readonly shards: number;
  private readonly ways: BeatWays;
  /** By shard. */
  private readonly lists = new Map<NodeId, Map<number, BeatsItem>>();
  /** For each list that was sent, the sequence numbers of its parts. */
  private readonly unanswered = new Map<NodeId, Map<number, ReadonlyMap<number, number>>>();
  private readonly awaited = new Set<number>();
  private sequence = 0;

  /** `shards`: with the host. */
  constructor(shards: number, ways: BeatWays) {
    this.shards = shards;
    this.ways = ways;
  }

  /** A heartbeat begins. If a shard is still late with the last one, the others do not wait any longer. */
  begin(): void {
    if (this.awaited.size > 0) this.send();
    for (let shard = 0; shard < this.shards; shard += 1) this.awaited.add(shard);
  }

  add(shard: number, to: NodeId, list: BeatsItem): void {
    this.lists.set(to, (this.lists.get(to) ?? new Map<number, BeatsItem>()).set(shard, list));
  }

  /** The shard has added its lists for all brokers. */
  done(shard: number): void {
    if (this.awaited.delete(shard) && this.awaited.size === 0) this.send();
  }

  answered(from: NodeId, answer: BeatAnswer): void {
    const unanswered = this.unanswered.get(from);
    const parts = unanswered?.get(answer.sequence) ?? [];
    unanswered?.delete(answer.sequence);
    for (const [shard, sequence] of parts) {
      const own = answer.refused.filter((place) => place % this.shards === shard);
      const refused = own.map((place) => Math.floor(place / this.shards));
      this.ways.toShard(shard, from, { kind: 'beat-answer', sequence, refused });
    }
  }

  disconnected(peer: NodeId): void {
    this.lists.delete(peer);
    this.unanswered.delete(peer);
  }

  private send(): void {
    const sequence = (this.sequence = (this.sequence + 1) >>> 0);
    for (const [to, lists] of this.lists) {
      const unanswered = this.unanswered.get(to) ?? new Map<number, ReadonlyMap<number, number>>();
      this.unanswered.set(to, unanswered);
      if (unanswered.size >= UNANSWERED_MAX) unanswered.delete(unanswered.keys().next().value!);
      unanswered.set(sequence, new Map(Array.from(lists, ([at, list]) => [at, list.sequence])));
      this.ways.toPeer(to, { kind: 'beats', sequence, beats: this.joined(lists) });
    }
    this.lists.clear();
  }

  /** Zeros stand in an empty place. */
  private joined(lists: ReadonlyMap<number, BeatsItem>): Uint8Array {
    const longest = Math.max(...Array.from(lists.values(), ({ beats }) => beats.length));
    const bytes = new Uint8Array(longest * this.shards);
    for (const [shard, { beats }] of lists) {
      for (let at = 0; at < beats.length; at += BEAT_BYTES) {
        bytes.set(beats.subarray(at, at + BEAT_BYTES), at * this.shards + shard * BEAT_BYTES);
      }
    }
    return bytes;
  }
}
