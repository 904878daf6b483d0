/**
 * The audit log. It records logins, denied requests and changes, each with the client that caused
 * it. The event names are stable.
 *
 * Some events are rate-limited, because a client can trigger them with every request. An identical
 * line is then logged at most once a minute, with a repeat count, and only a few distinct lines are
 * logged per client.
 */
import { showUser } from '../../model/acl.ts';
import type { Principal } from '../../model/principal.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';

/**
 * How each audit event is logged: `each` logs every occurrence, and `counted` logs the first
 * occurrence and then only the number of repeats.
 */
const EVENTS = {
  'access-refused': 'counted',
  authenticated: 'counted',
  'authentication-failed': 'counted',
  'cluster-changed': 'each',
  'group-changed': 'each',
  'permissions-changed': 'each',
  'quota-changed': 'each',
  'topic-changed': 'each',
  'user-changed': 'each',
} as const;

export type AuditEvent = keyof typeof EVENTS;

/** `name` is undefined if the client did not get as far as identifying itself. */
export type AuditedClient = Pick<Principal, 'host' | 'door'> & { readonly name?: string };

/** The extra fields of an audit log line. They must never contain a secret. */
export type AuditDetails = Readonly<Record<string, string | number | undefined>>;

interface Line {
  readonly event: AuditEvent;
  readonly fields: AuditDetails;
  /** How many times the line has been repeated since it was last logged. */
  times: number;
}

const WINDOW_MS = 60_000;
/**
 * The maximum number of distinct audit lines per client and time window. The client's further lines
 * are only counted, under one shared entry.
 */
const LINES_OF_CLIENT_MAX = 10;
/**
 * The maximum number of distinct audit lines per time window, over all clients. Further lines are
 * only counted, under one shared entry.
 */
const LINES_MAX = 500;
const CHARACTERS_MAX = 300;

export class Audit {
  private readonly clock: Clock;
  private readonly logger: Logger;
  private readonly lines = new Map<string, Line>();
  private readonly linesOfClient = new Map<string, number>();
  private timer: Timer | undefined;

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.clock = clock;
    this.logger = logger;
  }

  tell(event: AuditEvent, { name, host, door }: AuditedClient, details: AuditDetails = {}): void {
    const client = { ...(name === undefined ? {} : { principal: showUser(name) }), host, door };
    if (EVENTS[event] === 'each') this.write(event, shortened({ ...client, ...details }));
    else this.count(event, shortened(client), shortened(details));
  }

  /** Logs the repeat counts that have not been logged yet. */
  stop(): void {
    this.timer?.cancel();
    this.sumUp();
    this.timer?.cancel();
  }

  private count(event: AuditEvent, client: AuditDetails, details: AuditDetails): void {
    const clientKey = JSON.stringify([event, client]);
    const key = JSON.stringify([clientKey, details]);
    const known = this.lines.get(key);
    if (known !== undefined) {
      known.times += 1;
      return;
    }
    const ofClient = this.linesOfClient.get(clientKey) ?? 0;
    if (this.lines.size >= LINES_MAX) this.countMore(event, { event, fields: {}, times: 0 });
    else if (ofClient >= LINES_OF_CLIENT_MAX) {
      this.countMore(clientKey, { event, fields: client, times: 0 });
    } else {
      this.linesOfClient.set(clientKey, ofClient + 1);
      this.lines.set(key, { event, fields: { ...client, ...details }, times: 0 });
      this.write(event, { ...client, ...details });
    }
    this.timer ??= this.clock.setTimer(WINDOW_MS, () => this.sumUp());
  }

  private countMore(key: string, line: Line): void {
    const known = this.lines.get(key) ?? line;
    known.times += 1;
    this.lines.set(key, known);
  }

  /**
   * Logs how often each event was repeated in the past minute. An event that was repeated stays
   * rate-limited for another minute. An event that was not repeated is logged immediately the next
   * time it occurs.
   */
  private sumUp(): void {
    this.timer = undefined;
    this.linesOfClient.clear();
    for (const [key, line] of this.lines) {
      if (line.times === 0) {
        this.lines.delete(key);
        continue;
      }
      this.write(line.event, { ...line.fields, times: line.times });
      line.times = 0;
    }
    if (this.lines.size > 0) this.timer = this.clock.setTimer(WINDOW_MS, () => this.sumUp());
  }

  private write(event: AuditEvent, fields: AuditDetails): void {
    const isFailure = event === 'access-refused' || event === 'authentication-failed';
    this.logger[isFailure ? 'warn' : 'info'](event, fields);
  }
}

function shortened(details: AuditDetails): AuditDetails {
  return Object.fromEntries(
    Object.entries(details).map(([name, value]) => [
      name,
      typeof value === 'string' ? value.slice(0, CHARACTERS_MAX) : value,
    ]),
  );
}
