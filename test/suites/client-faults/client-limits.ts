/**
 * The failures that no broker can prevent. The matrix reports them, and does not fail. An entry
 * excuses one outcome, up to a bound, and only if the client's own error or history shows the cause.
 */
import { LOGIN_NOT_CONNECTED, type ClientHistory } from './client-history.ts';
import { PARTITIONS } from './commands.ts';
import { GAP_MS_MAX, type Problem } from './problems.ts';

export interface ClientLimit {
  readonly name: string;
  /** Words of the row in docs/reference/kafka-errors.md that explains it, and says what helps. */
  readonly manual: string;
  readonly library: RegExp;
  readonly fault: RegExp;
  readonly excuses: (problem: Problem) => boolean;
}

const CUT_OFF = /^(isolated|cannot)/;
const ANY_FAULT = /./;
/** A broker retries the EndTxn of kafkajs for this long. */
const HELD_MS = 20_000;
/** Platformatic's default. */
const TRANSACTION_TIMEOUT_MS = 5000;
/** A producer writes once a second, and a leader without a majority steps down within two. */
export const LOST_PER_PARTITION_MAX = 3;
/** What the six producers write to a partition in five seconds. */
export const SKIPPED_PER_STREAM_MAX = 30;

/**
 * kafkajs tries to end a transaction only once, and cannot be used afterwards. If that was a commit,
 * it may have taken effect, but only as a whole.
 */
function failedEnd(cause: RegExp, idleMsMin = 0): ClientLimit['excuses'] {
  return (problem) => {
    const { stopped, outcomes } = problem.client.history;
    const [, call, error = ''] =
      /^Error: (commit|abort) failed: (.*)/.exec(stopped?.error ?? '') ?? [];
    if (!cause.test(error) || stopped!.idleMs < idleMsMin) return false;
    if (problem.kind !== 'transaction') return problem.kind === 'stopped';
    const outcome = outcomes.get(problem.number);
    const isThatCommit = call === 'commit' && outcome?.error === stopped?.error;
    return isThatCommit && problem.counts.every((count) => count === 1);
  };
}

/** One login can fail the pending send to each partition. */
function failedLogin(
  cause: string,
  logins: (history: ClientHistory) => number,
): ClientLimit['excuses'] {
  return (problem) => {
    if (problem.kind !== 'stopped' && problem.kind !== 'failed-send') return false;
    const calls = problem.kind === 'stopped' ? 1 : problem.count;
    const callsMax = logins(problem.client.history) * PARTITIONS.length;
    return problem.error.includes(cause) && calls <= callsMax;
  };
}

export const CLIENT_LIMITS: readonly ClientLimit[] = [
  {
    name: 'kafkajs ends a transaction at a broker that stays cut off',
    manual: 'stays cut off for more than 20 seconds',
    library: /^kafkajs/,
    fault: CUT_OFF,
    excuses: failedEnd(
      /: (The group coordinator is not available|This is not the correct coordinator|The coordinator is loading|The producer attempted to update a transaction while another)/,
      HELD_MS,
    ),
  },
  {
    name: 'kafkajs ends a transaction at a broker that stops',
    manual: 'if their broker stops at that moment',
    library: /^kafkajs/,
    fault: /^rolling-restart/,
    excuses: failedEnd(/: (Closed connection|Connection error|Not connected)/),
  },
  {
    name: 'kafkajs cannot connect in time to end a transaction',
    manual: 'does not accept a connection in time',
    library: /^kafkajs/,
    fault: ANY_FAULT,
    excuses: failedEnd(/: Connection timeout|^KafkaJSLockTimeout/),
  },
  // A session that closes on purpose gives another reason.
  {
    name: 'kafkajs ends a transaction over a relay that breaks',
    manual: 'if the link that relays their connection breaks',
    library: /^kafkajs-websocket$/,
    fault: CUT_OFF,
    excuses: failedEnd(/the peer closed the connection|can no longer be reached/),
  },
  // It reuses a connection's object, so the end of a socket that it has closed fails the login on the
  // next one. That login's response still arrives, which shows that the broker did not close it.
  {
    name: 'kafkajs fails a login after closing its previous connection',
    manual: 'A login can also fail with `Closed connection`',
    library: /^kafkajs/,
    fault: ANY_FAULT,
    excuses: failedLogin('authentication failed: Closed connection', (history) =>
      history.countLogged(/^Response without match/),
    ),
  },
  // It closes its connections to a broker that a Metadata response omits. Over a WebSocket, another
  // broker accepts logins in the place of that one, so that it can forward a transaction's only EndTxn.
  {
    name: 'kafkajs closes a connection during its login',
    manual: 'learns during the login that the broker has stopped',
    library: /^kafkajs-websocket$/,
    fault: /^rolling-restart/,
    excuses: failedLogin(LOGIN_NOT_CONNECTED, (history) => history.abandonedLogins),
  },
  // A logged error response would be the broker's fault, because it must always name a coordinator.
  {
    name: 'kafkajs keeps picking a cut-off broker to ask for its coordinator',
    manual: 'asks a random broker for its coordinator',
    library: /^kafkajs$/,
    fault: CUT_OFF,
    excuses: (problem) =>
      problem.kind === 'gap' &&
      (problem.gapMs ?? Infinity) - (problem.misledMs ?? 0) <= GAP_MS_MAX &&
      problem.client.history.countLogged(/^Response GroupCoordinator/) === 0,
  },
  // The consumer must still recover after the repair, and read every record.
  {
    name: 'A consumer asks only a cut-off broker for its coordinator',
    manual: 'asks only the first bootstrap broker',
    library: /^(platformatic|kafka-go)/,
    fault: CUT_OFF,
    excuses: (problem) =>
      problem.kind === 'gap' && problem.client.role === 'consume' && problem.isAtCutOffBroker,
  },
  {
    name: "Platformatic's transaction times out",
    manual: 'Its transactions time out after 5 seconds',
    library: /^platformatic$/,
    fault: ANY_FAULT,
    excuses: ({ kind, client: { role, history } }) =>
      kind === 'stopped' &&
      role === 'transact' &&
      history.stopped!.error.includes('newer producer') &&
      history.stopped!.idleMs >= TRANSACTION_TIMEOUT_MS,
  },
  {
    name: 'Platformatic retries with a list of brokers that lacks its coordinator',
    manual: 'was down at its last metadata request',
    library: /^platformatic$/,
    fault: /^rolling-restart/,
    excuses: (problem) =>
      problem.kind === 'stalled' &&
      problem.when === 'after the repair' &&
      problem.client.role === 'transact' &&
      problem.client.history.messages.at(-1) === 'retries with 2 listed brokers',
  },
  {
    name: 'Platformatic loses records with their leader at acks=1',
    manual: 'With its default of `acks=1`',
    library: /^platformatic$/,
    // The other faults leave a leader the time and the links to hand over its records.
    fault: /^(isolated|cannot|all-split|frozen|silent)/,
    excuses: (problem) =>
      problem.kind === 'lost' && problem.records.length <= LOST_PER_PARTITION_MAX,
  },
  {
    name: "Platformatic's autocommit skips the last fetch of a failed stream",
    manual: 'With autocommit, the next stream can skip records',
    library: /^platformatic$/,
    fault: ANY_FAULT,
    excuses: (problem) =>
      problem.kind === 'unread' &&
      problem.runs.length <= problem.client.history.countLogged(/^stream failed/) &&
      problem.runs.every((length) => length <= SKIPPED_PER_STREAM_MAX),
  },
  {
    name: 'kafka-go waits for its own old session',
    manual: 'rejoins as a new member',
    library: /^kafka-go$/,
    fault: /^(isolated|cannot|controller-link)/,
    excuses: ({ kind, client }) =>
      kind === 'gap' && client.history.countLogged(/^leave group failed/) > 0,
  },
  {
    name: 'kafka-go keeps the response of a stale broker as its list of topics',
    manual: 'takes every topic for unknown',
    library: /^kafka-go$/,
    fault: /^(isolated|cannot|controller-link)/,
    excuses: ({ kind, client: { role, history } }) =>
      kind === 'gap' && role === 'produce' && history.countLogged(/^\[3\] Unknown Topic/) > 0,
  },
  {
    name: 'aiokafka loses its connection while it looks for its coordinator',
    manual: 'closes during FindCoordinator',
    library: /^aiokafka$/,
    fault: /^(isolated|cannot|all-split|controller-link|rolling-restart)/,
    excuses: ({ kind, client: { role, history } }) =>
      kind === 'stopped' &&
      role === 'transact' &&
      /FATAL_ERROR|Unexpected error during batch delivery/.test(history.stopped!.error) &&
      history.countLogged(/^FindCoordinator Request failed: KafkaConnectionError/) > 0,
  },
];

export function limitsOf(fault: string, library: string): ClientLimit[] {
  return CLIENT_LIMITS.filter((limit) => limit.library.test(library) && limit.fault.test(fault));
}

export function findLimit(fault: string, problem: Problem): ClientLimit | undefined {
  return limitsOf(fault, problem.client.library).find((limit) => limit.excuses(problem));
}
