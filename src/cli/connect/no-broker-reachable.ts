import { CliError } from '../cli-error.ts';
import { tlsFaultIn } from './tls.ts';

/** No broker accepted the connection. Nothing was sent, so any operation may be retried. */
export class NoBrokerReachable extends CliError {
  /** `cause` is the connection error. */
  constructor(urls: readonly string[], cause?: unknown) {
    const { sentence, next } = tlsFaultIn(cause) ??
      waitingIn(cause) ??
      rejectionIn(cause) ?? {
        sentence: `No broker is responding at ${urls.join(', ')}`,
        next: 'start a cluster with: npx flotilla dev, or name its brokers with --broker ws://HOST:PORT,...',
      };
    super(sentence, next);
    this.cause = cause;
  }
}

/** Finds a broker that has no data yet. It serves only its probes (gateway/http/waiting-server.ts). */
export function waitingIn(cause: unknown): { sentence: string; next: string } | undefined {
  const pattern = /Cannot connect to (\S+): answered 503: \{"ready":false/;
  const url = cause instanceof Error ? pattern.exec(cause.message)?.[1] : undefined;
  if (url === undefined) return undefined;
  return {
    sentence: `The broker at ${url} has no data yet, and is waiting to join its cluster`,
    next: 'name a broker that has its data with --broker; the log of this one says what it waits for',
  };
}

/**
 * Finds a server that rejected the WebSocket handshake. A proxy's 5xx means that the broker is down,
 * and its HTML error page is omitted.
 */
function rejectionIn(cause: unknown): { sentence: string; next: string } | undefined {
  const failures = cause instanceof Error ? cause.message.split(/ (?=Cannot connect to )/) : [];
  const failure = failures.find((text) => /: answered [2-4]\d\d: /.test(text));
  if (failure === undefined) return undefined;
  return {
    sentence: failure.replace(/: <[^]*/, '.'),
    next: 'check the URL, and that any proxy forwards the Upgrade and Connection headers',
  };
}
