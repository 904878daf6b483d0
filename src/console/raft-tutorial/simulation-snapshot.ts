/** A snapshot of the simulation at one tick, for drawing. */
import type { Configuration, LogEntry } from '../../model/log-entry.ts';
import type { Position } from '../../model/log-position.ts';
import type { RaftNode } from '../../raft/raft-node.ts';
import type {
  LogPicture,
  MessagePicture,
  PictureRole,
  RaftPicture,
  ServerPicture,
} from '../raft-diagram/diagram-model.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { Flight, TutorialCluster } from './tutorial-cluster.ts';

export interface Frame {
  readonly servers: readonly ServerPicture[];
  /**
   * The elapsed fraction of each election timer. These are separate from `servers`, because they
   * change on every tick.
   */
  readonly timers: readonly (number | undefined)[];
  readonly flights: readonly Flight[];
  readonly cuts: TutorialCluster['cuts'];
}

export function frameOf(world: TutorialCluster): Frame {
  const { configuration } = world;
  const servers = [...world.servers.values()];
  return {
    servers: servers.map((server) => keptPicture(server, configuration)),
    timers: servers.map(timerOf),
    flights: world.flights,
    cuts: world.cuts,
  };
}

/**
 * Returns the data needed to draw the diagram at `time`, which can fall between two ticks. Messages
 * are drawn at their interpolated positions. Everything else is drawn as it is in `frame`.
 */
export function pictureAt(frame: Frame, time: number): RaftPicture {
  const { timers, flights, cuts } = frame;
  const servers = frame.servers.map((server, i) => ({ ...server, timer: timers[i] }));
  return { servers, cuts, messages: flights.map((flight) => messagePicture(flight, time)) };
}

interface KeptPicture {
  readonly changes: number;
  readonly configuration: Configuration;
  readonly picture: ServerPicture;
}

const kept = new WeakMap<SimulatedNode, KeptPicture>();

/**
 * Caches the diagram data of each server, because an animation frame is built for every tick and
 * servers rarely change.
 */
function keptPicture(server: SimulatedNode, configuration: Configuration): ServerPicture {
  const { changes } = server;
  const known = kept.get(server);
  if (known?.changes === changes && known.configuration === configuration) return known.picture;
  const picture = serverPicture(server, configuration);
  kept.set(server, { changes, configuration, picture });
  return picture;
}

function timerOf({ raft }: SimulatedNode): number | undefined {
  if (raft === undefined || raft.role === 'leader') return undefined;
  const { ticksElapsed, ticks } = raft.election();
  return Math.min(1, ticksElapsed / ticks);
}

function messagePicture(flight: Flight, time: number): MessagePicture {
  const { id, kind, from, to, label, text, isReply, sentAt, arrivesAt, message, lostAt } = flight;
  const at = Math.min(time, lostAt ?? Infinity);
  const isLost = lostAt !== undefined && lostAt <= time;
  const share = (at - sentAt) / (arrivesAt - sentAt);
  return { id, kind, from, to, term: message.term, share, label, text, isReply, isLost };
}

function serverPicture(server: SimulatedNode, configuration: Configuration): ServerPicture {
  const { id, raft, hardState, log } = server;
  const vote = (raft ?? hardState).votedFor;
  const note = noteOf(id, configuration);
  const picture = { id, name: `${id}`, vote, note, log: logPicture(server) };
  if (raft === undefined) return { ...picture, role: 'stopped', term: hardState.currentTerm };
  const { votes } = raft.election();
  const isCampaign = raft.role === 'candidate' || raft.role === 'pre-candidate';
  const granted = [...votes].flatMap(([voter, isGranted]) => (isGranted ? [voter] : []));
  const needed = Math.floor(configuration.voters.length / 2) + 1;
  return {
    ...picture,
    role: roleOf(id, raft, configuration),
    term: raft.currentTerm,
    votes: isCampaign ? { granted, needed } : undefined,
    followers: raft.role === 'leader' ? followersOf(raft, log) : undefined,
  };
}

function roleOf(id: number, raft: RaftNode, { learners }: Configuration): PictureRole {
  const isLearner = learners.some(({ nodeId }) => nodeId === id);
  return raft.role === 'follower' && isLearner ? 'learner' : raft.role;
}

/**
 * Returns the label for a server's membership. During joint consensus, it says whether the server
 * is in the old voter set, the new one, or both.
 */
function noteOf(id: number, { voters, oldVoters, learners }: Configuration): string | undefined {
  const isIn = (members: Configuration['voters']): boolean =>
    members.some(({ nodeId }) => nodeId === id);
  if (oldVoters !== undefined) {
    const halves = [isIn(oldVoters) ? 'old' : '', isIn(voters) ? 'new' : ''];
    return halves.filter((half) => half !== '').join(' + ');
  }
  return isIn(voters) || isIn(learners) ? undefined : 'not a member';
}

function followersOf(raft: RaftNode, log: SimulatedNode['log']): ServerPicture['followers'] {
  const index = (position: Position): number => log.indexOf(position) ?? 0;
  return raft
    .followers()
    .map(({ nodeId, match, next }) => ({ id: nodeId, match: index(match), next: index(next) }));
}

function logPicture({ raft, log }: SimulatedNode): LogPicture {
  return {
    start: 0,
    commit: raft === undefined ? undefined : log.indexOf(raft.commitIndex),
    end: log.entries.length,
    epochs: [],
    entries: log.entries.map((entry) => ({ term: entry.term, label: labelOf(entry) })),
  };
}

const DECODER = new TextDecoder();
/**
 * Labels a log entry as the Raft paper does: configurations are C-old,new and C-new, and the first
 * entry of a term is a no-op.
 */
function labelOf(entry: LogEntry): string {
  if (entry.kind === 'batch') return DECODER.decode(entry.bytes).trim();
  if (entry.kind !== 'configuration') return 'noop';
  const { oldVoters, learners } = entry.configuration;
  if (oldVoters !== undefined) return 'Co,n';
  return learners.length > 0 ? 'C+' : 'Cnew';
}
