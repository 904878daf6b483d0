/**
 * One server of the model: the production Raft core on a modeled disk. An action is one input
 * together with all of its local effects. It depends only on the server's state and that input, so
 * each (state, action) pair is executed once, however many global states contain it.
 */
import { invariant } from '../../../src/base/invariant.ts';
import { nodeId, term } from '../../../src/model/ids.ts';
import type { LogEntry, Membership } from '../../../src/model/log-entry.ts';
import { isAtOrBefore, isBefore, ORIGIN } from '../../../src/model/log-position.ts';
import type { Effect } from '../../../src/raft/effects.ts';
import type { Input } from '../../../src/raft/input-events.ts';
import { checkState, checkStep } from '../../../src/raft/invariants.ts';
import type { Message } from '../../../src/raft/messages.ts';
import type { RaftNode } from '../../../src/raft/raft-node.ts';
import { RaftDisk } from '../../support/raft-disk.ts';
import { checkConfiguration, RaftProperties } from '../../support/raft-properties.ts';
import { replicaOf, voters } from '../../support/raft-world.ts';
import type { Bounds, Spending } from './bounds.ts';
import { cloneGraph } from './clone.ts';

export interface ModelServer {
  readonly id: number;
  readonly disk: RaftDisk;
  raft: RaftNode;
}

/** The actions that a server can take spontaneously. */
export type Action =
  | { readonly kind: 'timeout' }
  | { readonly kind: 'propose'; readonly offsets: number }
  | { readonly kind: 'heartbeat' }
  | { readonly kind: 'sync-log' }
  | { readonly kind: 'sync-hard-state' }
  | { readonly kind: 'crash' }
  | { readonly kind: 'retain' }
  | { readonly kind: 'transfer'; readonly to: number }
  | { readonly kind: 'step-down' }
  | { readonly kind: 'change'; readonly membership: Membership }
  | { readonly kind: 'receive'; readonly from: number; readonly message: Message };

/** The result of one action, including the server's new state and the messages that it sent. */
export interface Outcome {
  readonly server: ModelServer;
  readonly sent: readonly { readonly to: number; readonly message: Message }[];
  readonly effects: readonly Effect[];
  readonly isElected: boolean;
  /**
   * All of the server's committed entries if the action advanced its commit index. Otherwise empty.
   */
  readonly committed: readonly LogEntry[];
}

/** The internal tick counters of a Raft node. */
interface Counting {
  readonly state: {
    electionTicks: number;
    electionTicksElapsed: number;
    ticksSinceDiskProgress: number;
    role: {
      ticksSinceContact?: number;
      ticksAsLeader?: number;
      peers?: ReadonlyMap<
        number,
        { ticksSinceContact: number; ticksSinceCaughtUp: number; sentSinceHeartbeat: number }
      >;
    };
  };
}

const LONG_TICKS = 1_000_000;
const NO_STATE = new Uint8Array();

export const SPENDING_OF: Readonly<Partial<Record<Action['kind'], Spending>>> = {
  timeout: 'campaigns',
  propose: 'proposals',
  crash: 'crashes',
  retain: 'retentions',
  transfer: 'transfers',
  'step-down': 'stepDowns',
  change: 'changes',
};

export class ServerModel {
  private readonly bounds: Bounds;
  /** The class to check: the production core, or one with a planted bug. */
  private readonly core: typeof RaftNode;

  constructor(bounds: Bounds, core: typeof RaftNode) {
    this.bounds = bounds;
    this.core = core;
  }

  start(id: number): ModelServer {
    const ids = Array.from({ length: this.bounds.servers }, (_, i) => i + 1);
    const configuration = this.bounds.members?.start ?? voters(...ids);
    const disk = new RaftDisk({
      base: { position: ORIGIN, term: term(0), configuration },
      entries: [],
    });
    return new Act(this.bounds, { id, disk, raft: this.recovered(id, disk) }).outcome().server;
  }

  actionsOf({ id, raft, disk }: ModelServer): Action[] {
    const { bounds } = this;
    const isLeader = raft.role === 'leader';
    const actions: Action[] = [{ kind: 'crash' }];
    if (!isLeader && raft.currentTerm < bounds.termMax) actions.push({ kind: 'timeout' });
    if (raft.canPropose() === 'yes') {
      for (const offsets of bounds.batchSizes) actions.push({ kind: 'propose', offsets });
    }
    if (isLeader) {
      if (bounds.hasHeartbeats) actions.push({ kind: 'heartbeat' });
      actions.push({ kind: 'step-down' });
      for (let to = 1; to <= bounds.servers; to += 1) {
        if (to !== id && raft.currentTerm < bounds.termMax) actions.push({ kind: 'transfer', to });
      }
    }
    for (const membership of bounds.members?.next ?? []) {
      const isPossible = raft.membershipBlocker(membership) === undefined;
      if (isPossible) actions.push({ kind: 'change', membership });
    }
    if (disk.hasWrites) actions.push({ kind: 'sync-log' });
    if (disk.hasHardStateWrites) actions.push({ kind: 'sync-hard-state' });
    const isStored = !isBefore(raft.durable, raft.commitIndex) && !disk.hasWrites;
    if (isStored && isBefore(raft.base.position, raft.commitIndex)) {
      actions.push({ kind: 'retain' });
    }
    return actions.filter(({ kind }) => {
      const spending = SPENDING_OF[kind];
      return spending === undefined || bounds.budget[spending] > 0;
    });
  }

  /**
   * Applies the action to a copy of the server state `before`. Throws InvariantViolation if a
   * single-server invariant is violated.
   */
  act(before: ModelServer, action: Action): Outcome {
    const server = cloneGraph(before);
    const act = new Act(this.bounds, server);
    const { raft, disk } = server;
    switch (action.kind) {
      case 'timeout':
        act.step({ kind: 'campaign-requested' });
        break;
      case 'propose':
        act.step({ kind: 'proposed', ...proposalOf(raft, action.offsets) });
        break;
      case 'heartbeat':
        act.step({ kind: 'tick', isHeartbeatDue: true });
        break;
      case 'sync-log':
        act.step(...disk.flush(1));
        break;
      case 'sync-hard-state':
        act.step(...disk.flushHardState());
        break;
      case 'crash':
        disk.loseUnsynced();
        server.raft = this.recovered(server.id, disk);
        break;
      case 'retain':
        act.step({ kind: 'base-moved', base: disk.moveBase(raft.commitIndex) });
        break;
      case 'transfer':
        act.step({ kind: 'transfer-requested', to: nodeId(action.to) });
        break;
      case 'change':
        act.step({ kind: 'membership-proposed', membership: action.membership });
        break;
      case 'step-down':
        silenceAllPeers(raft);
        act.step({ kind: 'tick', isHeartbeatDue: false });
        break;
      case 'receive':
        act.step({ kind: 'received', from: nodeId(action.from), message: action.message });
        break;
    }
    return act.outcome();
  }

  private recovered(id: number, disk: RaftDisk): RaftNode {
    const options = {
      self: replicaOf(id),
      drawElectionTicks: drawNone,
      electionTicksMin: LONG_TICKS,
      electionTicksMax: LONG_TICKS,
      ...(this.bounds.hasShortMessages ? { appendBytesMax: 1 } : {}),
    };
    return new this.core(options, { hardState: disk.hardState, log: disk.recovered() }, disk);
  }
}

/** An action in progress. */
class Act {
  private readonly bounds: Bounds;
  private readonly server: ModelServer;
  private readonly sent: { to: number; message: Message }[] = [];
  private readonly effects: Effect[] = [];

  constructor(bounds: Bounds, server: ModelServer) {
    this.bounds = bounds;
    this.server = server;
  }

  step(...inputs: Input[]): void {
    const { raft } = this.server;
    for (const input of inputs) {
      const before = raft.describe();
      raft.step(input);
      checkState(raft);
      checkStep(before, raft.describe());
    }
  }

  outcome(): Outcome {
    const { server, sent, effects } = this;
    const { raft, disk } = server;
    for (let round = 0; ; round += 1) {
      invariant(round < 20, 'a server comes to rest');
      for (const effect of raft.drain()) this.execute(effect);
      checkState(raft);
      checkConfiguration(raft, disk);
      if (this.bounds.areDisksSlow) break;
      const inputs = [...disk.flushHardState(), ...disk.flush()];
      if (inputs.length === 0) break;
      this.step(...inputs);
    }
    forgetTime(raft);
    const isElected = effects.some(
      (effect) => effect.kind === 'role-changed' && effect.role === 'leader',
    );
    const committed = effects.some(({ kind }) => kind === 'commit-moved')
      ? disk.memory.entries.filter(({ end }) => isAtOrBefore(end, raft.commitIndex))
      : [];
    return { server, sent, effects, isElected, committed };
  }

  private execute(effect: Effect): void {
    const { server, effects } = this;
    const { disk } = server;
    effects.push(effect);
    if (effect.kind !== 'role-changed') PROMISES.effect(server as never, effect);
    if (effect.kind === 'persist-hard-state') disk.writeHardState(effect.hardState);
    if (effect.kind === 'truncate') disk.write(effect);
    if (effect.kind === 'append') {
      // Write each entry separately, so that a simulated crash can happen between any two entries.
      for (const entry of effect.entries) disk.write({ kind: 'append', entries: [entry] });
    }
    if (effect.kind === 'reset-log') disk.write({ kind: 'reset', base: effect.base });
    if (effect.kind === 'send') this.sent.push(effect);
    if (effect.kind === 'send-entries') {
      const entries = disk.entriesBetween(effect.request.prevLogIndex, effect.upTo);
      this.sent.push({ to: effect.to, message: { ...effect.request, entries } });
    }
    if (effect.kind === 'send-snapshot') {
      const { base } = disk.memory;
      const content = { base, logStartOffset: base.position.nextOffset, state: NO_STATE };
      const message: Message = { kind: 'install-snapshot', term: effect.term, ...content };
      this.sent.push({ to: effect.to, message });
    }
  }
}

/**
 * A checker that verifies that servers send acknowledgments only for durable state. The check does
 * not depend on earlier steps, so one instance is shared by all servers and states.
 */
const PROMISES = new RaftProperties(new Map(), true);

function proposalOf(
  raft: RaftNode,
  offsetCount: number,
): { offsetCount: number; bytes: Uint8Array } {
  // The label identifies the proposal by its term and offsets. It needs no server id, because each
  // term has only one leader.
  const label = `t${raft.currentTerm}@${raft.lastPosition.nextOffset}+${offsetCount}`;
  return { offsetCount, bytes: new TextEncoder().encode(label) };
}

function drawNone(): number {
  return LONG_TICKS;
}

/**
 * Resets Raft's tick counters to fixed values, so that states that differ only in elapsed time
 * count as one state. The model does not need the counters, because it triggers each timeout as an
 * explicit action.
 *
 * Every follower is treated as if it had not heard from its leader for a long time. This turns off
 * leader stickiness, which can only prevent elections.
 */
function forgetTime(raft: RaftNode): void {
  const { state } = raft as unknown as Counting;
  state.electionTicks = LONG_TICKS;
  state.electionTicksElapsed = 0;
  state.ticksSinceDiskProgress = 0;
  if (state.role.ticksSinceContact !== undefined) state.role.ticksSinceContact = Infinity;
  if (state.role.ticksAsLeader !== undefined) state.role.ticksAsLeader = 0;
  // Treat every follower as caught up, so that the leader can promote any learner to voter. A real
  // leader waits for the learner to catch up, but only to keep commit latency low. Safety does not
  // depend on it.
  for (const peer of state.role.peers?.values() ?? []) {
    peer.ticksSinceContact = 0;
    peer.ticksSinceCaughtUp = 0;
    // A leader uses this counter to skip heartbeats while it is busy sending entries. The model can
    // ignore that, because a skipped heartbeat is equivalent to a lost one.
    peer.sentSinceHeartbeat = 0;
  }
}

/** Marks all peers as silent, so that CheckQuorum fails. */
function silenceAllPeers(raft: RaftNode): void {
  const { role } = (raft as unknown as Counting).state;
  role.ticksAsLeader = LONG_TICKS;
  for (const peer of role.peers!.values()) peer.ticksSinceContact = LONG_TICKS;
}
