/** Renders the history of a consumer group as text. */
import type { BrokerEvent, GroupHistory } from '../../api/views/history.ts';
import { describeGroupEvent } from '../../api/views/format-group-event.ts';
import { renderTable, type Column } from '../output/table.ts';
import { showUnreachable, showTime } from './output-formatting.ts';

const COLUMNS: readonly Column<BrokerEvent>[] = [
  { head: 'TIME', cell: ({ atMs }) => showTime(atMs) },
  { head: 'COORDINATOR', cell: ({ nodeId }) => nodeId },
  { head: 'EVENT', cell: (event) => describeGroupEvent(event, showTime) },
];

export function renderGroupHistory(history: GroupHistory): string {
  const { groupId, events } = history;
  const shown =
    events.length === 0
      ? `There is no history for group ${JSON.stringify(groupId)}.\n`
      : renderTable(COLUMNS, events);
  return `${shown}${showUnreachable(history)}`;
}
