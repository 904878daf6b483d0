/**
 * Sends Raft ticks to the active replicas, and quiesces (stops ticking) the idle ones.
 *
 * Idle partitions still need heartbeats, so these are batched. Once per heartbeat interval, this
 * broker sends each peer broker one list of heartbeats. Each heartbeat tells a follower "I am still
 * your leader, and you are caught up". The peer sends one response, which names the followers that
 * disagree. Each list or response counts as contact for all quiesced replicas that the two brokers
 * share.
 *
 * When an event arrives for a quiesced replica, the replica is woken first, and its timers are
 * advanced by the ticks that it missed. If a peer broker goes silent, the replicas that depend on
 * it are woken long before their timers could expire.
 */
import type { NodeId, Term } from '../model/ids.ts';
import { partitionKey, type PartitionKey } from '../model/topic-partition.ts';
import type { Replica } from '../partition/replica.ts';
import { HeartbeatReceiver, type HeartbeatOutcome } from './heartbeat-receiver.ts';
import { HeartbeatSender, type HeartbeatList } from './heartbeat-sender.ts';
import type { IdleHeartbeat, PeerItem } from './wire/peer-item.ts';

type HeartbeatItem = Extract<PeerItem, { kind: 'beats' | 'beat-answer' }>;

export interface IdleHeartbeatsModules {
  /** The number of ticks so far. */
  readonly ticks: () => number;
  /**
   * Signals that a replica is no longer idle, so the host must call `tick` at every tick interval.
   */
  readonly wake: () => void;
  readonly replica: (key: PartitionKey) => Replica | undefined;
  /**
   * True if a console user is viewing the partition's Raft messages live. Such a partition is never
   * quiesced.
   */
  readonly isWatched: (key: PartitionKey) => boolean;
  readonly send: (to: NodeId, item: HeartbeatItem) => void;
  /** Called when a local replica responds to a leader's heartbeat for an idle partition. */
  readonly answered: (key: PartitionKey, to: NodeId, term: Term, hasAgreed: boolean) => void;
}

export interface IdleHeartbeatsOptions {
  readonly heartbeatTicks: number;
  readonly electionTicksMin: number;
}

/**
 * The heartbeats of idle partitions are sent together as one list. A list counts as lost after this
 * many heartbeat intervals without a response. On a saturated link, a response can take seconds.
 */
const UNANSWERED_MAX = 300;

interface Follower {
  readonly beats: HeartbeatSender;
  readonly unanswered: Map<number, HeartbeatList['awake']>;
  /** When the follower last responded, in ticks. */
  answeredAt: number;
}

export class IdleHeartbeats {
  private readonly options: IdleHeartbeatsOptions;
  private readonly modules: IdleHeartbeatsModules;
  /**
   * The replicas that need to be ticked. The others are quiesced because their partitions are idle.
   */
  readonly awake = new Set<Replica>();
  /** When each quiesced replica (an idle replica that gets no Raft ticks) was last ticked. */
  private readonly quiesced = new Map<PartitionKey, number>();
  private readonly followers = new Map<NodeId, Follower>();
  private readonly leaders = new Map<NodeId, HeartbeatReceiver>();
  /**
   * For each leader broker, the sequence number of the heartbeat list that this broker has not
   * acknowledged yet.
   *
   * If this broker accepts all heartbeats in a list, the acknowledgment is not urgent. It is
   * delayed and sent together with this broker's own next heartbeats.
   */
  private readonly deferredAcks = new Map<NodeId, number>();
  private sequence = 0;

  constructor(options: IdleHeartbeatsOptions, modules: IdleHeartbeatsModules) {
    this.options = options;
    this.modules = modules;
  }

  /**
   * Whether any replica is awake, which means that it needs Raft ticks. If none is, ticks are
   * needed only to send the heartbeats of idle partitions.
   */
  get hasAwake(): boolean {
    return this.awake.size > 0;
  }

  /**
   * Starts sending Raft ticks to a newly opened replica. The replica gets every tick until it
   * becomes idle.
   */
  opened(replica: Replica): void {
    this.awake.add(replica);
    this.modules.wake();
  }

  closed(replica: Replica): void {
    replica.wake();
    this.awake.delete(replica);
  }

  tick(isHeartbeatDue: boolean): void {
    for (const replica of this.awake) {
      replica.tick(isHeartbeatDue);
      if (isHeartbeatDue && replica.isLeader) this.quiesceIfIdle(replica);
    }
    this.wakeReplicasOfSilentBrokers();
    // Send the heartbeat lists in a microtask, so that they are complete. The ticks above only
    // queued the heartbeats as Raft effects. Those effects run before the microtask, and add each
    // heartbeat to the list for its destination broker.
    if (isHeartbeatDue) void Promise.resolve().then(() => this.sendLists());
  }

  add(to: NodeId, key: PartitionKey, beat: IdleHeartbeat): void {
    let follower = this.followers.get(to);
    if (follower === undefined) {
      follower = {
        beats: new HeartbeatSender(),
        unanswered: new Map(),
        answeredAt: this.modules.ticks(),
      };
      this.followers.set(to, follower);
    }
    follower.beats.add(key, beat);
  }

  received(from: NodeId, item: HeartbeatItem): void {
    if (item.kind === 'beat-answer') return this.answered(from, item);
    let leader = this.leaders.get(from);
    if (leader === undefined) {
      leader = new HeartbeatReceiver({
        handleHeartbeat: (beat) => this.handleHeartbeat(from, beat),
        wake: (key) => this.modules.replica(key)?.wake(),
      });
      this.leaders.set(from, leader);
    }
    const { sequence, beats } = item;
    const refused = leader.received(beats, this.modules.ticks());
    // The response is normally delayed until this broker sends its own heartbeats. Respond
    // immediately in two cases:
    //
    // - A heartbeat was rejected.
    // - The previous response to this leader has not been sent yet. That happens if the leader has
    // a shorter heartbeat interval, and a further delay could make this broker look unresponsive.
    const mayWait = refused === undefined && !this.deferredAcks.has(from);
    if (mayWait) this.deferredAcks.set(from, sequence);
    else this.answer(from, sequence, refused);
  }

  /**
   * Forgets the heartbeat state for a peer whose connection has closed. Call this after every
   * replica has been notified of the disconnect.
   */
  disconnected(peer: NodeId): void {
    this.followers.delete(peer);
    this.leaders.delete(peer);
    this.deferredAcks.delete(peer);
  }

  private sendLists(): void {
    for (const [to, sequence] of this.deferredAcks) this.answer(to, sequence);
    this.sequence = (this.sequence + 1) >>> 0;
    for (const [to, { beats, unanswered }] of this.followers) {
      const list = beats.list((key) => this.quiesced.has(key));
      if (list.bytes.length === 0) continue;
      if (unanswered.size >= UNANSWERED_MAX) unanswered.delete(unanswered.keys().next().value!);
      unanswered.set(this.sequence, list.awake);
      this.modules.send(to, { kind: 'beats', sequence: this.sequence, beats: list.bytes });
    }
  }

  private answer(to: NodeId, sequence: number, refused: readonly number[] = []): void {
    this.deferredAcks.delete(to);
    this.modules.send(to, { kind: 'beat-answer', sequence, refused });
  }

  private handleHeartbeat(
    from: NodeId,
    { id, term, commitIndex }: IdleHeartbeat,
  ): HeartbeatOutcome {
    const key = partitionKey(id);
    const replica = this.modules.replica(key);
    const hasAgreed = replica?.handleIdleHeartbeat(from, term, commitIndex) === true;
    this.modules.answered(key, from, term, hasAgreed);
    if (!hasAgreed) return 'refused';
    return this.quiesceIfIdle(replica) ? { quiesced: key } : 'accepted';
  }

  private answered(
    from: NodeId,
    { sequence, refused }: Extract<HeartbeatItem, { kind: 'beat-answer' }>,
  ): void {
    const follower = this.followers.get(from);
    const awake = follower?.unanswered.get(sequence);
    if (follower === undefined || awake === undefined) return;
    follower.unanswered.delete(sequence);
    follower.answeredAt = this.modules.ticks();
    const disagreeing = new Set(refused);
    for (const [place, { key, term }] of awake) {
      this.modules.replica(key)?.idleHeartbeatAcked(from, term, !disagreeing.has(place));
    }
    for (const place of disagreeing) {
      const key = awake.has(place) ? undefined : follower.beats.keyAt(place);
      const replica = key && this.modules.replica(key);
      replica?.idleHeartbeatAcked(from, replica.raft.currentTerm, false);
    }
  }

  private quiesceIfIdle(replica: Replica): boolean {
    if (!replica.isIdle || this.modules.isWatched(replica.key)) return false;
    this.awake.delete(replica);
    this.quiesced.set(replica.key, this.modules.ticks());
    replica.onWake = () => this.woken(replica);
    return true;
  }

  private woken(replica: Replica): void {
    const { key, raft, isLeader } = replica;
    const now = this.modules.ticks();
    raft.catchUpTimers(now - this.quiesced.get(key)!, (peer) => {
      const lastContactTick = isLeader
        ? this.followers.get(peer)?.answeredAt
        : this.leaders.get(peer)?.lastContactTick;
      return now - (lastContactTick ?? 0);
    });
    replica.onWake = undefined;
    this.quiesced.delete(key);
    this.awake.add(replica);
    this.modules.wake();
    for (const { beats } of this.followers.values()) beats.woken(key);
    for (const beats of this.leaders.values()) beats.woken(key);
  }

  private wakeReplicasOfSilentBrokers(): void {
    const silentSince = this.modules.ticks() - this.options.electionTicksMin / 2;
    for (const beats of this.leaders.values())
      if (beats.lastContactTick < silentSince) beats.wakeAll();
    for (const { beats, answeredAt } of this.followers.values()) {
      if (answeredAt >= silentSince) continue;
      for (const key of beats.keys) if (this.quiesced.has(key)) this.modules.replica(key)?.wake();
    }
  }
}
