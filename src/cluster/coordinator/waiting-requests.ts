/**
 * Holds a coordinator's requests while its log has no room, because the disk or the followers are
 * behind. They run in arrival order. A rejected commit could be retried behind a later one.
 */
import type { BrokerError } from '../../model/errors.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock } from '../../platform/clock.ts';
import { WaitingWrites, type Steps } from '../replicas/waiting-writes.ts';

export interface WaitingRequestsModules {
  readonly clock: Clock;
  readonly replica: Replica;
  /** The error with which the log would reject the coordinator's next write, if any. */
  readonly blockedReason: () => BrokerError | undefined;
}

export class WaitingRequests {
  private readonly origin = { waitingWrites: 0 };
  private readonly topic: string;
  private readonly modules: WaitingRequestsModules;
  private readonly waiting: WaitingWrites;

  constructor(topic: string, modules: WaitingRequestsModules) {
    this.topic = topic;
    this.modules = modules;
    this.waiting = new WaitingWrites(modules.clock);
  }

  /** The coordinator counts these against its limit on waiting requests. */
  get size(): number {
    return this.origin.waitingWrites;
  }

  get mustWait(): boolean {
    return this.size > 0 || this.isFull;
  }

  /** Calls `handle` in this request's turn, or rejects at the deadline without calling it. */
  run<T>(deadlineMs: number, handle: () => Promise<T>): Promise<T> {
    const { topic, origin } = this;
    const { clock, replica } = this.modules;
    const request = { topic, partition: replica.options.id.partition, origin, acks: -1 } as const;
    const timeoutMs = Math.max(deadlineMs - clock.monotonic(), 0);
    return this.waiting.run(request, timeoutMs, this.steps(handle));
  }

  private get isFull(): boolean {
    return this.modules.blockedReason()?.errorName === 'THROTTLING_QUOTA_EXCEEDED';
  }

  private *steps<T>(handle: () => Promise<T>): Steps<Promise<T>> {
    while (this.isFull) yield this.modules.replica.uncommitted.bottleneck(Infinity) ?? 'disk';
    return handle();
  }
}
