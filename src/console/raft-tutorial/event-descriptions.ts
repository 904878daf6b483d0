/** Describes what a server just did, for the event list next to the diagram. */
import type { Effect } from '../../raft/effects.ts';
import type { SimulatedLog } from './simulated-log.ts';
import type { RaftNode } from '../../raft/raft-node.ts';

/**
 * Describes an effect that changes a server's role, log or commit index. Returns undefined for
 * other effects.
 */
export function sentenceOf(
  effect: Effect,
  {
    id,
    log,
    raft,
  }: { readonly id: number; readonly log: SimulatedLog; readonly raft: RaftNode | undefined },
): string | undefined {
  switch (effect.kind) {
    case 'role-changed':
      return roleSentence(id, effect);
    case 'commit-moved':
      if (raft?.role !== 'leader') return undefined;
      return `Everything up to entry ${log.indexOf(effect.commitIndex)} is committed: a majority has it, and server ${id} notifies the others.`;
    case 'truncate': {
      const kept = log.indexOf(effect.to) ?? 0;
      const gone = log.entries.length - kept;
      if (gone <= 0) return undefined;
      const which = gone === 1 ? `entry ${kept + 1}` : `entries ${kept + 1} to ${kept + gone}`;
      return `Server ${id} deletes ${which}: the leader's log differs there.`;
    }
    default:
      return undefined;
  }
}

function roleSentence(
  id: number,
  { role, term, leader, reason }: Extract<Effect, { kind: 'role-changed' }>,
): string | undefined {
  if (role === 'pre-candidate') {
    return `Server ${id} has not heard from a leader for too long. It asks whether it could win an election.`;
  }
  if (role === 'candidate') return `Server ${id} starts term ${term} and votes for itself.`;
  if (role === 'leader')
    return `Server ${id} has a majority of the votes and becomes the leader of term ${term}.`;
  if (reason === 'quorum-lost') {
    return `Server ${id} has not heard from a majority for too long and steps down.`;
  }
  if (reason === 'election-lost') return `Server ${id} cannot win this election.`;
  if (reason === 'removed') return `Server ${id} is no longer a voter and steps down.`;
  return leader === undefined || leader === id
    ? undefined
    : `Server ${id} follows server ${leader} in term ${term}.`;
}
