/**
 * Determines the offset up to which all replicas of a partition have been compacted. Tombstones and
 * transaction markers can be removed only below that offset
 * (partition/compaction-progress.ts).
 *
 * The leader polls each replica for its "clean end", the offset below which its log has at most one
 * record per key. It polls only while its own clean end is ahead of the offset that all replicas
 * are known to have reached.
 *
 * The leader accepts the results of a polling round only after the next round confirms them.
 * Suppose that replica A responds, and then repairs its log with old records from replica B. B then
 * compacts its log and responds too. Both responses look fine, but A has the old records again.
 * docs/internals/storage.md has the full argument.
 */
import type { CleanEverywhere } from '../model/compaction-status.ts';
import { offset, type NodeId, type Offset, type Term, type Uuid } from '../model/ids.ts';
import type { ReplicaId } from '../model/log-entry.ts';
import { partitionKey, type PartitionId, type PartitionKey } from '../model/topic-partition.ts';
import type { Replica } from '../partition/replica.ts';
import type { OpenInBase } from '../partition/transactions/needed-markers.ts';
import { Backoff } from '../platform/timers.ts';
import type { Clock } from '../platform/clock.ts';
import type { Random } from '../platform/random.ts';

export interface CleanEndRequest {
  readonly kind: 'clean-end-question';
  readonly id: PartitionId;
  readonly term: Term;
  readonly round: number;
  /** The offset up to which all replicas have been compacted, as far as the leader knows. */
  readonly everywhere: Offset;
  /**
   * The transactions that are still open in any replica's producer state snapshot, which each
   * replica stores at its log start. That replica needs a commit or abort marker to end such a
   * transaction. So compaction must keep the marker, even if it is below the offset `everywhere`.
   */
  readonly openInBases: readonly OpenInBase[];
}

export interface CleanEndResponse extends Report {
  readonly kind: 'clean-end-answer';
  readonly id: PartitionId;
  readonly term: Term;
  readonly round: number;
  readonly directoryId: Uuid;
}

interface Report {
  readonly cleanEnd: Offset;
  /**
   * A random id that changes when the replica is reopened or its compaction progress is reset.
   * `cleanEnd` never decreases while this id stays the same.
   */
  readonly life: number;
  readonly openInBase: readonly OpenInBase[];
}

/**
 * Looks up a partition's assigned replicas in the cluster metadata. The leader asks these replicas
 * for their compaction progress even if they are not in its Raft configuration, because a previous
 * leader might already have copied records to them.
 */
export interface Placement {
  readonly replicasOf: (id: PartitionId) => readonly ReplicaId[];
  /**
   * Resolves when `replicasOf` reflects all metadata changes that were committed before the call.
   */
  readonly caughtUp: () => Promise<void>;
}

export interface CompactionPollerModules {
  readonly clock: Pick<Clock, 'now' | 'monotonic'>;
  readonly random: Random;
  readonly replicas: () => Iterable<Replica>;
  readonly replica: (key: PartitionKey) => Replica | undefined;
  readonly placement: () => Placement;
  readonly isConnected: (peer: NodeId) => boolean;
  readonly send: (to: NodeId, item: CleanEndRequest | CleanEndResponse) => void;
}

/**
 * The maximum backoff between polling rounds, as a multiple of the polling interval. The leader
 * backs off when rounds make no progress because some replica has not compacted its log yet.
 */
const BACKOFF_INTERVALS_MAX = 12;
/**
 * If a connected replica has not responded for this many polling intervals, the leader reports that
 * it is waiting for that replica.
 */
const SILENT = 3;

/** The state of a leader's polling for compaction progress, for one partition and one term. */
interface Ledger {
  readonly replica: Replica;
  readonly term: Term;
  round: number;
  roundBeganMs: number;
  /** The compaction progress that each replica has reported in the current polling round. */
  answers: Map<string, Report>;
  /** The compaction progress that each replica reported in the previous polling round. */
  before: ReadonlyMap<string, Report>;
  /**
   * The earliest time at which the leader may start the next round of polling the replicas for
   * their compaction progress.
   */
  dueMs: number;
  readonly backoff: Backoff;
  isRaising: boolean;
}

export class CompactionPoller {
  private readonly intervalMs: number;
  private readonly modules: CompactionPollerModules;
  private readonly ledgers = new Map<PartitionKey, Ledger>();
  private readonly generations = new WeakMap<Replica, { resets: number; life: number }>();
  private readonly awaySince = new Map<NodeId, number>();

  constructor(intervalMs: number, modules: CompactionPollerModules) {
    this.intervalMs = intervalMs;
    this.modules = modules;
  }

  /** Called once per polling interval. */
  tick(): void {
    for (const { replica } of this.ledgers.values()) {
      if (this.ledgerOf(replica) === undefined) this.close(replica);
    }
    for (const replica of this.modules.replicas()) {
      if (replica.compaction.cleanEnd > 0 && replica.isServing) this.track(replica);
    }
  }

  connected(peer: NodeId): void {
    this.awaySince.delete(peer);
  }

  /**
   * Discards the peer's reports from the current polling round. The peer may have restarted and
   * lost its compaction progress, in which case those reports are no longer true.
   */
  disconnected(peer: NodeId): void {
    this.awaySince.set(peer, this.modules.clock.now());
    for (const { answers } of this.ledgers.values()) {
      for (const key of answers.keys()) if (key.startsWith(`${peer}:`)) answers.delete(key);
    }
  }

  asked(from: NodeId, { id, term, round, everywhere, openInBases }: CleanEndRequest): void {
    const replica = this.modules.replica(partitionKey(id));
    if (replica === undefined || replica.faultReason !== undefined) return;
    // Ignore a request from a deposed leader. A response could mislead that leader, because it does
    // not know which records this replica receives from the new leader.
    if (term < replica.raft.currentTerm) return;
    learn(replica, everywhere, openInBases);
    const { directoryId } = replica.options.self;
    const report = this.reportOf(replica);
    this.modules.send(from, { kind: 'clean-end-answer', id, term, round, directoryId, ...report });
  }

  answered(from: NodeId, { id, term, round, directoryId, ...report }: CleanEndResponse): void {
    const replica = this.modules.replica(partitionKey(id));
    const ledger = replica && this.ledgerOf(replica);
    if (ledger?.term !== term || ledger.round !== round) return;
    const { cleanEnd, life, openInBase } = report;
    ledger.answers.set(keyOf({ nodeId: from, directoryId }), { cleanEnd, life, openInBase });
    this.conclude(ledger);
  }

  private track(replica: Replica): void {
    const ledger = this.ledgerOf(replica) ?? this.open(replica);
    const silent = this.silentOf(ledger);
    if (silent.length > 0) this.ask(ledger, silent);
    else if (isBehind(replica) && this.modules.clock.monotonic() >= ledger.dueMs) {
      this.beginRound(ledger);
    }
    const waitsFor = isBehind(replica) ? this.missingMember(ledger) : undefined;
    const { offset: everywhere } = replica.compaction.cleanEverywhere;
    replica.compaction.cleanEverywhere = { offset: everywhere, ...(waitsFor && { waitsFor }) };
  }

  /**
   * Returns the state of this leader's polling of the partition's other replicas. Returns undefined
   * if polling has not started in the current term, or if this replica is not the leader.
   */
  private ledgerOf(replica: Replica): Ledger | undefined {
    const ledger = this.ledgers.get(replica.key);
    const isCurrent = ledger?.replica === replica && ledger.term === replica.raft.currentTerm;
    return isCurrent && replica.isServing ? ledger : undefined;
  }

  private open(replica: Replica): Ledger {
    const ledger: Ledger = {
      replica,
      term: replica.raft.currentTerm,
      round: 0,
      roundBeganMs: 0,
      answers: new Map(),
      before: new Map(),
      dueMs: 0,
      backoff: new Backoff({
        initialMs: this.intervalMs,
        maxMs: BACKOFF_INTERVALS_MAX * this.intervalMs,
      }),
      isRaising: false,
    };
    this.ledgers.set(replica.key, ledger);
    this.beginRound(ledger);
    return ledger;
  }

  private close(replica: Replica): void {
    this.ledgers.delete(replica.key);
    // Clear `cleanEverywhere.waitsFor`, which names the replica that is holding up compaction. It
    // would become stale, because only an active leader updates it.
    const { offset: everywhere } = replica.compaction.cleanEverywhere;
    replica.compaction.cleanEverywhere = { offset: everywhere };
  }

  private beginRound(ledger: Ledger): void {
    const { replica } = ledger;
    ledger.round += 1;
    ledger.roundBeganMs = this.modules.clock.monotonic();
    ledger.before = ledger.answers;
    ledger.answers = new Map([[keyOf(replica.options.self), this.reportOf(replica)]]);
    this.ask(ledger, this.silentOf(ledger));
    this.conclude(ledger);
  }

  private ask({ replica, term, round }: Ledger, members: readonly ReplicaId[]): void {
    const { id } = replica.options;
    const { offset: everywhere } = replica.compaction.cleanEverywhere;
    const { openInBases } = replica.compaction;
    for (const nodeId of new Set(members.map((member) => member.nodeId))) {
      if (nodeId === replica.options.self.nodeId || !this.modules.isConnected(nodeId)) continue;
      this.modules.send(nodeId, {
        kind: 'clean-end-question',
        id,
        term,
        round,
        everywhere,
        openInBases,
      });
    }
  }

  private silentOf({ replica, answers }: Ledger): readonly ReplicaId[] {
    return this.membersOf(replica).filter((member) => !answers.has(keyOf(member)));
  }

  private membersOf({ raft, options }: Replica): readonly ReplicaId[] {
    return [...raft.possibleMembers, ...this.modules.placement().replicasOf(options.id)];
  }

  private conclude(ledger: Ledger): void {
    const { replica, answers } = ledger;
    if (ledger.isRaising || this.silentOf(ledger).length > 0) return;
    const { offset: everywhere } = replica.compaction.cleanEverywhere;
    if (this.confirmed(ledger) > everywhere) {
      ledger.isRaising = true;
      void this.raise(ledger);
    } else if (Math.min(...Array.from(answers.values(), (one) => one.cleanEnd)) > everywhere) {
      this.beginRound(ledger);
    } else {
      ledger.dueMs = this.modules.clock.monotonic() + ledger.backoff.next();
    }
  }

  /**
   * Returns an offset that all replicas had compacted up to at one and the same moment, or 0 if no
   * such offset is confirmed. The offset is the lowest `cleanEnd` from the last two polling rounds.
   *
   * One round is not enough, because the replicas respond at different times. With two rounds, a
   * replica that reported at least this offset both times was also at or above it in between.
   *
   * The exception is a replica that was reopened or reset in between, because its `cleanEnd` can
   * decrease. Such a replica reports a new incarnation id (`life`), and the result is then 0.
   */
  private confirmed({ replica, before, answers }: Ledger): number {
    const ends = this.membersOf(replica).map((member) => {
      const [first, second] = [before.get(keyOf(member)), answers.get(keyOf(member))];
      if (first === undefined || first.life !== second?.life) return 0;
      return Math.min(first.cleanEnd, second.cleanEnd);
    });
    return Math.min(...ends);
  }

  private async raise(ledger: Ledger): Promise<void> {
    const { replica } = ledger;
    const isCaughtUp = await this.modules
      .placement()
      .caughtUp()
      .then(
        () => true,
        () => false,
      );
    ledger.isRaising = false;
    if (!isCaughtUp || this.ledgerOf(replica) !== ledger) return;
    const reached = offset(this.confirmed(ledger));
    if (reached <= replica.compaction.cleanEverywhere.offset) return;
    learn(replica, reached, openBelow(reached, ledger));
    ledger.backoff.reset();
    // All replicas have been compacted up to a new offset. They learn that offset from the leader's
    // poll requests, so start the next polling round right away.
    this.beginRound(ledger);
  }

  private missingMember(ledger: Ledger): CleanEverywhere['waitsFor'] {
    const { clock, isConnected } = this.modules;
    const waitedMs = clock.monotonic() - ledger.roundBeganMs;
    const askedAtMs = Math.floor(clock.now() - waitedMs);
    for (const { nodeId: replica } of this.silentOf(ledger)) {
      if (!isConnected(replica)) {
        return { replica, sinceMs: this.awaySince.get(replica) ?? askedAtMs };
      }
      if (waitedMs >= SILENT * this.intervalMs) return { replica, sinceMs: askedAtMs };
    }
    return undefined;
  }

  /**
   * Builds the replica's report of its compaction progress. Offsets below the log start count as
   * compacted, because their records have been deleted.
   */
  private reportOf(replica: Replica): Report {
    const { compaction, raft } = replica;
    const cleanEnd = offset(Math.max(compaction.cleanEnd, raft.base.position.nextOffset));
    return {
      cleanEnd,
      life: this.generationOf(replica),
      openInBase: replica.producers?.openInBase ?? [],
    };
  }

  private generationOf(replica: Replica): number {
    const { resets } = replica.compaction;
    const known = this.generations.get(replica);
    if (known?.resets === resets) return known.life;
    const life = this.modules.random.uint32();
    this.generations.set(replica, { resets, life });
    return life;
  }
}

/**
 * Records that all replicas have been compacted up to `reached`. That offset never decreases,
 * because values removed by compaction cannot come back.
 */
function learn({ compaction }: Replica, reached: Offset, openInBases: readonly OpenInBase[]): void {
  if (reached <= compaction.cleanEverywhere.offset) return;
  compaction.cleanEverywhere = { offset: reached };
  compaction.openInBases = openInBases;
}

/**
 * Returns the transactions that are still open in any replica's producer state snapshot. Compaction
 * must keep their markers, or a replica that loads the snapshot would never see them end.
 *
 * Compaction removes markers only below `reached`, so snapshots at or above that offset are
 * ignored.
 *
 * Future snapshots need no other markers. Each one is either taken at or above `reached`, or copied
 * from a snapshot that is counted here.
 */
function openBelow(reached: Offset, { before, answers }: Ledger): OpenInBase[] {
  const open = [...before.values(), ...answers.values()]
    .flatMap((report) => report.openInBase)
    .filter(({ tableEnd }) => tableEnd < reached);
  return [...new Map(open.map((one) => [`${one.producerId}:${one.tableEnd}`, one])).values()];
}

function isBehind({ compaction }: Replica): boolean {
  return compaction.cleanEverywhere.offset < compaction.cleanEnd;
}

function keyOf({ nodeId, directoryId }: ReplicaId): string {
  return `${nodeId}:${directoryId}`;
}
