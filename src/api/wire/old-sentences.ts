/**
 * Finds the fields that a broker of 0.13.0 does not send in its sentences. Clients and commands of
 * that version read the same words, so test/golden/old-sentences.test.ts pins them.
 */
import type { ClusterHealth, HealthProblem } from '../broker-api.ts';
import type { ErrorDetail } from '../../model/problem.ts';
import type { Obstacle } from '../share/requests.ts';
import type { BrokerEvent } from '../views/history.ts';

const REASONS = [
  [' for dead letters; create', 'no-dead-letter-topic'],
  ['token is for keys', 'key-not-granted'],
  ['cannot change its user', 'other-user'],
  ['if the password is new', 'stale-password'],
] as const;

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

export function errorDetailIn(message: string): ErrorDetail {
  const subject = /restore --topic=([\w-]+)$/.exec(message)?.[1];
  const next = /[;.] ([^;]*(npx flotilla |if the password is new).+)/s.exec(message)?.[1];
  const reason = subject
    ? 'topic-deleted'
    : REASONS.find(([words]) => message.includes(words))?.[1];
  return { message, reason, subject, next } as ErrorDetail;
}

export function obstacleKindOf(
  text: string,
  sent: { readonly obstacleKind?: string | null; readonly obstacleNext?: string | null },
): Obstacle {
  const { obstacleKind, obstacleNext } = sent;
  if (obstacleKind) return { obstacleKind, obstacleNext: obstacleNext ?? undefined } as Obstacle;
  if (text.startsWith('Dead letters of '))
    return { obstacleKind: 'dead-letters', obstacleNext: /npx flotilla .*/s.exec(text)?.[0] };
  const isLimit = text.includes('share.partition.max.record.locks');
  return { obstacleKind: isLimit ? 'record-locks' : 'coordinator', obstacleNext: undefined };
}

/** Also for the events that earlier versions have stored. */
export function withRemovalFields(event: BrokerEvent): BrokerEvent {
  const { reason = '' } = event;
  const awaited = reason.includes('give partitions back') ? 'revocation' : 'join';
  return { awaited, memberReason: reason.replace(/^it left(: )?/, ''), ...event };
}
