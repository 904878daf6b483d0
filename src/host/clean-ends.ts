/**
 * Finds out how far all replicas of a compacted partition are compacted: only below that may tombstones and transaction
 * markers go (partition/compaction-progress.ts). The leader asks each member in rounds. It believes what all have said in one
 * round when the next one has confirmed it: then all of them were clean at one moment, and nobody has an older value that it
 * could give to another since. docs/storage.md has the argument.
 *
 * A partition is asked about only while its leader has compacted more than all replicas are known to have.
 */
import { offset, type NodeId, type Offset, type Term, type Uuid } from '../model/ids.ts';
import type { ReplicaId } from '../model/log-entry.ts';
import { partitionKey, type PartitionId, type PartitionKey } from '../model/topic-partition.ts';
import type { CleanEverywhere } from '../partition/compaction-progress.ts';
import type { Replica } from '../partition/replica.ts';
import type { OpenInBase } from '../partition/transactions/needed-markers.ts';
import type { Clock } from '../platform/clock.ts';
import type { Random } from '../platform/random.ts';

export interface CleanEndQuestion {
  readonly kind: 'clean-end-question';
  readonly id: PartitionId;
  readonly term: Term;
  readonly round: number;
  /** What all replicas have reached, as the leader knows it. */
  readonly everywhere: Offset;
  /** The transactions whose markers must stay below that offset. */
  readonly openInBases: readonly OpenInBase[];
}

export interface CleanEndAnswer extends Report {
  readonly kind: 'clean-end-answer';
  readonly id: PartitionId;
  readonly term: Term;
  readonly round: number;
  readonly directoryId: Uuid;
}

interface Report {
  readonly cleanEnd: Offset;
  /** Within one life, the clean end only rises. */
  readonly life: number;
  readonly openInBase: readonly OpenInBase[];
}

/** Where the replicas of a partition should be. A leader that was deposed may have begun to copy to one that its successor does not know. */
export interface Placement {
  readonly replicasOf: (id: PartitionId) => readonly ReplicaId[];
  /** Resolves when `replicasOf` knows all that was decided before the call. */
  readonly caughtUp: () => Promise<void>;
}

export interface CleanEndsModules {
  readonly clock: Pick<Clock, 'now' | 'monotonic'>;
  readonly random: Random;
  readonly replicas: () => Iterable<Replica>;
  readonly replica: (key: PartitionKey) => Replica | undefined;
  readonly placement: () => Placement;
  readonly isConnected: (peer: NodeId) => boolean;
  readonly send: (to: NodeId, item: CleanEndQuestion | CleanEndAnswer) => void;
}

/** Pauses between rounds that bring nothing grow up to so many intervals: some replica has yet to compact its log. */
const LONGEST_PAUSE = 12;
/** A connected replica that is silent for more intervals is named as the one that the others wait for. */
const SILENT = 3;

/** What the leader of a partition has heard in its term. */
interface Ledger {
  readonly replica: Replica;
  readonly term: Term;
  round: number;
  roundBeganMs: number;
  /** Of this round, by replica. */
  answers: Map<string, Report>;
  /** Of the round before. */
  before: ReadonlyMap<string, Report>;
  /** The next round may begin then. */
  dueMs: number;
  pauseMs: number;
  isRaising: boolean;
}

export class CleanEnds {
  private readonly intervalMs: number;
  private readonly modules: CleanEndsModules;
  private readonly ledgers = new Map<PartitionKey, Ledger>();
  private readonly lives = new WeakMap<Replica, { setbacks: number; life: number }>();
  private readonly awaySince = new Map<NodeId, number>();

  constructor(intervalMs: number, modules: CleanEndsModules) {
    this.intervalMs = intervalMs;
    this.modules = modules;
  }

  /** Called once in each interval. */
  tick(): void {
    for (const { replica } of this.ledgers.values()) {
      if (this.ledgerOf(replica) === undefined) this.close(replica);
    }
    for (const replica of this.modules.replicas()) {
      if (replica.compaction.cleanEnd > 0 && replica.isServing) this.lookAfter(replica);
    }
  }

  connected(peer: NodeId): void {
    this.awaySince.delete(peer);
  }

  /** What it knew may be lost, and its next answers may be those of another life. */
  disconnected(peer: NodeId): void {
    this.awaySince.set(peer, this.modules.clock.now());
    for (const { answers } of this.ledgers.values()) {
      for (const key of answers.keys()) if (key.startsWith(`${peer}:`)) answers.delete(key);
    }
  }

  asked(from: NodeId, { id, term, round, everywhere, openInBases }: CleanEndQuestion): void {
    const replica = this.modules.replica(partitionKey(id));
    if (replica === undefined || replica.faultReason !== undefined) return;
    // A replica that follows a later leader may get from it what this one does not know of.
    if (term < replica.raft.currentTerm) return;
    learn(replica, everywhere, openInBases);
    const { directoryId } = replica.options.self;
    const report = this.reportOf(replica);
    this.modules.send(from, { kind: 'clean-end-answer', id, term, round, directoryId, ...report });
  }

  answered(from: NodeId, { id, term, round, directoryId, ...report }: CleanEndAnswer): void {
    const replica = this.modules.replica(partitionKey(id));
    const ledger = replica && this.ledgerOf(replica);
    if (ledger?.term !== term || ledger.round !== round) return;
    const { cleanEnd, life, openInBase } = report;
    ledger.answers.set(keyOf({ nodeId: from, directoryId }), { cleanEnd, life, openInBase });
    this.conclude(ledger);
  }

  private lookAfter(replica: Replica): void {
    const ledger = this.ledgerOf(replica) ?? this.open(replica);
    const silent = this.silentOf(ledger);
    if (silent.length > 0) this.ask(ledger, silent);
    else if (isBehind(replica) && this.modules.clock.monotonic() >= ledger.dueMs) {
      this.beginRound(ledger);
    }
    const waitsFor = isBehind(replica) ? this.absentee(ledger) : undefined;
    const { offset: everywhere } = replica.compaction.cleanEverywhere;
    replica.compaction.cleanEverywhere = { offset: everywhere, ...(waitsFor && { waitsFor }) };
  }

  /** Undefined unless the replica leads in the term of its ledger. */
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
      pauseMs: this.intervalMs,
      isRaising: false,
    };
    this.ledgers.set(replica.key, ledger);
    this.beginRound(ledger);
    return ledger;
  }

  private close(replica: Replica): void {
    this.ledgers.delete(replica.key);
    // Only its leader knows for whom a partition waits.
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
      ledger.dueMs = this.modules.clock.monotonic() + ledger.pauseMs;
      ledger.pauseMs = Math.min(2 * ledger.pauseMs, LONGEST_PAUSE * this.intervalMs);
    }
  }

  /** What all members had reached at the moment between the last round and this one. */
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
    ledger.pauseMs = this.intervalMs;
    // It tells the others, too.
    this.beginRound(ledger);
  }

  private absentee(ledger: Ledger): CleanEverywhere['waitsFor'] {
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

  /** What the log has dropped has no old values either. */
  private reportOf(replica: Replica): Report {
    const { compaction, raft } = replica;
    const cleanEnd = offset(Math.max(compaction.cleanEnd, raft.base.position.nextOffset));
    return {
      cleanEnd,
      life: this.lifeOf(replica),
      openInBase: replica.producers?.openInBase ?? [],
    };
  }

  private lifeOf(replica: Replica): number {
    const { setbacks } = replica.compaction;
    const known = this.lives.get(replica);
    if (known?.setbacks === setbacks) return known.life;
    const life = this.modules.random.uint32();
    this.lives.set(replica, { setbacks, life });
    return life;
  }
}

/** No older value can come back, so this never becomes less. */
function learn({ compaction }: Replica, reached: Offset, openInBases: readonly OpenInBase[]): void {
  if (reached <= compaction.cleanEverywhere.offset) return;
  compaction.cleanEverywhere = { offset: reached };
  compaction.openInBases = openInBases;
}

/** A later base is either a copy of one of these, or has a table that covers the log up to `reached`. */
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
