/**
 * The failures that no broker can prevent. The matrix reports them, and does not fail. Each is listed
 * in docs/reference/kafka-errors.md, with what helps.
 */
import type { Role } from './commands.ts';

interface ClientLimit {
  readonly library: RegExp;
  readonly role: Role;
  readonly fault: RegExp;
  /** Matches the problem, followed by the end of the client's log. */
  readonly text: RegExp;
}

/** kafkajs tries to end a transaction only once. */
const failedEnd = (fault: RegExp, cause: string): ClientLimit => ({
  library: /^kafkajs/,
  role: 'transact',
  fault,
  text: new RegExp(`^(stopped|reported transaction \\d+ as aborted).*(${cause})`, 's'),
});

export const CLIENT_LIMITS: readonly ClientLimit[] = [
  failedEnd(/^(isolated|cannot)/, 'Response EndTxn'),
  failedEnd(/^rolling-restart/, 'Closed connection|Connection error|Not connected'),
  failedEnd(/./, 'Connection timeout|KafkaJSLockTimeout'),
  // It asks only its first bootstrap broker for the coordinator, even if that one is cut off.
  {
    library: /^platformatic/,
    role: 'consume',
    fault: /^(isolated|cannot)/,
    text: /^(had a gap|stalled during the fault)/,
  },
];
