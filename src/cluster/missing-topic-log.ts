/**
 * Logs the topics that clients keep asking to create while `auto.create.topics.enable` is false,
 * or while a deleted topic of that name can be restored.
 * Some producers drop their records in that case without telling anyone. Clients choose the names,
 * so both the names that are counted and the lines that are logged have a limit.
 */
import type { Clock } from '../platform/clock.ts';
import type { Logger } from '../platform/logger.ts';

const WINDOW_MS = 10 * 60 * 1000;
/** A client that starts just before its topic is created asks once or twice. */
const REQUESTS_MIN = 3;
const LINES_MAX = 20;
const NAMES_MAX = 1000;
const CHARACTERS_MAX = 249;

export class MissingTopicLog {
  private readonly clock: Pick<Clock, 'monotonic'>;
  private readonly logger: Logger;
  /** The requests in this window for each name, oldest first. */
  private readonly requests = new Map<string, number>();
  private readonly logged = new Set<string>();
  private windowEndMs = -Infinity;

  constructor(modules: { readonly clock: Pick<Clock, 'monotonic'>; readonly logger: Logger }) {
    this.clock = modules.clock;
    this.logger = modules.logger;
  }

  /** `client` is undefined if the caller does not know who asked. `deletion` says how to undo one. */
  requested(
    name: string,
    client?: { readonly clientId: string; readonly host: string },
    deletion?: string,
  ): void {
    const nowMs = this.clock.monotonic();
    if (nowMs >= this.windowEndMs) {
      this.windowEndMs = nowMs + WINDOW_MS;
      this.requests.clear();
      this.logged.clear();
    }
    const topic = name.slice(0, CHARACTERS_MAX);
    if (this.logged.has(topic) || this.logged.size >= LINES_MAX) return;
    const count = (this.requests.get(topic) ?? 0) + 1;
    this.requests.set(topic, count);
    if (this.requests.size > NAMES_MAX) this.requests.delete(this.requests.keys().next().value!);
    if (count < REQUESTS_MIN) return;
    this.logged.add(topic);
    this.logger.warn('topic-missing', {
      topic,
      ...(client && { client: client.clientId.slice(0, CHARACTERS_MAX), remote: client.host }),
      reason: `Clients keep asking to create this topic, but ${deletion === undefined ? 'auto.create.topics.enable is false' : 'it was deleted'}.`,
      next: deletion ?? 'Create the topic, or correct its name in the clients.',
    });
  }
}
