/**
 * Gives each shard its part of the beats of one broker, and answers when all of them have. A beat that repeats itself is not
 * decoded and keeps its place in the shard's list, so its replica goes on resting.
 */
import type { NodeId } from '../../model/ids.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import { BEAT_BYTES, decodeBeat, isEmptyBeat, isSameBeat } from '../beats-wire.ts';
import type { BeatAnswer, BeatsItem, BeatWays } from './joined-beats.ts';

/** The list of one shard. */
interface Part {
  readonly shard: number;
  /** For each of its places, that in the whole list. */
  readonly places: (number | undefined)[];
  readonly free: number[];
}

interface Seat {
  readonly part: Part;
  readonly at: number;
}

interface Round {
  /** The shards that have not answered, each with its `places` at that time. */
  readonly awaited: Map<number, Part['places']>;
  readonly refused: number[];
}

const ROUNDS_MAX = 8;

export class SplitBeats {
  private readonly from: NodeId;
  private readonly ways: BeatWays;
  private readonly shardOf: (id: PartitionId) => number;
  private latest: DataView = new DataView(new ArrayBuffer(0));
  private readonly parts = new Map<number, Part>();
  /** By the place in the whole list. */
  private readonly seats: (Seat | undefined)[] = [];
  /** Places that were refused: their replica may have opened in another shard since. */
  private readonly doubted = new Set<number>();
  private readonly rounds = new Map<number, Round>();

  constructor(from: NodeId, ways: BeatWays, shardOf: (id: PartitionId) => number) {
    this.from = from;
    this.ways = ways;
    this.shardOf = shardOf;
  }

  received({ sequence, beats }: BeatsItem): void {
    // A copy, because the list outlives its frame.
    const bytes = new Uint8Array(beats);
    this.seatAll(bytes);
    const parts = [...this.parts.values()];
    const awaited = new Map(parts.map(({ shard, places }) => [shard, places.slice()]));
    if (this.rounds.size >= ROUNDS_MAX) this.rounds.delete(this.rounds.keys().next().value!);
    this.rounds.set(sequence, { awaited, refused: [] });
    for (const { shard, places } of parts) {
      this.ways.toShard(shard, this.from, { kind: 'beats', sequence, beats: pick(bytes, places) });
    }
  }

  answered(shard: number, { sequence, refused }: BeatAnswer): void {
    const round = this.rounds.get(sequence);
    const places = round?.awaited.get(shard);
    if (round === undefined || places === undefined) return;
    round.awaited.delete(shard);
    for (const at of refused) {
      round.refused.push(places[at]!);
      this.doubted.add(places[at]!);
    }
    if (round.awaited.size > 0) return;
    this.rounds.delete(sequence);
    this.ways.toPeer(this.from, { kind: 'beat-answer', sequence, refused: round.refused });
  }

  private seatAll(bytes: Uint8Array): void {
    const { latest: before, seats } = this;
    const now = (this.latest = new DataView(bytes.buffer));
    const count = bytes.length / BEAT_BYTES;
    for (let place = count; place < seats.length; place += 1) this.unseat(place);
    seats.length = Math.min(seats.length, count);
    for (let place = 0; place < count; place += 1) {
      if (place === seats.length) seats.push(undefined);
      else if (isSameBeat(before, now, place) && !this.doubted.has(place)) continue;
      if (isEmptyBeat(now, place)) this.unseat(place);
      else this.seat(place, this.shardOf(decodeBeat(bytes, place).id));
    }
    this.doubted.clear();
  }

  private seat(place: number, shard: number): void {
    if (this.seats[place]?.part.shard === shard) return;
    this.unseat(place);
    const part = this.parts.get(shard) ?? { shard, places: [], free: [] };
    this.parts.set(shard, part);
    const at = part.free.pop() ?? part.places.length;
    part.places[at] = place;
    this.seats[place] = { part, at };
  }

  private unseat(place: number): void {
    const seat = this.seats[place];
    if (seat === undefined) return;
    seat.part.places[seat.at] = undefined;
    seat.part.free.push(seat.at);
    this.seats[place] = undefined;
  }
}

function pick(beats: Uint8Array, places: Part['places']): Uint8Array {
  const picked = new Uint8Array(places.length * BEAT_BYTES);
  for (const [at, place] of places.entries()) {
    if (place === undefined) continue;
    picked.set(beats.subarray(place * BEAT_BYTES, (place + 1) * BEAT_BYTES), at * BEAT_BYTES);
  }
  return picked;
}
