/**
 * A seeded random run of a RaftWorld. Messages are lost, duplicated and reordered, links are cut
 * one way, disks stall or fill up, and crashes lose unsynced writes. There are also retention,
 * compaction, leadership transfers, reads and membership changes. At the end all faults are healed,
 * and the group must elect a leader, commit, and converge.
 */
import { invariant } from '../../src/base/invariant.ts';
import { SeededRandom } from '../../src/base/seeded-random.ts';
import { nodeId } from '../../src/model/ids.ts';
import type { Configuration, ReplicaId } from '../../src/model/log-entry.ts';
import {
  earlier,
  isAtOrBefore,
  isBefore,
  isSamePosition,
  showPosition,
} from '../../src/model/log-position.ts';
import { membersOf } from '../../src/raft/quorum.ts';
import { RaftWorld, replicaOf, voters, type Packet, type RaftServer } from './raft-world.ts';

const POOL_MAX = 150;

const CONFIGURATIONS: readonly Configuration[] = [
  voters(1, 2, 3),
  voters(1, 2, 3, 4, 5),
  voters(1, 2, 3),
  { ...voters(1, 2, 3), learners: [replicaOf(4)] },
  { ...voters(1, 2, 3), oldVoters: [3, 4, 5].map(replicaOf) },
  voters(1, 2),
  voters(1),
];

export class RaftSchedule {
  readonly world: RaftWorld;
  private readonly random: SeededRandom;
  private readonly cut = new Set<string>();
  private readonly rates: Record<string, number>;
  private reads = 0;

  constructor(seed: number) {
    this.random = new SeededRandom(seed);
    const configuration = CONFIGURATIONS[seed % CONFIGURATIONS.length]!;
    const named = [
      ...configuration.voters,
      ...(configuration.oldVoters ?? []),
      ...configuration.learners,
    ];
    this.world = new RaftWorld({
      servers: Math.max(...named.map((replica) => replica.nodeId)) + (seed % 3),
      configuration,
      raft: {
        electionTicksMin: 10,
        electionTicksMax: 20,
        heartbeatTicks: 5,
        appendBytesMax: 24,
        inflightBytesMax: 80,
      },
      drawElectionTicks: () => 10 + this.below(11),
    });
    // Swarm testing: each seed leaves some of the faults out, so that rare states can build up.
    const isOn = (): number => (this.below(3) === 0 ? 0 : 1);
    this.rates = {
      deliver: 60,
      tick: 12,
      sleep: 3,
      propose: 10,
      drop: 3 * isOn(),
      repeat: 3 * isOn(),
      holdLog: 3 * isOn(),
      holdHardState: 1.5 * isOn(),
      release: 6,
      crash: 1.5 * isOn(),
      restart: 3,
      cutLink: 1.5 * isOn(),
      isolateLeader: 1.5 * isOn(),
      heal: 2,
      campaign: 1.5 * isOn(),
      retention: 2 * isOn(),
      transfer: 1 * isOn(),
      membership: 3 * isOn(),
      disconnect: 1 * isOn(),
      read: 1 * isOn(),
      fill: 1 * isOn(),
      free: 2,
      compact: 3 * isOn(),
    };
  }

  run(steps: number): void {
    for (let i = 0; i < steps; i += 1) {
      this.act(this.draw());
      if (this.world.pool.length > POOL_MAX) this.world.pool.shift();
    }
  }

  /**
   * Heals all faults, and then checks that the group recovers within a bounded time. A leader must
   * be elected, and every member must commit that leader's whole log.
   */
  converge(): void {
    const { world } = this;
    this.cut.clear();
    for (const server of world.servers.values()) {
      if (server.raft === undefined) world.restart(server.id);
      this.releaseAll(server);
      world.free(server.id);
    }
    world.stabilize();
    for (let ticks = 0; ticks < 400; ticks += 1) {
      world.tickAll();
      const leader = world.leader === undefined ? undefined : world.raft(world.leader);
      if (leader?.canPropose() === 'yes' && ticks % 50 === 40) world.propose(world.leader!);
      if (ticks > 100 && this.isAgreed()) return;
    }
    invariant(false, `the group converges after the faults have ended; ${this.show()}`);
  }

  private show(): string {
    return [...this.world.servers.values()]
      .map(({ id, raft }) =>
        raft === undefined
          ? `${id}: down`
          : `${id}: ${raft.role} term ${raft.currentTerm} end ${showPosition(raft.lastPosition)} ` +
            `durable ${showPosition(raft.durable)} commit ${showPosition(raft.commitIndex)}`,
      )
      .join('; ');
  }

  private isAgreed(): boolean {
    const leader = this.world.leader;
    if (leader === undefined || !this.world.raft(leader).isServing()) return false;
    const { lastPosition: end, configuration } = this.world.raft(leader);
    if (configuration.oldVoters !== undefined) return false;
    return membersOf(configuration).every(({ nodeId: id }) => {
      const raft = this.world.raft(id);
      return isSamePosition(raft.lastPosition, end) && isSamePosition(raft.commitIndex, end);
    });
  }

  private act(action: string): void {
    const { world } = this;
    const server = this.anyServer();
    switch (action) {
      case 'deliver':
        return this.deliver(false);
      case 'repeat':
        return this.deliver(true);
      case 'drop':
        world.pool.splice(this.below(Math.max(1, world.pool.length)), 1);
        return;
      case 'tick':
        return this.ifUp(server, () =>
          world.step(server.id, { kind: 'tick', isHeartbeatDue: this.below(4) === 0 }),
        );
      case 'sleep':
        return this.sleep(server);
      case 'campaign':
        return this.ifUp(server, () => world.step(server.id, { kind: 'campaign-requested' }));
      case 'isolateLeader':
        for (const { id } of world.servers.values()) {
          this.cut.add(`${id}-${world.leader}`).add(`${world.leader}-${id}`);
        }
        return;
      case 'propose':
        return this.propose();
      case 'holdLog':
        server.isLogHeld = true;
        return;
      case 'holdHardState':
        server.isHardStateHeld = true;
        return;
      case 'release':
        return this.ifUp(server, () => this.release(server));
      case 'crash':
        return this.ifUp(server, () => world.crash(server.id));
      case 'restart':
        if (server.raft === undefined) world.restart(server.id);
        return;
      case 'cutLink':
        this.cut.add(`${server.id}-${this.anyServer().id}`);
        return;
      case 'heal':
        this.cut.clear();
        return;
      case 'retention':
        return this.ifUp(server, () => this.retention(server));
      case 'compact':
        return this.ifUp(server, () => this.compact(server));
      case 'transfer':
        return this.ifUp(server, () =>
          world.step(server.id, { kind: 'transfer-requested', to: nodeId(this.anyServer().id) }),
        );
      case 'fill':
        return this.ifUp(server, () => world.fill(server.id));
      case 'free':
        return this.ifUp(server, () => world.free(server.id));
      case 'membership':
        return this.changeMembership();
      case 'disconnect':
        return this.ifUp(server, () =>
          world.step(server.id, {
            kind: this.reads % 2 === 0 ? 'peer-disconnected' : 'entries-lost',
            peer: nodeId(this.anyServer().id),
          }),
        );
      default:
        this.reads += 1;
        return this.ifUp(server, () =>
          world.step(server.id, { kind: 'read-requested', id: this.reads }),
        );
    }
  }

  private deliver(keep: boolean): void {
    const { pool } = this.world;
    if (pool.length === 0) return;
    const index = this.below(4) === 0 ? this.below(pool.length) : 0;
    const packet: Packet = pool[index]!;
    if (!keep) pool.splice(index, 1);
    if (!this.cut.has(`${packet.from}-${packet.to}`)) this.world.deliver(packet);
  }

  /** Ticks one server while the others are paused. */
  private sleep(server: RaftServer): void {
    for (let ticks = 0; ticks < 8 && server.raft !== undefined; ticks += 1) {
      this.world.step(server.id, { kind: 'tick', isHeartbeatDue: ticks === 4 });
    }
  }

  private propose(): void {
    for (const { id, raft } of this.world.servers.values()) {
      if (raft?.canPropose() === 'yes') this.world.propose(id, 1 + this.below(3));
    }
  }

  /**
   * Asks the leader to switch to a random set of voters. If the leader would reject that change,
   * the servers that would be new voters are added as learners instead, so that a later change is
   * more likely to succeed.
   */
  private changeMembership(): void {
    const ids = [...this.world.servers.keys()];
    const draw = (): ReplicaId[] => ids.filter(() => this.below(2) === 0).map(replicaOf);
    const wish = draw();
    for (const { id, raft } of this.world.servers.values()) {
      if (raft?.role !== 'leader') continue;
      const { voters: now } = raft.configuration;
      const joining = wish.filter((one) => !now.some((voter) => voter.nodeId === one.nodeId));
      const steps = [
        { voters: wish, learners: [] },
        { voters: now, learners: joining },
      ];
      const step = steps.find((membership) => raft.membershipBlocker(membership) === undefined);
      if (step !== undefined) this.world.changeMembership(id, step);
    }
  }

  private release(server: RaftServer): void {
    if (this.below(2) === 0) this.releaseAll(server);
    else this.world.release(server.id, 1);
  }

  private releaseAll(server: RaftServer): void {
    this.world.releaseHardState(server.id);
    this.world.release(server.id);
  }

  private retention(server: RaftServer): void {
    const raft = server.raft!;
    if (raft.describe().resettingTo !== undefined) return;
    const droppable = server.disk.stored.entries.filter(
      ({ end }) => isAtOrBefore(end, raft.commitIndex) && isAtOrBefore(end, raft.durable),
    );
    if (droppable.length < 4) return;
    const to = droppable[this.below(droppable.length)]!.end;
    if (isBefore(raft.base.position, to)) this.world.moveBase(server.id, to);
  }

  /**
   * Compacts only entries that are committed and durable on this server. Each replica compacts
   * independently.
   */
  private compact({ disk, raft }: RaftServer): void {
    if (raft!.describe().resettingTo !== undefined) return;
    const end = earlier(raft!.commitIndex, raft!.durable);
    const removable = disk.stored.entries.filter((entry) => isAtOrBefore(entry.end, end));
    const first = this.below(Math.max(1, removable.length));
    const last = removable[first + this.below(4)];
    if (last !== undefined) disk.compact(removable[first]!.prev, last.end);
  }

  private ifUp(server: RaftServer, act: () => void): void {
    if (server.raft !== undefined) act();
  }

  private anyServer(): RaftServer {
    const all = [...this.world.servers.values()];
    return all[this.below(all.length)]!;
  }

  private draw(): string {
    const entries = Object.entries(this.rates);
    const total = entries.reduce((sum, [, rate]) => sum + rate, 0);
    let at = (this.random.uint32() / 2 ** 32) * total;
    for (const [action, rate] of entries) {
      at -= rate;
      if (at < 0) return action;
    }
    return 'deliver';
  }

  private below(bound: number): number {
    return this.random.uint32() % bound;
  }
}
