/**
 * A test harness for several Raft cores. The test delivers, drops, duplicates or reorders their
 * messages, and holds or releases their disk writes. Nothing happens on its own. The invariants of
 * src/raft/invariants.ts and the cross-server properties are checked after every step, so every
 * test that uses this harness also tests safety.
 */
import { invariant } from '../../src/base/invariant.ts';
import { nodeId, term, uuid, type NodeId } from '../../src/model/ids.ts';
import type { Configuration, LogEntry, Membership, ReplicaId } from '../../src/model/log-entry.ts';
import { ORIGIN, isBefore, type Position } from '../../src/model/log-position.ts';
import type { Effect } from '../../src/raft/effects.ts';
import type { Input } from '../../src/raft/input-events.ts';
import { checkState, checkStep } from '../../src/raft/invariants.ts';
import type { Message } from '../../src/raft/messages.ts';
import { membersOf } from '../../src/raft/quorum.ts';
import { RaftNode, type RaftOptions, type TraceEvent } from '../../src/raft/raft-node.ts';
import { RaftDisk, termAt, type LogContent } from './raft-disk.ts';
import { checkConfiguration, RaftProperties } from './raft-properties.ts';

export interface RaftServer {
  readonly id: number;
  readonly disk: RaftDisk;
  /** Undefined while the server is down. */
  raft: RaftNode | undefined;
  isLogHeld: boolean;
  isHardStateHeld: boolean;
  /** The outputs that this server's Raft core has emitted since the server last started. */
  readonly effects: Effect[];
}

export interface Packet {
  readonly from: number;
  readonly to: number;
  readonly message: Message;
}

export interface WorldOptions {
  readonly configuration?: Configuration;
  /**
   * The number of servers, with ids starting at 1. By default, all of them are voters. If
   * `configuration` is set, the servers that it does not list start with an empty configuration.
   */
  readonly servers?: number;
  readonly raft?: Partial<Omit<RaftOptions, 'self' | 'drawElectionTicks' | 'trace'>>;
  readonly drawElectionTicks?: (id: number) => number;
  readonly arePeersPlayed?: boolean;
  readonly onTrace?: (id: number, event: TraceEvent) => void;
  readonly onEffect?: (id: number, effect: Effect) => void;
  readonly onPost?: (packet: Packet) => void;
}

export interface StartState {
  readonly term: number;
  readonly votedFor?: number;
  readonly log: LogContent;
}

export class RaftWorld {
  readonly servers = new Map<number, RaftServer>();
  readonly properties: RaftProperties;
  readonly marks = new Map<string, number>();
  pool: Packet[] = [];
  ticks = 0;
  private readonly configuration: Configuration;
  private readonly options: WorldOptions;
  private payloads = 0;

  constructor(options: WorldOptions = {}) {
    this.options = options;
    this.properties = new RaftProperties(this.servers, options.arePeersPlayed ?? false);
    const ids = Array.from({ length: options.servers ?? 3 }, (_, i) => i + 1);
    this.configuration = options.configuration ?? { voters: ids.map(replicaOf), learners: [] };
    for (const id of ids) this.boot(id);
  }

  /** Starts a new server, or replaces a server's disk with `start`. */
  boot(id: number, start: Partial<StartState> = {}): void {
    const isMember = membersOf(this.configuration).some(({ nodeId }) => nodeId === id);
    const configuration = isMember ? this.configuration : voters();
    const base = { position: ORIGIN, term: term(0), configuration };
    const disk = new RaftDisk(start.log ?? { base, entries: [] });
    disk.hardState = {
      currentTerm: term(start.term ?? 0),
      votedFor: start.votedFor === undefined ? undefined : nodeId(start.votedFor),
    };
    let prevTerm: number = disk.stored.base.term;
    for (const entry of disk.stored.entries) {
      this.properties.appended(entry, prevTerm);
      prevTerm = entry.term;
    }
    this.servers.set(id, {
      id,
      disk,
      raft: undefined,
      isLogHeld: false,
      isHardStateHeld: false,
      effects: [],
    });
    this.restart(id);
  }

  server(id: number): RaftServer {
    const server = this.servers.get(id);
    invariant(server !== undefined, `there is a server ${id}`);
    return server;
  }

  raft(id: number): RaftNode {
    const { raft } = this.server(id);
    invariant(raft !== undefined, `server ${id} is up`);
    return raft;
  }

  /** Loses all unsynced writes and all in-memory state. */
  crash(id: number): void {
    const server = this.server(id);
    server.raft = undefined;
    server.disk.loseUnsynced();
  }

  restart(id: number): void {
    const server = this.server(id);
    const { disk } = server;
    const { onTrace } = this.options;
    server.effects.length = 0;
    server.raft = new RaftNode(
      {
        ...this.options.raft,
        self: replicaOf(id),
        drawElectionTicks: () => this.options.drawElectionTicks?.(id) ?? 30 + id * 5,
        trace: (event) => {
          this.marks.set(event.mark, (this.marks.get(event.mark) ?? 0) + 1);
          onTrace?.(id, event);
        },
      },
      { hardState: disk.hardState, log: disk.recovered() },
      disk,
    );
    checkState(server.raft);
    this.settle(server);
  }

  /** Applies the inputs and their local effects. Messages are queued but not delivered. */
  step(id: number, ...inputs: Input[]): void {
    const server = this.server(id);
    for (const input of inputs) this.stepOnly(server, input);
    this.settle(server);
  }

  tick(id: number, count = 1): void {
    for (let i = 0; i < count; i += 1) {
      this.ticks += 1;
      this.step(id, { kind: 'tick', isHeartbeatDue: this.ticks % 5 === 0 });
    }
  }

  /** Ticks every running server, delivering all messages between ticks. */
  tickAll(count = 1): void {
    for (let i = 0; i < count; i += 1) {
      this.ticks += 1;
      for (const server of this.servers.values()) {
        if (server.raft === undefined) continue;
        this.step(server.id, { kind: 'tick', isHeartbeatDue: this.ticks % 5 === 0 });
      }
      this.stabilize();
    }
  }

  heartbeat(id: number): void {
    this.step(id, { kind: 'tick', isHeartbeatDue: true });
  }

  propose(id: number, offsetCount = 1, label?: string): void {
    this.payloads += 1;
    const bytes = new TextEncoder().encode(label ?? `payload ${this.payloads}`);
    this.step(id, { kind: 'proposed', offsetCount, bytes });
  }

  changeMembership(id: number, membership: Membership): void {
    this.step(id, { kind: 'membership-proposed', membership });
  }

  receive(to: number, from: number, message: Message): void {
    this.step(to, { kind: 'received', from: nodeId(from), message });
  }

  /** Starts an election and delivers all messages. `id` becomes leader if it can win. */
  elect(id: number): void {
    this.step(id, { kind: 'campaign-requested' });
    this.stabilize();
  }

  /**
   * Delivers pending messages in order, including the ones sent in response, until none is left.
   * Messages for which `accept` returns false stay pending.
   */
  stabilize(accept: (packet: Packet) => boolean = () => true): void {
    for (let round = 0; ; round += 1) {
      invariant(round < 2000, 'the servers eventually stop sending messages');
      const index = this.pool.findIndex(accept);
      if (index < 0) return;
      this.deliverAt(index);
    }
  }

  /** The message is lost if its receiver is down. */
  deliverAt(index: number): void {
    const [packet] = this.pool.splice(index, 1);
    this.deliver(packet!);
  }

  deliver(packet: Packet): void {
    if (this.servers.get(packet.to)?.raft === undefined) return;
    this.receive(packet.to, packet.from, packet.message);
  }

  /**
   * Removes the undelivered messages that server `from` has sent, and returns them. Without `from`,
   * does this for all servers.
   */
  take(from?: number): Message[] {
    return this.takePackets((packet) => from === undefined || packet.from === from).map(
      ({ message }) => message,
    );
  }

  takePackets(wanted: (packet: Packet) => boolean): Packet[] {
    const taken = this.pool.filter(wanted);
    this.pool = this.pool.filter((packet) => !wanted(packet));
    return taken;
  }

  hold(id: number): void {
    this.server(id).isLogHeld = true;
  }

  /**
   * Completes the oldest `count` held log writes. Without `count`, completes all and stops holding.
   */
  release(id: number, count?: number): void {
    const server = this.server(id);
    server.isLogHeld = count !== undefined;
    for (const input of server.disk.flush(count)) this.stepOnly(server, input);
    this.settle(server);
  }

  /** Fills the disk: the log stops writing, and the core is notified. */
  fill(id: number): void {
    this.hold(id);
    this.step(id, { kind: 'room-changed', hasRoom: false });
  }

  free(id: number): void {
    this.step(id, { kind: 'room-changed', hasRoom: true });
    this.release(id);
  }

  releaseHardState(id: number): void {
    const server = this.server(id);
    server.isHardStateHeld = false;
    this.settle(server);
  }

  moveBase(id: number, to: Position): void {
    const base = this.server(id).disk.moveBase(to);
    this.step(id, { kind: 'base-moved', base });
  }

  get leader(): number | undefined {
    const leaders = [...this.servers.values()].filter(({ raft }) => raft?.role === 'leader');
    return leaders.sort((a, b) => b.raft!.currentTerm - a.raft!.currentTerm)[0]?.id;
  }

  private settle(server: RaftServer): void {
    for (let round = 0; ; round += 1) {
      invariant(round < 100, 'a server comes to rest');
      for (const effect of server.raft!.drain()) this.execute(server, effect);
      checkState(server.raft!);
      checkConfiguration(server.raft!, server.disk);
      const inputs = [
        ...(server.isHardStateHeld ? [] : server.disk.flushHardState()),
        ...(server.isLogHeld ? [] : server.disk.flush()),
      ];
      if (inputs.length === 0) return;
      for (const input of inputs) this.stepOnly(server, input);
    }
  }

  private stepOnly(server: RaftServer, input: Input): void {
    const raft = server.raft!;
    const before = raft.describe();
    raft.step(input);
    checkState(raft);
    checkStep(before, raft.describe());
  }

  private execute(server: RaftServer, effect: Effect): void {
    const { disk } = server;
    this.properties.effect(server, effect);
    server.effects.push(effect);
    this.options.onEffect?.(server.id, effect);
    if (effect.kind === 'persist-hard-state') disk.writeHardState(effect.hardState);
    if (effect.kind === 'truncate') disk.write(effect);
    if (effect.kind === 'append') this.append(server, effect.entries);
    if (effect.kind === 'reset-log') disk.write({ kind: 'reset', base: effect.base });
    if (effect.kind === 'send') this.post(server.id, effect.to, effect.message);
    if (effect.kind === 'send-entries') {
      const entries = disk.entriesBetween(effect.request.prevLogIndex, effect.upTo);
      this.post(server.id, effect.to, { ...effect.request, entries });
    }
    if (effect.kind === 'send-snapshot') {
      const { base } = disk.memory;
      const logStartOffset = base.position.nextOffset;
      const state = new Uint8Array();
      const { term } = effect;
      const message = { kind: 'install-snapshot', term, base, logStartOffset, state } as const;
      this.post(server.id, effect.to, message);
    }
    if (effect.kind === 'commit-moved') this.checkCommitted(server);
  }

  private append(server: RaftServer, entries: readonly LogEntry[]): void {
    const { disk } = server;
    let prevTerm = termAt(disk.memory, entries[0]!.prev)!;
    for (const entry of entries) {
      this.properties.appended(entry, prevTerm);
      prevTerm = entry.term;
    }
    disk.write({ kind: 'append', entries });
  }

  /**
   * Checks all of the server's committed entries, and not only the newly committed ones. This is
   * cheap, and it detects an entry that changed after it was committed.
   */
  private checkCommitted(server: RaftServer): void {
    invariant(
      !isBefore(server.raft!.commitIndex, server.disk.memory.base.position),
      'the base is committed',
    );
    this.properties.committed(server, ORIGIN);
  }

  private post(from: number, to: NodeId, message: Message): void {
    const packet = { from, to, message };
    this.options.onPost?.(packet);
    this.pool.push(packet);
  }
}

/** Returns the replica id of server `id`. Each server gets a different directory id. */
export function replicaOf(id: number): ReplicaId {
  return { nodeId: nodeId(id), directoryId: uuid(`${'A'.repeat(20 - `${id}`.length)}${id}Ag`) };
}

export function voters(...ids: number[]): Configuration {
  return { voters: ids.map(replicaOf), learners: [] };
}
