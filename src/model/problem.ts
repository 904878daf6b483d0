/**
 * What errors, the health report and `doctor` say about something that is wrong. A problem is the
 * same as long as its kind and subject are. Its text is for people, and may change at any time.
 */
export interface Problem<Kind extends string = string> {
  readonly kind: Kind;
  /** What it is about, such as `broker 2`, `topic orders`, `partition orders/0` or `cluster`. */
  readonly subject: string;
  readonly text: string;
  /** What to do about it, usually a command. */
  readonly next?: string;
}

export const brokerSubject = (...ids: readonly number[]): string => `broker ${ids.join(', ')}`;

/** Tells apart the causes of errors that have the same name. Later versions add reasons. */
export type ErrorReason =
  /** The subject is the ID of the topic, which can be restored. */
  | 'topic-deleted'
  /** A deletion or a restore rejects writes, although the client's metadata is right. */
  | 'topic-closed'
  | 'no-dead-letter-topic'
  /** The next step is a command alone. */
  | 'dead-letters-refused'
  /** The subject is the missing ACL, as the arguments of `acl add`. */
  | 'no-acl'
  | 'key-not-granted'
  /** A renewed login is for another user, who needs a new connection. */
  | 'other-user'
  /** A broker whose metadata may be out of date has rejected a password. */
  | 'stale-password'
  | 'mechanism-not-offered'
  | 'broker-removed'
  /** A schedule request has overtaken an earlier one with its key. */
  | 'out-of-order'
  // Why a connection could not be opened. The subject is its URL.
  | 'broker-waiting'
  | 'upgrade-refused'
  | 'untrusted-ca'
  | 'certificate-required'
  | 'tls'
  | 'hung-up';

/** The message ends with the next step, because Kafka clients and logs show nothing else. */
export interface ErrorDetail {
  readonly message: string;
  readonly reason?: ErrorReason;
  readonly subject?: string;
  readonly next?: string;
}

export function withNext(text: string, next: string): ErrorDetail {
  return { message: `${text}${text.endsWith('.') ? '' : ';'} ${next}`, next };
}

/** Copies the fields that are set, for example from an error or a decoded message. */
export function detailOf({ message, reason, subject, next }: ErrorDetail): ErrorDetail {
  return { message, ...(reason && { reason }), ...(subject && { subject }), ...(next && { next }) };
}

/** An error whose message is written for users. */
export class ProblemError extends Error {
  declare readonly reason?: ErrorReason;
  declare readonly subject?: string;
  declare readonly next?: string;

  constructor(detail: string | ErrorDetail, options?: ErrorOptions) {
    const { message, ...fields } =
      typeof detail === 'string' ? { message: detail } : detailOf(detail);
    super(message, options);
    Object.assign(this, fields);
  }
}

/** The reason of an error, or of the broker's error that a client's error wraps. */
export function reasonOf(error: unknown): ErrorReason | undefined {
  const { reason, cause } = Object(error) as ProblemError;
  return reason ?? (cause as ProblemError | undefined)?.reason;
}

const CAUSES_MAX = 4;

/** Separates the text of an error from its next step, which may be that of one of its causes. */
export function problemOf(error: unknown): Problem {
  const {
    name,
    errorName = name,
    message = String(error),
  } = Object(error) as Partial<Error & { errorName: string }>;
  const problem = { kind: reasonOf(error) ?? errorName ?? 'Error', subject: '', text: message };
  for (let depth = 0; error && depth <= CAUSES_MAX; depth += 1) {
    const { subject = '', next, cause } = error as ProblemError;
    if (next !== undefined && message.endsWith(next)) {
      const text = message.slice(0, -next.length).replace(/[;:.] $/, '.');
      return { ...problem, subject, text, next };
    }
    error = cause;
  }
  return problem;
}
