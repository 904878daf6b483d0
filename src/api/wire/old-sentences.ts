/**
 * Finds the fields that a broker of 0.13.0 does not send in its sentences. Clients and commands of
 * that version read the same words, so test/golden/old-sentences.test.ts pins them.
 */
import type { ClusterHealth, HealthProblem } from '../broker-api.ts';

/** The figures that change while a problem lasts. */
const MEASURES = /, \d+ % copied|[\d.]+ ?(?:%|ms|s|min|h|d|days?|[kKMGT]?i?B)(?!\w) ?/g;

export function healthProblemsOf(health: ClusterHealth): readonly HealthProblem[] {
  const { problems, reasons, commands = [] } = health;
  return (
    problems ??
    reasons.map((text, at) => ({
      ...healthKindIn(text),
      text,
      ...(commands[at] && { next: commands[at] }),
    }))
  );
}

function healthKindIn(text: string): Pick<HealthProblem, 'kind' | 'subject'> {
  const subject = /broker \d+/i.exec(text)?.[0].toLowerCase() ?? 'cluster';
  if (/ missing (its replica|their replicas) on /.test(text))
    return { kind: 'replicas-missing', subject };
  if (text.startsWith('The clock of broker ')) return { kind: 'clock-skew', subject };
  if (/^Broker \d+, .* disk /.test(text)) return { kind: 'disk-full', subject };
  if (/^Broker \d+ [^:]*archiv/.test(text)) return { kind: 'archive', subject };
  return { kind: 'unknown', subject: text.replaceAll(MEASURES, '') };
}
