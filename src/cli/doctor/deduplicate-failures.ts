/**
 * Several `flotilla doctor` checks can fail for the same reason, such as a broker being down. This
 * module marks the duplicate failures, so that the problem and its fix are reported only once.
 */
import type { Check } from './check-result.ts';

export interface KnownCauses {
  /** The brokers that neither this command nor the other brokers can reach. */
  readonly away: readonly number[];
  /** The problems that the cluster health report lists. */
  readonly reasons: readonly string[];
}

export function markConsequences(checks: readonly Check[], causes: KnownCauses): Check[] {
  return checks.map((check) =>
    !check.isOk && isExplained(check, causes) ? { ...check, isConsequence: true } : check,
  );
}

function isExplained({ name, broker, finding }: Check, { away, reasons }: KnownCauses): boolean {
  const isReported = (...words: readonly string[]): boolean =>
    reasons.some((reason) => words.every((word) => reason.includes(word)));
  switch (name) {
    case 'health':
      // Treat a "missing replica" failure as a duplicate. It is caused by a problem with a broker,
      // and the health report already lists that problem.
      return / missing (?:its replica|their replicas) on broker /.test(finding);
    case 'websocket':
    case 'kafka-port':
      return broker !== undefined && away.includes(broker);
    case 'ready':
      return reasons.length > 0;
    case 'clock':
      return isReported(`The clock of broker ${broker} `);
    case 'disk-space':
      return isReported(`Broker ${broker}, `, ' disk ');
    case 'settings':
      return isReported(finding.slice(0, finding.indexOf(' ')));
    default:
      return false;
  }
}
