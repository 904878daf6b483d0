/** What one client has reported (see probe.ts). */
import { PARTITIONS } from './commands.ts';

const LOG_LINES_MAX = 12;
/** The kafkajs probe logs this and the broker's address for each FindCoordinator. */
export const LOOKUP = 'asked for its coordinator at';
export const LOGIN_NOT_CONNECTED = 'authentication failed: Not connected';
/** The most that one lookup can excuse. kafkajs restarts a consumer after about 10 seconds. */
const BACKOFF_MS_MAX = 12_000;

interface Gap {
  readonly fromMs: number;
  readonly toMs: number;
}

interface Outcome {
  readonly kind: 'committed' | 'aborted';
  readonly error?: string;
}

export class ClientHistory {
  readonly startMs = Date.now();
  /** The records that were acknowledged to a producer, or read by a consumer. */
  readonly records = new Set<string>();
  readonly outcomes = new Map<number, Outcome>();
  /** How many sends have failed with each error. */
  readonly failures = new Map<string, number>();
  /** `idleMs` is the time between the client's last progress and its stop. */
  stopped: { readonly error: string; readonly idleMs: number } | undefined;
  /** The end of the log, with times. */
  log: readonly string[] = [];
  /** The messages of the whole log. */
  readonly messages: string[] = [];
  /** The logins that failed because the client had closed their connection, which was intact. */
  abandonedLogins = 0;
  /** By the broker's address. */
  private readonly sockets = new Map<string, string>();
  private readonly joinSteps: { readonly text: string; readonly atMs: number }[] = [];
  private readonly progressMs = PARTITIONS.map((): number[] => []);

  add(event: string, words: readonly string[]): void {
    const text = words.join(' ');
    if (event === 'acked' || event === 'read') {
      this.records.add(text);
      this.progressMs[Number(words[0])]!.push(Date.now());
    } else if (event === 'committed') {
      this.outcomes.set(Number(text), { kind: event });
      for (const times of this.progressMs) times.push(Date.now());
    } else if (event === 'socket') {
      const [change, address] = words as [string, string];
      if (change !== 'closed' || this.sockets.get(address) === 'opened')
        this.sockets.set(address, change);
    } else {
      if (text.includes(LOGIN_NOT_CONNECTED) && this.sockets.get(words.at(-1)!) === 'closed')
        this.abandonedLogins += 1;
      if (event === 'aborted')
        this.outcomes.set(Number(words[0]), { kind: event, error: words.slice(1).join(' ') });
      if (event === 'failed') this.failures.set(text, (this.failures.get(text) ?? 0) + 1);
      if (event === 'stopped') {
        const lastMs = Math.max(...this.progressMs.map((times) => times.at(-1) ?? this.startMs));
        this.stopped = { error: text, idleMs: Date.now() - lastMs };
      }
      this.messages.push(text);
      if (text.startsWith(LOOKUP) || text.startsWith('Consumer has joined'))
        this.joinSteps.push({ text, atMs: Date.now() });
      const line = `${new Date().toISOString().slice(11)} ${event} ${text}`;
      this.log = [...this.log, line].slice(-LOG_LINES_MAX);
    }
  }

  countLogged(message: RegExp): number {
    return this.messages.filter((one) => message.test(one)).length;
  }

  /** The part of the gap that follows repeated lookups at that address, each until the next step. */
  misledMs(address: string, gap: Gap): number {
    const isThere = (at: number): boolean => this.joinSteps[at]?.text === `${LOOKUP} ${address}`;
    return this.joinSteps.reduce((sum, { atMs }, at, all) => {
      if (!isThere(at) || !(isThere(at - 1) || isThere(at + 1))) return sum;
      const toMs = Math.min(all[at + 1]?.atMs ?? Infinity, atMs + BACKOFF_MS_MAX, gap.toMs);
      return sum + Math.max(0, toMs - Math.max(atMs, gap.fromMs));
    }, 0);
  }

  /** Whether the client has made progress in every partition since that time. */
  hasProgressed(sinceMs: number): boolean {
    return this.progressMs.every((times) => (times.at(-1) ?? -Infinity) > sinceMs);
  }

  /** The longest time between `sinceMs` and `endMs` without progress in one of the partitions. */
  longestGap(sinceMs: number, endMs: number): Gap {
    const startMs = Math.max(sinceMs, this.startMs);
    const gaps = this.progressMs.flatMap((all) => {
      const times = [startMs, ...all.filter((ms) => ms > startMs && ms < endMs), endMs];
      return times.slice(1).map((toMs, at) => ({ fromMs: times[at]!, toMs }));
    });
    return gaps.reduce((longest, gap) =>
      gap.toMs - gap.fromMs > longest.toMs - longest.fromMs ? gap : longest,
    );
  }
}
