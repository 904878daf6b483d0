/** Describes the diagram in sentences, for tooltips and screen readers. */
import { showCount } from '../../base/format-units.ts';
import type { MessagePicture, RaftPicture, ServerPicture } from './diagram-model.ts';

const ROLES = {
  follower: 'follower',
  'pre-candidate': 'pre-candidate',
  candidate: 'candidate',
  leader: 'leader',
  learner: 'learner',
  stopped: 'stopped',
  unknown: 'no contact',
} as const satisfies Record<ServerPicture['role'], string>;

/** A symbol for each role, in addition to its color. A plain follower needs none. */
export const SIGNS = {
  follower: '',
  'pre-candidate': '?',
  candidate: '?',
  leader: '★',
  learner: '◦',
  stopped: '✕',
  unknown: '…',
} as const satisfies Record<ServerPicture['role'], string>;

export function roleLabel({ role }: ServerPicture): string {
  return ROLES[role];
}

/**
 * Returns the label that the diagram shows below a server's role: the vote count if the server is a
 * candidate, and otherwise whom it voted for.
 */
export function voteLabel({ vote, votes }: ServerPicture, picture: RaftPicture): string {
  if (votes !== undefined) return `votes ${votes.granted.length} of ${votes.needed}`;
  return vote === undefined ? '' : `voted for ${nameOf(picture, vote)}`;
}

export function nameOf({ servers }: RaftPicture, id: number): string {
  return servers.find((server) => server.id === id)?.name ?? `${id}`;
}

export function describeServer(server: ServerPicture, picture: RaftPicture): string {
  const { log, followers = [], term, timer } = server;
  // Entries that are shown one by one are numbered from 1, as in the Raft paper. Offsets are not.
  const first = log?.entries === undefined ? 0 : 1;
  const parts = [
    `Server ${server.name}: ${roleLabel(server)}`,
    term === undefined ? '' : `term ${term}`,
    voteLabel(server, picture),
    timer === undefined ? '' : `election timer at ${Math.round(timer * 100)} %`,
    log === undefined ? '' : describeLog(log),
    ...followers.map(
      ({ id, match, next }) =>
        `server ${nameOf(picture, id)} matches up to ${showCount(match)}, next is ${showCount(next + first)}`,
    ),
  ];
  return `${parts.filter((part) => part !== '').join(', ')}.`;
}

export function describeLog({ start, end, commit }: NonNullable<ServerPicture['log']>): string {
  const stretch = `log ${showCount(start)} to ${showCount(end)}`;
  return commit === undefined ? stretch : `${stretch}, committed up to ${showCount(commit)}`;
}

export function describeMessage(message: MessagePicture, picture: RaftPicture): string {
  const { kind, isReply, isLost, text, term } = message;
  const what = isReply === true ? `Response to ${kind}` : kind;
  const way = `from ${nameOf(picture, message.from)} to ${nameOf(picture, message.to)}`;
  const more = text === undefined ? '' : `: ${text}`;
  return `${what} ${way}, term ${term}${isLost === true ? ', lost' : ''}${more}`;
}

/** The label drawn inside a message. Live and simulated messages use the same symbols. */
export function signOf({
  kind,
  entries = 0,
  isGranted,
}: {
  readonly kind: string;
  /** The number of entries in an AppendEntries. */
  readonly entries?: number;
  /** Whether the response grants the request. Undefined if the message is not a response. */
  readonly isGranted?: boolean;
}): string {
  if (isGranted !== undefined) return isGranted ? '✓' : '✗';
  if (kind === 'AppendEntries') return entries === 0 ? '♥' : `+${Math.min(entries, 9)}`;
  return { PreVote: 'P', RequestVote: 'V', InstallSnapshot: 'S', TimeoutNow: '!' }[kind] ?? '?';
}
