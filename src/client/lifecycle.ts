/** Closes everything that a `Kafka` object or a typed topic has started, in order and in time. */
import type { Clock } from '../platform/clock.ts';
import { deferred } from './deferred.ts';
import { KafkaJSNonRetriableError } from './errors.ts';

/**
 * Handlers finish first, because they may still send and read. Then tables and reads end, and
 * waiting sends reach their producers. The producers flush last.
 */
const STAGES = ['handlers', 'calls', 'connections'] as const;
export type Stage = (typeof STAGES)[number];

export interface Resource {
  readonly stage: Stage;
  /** Finishes the current work and disconnects. The `Lifecycle` enforces `graceMs`. */
  readonly stop: (graceMs: number | undefined) => Promise<unknown>;
  /** Resolves when its sends so far have reached the next stage, or have an outcome. */
  readonly flush?: () => Promise<unknown> | undefined;
  /** Makes `stop` give up on the handlers that are still running. */
  readonly abandonHandlers?: () => void;
  /** Fails all work at once, because the time is up. */
  readonly abort?: () => void;
}

/** Handlers get the grace period except for its end, which is left for commits and sends. */
const RESERVED_SHARE = 0.2;
const RESERVED_MS_MAX = 2000;

export class Lifecycle {
  private readonly clock: Clock;
  private readonly owner: string;
  private readonly parent: Lifecycle | undefined;
  private readonly open = new Set<Resource>();
  /** The stages that have begun to close. They accept no new resources. */
  private readonly begun = new Set<Stage>();
  private readonly closed = deferred<void>();

  /** `owner` is the subject of the error message. Closing `parent` closes these resources too. */
  constructor(clock: Clock, owner: string, parent?: Lifecycle) {
    this.clock = clock;
    this.owner = owner;
    this.parent = parent;
  }

  add(resource: Resource): void {
    this.checkOpen(resource.stage);
    this.parent?.add(resource);
    this.open.add(resource);
  }

  delete(resource: Resource): void {
    this.parent?.delete(resource);
    this.open.delete(resource);
  }

  checkOpen(stage: Stage): void {
    if (this.begun.has(stage)) throw new KafkaJSNonRetriableError(`${this.owner} is closed.`);
    this.parent?.checkOpen(stage);
  }

  /** Resolves when all sends so far have succeeded or failed. */
  async flush(): Promise<void> {
    for (const stage of STAGES) {
      const due = [...this.open].filter((one) => one.stage === stage);
      await Promise.allSettled(due.map(async (one) => one.flush?.()));
    }
  }

  /** If this is called several times, the grace period that ends first applies. */
  close(graceMs: number | undefined): Promise<void> {
    const { clock, closed } = this;
    if (graceMs !== undefined) {
      const handlersMs = graceMs - Math.min(graceMs * RESERVED_SHARE, RESERVED_MS_MAX);
      const timers = [
        clock.setTimer(handlersMs, () => this.open.forEach((one) => one.abandonHandlers?.())),
        clock.setTimer(graceMs, () => this.abort()),
      ];
      void closed.promise.then(() => timers.forEach((timer) => timer.cancel()));
    }
    if (this.begun.size === 0) void this.stop(graceMs).then(closed.resolve);
    return closed.promise;
  }

  private async stop(graceMs: number | undefined): Promise<void> {
    for (const stage of STAGES) {
      this.begun.add(stage);
      const due = [...this.open].filter((one) => one.stage === stage);
      await Promise.allSettled(due.map((one) => one.stop(graceMs)));
    }
  }

  private abort(): void {
    for (const stage of STAGES) this.begun.add(stage);
    for (const resource of [...this.open]) {
      resource.stop(0).catch(() => undefined);
      resource.abort?.();
    }
    this.closed.resolve();
  }
}
