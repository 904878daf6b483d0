/**
 * The failures that no broker can prevent. The matrix reports them, and does not fail. Each is listed
 * in docs/reference/kafka-errors.md, with what helps.
 */
import type { Role } from './commands.ts';
import type { Problem } from './workload.ts';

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

const CLIENT_LIMITS: readonly ClientLimit[] = [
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
  // Its default transaction timeout is shorter than the faults.
  { library: /^platformatic$/, role: 'transact', fault: /./, text: /^stopped.*newer producer/ },
  // The default of acks=1 loses records with their leader, and autocommit skips some with a stream.
  { library: /^platformatic$/, role: 'consume', fault: /./, text: /^did not read/ },
];

export function detailsOf({ client, text }: Problem): string {
  return [text, ...client.history.log].join('\n    ');
}

export function isClientLimit(fault: string, problem: Problem): boolean {
  return CLIENT_LIMITS.some(
    (limit) =>
      limit.library.test(problem.client.library) &&
      limit.fault.test(fault) &&
      limit.role === problem.client.role &&
      limit.text.test(detailsOf(problem)),
  );
}
