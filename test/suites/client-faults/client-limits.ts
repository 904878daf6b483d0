/**
 * The failures that no broker can prevent. The matrix reports them, and does not fail. Each is listed
 * in docs/reference/kafka-errors.md, with what helps.
 */
import type { Role } from './commands.ts';
import type { Problem } from './workload.ts';

interface ClientLimit {
  readonly library: RegExp;
  /** Undefined for all roles. */
  readonly role?: Role;
  readonly fault: RegExp;
  /** Matches the problem, followed by the end of the client's log. */
  readonly text: RegExp;
  /** Must also match a message anywhere in the client's log. */
  readonly logged?: RegExp;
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
  // A relayed connection ends with the link between its two brokers. A session that closes on purpose
  // gives another reason.
  {
    ...failedEnd(/^(isolated|cannot)/, 'the peer closed the connection|can no longer be reached'),
    library: /^kafkajs-websocket$/,
  },
  // It reuses a connection's object, so the end of a socket that it has closed fails the login on the
  // next one. That login's response still arrives, which shows that the broker did not close it.
  {
    library: /^kafkajs/,
    fault: /./,
    text: /^(stopped|gave up a send).*authentication failed: Closed connection/,
    logged: /^Response without match/,
  },
  // It asks only its first bootstrap broker for the coordinator, even if that one is cut off.
  {
    library: /^platformatic/,
    role: 'consume',
    fault: /^(isolated|cannot)/,
    text: /^(had a gap|stalled during the fault)/,
  },
  // Its default transaction timeout is shorter than the faults.
  { library: /^platformatic$/, role: 'transact', fault: /./, text: /^stopped.*newer producer/ },
  // It keeps retrying with a list of brokers from the time when its new coordinator was down.
  {
    library: /^platformatic$/,
    role: 'transact',
    fault: /^rolling-restart/,
    text: /^stalled after the repair.*retries with 2 listed brokers$/s,
  },
  // The default of acks=1 loses records with their leader, and autocommit skips some with a stream.
  { library: /^platformatic$/, role: 'consume', fault: /./, text: /^did not read/ },
];

export function detailsOf({ client, text }: Problem): string {
  return [text, ...client.history.log].join('\n    ');
}

export function isClientLimit(fault: string, problem: Problem): boolean {
  const { role, history } = problem.client;
  return CLIENT_LIMITS.some(
    ({ logged, ...limit }) =>
      limit.library.test(problem.client.library) &&
      limit.fault.test(fault) &&
      (limit.role ?? role) === role &&
      (logged === undefined || [...history.messages].some((one) => logged.test(one))) &&
      limit.text.test(detailsOf(problem)),
  );
}
