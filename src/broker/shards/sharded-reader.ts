/**
 * One long poll over partitions of several shards. The waiting, the client's rights and the bounds of the answer are here; the
 * shards only read what they have, and say when there is news (reader-parts.ts).
 */
import { BrokerError } from '../../model/errors.ts';
import { isCutShort, sizeOf } from '../../partition/reader.ts';
import type { Clock } from '../../platform/clock.ts';
import type {
  FollowedPartition,
  FoundPartition,
  PartitionRead,
  ReaderRights,
  ReadLimits,
  ReadOutcome,
  StandingReader,
} from '../local-api.ts';
import { bytesOf, fitting, isResult, refusal } from '../replicas/several-reads.ts';
import type { PartRead, ReaderChange } from './reader-parts.ts';

export interface ShardedReaderModules {
  readonly clock: Clock;
  /** Undefined: the reader may read everything. */
  readonly rights: ReaderRights | undefined;
  /** 0 for the main thread, which also refuses partitions that do not exist. */
  readonly shardOf: (read: PartitionRead) => number;
  readonly readPart: (
    shard: number,
    changes: readonly ReaderChange[],
    bytesMax: number,
  ) => Promise<PartRead>;
  /** `shards`: those that it has asked. */
  readonly stopped: (shards: Iterable<number>) => void;
}

interface Part {
  readonly shard: number;
  readonly changes: Map<number, PartitionRead | undefined>;
  /** What its partitions may bring together. */
  wantedBytes: number;
  hasNews: boolean;
  isDue: boolean;
}

interface Place extends FollowedPartition {
  readonly number: number;
  /** When it came, or last got records. The lowest is served first. */
  turn: number;
  read: PartitionRead;
  part: Part | undefined;
  wantedBytes: number;
}

type Found = Map<Place, ReadOutcome>;

/** A shard sends again what it has found before. So a reader that wants more than that pauses for this share of its wait. */
const PAUSE_SHARE = 0.25;
const PAUSE_MS_MIN = 2;
/** No answer has more, and sums of it stay exact. */
const WANTED_BYTES_MAX = 2 ** 31;

export class ShardedReader implements StandingReader {
  private readonly modules: ShardedReaderModules;
  private readonly places = new Map<number, Place>();
  /** Their shards have yet to hear of them. */
  private readonly unplaced = new Set<Place>();
  private readonly parts = new Map<number, Part>();
  private wake: (isNews: boolean) => void = () => undefined;
  private version: unknown;
  private lastNumber = 0;
  private isStopped = false;

  constructor(modules: ShardedReaderModules) {
    this.modules = modules;
    this.version = modules.rights?.version;
  }

  follow(read: PartitionRead): FollowedPartition {
    const number = (this.lastNumber += 1);
    const place = { number, turn: number, read, part: undefined, wantedBytes: 0 };
    this.places.set(place.number, place);
    this.unplaced.add(place);
    return place;
  }

  move(followed: FollowedPartition, read: PartitionRead): void {
    const place = followed as Place;
    place.read = read;
    this.unplaced.add(place);
  }

  leave(followed: FollowedPartition): void {
    const place = followed as Place;
    this.takeOut(place);
    this.places.delete(place.number);
    this.unplaced.delete(place);
  }

  async read(limits: ReadLimits): Promise<readonly FoundPartition[]> {
    const { clock } = this.modules;
    const startedMs = clock.monotonic();
    const leftMs = (): number =>
      limits.signal.aborted || this.isStopped
        ? 0
        : startedMs + limits.waitMsMax - clock.monotonic();
    const found: Found = new Map();
    this.begin();
    while (!this.isStopped) {
      await this.look(found, limits);
      const bytes = bytesIn(found);
      if (this.places.size === 0 || isOver(found)) break;
      if (bytes >= Math.min(limits.bytesMin, limits.bytesMax) || leftMs() <= 0) break;
      const pauseMs = Math.max(PAUSE_MS_MIN, PAUSE_SHARE * (clock.monotonic() - startedMs));
      if (bytes > 0) await this.wait(Math.min(pauseMs, leftMs()), limits.signal, false);
      if (!this.hasNews && leftMs() > 0) await this.wait(leftMs(), limits.signal, true);
      if (!this.hasNews) break;
    }
    for (const [place, outcome] of found) {
      if (bytesOf(outcome) > 0) place.turn = this.lastNumber += 1;
    }
    return Array.from(found, ([place, outcome]) => this.checked(place, outcome));
  }

  /** The shard says that something has happened where this reader waits. */
  heard(shard: number): void {
    this.parts.get(shard)!.hasNews = true;
    this.wake(true);
  }

  stop(): void {
    if (this.isStopped) return;
    this.isStopped = true;
    this.modules.stopped(this.parts.keys());
    this.wake(false);
  }

  private get hasNews(): boolean {
    return [...this.parts.values()].some(({ hasNews }) => hasNews);
  }

  private begin(): void {
    const version = this.modules.rights?.version;
    if (version !== this.version)
      for (const place of this.places.values()) this.unplaced.add(place);
    this.version = version;
    for (const part of this.parts.values()) part.hasNews ||= part.isDue;
  }

  private async look(found: Found, { bytesMax, room }: ReadLimits): Promise<void> {
    for (const place of [...this.unplaced]) this.place(place, found);
    const parts = [...this.parts.values()].filter((one) => one.hasNews || one.changes.size > 0);
    if (parts.length === 0) return;
    // Their records come again.
    for (const [place, outcome] of found) {
      if (parts.includes(place.part!) && bytesOf(outcome) > 0) found.delete(place);
    }
    let bytes = bytesIn(found);
    const wanted = parts.reduce((sum, part) => sum + part.wantedBytes, 0);
    const granted = room?.take(Math.min(bytesMax, bytes + wanted)) ?? bytesMax;
    const share = Math.min(1, Math.max(0, granted - bytes) / Math.max(wanted, 1));
    const reads = parts.map((part) => this.ask(part, Math.ceil(share * part.wantedBytes)));
    for (const [place, whole] of this.inTurn((await Promise.all(reads)).flat())) {
      // Each shard gives its first batch whatever the size.
      const outcome =
        bytes === 0 || !isResult(whole) || sizeOf(whole.batches) <= granted - bytes
          ? whole
          : { ...whole, batches: fitting(whole.batches, granted - bytes) };
      found.set(place, outcome);
      bytes += bytesOf(outcome);
      // A new topic of that name may be in another shard.
      if (outcome instanceof BrokerError) this.unplaced.add(place);
    }
    room?.keep(bytes);
  }

  /** A shard takes a partition for served even if its records find no room here. So the turns are kept here. */
  private inTurn(found: PartRead['found']): (readonly [Place, ReadOutcome])[] {
    return found
      .filter(([number]) => this.places.has(number))
      .map(([number, outcome]) => [this.places.get(number)!, outcome] as const)
      .toSorted(([a], [b]) => a.turn - b.turn);
  }

  private async ask(part: Part, bytesMax: number): Promise<PartRead['found']> {
    const changes = [...part.changes];
    part.changes.clear();
    part.hasNews = false;
    const { found, isDue } = await this.modules.readPart(part.shard, changes, bytesMax);
    part.isDue = isDue;
    return found;
  }

  /** One that the client may not read stays unplaced, so that each read says so. */
  private place(place: Place, found: Found): void {
    const { rights, shardOf } = this.modules;
    this.takeOut(place);
    try {
      rights?.check(place.read);
    } catch (error) {
      found.set(place, refusal(error));
      return;
    }
    const shard = shardOf(place.read);
    let part = this.parts.get(shard);
    if (part === undefined) {
      part = { shard, changes: new Map(), wantedBytes: 0, hasNews: false, isDue: false };
      this.parts.set(shard, part);
    }
    place.part = part;
    place.wantedBytes = Math.min(Math.max(place.read.bytesMax, 0), WANTED_BYTES_MAX);
    part.wantedBytes += place.wantedBytes;
    part.changes.set(place.number, place.read);
    this.unplaced.delete(place);
  }

  private takeOut(place: Place): void {
    const { part } = place;
    if (part === undefined) return;
    part.changes.set(place.number, undefined);
    part.wantedBytes -= place.wantedBytes;
    place.part = undefined;
  }

  /** The client may have lost the right while it waited. */
  private checked({ read }: Place, outcome: ReadOutcome): FoundPartition {
    try {
      if (bytesOf(outcome) > 0) this.modules.rights?.check(read);
      return { read, outcome };
    } catch (error) {
      return { read, outcome: refusal(error) };
    }
  }

  private wait(waitMs: number, signal: AbortSignal, endsAtNews: boolean): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        this.wake = () => undefined;
        timer.cancel();
        signal.removeEventListener('abort', end);
        resolve();
      };
      const timer = this.modules.clock.setTimer(waitMs, end);
      signal.addEventListener('abort', end);
      this.wake = (isNews) => (isNews && !endsAtNews ? undefined : end());
    });
  }
}

function bytesIn(found: Found): number {
  let bytes = 0;
  for (const outcome of found.values()) bytes += bytesOf(outcome);
  return bytes;
}

/** There is an error, or more than fits: waiting makes the answer no better. */
function isOver(found: Found): boolean {
  for (const [{ read }, outcome] of found) {
    if (!isResult(outcome) || isCutShort(outcome, read)) return true;
  }
  return false;
}
