/** One simulated server: the production Raft core, and a disk that survives restarts. */
import { term, nodeId, type NodeId } from '../../model/ids.ts';
import type {
  Configuration,
  HardState,
  LogEntry,
  Membership,
  ReplicaId,
} from '../../model/log-entry.ts';
import { afterBatch, ORIGIN } from '../../model/log-position.ts';
import type { Effect } from '../../raft/effects.ts';
import type { Input } from '../../raft/input-events.ts';
import type { Message } from '../../raft/messages.ts';
import { RaftNode } from '../../raft/raft-node.ts';
import { sentenceOf } from './event-descriptions.ts';
import { ENTRY_BYTES, SimulatedLog } from './simulated-log.ts';
import { TIMES } from './raft-timeouts.ts';

/** The stored state that a restarted server begins with. */
export interface ServerStart {
  readonly term: number;
  readonly vote?: number;
  /**
   * The server's log, given as the term of each entry. For example, [1, 1, 2] is two entries from
   * term 1 followed by one from term 2.
   */
  readonly log: readonly number[];
}

export interface SimulatedNodeModules {
  readonly entriesMax: number;
  drawElectionTicks(): number;
  /** Returns the display label of an entry in the initial log, given its position and term. */
  nameOf(place: number, term: number): string;
  post(from: number, to: NodeId, message: Message): void;
  report(sentence: string): void;
}

export class SimulatedNode {
  readonly id: number;
  readonly log: SimulatedLog;
  /** The server's Raft core. Undefined while the server is stopped. */
  raft: RaftNode | undefined;
  hardState: HardState;
  /** Counts state changes. A tick that only advances the timer does not count. */
  changes = 0;
  private readonly self: ReplicaId;
  private readonly modules: SimulatedNodeModules;

  constructor(
    self: ReplicaId,
    configuration: Configuration,
    start: ServerStart | undefined,
    modules: SimulatedNodeModules,
  ) {
    this.id = self.nodeId;
    this.self = self;
    this.modules = modules;
    this.log = new SimulatedLog(configuration, entriesOf(start?.log ?? [], modules));
    this.hardState = {
      currentTerm: term(start?.term ?? 0),
      votedFor: start?.vote === undefined ? undefined : nodeId(start.vote),
    };
    this.start();
  }

  get isAboutToCampaign(): boolean {
    if (this.raft === undefined || this.raft.role === 'leader') return false;
    const { ticksElapsed, ticks } = this.raft.election();
    return ticksElapsed + 1 >= ticks;
  }

  start(): void {
    if (this.raft !== undefined) return;
    this.changes += 1;
    const { modules } = this;
    this.raft = new RaftNode(
      {
        ...TIMES,
        self: this.self,
        drawElectionTicks: () => modules.drawElectionTicks(),
        appendBytesMax: modules.entriesMax * ENTRY_BYTES,
      },
      { hardState: this.hardState, log: this.log.recovered() },
      this.log,
    );
    this.settle();
  }

  /** Stops the server. It loses all state except what is stored on its disk. */
  stop(): void {
    this.changes += 1;
    this.raft = undefined;
  }

  step(input: Input): void {
    if (this.raft === undefined) return;
    this.raft.step(input);
    if (input.kind !== 'tick' || this.raft.hasEffects) this.changes += 1;
    this.settle();
  }

  /** Returns false if the server cannot accept records now. */
  append(label: string): boolean {
    if (this.raft?.canPropose() !== 'yes') return false;
    this.step({ kind: 'proposed', offsetCount: 1, bytes: record(label) });
    return true;
  }

  changeMembers(membership: Membership): void {
    const blocker = this.raft?.membershipBlocker(membership);
    if (blocker === undefined) this.step({ kind: 'membership-proposed', membership });
    else this.modules.report(`Server ${this.id} cannot change the membership: ${blocker}.`);
  }

  /**
   * Executes the Raft core's effects. Disk writes complete immediately and are reported back to the
   * core.
   */
  private settle(): void {
    for (;;) {
      const inputs = this.raft!.drain().flatMap((effect) => this.execute(effect));
      if (inputs.length === 0) return;
      for (const input of inputs) this.raft!.step(input);
    }
  }

  private execute(effect: Effect): readonly Input[] {
    const { log, modules } = this;
    const sentence = sentenceOf(effect, this);
    if (sentence !== undefined) modules.report(sentence);
    switch (effect.kind) {
      case 'persist-hard-state':
        this.hardState = effect.hardState;
        return [{ kind: 'hard-state-persisted', hardState: effect.hardState }];
      case 'truncate':
        log.truncate(effect.to);
        return [];
      case 'append': {
        log.append(effect.entries);
        const last = effect.entries.at(-1)!;
        return [{ kind: 'persisted', position: last.end, term: last.term }];
      }
      case 'send':
        modules.post(this.id, effect.to, effect.message);
        return [];
      case 'send-entries': {
        const entries = log.between(effect.request.prevLogIndex, effect.upTo);
        modules.post(this.id, effect.to, { ...effect.request, entries });
        return [];
      }
      default:
        // Logs are never trimmed in this simulation, so there are no snapshots. There are also no
        // reads or leadership transfers.
        return [];
    }
  }
}

function entriesOf(
  terms: readonly number[],
  modules: Pick<SimulatedNodeModules, 'nameOf'>,
): readonly LogEntry[] {
  let prev = ORIGIN;
  return terms.map((ofTerm, i) => {
    const end = afterBatch(prev, 1);
    const bytes = record(modules.nameOf(i, ofTerm));
    const entry = { kind: 'batch', prev, end, term: term(ofTerm), bytes } as const;
    prev = end;
    return entry;
  });
}

function record(label: string): Uint8Array {
  return new TextEncoder().encode(label.padEnd(ENTRY_BYTES));
}
