import { countOf } from '../../base/format-units.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import type { Finding } from './group-diagnostic-finding.ts';

export interface DeadLetterSource {
  readonly groupId: string;
  readonly groupType: 'consumer' | 'share';
  readonly topic: string;
}

export interface DeadLetterCount extends DeadLetterSource {
  readonly count: number;
  /** Set if the count is only a bound, because the topic is too large to count exactly. */
  readonly bound?: 'at least';
}

export function showDeadLetters({ groupId, topic, count, bound }: DeadLetterCount): string {
  const amount = `${bound === undefined ? '' : `${bound} `}${countOf(count, 'dead letter')}`;
  return `Group ${groupId} has ${amount} in ${topic}.`;
}

/** The CLI finds every dead-letter topic but the one that `parkIn` names. */
export function listCommandOf({ groupId, groupType, topic }: DeadLetterSource): string {
  const isFound = groupType === 'share' || topic === `${groupId}.parked`;
  const option = isFound ? '' : `--topic ${topic}`;
  return `npx flotilla group dead-letters list ${shellOperand(groupId, option)}`;
}

/**
 * Adds a notice about the dead letters to a group's findings. Brokers do not count them, so the
 * finding of a healthy queue advises checking for them. A count replaces that advice.
 */
export function withDeadLetters(
  findings: readonly Finding[],
  counts: readonly DeadLetterCount[],
): Finding[] {
  const notices = counts
    .filter(({ count }) => count > 0)
    .map((one): Finding => ({
      kind: 'dead-letters',
      level: 'notice',
      text: showDeadLetters(one),
      next: 'Fix the cause, then retry or delete them.',
      command: listCommandOf(one),
    }));
  const isFine = ({ level }: Finding): boolean => level === 'fine';
  const isCounted = counts.some(
    ({ groupType, count, bound }) => groupType === 'share' && (count > 0 || bound === undefined),
  );
  const fine = findings.filter(isFine).map((finding) => {
    const { next: _, command: __, ...withoutAdvice } = finding;
    return isCounted ? withoutAdvice : finding;
  });
  return [...findings.filter((one) => !isFine(one)), ...notices, ...fine];
}
