import type { BrokerError } from '../../model/errors.ts';
import type { ErrorReason } from '../../model/problem.ts';
import { CliError } from '../cli-error.ts';
import { shellOf } from '../output/platform-shell-commands.ts';

/** No broker accepted the connection. Nothing was sent, so any operation may be retried. */
export class NoBrokerReachable extends CliError {
  /** `cause` is the connection error. */
  constructor(urls: readonly string[], cause?: unknown) {
    super(...explain(urls, cause));
    this.cause = cause;
  }
}

export const TLS_REASONS = ['untrusted-ca', 'certificate-required', 'tls', 'hung-up'] as const;

/** Finds the attempt to connect that failed for one of these reasons. */
export function failureIn(
  error: unknown,
  ...reasons: readonly ErrorReason[]
): BrokerError | undefined {
  const failures = ((error as BrokerError | undefined)?.failures ?? [error]) as (
    | BrokerError
    | undefined
  )[];
  return failures.find((one) => one?.reason !== undefined && reasons.includes(one.reason));
}

function explain(urls: readonly string[], cause: unknown): [sentence: string, next?: string] {
  const failure =
    failureIn(cause, ...TLS_REASONS) ??
    failureIn(cause, 'broker-waiting') ??
    failureIn(cause, 'upgrade-refused');
  if (failure === undefined) {
    return [
      `No broker is responding at ${urls.join(', ')}`,
      'start a cluster with: npx flotilla dev, or name its brokers with --broker ws://HOST:PORT,...',
    ];
  }
  const { reason, subject, message } = failure;
  if (reason === 'untrusted-ca')
    return [
      message,
      `specify its CA certificate: ${shellOf().setPaths({ FLOTILLA_CA: 'certificates/ca.pem' })}`,
    ];
  if (reason === 'certificate-required')
    return [message, 'specify a client certificate with FLOTILLA_CERT and FLOTILLA_KEY'];
  if (reason === 'broker-waiting') {
    return [
      `The broker at ${subject} has no data yet, and is waiting to join its cluster`,
      'name a broker that has its data with --broker; the log of this one says what it waits for',
    ];
  }
  if (reason !== 'upgrade-refused') return [message];
  // A proxy's HTML error page is omitted.
  return [
    message.replace(/: <[^]*/, '.'),
    'check the URL, and that any proxy forwards the Upgrade and Connection headers',
  ];
}
