/**
 * Several checks can fail for the same cause. This marks the duplicates, so that the cause is
 * reported once, with its fix.
 */
import type { Check } from './check-result.ts';

export interface KnownCauses {
  /** The brokers that neither this command nor the other brokers can reach. */
  readonly away: readonly number[];
  /** The reasons from the cluster health report. */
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
      // A finding about missing replicas on a broker is always a duplicate. The health report
      // includes it only together with the problem on that broker that caused it.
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
