/** What the histories of partitions and groups have in common when people read them. */
import type { JoinedHistory } from '../../broker/operations/histories.ts';
import { oneLine } from '../output/table.ts';

/** Says whose memory is missing. */
export function showSilent({ notAsked }: Pick<JoinedHistory, 'notAsked'>): string {
  const lines = notAsked.map(({ nodeId, reason }) =>
    oneLine(`Broker ${nodeId} could not be asked: ${reason}`),
  );
  return lines.length === 0 ? '' : `\n${lines.join('\n')}\n`;
}

export function showTime(ms: number): string {
  return new Date(ms).toISOString();
}
