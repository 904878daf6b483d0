/** Renders the output of `group explain` for a terminal. */
import type { Finding } from '../../api/views/group-diagnostic-finding.ts';
import type { GroupExplanation } from '../../api/views/group-description-types.ts';
import { showUnreachable } from '../history/output-formatting.ts';
import { oneLine } from '../output/table.ts';

const MARKS: Readonly<Record<Finding['level'], string>> = {
  problem: 'PROBLEM',
  notice: 'NOTE',
  fine: 'OK',
};

export function renderExplanation(explanation: GroupExplanation): string {
  const { findings } = explanation;
  const shown = findings.map(({ level, text, next, command }) => {
    const step = next === undefined ? '' : `\n         Next: ${oneLine(next)}`;
    const line = command === undefined ? '' : `\n         $ ${oneLine(command)}`;
    return `${MARKS[level].padEnd(9)}${oneLine(text)}${step}${line}\n`;
  });
  return `${shown.join('\n')}${showUnreachable(explanation)}`;
}
