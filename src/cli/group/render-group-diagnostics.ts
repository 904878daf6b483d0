/** Renders the output of `group explain` for a terminal. */
import type { Finding, NamedKey } from '../../api/views/group-diagnostic-finding.ts';
import type { GroupExplanation } from '../../api/views/group-description-types.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { showUnreachable } from '../history/output-formatting.ts';
import { oneLine } from '../output/table.ts';

const MARKS: Readonly<Record<Finding['level'], string>> = {
  problem: 'PROBLEM',
  notice: 'NOTE',
  fine: 'OK',
};

export function renderExplanation(explanation: GroupExplanation): string {
  const { findings } = explanation;
  const shown = findings.map(({ level, text, next, command, waitingKeys }) => {
    const keys = waitingKeys?.oldest.map((one) => `\n         ${showKey(one)}`).join('') ?? '';
    const step = next === undefined ? '' : `\n         Next: ${oneLine(next)}`;
    const line = command === undefined ? '' : `\n         $ ${oneLine(command)}`;
    return `${MARKS[level].padEnd(9)}${oneLine(text)}${keys}${step}${line}\n`;
  });
  return `${shown.join('\n')}${showUnreachable(explanation)}`;
}

/** Quotes the key as a string literal, in which control and invisible characters are escaped. */
function showKey(named: NamedKey): string {
  const key = JSON.stringify(named.key).replaceAll(
    /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu,
    (character) => `\\u{${character.codePointAt(0)!.toString(16)}}`,
  );
  return `Key ${key} waits at offset ${named.offset} of ${showTopicPartition(named)}.`;
}
