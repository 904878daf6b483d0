/**
 * Turns a Raft message observed in the running cluster into text for the console. Messages are
 * named as in the Raft paper, but log positions are shown as offsets instead of Raft indexes.
 */
import type { SeenMessage } from '../../api/views/raft-group.ts';
import { countOf } from '../../base/format-units.ts';
import type { MessagePicture } from '../raft-diagram/diagram-model.ts';
import { signOf } from '../raft-diagram/accessible-descriptions.ts';
import { bytes, count } from '../format-values.ts';

export type MessageContent = Pick<MessagePicture, 'kind' | 'label' | 'isReply'> & {
  readonly text: string;
};

export function contentOf(message: SeenMessage): MessageContent {
  const { kind, isPreVote, isGranted = false, entries = 0 } = message;
  switch (kind) {
    case 'request-vote':
    case 'request-vote-response': {
      const name = isPreVote === true ? 'PreVote' : 'RequestVote';
      if (kind === 'request-vote') return request(name, `its log ends at ${positionOf(message)}`);
      return reply(name, isGranted, isGranted ? 'yes' : 'no');
    }
    case 'append-entries':
      return {
        ...request('AppendEntries', textOfAppend(message)),
        label: signOf({ kind: 'AppendEntries', entries }),
      };
    case 'append-entries-response': {
      const place = count(message.position?.[0]);
      const text = isGranted
        ? `it has synced up to ${place}`
        : `its log differs; retry from ${place}`;
      return reply('AppendEntries', isGranted, text);
    }
    case 'beat':
      return request('AppendEntries', 'heartbeat, nothing new');
    case 'beat-answer':
      return reply('AppendEntries', isGranted, isGranted ? 'nothing new' : 'it is missing entries');
    case 'install-snapshot':
      return request('InstallSnapshot', `reset the log at ${count(message.position?.[0])}`);
    default:
      return request('TimeoutNow', 'start an election now');
  }
}

function request(kind: string, text: string): MessageContent {
  return { kind, label: signOf({ kind }), text, isReply: false };
}

function reply(kind: string, isGranted: boolean, text: string): MessageContent {
  return { kind, label: signOf({ kind, isGranted }), text, isReply: true };
}

function textOfAppend({
  entries = 0,
  bytes: size = 0,
  position,
  commitIndex,
}: SeenMessage): string {
  const committed = `committed up to ${count(commitIndex?.[0])}`;
  if (entries === 0) return `heartbeat, ${committed}`;
  return `${countOf(entries, 'entry', 'entries')} (${bytes(size)}) from ${count(position?.[0])}, ${committed}`;
}

function positionOf({ position, positionTerm }: SeenMessage): string {
  return `${count(position?.[0])} of term ${positionTerm}`;
}

export interface ListedMessage extends SeenMessage {
  readonly words: string;
  readonly times: number;
}

const LISTED_MAX = 30;

/**
 * Returns the Raft messages to list, newest first. Idle heartbeats are omitted, and repeated
 * messages are collapsed into one row.
 */
export function listedMessages(messages: readonly SeenMessage[]): readonly ListedMessage[] {
  const listed: ListedMessage[] = [];
  for (const message of messages.toReversed()) {
    if (message.kind === 'beat' || message.kind === 'beat-answer') continue;
    const words = describeMessage(message);
    const { from, to, term } = message;
    const same = listed.findIndex(
      (one) => one.words === words && one.from === from && one.to === to && one.term === term,
    );
    if (same < 0) listed.push({ ...message, words, times: 1 });
    else listed[same] = { ...listed[same]!, times: listed[same]!.times + 1 };
  }
  return listed.slice(0, LISTED_MAX);
}

function describeMessage(message: SeenMessage): string {
  const { kind, isReply, text } = contentOf(message);
  const lost = message.isLost === true ? ' (not sent: no connection)' : '';
  return `${isReply === true ? 'Response to ' : ''}${kind}: ${text}${lost}`;
}
