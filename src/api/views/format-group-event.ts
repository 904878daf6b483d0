/** Formats the events in a group's history as text. */
import type { HistoryEvent } from './history.ts';
import { countOf } from '../../base/format-units.ts';

/**
 * Describes one event as a line of text. Any timestamps in the text are formatted with `showTime`.
 */
export function describeGroupEvent(event: HistoryEvent, showTime: (ms: number) => string): string {
  const { kind, memberId, members = 0, offsets = 0, reason } = event;
  switch (kind) {
    case 'member-joined':
      return `member ${memberId} joined: client ${event.clientId} at ${event.clientHost}`;
    case 'member-removed':
      return `member ${memberId} is no longer in the group: ${reason}`;
    case 'member-returned':
      return `member ${memberId} is sending requests again after being silent since ${showTime(event.heardAtMs ?? 0)}`;
    case 'connection-ended':
      return event.connection === 'silent'
        ? `the connection of member ${memberId}, which was already removed, was lost`
        : `the client of member ${memberId}, which was already removed, closed its connection`;
    case 'rebalance-began':
      return `a rebalance started: ${reason}`;
    case 'generation-began': {
      const began = `generation ${event.generationId} began`;
      return members === 0
        ? `${began}: the group is empty`
        : `${began} with ${countOf(members, 'member')}`;
    }
    case 'new-partitions':
      return `the group reads ${countOf(event.partitions ?? 0, 'new partition')} from the beginning`;
    case 'offsets-expire-soon':
      return `the group has no consumers: ${countOf(offsets, 'offset')} will expire at ${showTime(event.expireAtMs ?? 0)}`;
    case 'offsets-expired':
      return `${countOf(offsets, 'offset')} expired, because the group had no consumers for too long`;
    case 'group-removed':
      return 'the group was removed';
    default:
      return kind;
  }
}
