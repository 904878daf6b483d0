/**
 * Describes a partition event in words, such as "starts a pre-vote". The text has no subject,
 * because it is shown after the broker's name.
 */
import type { HistoryEvent } from './history.ts';

export function describeEvent(event: HistoryEvent): string {
  const { kind, term, reason, startOffset, endOffset } = event;
  switch (kind) {
    case 'role-changed':
      return describeRole(event);
    case 'transfer-ended':
      return event.outcome === 'done'
        ? `transferred leadership to broker ${event.to}`
        : `failed to transfer leadership to broker ${event.to} (${event.outcome})`;
    case 'members-changed':
      return `appended a membership change: ${describeMembers(event)}`;
    case 'truncated':
      return startOffset === endOffset
        ? 'removed markers that were not committed'
        : `removed offsets ${startOffset} to ${endOffset! - 1}, which were not committed`;
    case 'log-replaced':
      return `reset its log to the leader's, starting at offset ${startOffset}`;
    case 'replica-failed':
      return `has a replica that failed: ${reason}`;
    case 'broker-started':
      return 'started';
    case 'broker-stopping':
      return 'was stopped';
    default:
      return term === undefined ? kind : `${kind} in term ${term}`;
  }
}

function describeRole({ role, term, leader, reason, votedFor, ...event }: HistoryEvent): string {
  const vote = votedFor === undefined ? '' : `, and votes for broker ${votedFor}`;
  switch (role) {
    case 'leader':
      return `leads in term ${term}, elected by a majority`;
    case 'pre-candidate':
      return `starts a pre-vote${describeFormerRole(event)}`;
    case 'candidate':
      return `requests votes in term ${term}${reason === 'transfer' ? ', for a leadership transfer' : ''}`;
    default:
      if (leader !== undefined) return `follows broker ${leader} in term ${term}`;
      return `${REASONS[reason ?? ''] ?? 'has no leader'} in term ${term}${vote}`;
  }
}

const REASONS: Readonly<Record<string, string>> = {
  'higher-term': 'learns of an election',
  'election-lost': 'has lost the election',
  'quorum-lost': 'steps down after losing contact with the majority',
  'disk-stalled': 'steps down because its disk is stalled',
  removed: 'steps down because its replica was removed',
};

function describeFormerRole({ formerLeader, connection }: HistoryEvent): string {
  if (formerLeader === undefined) return '';
  return connection === 'closed'
    ? `: the connection to broker ${formerLeader} closed`
    : `: it has not heard from broker ${formerLeader}`;
}

function describeMembers({ voters = [], learners = [] }: HistoryEvent): string {
  const shown = `voters ${voters.join(', ')}`;
  return learners.length === 0 ? shown : `${shown}; learners ${learners.join(', ')}`;
}
