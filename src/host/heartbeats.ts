/**
 * Ticks the replicas that have something to do, and lets the quiet ones rest. Each heartbeat sends one list of beats to
 * each broker. It tells all partitions that the broker follows "I still lead you, and you have everything". One answer
 * names those that do not agree.
 *
 * A quiet replica rests: nobody ticks it, its beat stays in the list, and lists and answers of the other broker count
 * for it. Whatever happens to it rouses it first, and then its timers show what they would show if it had been ticked. So
 * do all that rest by the word of a broker that falls silent, long before a timer can end.
 */
import type { NodeId, Term } from '../model/ids.ts';
import { partitionKey, type PartitionKey } from '../model/topic-partition.ts';
import type { Replica } from '../partition/replica.ts';
import { BeatsFrom, type Heard } from './beats-from.ts';
import { BeatsTo, type BeatList } from './beats-to.ts';
import type { Beat, PeerItem } from './wire/peer-item.ts';

type BeatItem = Extract<PeerItem, { kind: 'beats' | 'beat-answer' }>;

export interface HeartbeatsModules {
  /** The ticks so far. */
  readonly ticks: () => number;
  /** A replica is awake, so `tick` has to be called for every tick. */
  readonly wake: () => void;
  readonly replica: (key: PartitionKey) => Replica | undefined;
  /** Somebody looks at the messages of the partition, so each of its beats is a message of its own. */
  readonly isWatched: (key: PartitionKey) => boolean;
  readonly send: (to: NodeId, item: BeatItem) => void;
  /** Hears what a replica here answered. */
  readonly answered: (key: PartitionKey, to: NodeId, term: Term, hasAgreed: boolean) => void;
}

export interface HeartbeatsOptions {
  readonly heartbeatTicks: number;
  readonly electionTicksMin: number;
}

/** After so many heartbeats without an answer, a beat counts as lost. */
const UNANSWERED_MAX = 8;

interface Follower {
  readonly beats: BeatsTo;
  readonly unanswered: Map<number, BeatList['awake']>;
  /** When the replica last answered, in ticks. */
  answeredAt: number;
}

export class Heartbeats {
  private readonly options: HeartbeatsOptions;
  private readonly modules: HeartbeatsModules;
  /** The replicas that do not rest. */
  readonly awake = new Set<Replica>();
  /** When each of them was ticked last. */
  private readonly resting = new Map<PartitionKey, number>();
  private readonly followers = new Map<NodeId, Follower>();
  private readonly leaders = new Map<NodeId, BeatsFrom>();
  /** The latest list of each leader that brought no news. Nobody waits for its answer, so that leaves with our own lists. */
  private readonly unhurried = new Map<NodeId, number>();
  private sequence = 0;

  constructor(options: HeartbeatsOptions, modules: HeartbeatsModules) {
    this.options = options;
    this.modules = modules;
  }

  /** Whether any replica is awake. If not, only the heartbeats need ticks. */
  get hasAwake(): boolean {
    return this.awake.size > 0;
  }

  /** Replicas begin awake. */
  opened(replica: Replica): void {
    this.awake.add(replica);
    this.modules.wake();
  }

  closed(replica: Replica): void {
    replica.rouse();
    this.awake.delete(replica);
  }

  tick(isHeartbeatDue: boolean): void {
    for (const replica of this.awake) {
      replica.tick(isHeartbeatDue);
      if (isHeartbeatDue && replica.isLeader) this.restIfIdle(replica);
    }
    this.rouseThoseOfSilentBrokers();
    // The beats of this tick are effects of the replicas, which are carried out before.
    if (isHeartbeatDue) void Promise.resolve().then(() => this.sendLists());
  }

  add(to: NodeId, key: PartitionKey, beat: Beat): void {
    let follower = this.followers.get(to);
    if (follower === undefined) {
      follower = { beats: new BeatsTo(), unanswered: new Map(), answeredAt: this.modules.ticks() };
      this.followers.set(to, follower);
    }
    follower.beats.add(key, beat);
  }

  received(from: NodeId, item: BeatItem): void {
    if (item.kind === 'beat-answer') return this.answered(from, item);
    let leader = this.leaders.get(from);
    if (leader === undefined) {
      leader = new BeatsFrom({
        hear: (beat) => this.hear(from, beat),
        rouse: (key) => this.modules.replica(key)?.rouse(),
      });
      this.leaders.set(from, leader);
    }
    const { sequence, beats } = item;
    const refused = leader.received(beats, this.modules.ticks());
    // A leader with shorter heartbeats than ours must not take us for silent.
    const mayWait = refused === undefined && !this.unhurried.has(from);
    if (mayWait) this.unhurried.set(from, sequence);
    else this.answer(from, sequence, refused);
  }

  /** Call it when every replica has learned of it. */
  disconnected(peer: NodeId): void {
    this.followers.delete(peer);
    this.leaders.delete(peer);
    this.unhurried.delete(peer);
  }

  private sendLists(): void {
    for (const [to, sequence] of this.unhurried) this.answer(to, sequence);
    this.sequence = (this.sequence + 1) >>> 0;
    for (const [to, { beats, unanswered }] of this.followers) {
      const list = beats.list((key) => this.resting.has(key));
      if (list.bytes.length === 0) continue;
      if (unanswered.size >= UNANSWERED_MAX) unanswered.delete(unanswered.keys().next().value!);
      unanswered.set(this.sequence, list.awake);
      this.modules.send(to, { kind: 'beats', sequence: this.sequence, beats: list.bytes });
    }
  }

  private answer(to: NodeId, sequence: number, refused: readonly number[] = []): void {
    this.unhurried.delete(to);
    this.modules.send(to, { kind: 'beat-answer', sequence, refused });
  }

  private hear(from: NodeId, { id, term, commitIndex }: Beat): Heard {
    const key = partitionKey(id);
    const replica = this.modules.replica(key);
    const hasAgreed = replica?.hearBeat(from, term, commitIndex) === true;
    this.modules.answered(key, from, term, hasAgreed);
    if (!hasAgreed) return 'refused';
    return this.restIfIdle(replica) ? { resting: key } : 'accepted';
  }

  private answered(
    from: NodeId,
    { sequence, refused }: Extract<BeatItem, { kind: 'beat-answer' }>,
  ): void {
    const follower = this.followers.get(from);
    const awake = follower?.unanswered.get(sequence);
    if (follower === undefined || awake === undefined) return;
    follower.unanswered.delete(sequence);
    follower.answeredAt = this.modules.ticks();
    const disagreeing = new Set(refused);
    for (const [place, { key, term }] of awake) {
      this.modules.replica(key)?.beatAnswered(from, term, !disagreeing.has(place));
    }
    for (const place of disagreeing) {
      const key = awake.has(place) ? undefined : follower.beats.keyAt(place);
      const replica = key && this.modules.replica(key);
      replica?.beatAnswered(from, replica.raft.currentTerm, false);
    }
  }

  private restIfIdle(replica: Replica): boolean {
    if (!replica.isIdle || this.modules.isWatched(replica.key)) return false;
    this.awake.delete(replica);
    this.resting.set(replica.key, this.modules.ticks());
    replica.endRest = () => this.roused(replica);
    return true;
  }

  private roused(replica: Replica): void {
    const { key, raft, isLeader } = replica;
    const now = this.modules.ticks();
    raft.rested(now - this.resting.get(key)!, (peer) => {
      const heardAt = isLeader
        ? this.followers.get(peer)?.answeredAt
        : this.leaders.get(peer)?.heardAt;
      return now - (heardAt ?? 0);
    });
    replica.endRest = undefined;
    this.resting.delete(key);
    this.awake.add(replica);
    this.modules.wake();
    for (const { beats } of this.followers.values()) beats.roused(key);
    for (const beats of this.leaders.values()) beats.roused(key);
  }

  private rouseThoseOfSilentBrokers(): void {
    const silentSince = this.modules.ticks() - this.options.electionTicksMin / 2;
    for (const beats of this.leaders.values()) if (beats.heardAt < silentSince) beats.rouseAll();
    for (const { beats, answeredAt } of this.followers.values()) {
      if (answeredAt >= silentSince) continue;
      for (const key of beats.keys) if (this.resting.has(key)) this.modules.replica(key)?.rouse();
    }
  }
}
