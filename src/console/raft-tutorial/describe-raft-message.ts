/** Describes a Raft message in words, using the Raft paper's terminology and log indexes. */
import type { Position } from '../../model/log-position.ts';
import type { LightMessage } from '../../raft/recording.ts';
import type { MessagePicture } from '../raft-diagram/diagram-model.ts';
import { signOf } from '../raft-diagram/accessible-descriptions.ts';

export type MessageContent = Required<Pick<MessagePicture, 'kind' | 'label' | 'text' | 'isReply'>>;

/**
 * Returns the label and text that the diagram shows for a Raft message. `indexOf` converts a log
 * position to a log index as used in the Raft paper.
 */
export function contentOf(
  message: LightMessage,
  indexOf: (position: Position) => number,
): MessageContent {
  switch (message.kind) {
    case 'request-vote': {
      const kind = message.isPreVote ? 'PreVote' : 'RequestVote';
      const last = `its last entry is ${indexOf(message.lastLogIndex)} of term ${message.lastLogTerm}`;
      return { kind, label: signOf({ kind }), text: last, isReply: false };
    }
    case 'request-vote-response': {
      const kind = message.isPreVote ? 'PreVote' : 'RequestVote';
      const isGranted = message.voteGranted;
      const text = isGranted ? 'yes' : 'no';
      return { kind, label: signOf({ kind, isGranted }), text, isReply: true };
    }
    case 'append-entries': {
      const kind = 'AppendEntries';
      const prev = indexOf(message.prevLogIndex);
      const entries = message.entries.length;
      const after = `after entry ${prev} of term ${message.prevLogTerm}`;
      const what = entries === 0 ? 'heartbeat' : showEntries(entries);
      const text = `${what} ${after}, committed up to ${indexOf(message.leaderCommit)}`;
      return { kind, label: signOf({ kind, entries }), text, isReply: false };
    }
    case 'append-entries-response': {
      const kind = 'AppendEntries';
      const { result } = message;
      const isGranted = result.kind === 'success';
      const text = isGranted
        ? `its log matches up to entry ${indexOf(result.matchIndex)}`
        : `rejected: it does not have that entry; retry from ${indexOf(result.hint.position)}`;
      return { kind, label: signOf({ kind, isGranted }), text, isReply: true };
    }
    case 'install-snapshot': {
      const kind = 'InstallSnapshot';
      const text = `the log begins at ${indexOf(message.base.position)}`;
      return { kind, label: signOf({ kind }), text, isReply: false };
    }
    default: {
      const kind = 'TimeoutNow';
      return { kind, label: signOf({ kind }), text: 'start an election now', isReply: false };
    }
  }
}

function showEntries(count: number): string {
  return count === 1 ? 'one entry' : `${count} entries`;
}
