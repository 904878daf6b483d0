/** Renders the history of a partition as text. */
import type { BrokerEvent, Leadership, PartitionHistory } from '../../api/views/history.ts';
import { describeEvent } from '../../api/views/format-partition-event.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { oneLine, renderTable, type Column } from '../output/table.ts';
import { showUnreachable, showTime } from './output-formatting.ts';

const LEADERSHIP_COLUMNS: readonly Column<Leadership>[] = [
  { head: 'LEADER', cell: ({ nodeId }) => nodeId },
  { head: 'TERM', cell: ({ term }) => term },
  { head: 'FROM', cell: ({ fromMs }) => showTime(fromMs) },
  { head: 'UNTIL', cell: ({ untilMs }) => untilMs && showTime(untilMs) },
  { head: 'WHY IT ENDED', cell: ({ reason }) => reason },
];

const EVENT_COLUMNS: readonly Column<BrokerEvent>[] = [
  { head: 'TIME', cell: ({ atMs }) => showTime(atMs) },
  { head: 'BROKER', cell: ({ nodeId }) => nodeId },
  { head: 'TERM', cell: ({ term }) => term },
  { head: 'EVENT', cell: describeEvent },
];

export function renderHistory(history: PartitionHistory): string {
  const { at, events, leaderships } = history;
  if (at !== undefined) return `${describeLeaderAt(history, at)}\n${showUnreachable(history)}`;
  const name = showTopicPartition(history);
  if (events.length === 0) return `There is no history for ${name}.\n${showUnreachable(history)}`;
  const tables = [renderTable(EVENT_COLUMNS, events), renderTable(LEADERSHIP_COLUMNS, leaderships)];
  return `${tables.join('\n')}${showUnreachable(history)}`;
}

/** Describes which broker was the leader at the requested time, and why its leadership ended. */
function describeLeaderAt(
  history: PartitionHistory,
  { atMs, leadership: found }: NonNullable<PartitionHistory['at']>,
): string {
  const name = showTopicPartition(history);
  const at = showTime(atMs);
  if (found !== undefined) {
    const { nodeId, term, fromMs, untilMs, reason } = found;
    const led = `Broker ${nodeId} led ${name} at ${at}, in term ${term}.`;
    if (untilMs === undefined) return `${led} It has led since ${showTime(fromMs)}.`;
    return oneLine(
      `${led} That lasted from ${showTime(fromMs)} to ${showTime(untilMs)}. ${reason}`,
    );
  }
  const before = history.leaderships.findLast(({ fromMs }) => fromMs <= atMs);
  if (before === undefined) return `There is no history for ${name} at ${at}.`;
  const ended = `Broker ${before.nodeId} had led until ${showTime(before.untilMs!)}. ${before.reason}`;
  return oneLine(`${name} had no leader at ${at}. ${ended}`);
}
