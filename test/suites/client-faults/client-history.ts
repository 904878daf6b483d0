/** What one client has reported (see probe.ts). */
import { PARTITIONS } from './commands.ts';

const LOG_LINES_MAX = 12;

export class ClientHistory {
  readonly startMs = Date.now();
  /** The records that were acknowledged to a producer, or read by a consumer. */
  readonly records = new Set<string>();
  readonly outcomes = new Map<string, 'committed' | 'aborted'>();
  readonly failures: string[] = [];
  stoppedBecause: string | undefined;
  /** The end of the log. */
  log: readonly string[] = [];
  /** Each distinct message of the whole log. */
  readonly messages = new Set<string>();
  private readonly progressMs = PARTITIONS.map((): number[] => []);

  add(event: string, words: readonly string[]): void {
    const text = words.join(' ');
    if (event === 'acked' || event === 'read') {
      this.records.add(text);
      this.progressMs[Number(words[0])]!.push(Date.now());
    } else if (event === 'committed') {
      this.outcomes.set(text, event);
      for (const times of this.progressMs) times.push(Date.now());
    } else {
      if (event === 'aborted') this.outcomes.set(text, event);
      if (event === 'failed') this.failures.push(text);
      if (event === 'stopped') this.stoppedBecause = text;
      this.messages.add(text);
      const line = `${new Date().toISOString().slice(11)} ${event} ${text}`;
      this.log = [...this.log, line].slice(-LOG_LINES_MAX);
    }
  }

  /** Whether the client has made progress in every partition since that time. */
  hasProgressed(sinceMs: number): boolean {
    return this.progressMs.every((times) => (times.at(-1) ?? -Infinity) > sinceMs);
  }

  /** The longest time between `sinceMs` and `endMs` without progress in one of the partitions. */
  longestGapMs(sinceMs: number, endMs: number): number {
    const startMs = Math.max(sinceMs, this.startMs);
    const gaps = this.progressMs.flatMap((all) => {
      const times = [startMs, ...all.filter((ms) => ms > startMs && ms < endMs), endMs];
      return times.slice(1).map((ms, at) => ms - times[at]!);
    });
    return gaps.reduce((longest, gap) => Math.max(longest, gap));
  }
}
