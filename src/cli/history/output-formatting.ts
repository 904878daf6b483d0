/** Rendering helpers shared by partition and group histories. */
import type { JoinedHistory } from '../../api/views/history.ts';
import { oneLine } from '../output/table.ts';

/** Lists the brokers whose history is missing because they could not be queried. */
export function showUnreachable({ notAsked }: Pick<JoinedHistory, 'notAsked'>): string {
  const lines = notAsked.map(({ nodeId, reason }) =>
    oneLine(`The history of broker ${nodeId} is missing: ${reason}`),
  );
  return lines.length === 0 ? '' : `\n${lines.join('\n')}\n`;
}

export function showTime(ms: number): string {
  return new Date(ms).toISOString();
}
