/**
 * Simulates servers that run the production Raft core, and the network between them, tick by tick.
 * It is deterministic: the same setup and decisions always give the same run.
 */
import { SeededRandom } from '../../base/seeded-random.ts';
import { nodeId, uuid, type NodeId } from '../../model/ids.ts';
import type { Configuration, ReplicaId } from '../../model/log-entry.ts';
import type { Position } from '../../model/log-position.ts';
import { isVoter, membersOf } from '../../raft/quorum.ts';
import type { Message } from '../../raft/messages.ts';
import type { Decision } from './simulation-action-types.ts';
import { contentOf, type MessageContent } from './describe-raft-message.ts';
import { SimulatedNode, type ServerStart } from './simulated-node.ts';
import { TIMES } from './raft-timeouts.ts';

export interface Setup {
  /** How many servers there are; their ids are 1, 2, and so on. */
  readonly servers: number;
  /** The ids of the initial voters. Default: all servers. */
  readonly voters?: readonly number[];
  readonly start?: Readonly<Record<number, ServerStart>>;
  /** Seeds the random election timeouts. */
  readonly seed: number;
  /**
   * If true, election timers pause just before they expire. A server then starts an election only
   * when the scenario tells it to.
   */
  readonly isGuided?: boolean;
  /** Maximum number of entries in one AppendEntries. Default: 9. */
  readonly entriesMax?: number;
}

/** A message in flight. */
export interface Flight extends MessageContent {
  readonly id: number;
  readonly from: number;
  readonly to: number;
  readonly message: Message;
  readonly sentAt: number;
  readonly arrivesAt: number;
  readonly lostAt?: number;
}

const NEAREST_TICKS = 8;
const TICKS_PER_PLACE = 3;
/** How long a lost message stays visible. */
const FADING_TICKS = 10;

export class TutorialCluster {
  readonly servers: ReadonlyMap<number, SimulatedNode>;
  time = 0;
  isGuided: boolean;
  flights: readonly Flight[] = [];
  cuts: readonly (readonly [number, number])[] = [];
  /** One sentence for each event since the last call to `takeEvents`. */
  private recentEvents: string[] = [];
  private hasMoved = false;
  private sent = 0;
  /**
   * `records` counts the records created so far, and determines the label of the next one.
   * `firstRecords` holds the labels of the records in the initial logs, keyed by index and term.
   */
  private records = 0;
  private readonly firstRecords = new Map<string, string>();

  constructor(setup: Setup) {
    this.isGuided = setup.isGuided ?? false;
    const ids = Array.from({ length: setup.servers }, (_, i) => i + 1);
    const configuration = { voters: (setup.voters ?? ids).map(replicaOf), learners: [] };
    const random = new SeededRandom(setup.seed);
    const spread = TIMES.electionTicksMax - TIMES.electionTicksMin + 1;
    const modules = {
      entriesMax: setup.entriesMax ?? 9,
      drawElectionTicks: () => TIMES.electionTicksMin + (random.uint32() % spread),
      nameOf: (place: number, term: number) => this.nameOf(`${place} ${term}`),
      post: (from: number, to: NodeId, message: Message) => this.post(from, to, message),
      report: (sentence: string) => this.recentEvents.push(sentence),
    };
    this.servers = new Map(
      ids.map((id) => [
        id,
        new SimulatedNode(replicaOf(id), configuration, setup.start?.[id], modules),
      ]),
    );
  }

  /** The server that leads the latest term. */
  get leader(): SimulatedNode | undefined {
    const leaders = [...this.servers.values()].filter(({ raft }) => raft?.role === 'leader');
    return leaders.sort((a, b) => b.raft!.currentTerm - a.raft!.currentTerm)[0];
  }

  server(id: number): SimulatedNode {
    return this.servers.get(id)!;
  }

  /**
   * The leader's membership configuration. If there is no leader, this is the configuration of the
   * server with the longest log.
   */
  get configuration(): Configuration {
    if (this.leader !== undefined) return this.leader.log.configuration;
    const logs = [...this.servers.values()].map(({ log }) => log);
    return logs.reduce((a, b) => (b.entries.length > a.entries.length ? b : a)).configuration;
  }

  advance(): void {
    this.time += 1;
    const due = this.flights.filter(
      ({ arrivesAt, lostAt }) => arrivesAt <= this.time && lostAt === undefined,
    );
    this.flights = this.flights.filter((flight) => !due.includes(flight) && !this.isGone(flight));
    for (const flight of due) this.arrive(flight);
    const isHeartbeatDue = this.time % TIMES.heartbeatTicks === 0;
    for (const server of this.servers.values()) {
      if (!this.isGuided || !server.isAboutToCampaign) {
        server.step({ kind: 'tick', isHeartbeatDue });
      }
    }
  }

  decide(decision: Decision): void {
    this.hasMoved = true;
    switch (decision.kind) {
      case 'stop':
        return this.server(decision.server).stop();
      case 'start':
        return this.server(decision.server).start();
      case 'time-out':
        return this.server(decision.server).step({ kind: 'campaign-requested' });
      case 'append':
        if (this.server(decision.server).append(letters(this.records))) this.records += 1;
        return;
      case 'release-timers':
        this.isGuided = false;
        return;
      case 'drop':
        this.replace(decision.message, (flight) => ({ ...flight, lostAt: this.time }));
        return;
      case 'deliver':
        this.replace(decision.message, (flight) => this.arriving(flight, this.time + 1));
        return;
      case 'delay':
        this.replace(decision.message, (flight) =>
          this.arriving(flight, flight.arrivesAt + TIMES.heartbeatTicks),
        );
        return;
      case 'cut':
      case 'join':
        return this.reconnect(decision.kind, decision.between);
      default: {
        const [voters, learners] = [decision.voters, decision.learners].map((ids) =>
          ids.map(replicaOf),
        );
        this.leader?.changeMembers({ voters: voters!, learners: learners! });
      }
    }
  }

  /**
   * Returns a sentence for each event since the last call. `hasMoved` is true if anything visible
   * changed, even if no sentence describes the change.
   */
  takeEvents(): { readonly sentences: readonly string[]; readonly hasMoved: boolean } {
    const sentences = this.recentEvents;
    const hasMoved = this.hasMoved || sentences.length > 0;
    this.recentEvents = [];
    this.hasMoved = false;
    return { sentences, hasMoved };
  }

  isMember(id: number): boolean {
    return membersOf(this.configuration).some((member) => member.nodeId === id);
  }

  isVoter(id: number): boolean {
    return isVoter(this.configuration, replicaOf(id));
  }

  private nameOf(placeAndTerm: string): string {
    const known = this.firstRecords.get(placeAndTerm);
    if (known !== undefined) return known;
    const name = letters(this.records);
    this.records += 1;
    this.firstRecords.set(placeAndTerm, name);
    return name;
  }

  private isGone({ lostAt }: Flight): boolean {
    return lostAt !== undefined && lostAt + FADING_TICKS <= this.time;
  }

  private arrive({ from, to, message }: Flight): void {
    this.hasMoved = true;
    this.server(to).step({ kind: 'received', from: nodeId(from), message });
  }

  private post(from: number, to: NodeId, message: Message): void {
    this.sent += 1;
    const [sender, receiver] = [this.server(from), this.server(to)];
    const indexOf = (position: Position): number =>
      sender.log.indexOf(position) ?? receiver.log.indexOf(position) ?? 0;
    const ticks = this.ticksBetween(from, to);
    this.flights = [
      ...this.flights,
      {
        ...contentOf(message, indexOf),
        id: this.sent,
        from,
        to,
        message,
        sentAt: this.time,
        arrivesAt: this.time + ticks,
        ...(this.isCut(from, to) ? { lostAt: this.time + Math.floor(ticks / 2) } : {}),
      },
    ];
  }

  /**
   * The travel time of a message. It is shorter between servers that are closer together in the
   * circular diagram.
   */
  private ticksBetween(from: number, to: number): number {
    const places = Math.abs(from - to);
    const nearest = Math.min(places, this.servers.size - places);
    return NEAREST_TICKS + nearest * TICKS_PER_PLACE;
  }

  private isCut(a: number, b: number): boolean {
    return this.cuts.some((cut) => cut.includes(a) && cut.includes(b));
  }

  private reconnect(kind: 'cut' | 'join', [a, b]: readonly [number, number]): void {
    this.cuts = this.cuts.filter((cut) => !cut.includes(a) || !cut.includes(b));
    if (kind === 'join') return;
    this.cuts = [...this.cuts, [a, b]];
    this.flights = this.flights.map((flight) =>
      flight.lostAt === undefined && this.isCut(flight.from, flight.to)
        ? { ...flight, lostAt: this.time }
        : flight,
    );
  }

  /**
   * Changes a message's arrival time while keeping the message at its current position on screen.
   */
  private arriving(flight: Flight, arrivesAt: number): Flight {
    const share = (this.time - flight.sentAt) / (flight.arrivesAt - flight.sentAt);
    return { ...flight, arrivesAt, sentAt: (this.time - share * arrivesAt) / (1 - share) };
  }

  private replace(id: number, change: (flight: Flight) => Flight): void {
    this.flights = this.flights.map((flight) =>
      flight.id === id && flight.lostAt === undefined ? change(flight) : flight,
    );
  }
}

export function replicaOf(id: number): ReplicaId {
  return { nodeId: nodeId(id), directoryId: uuid(`${'A'.repeat(20 - `${id}`.length)}${id}Ag`) };
}

/** Names records a, b, ..., z, aa, ab, ... in the order in which they are written. */
function letters(count: number): string {
  const last = String.fromCodePoint(97 + (count % 26));
  return count < 26 ? last : letters(Math.floor(count / 26) - 1) + last;
}
