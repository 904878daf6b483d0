/**
 * Closes the connection of a client that does not log in or send its first request in time, or that
 * stays idle for too long.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';
import type { KafkaLimits } from './limits.ts';

export interface SilenceModules {
  readonly clock: Clock;
  readonly limits: Pick<KafkaLimits, 'firstRequestMsMax' | 'loginMsMax' | 'idleMsMax'>;
}

export interface SilentClient {
  /** Whether the client still has to log in. */
  readonly isUnauthenticated: boolean;
  /** True while the client is waiting for a response or sending a request. It is not idle then. */
  readonly isWaiting: () => boolean;
  readonly end: (reason: string, code?: number) => void;
}

export class IdleTimeout {
  private readonly modules: SilenceModules;
  private readonly client: SilentClient;
  /** When the last frame arrived, or -1 before the first. */
  private lastFrameAtMs = -1;
  private timer: Timer;

  constructor(modules: SilenceModules, client: SilentClient) {
    this.modules = modules;
    this.client = client;
    const { firstRequestMsMax, loginMsMax } = modules.limits;
    const [missing, afterMs] = client.isUnauthenticated
      ? ['login', loginMsMax]
      : ['request', firstRequestMsMax];
    this.timer = modules.clock.setTimer(afterMs, () => {
      if (!client.isUnauthenticated && client.isWaiting()) this.begun();
      else client.end(`no ${missing} within ${afterMs} ms`, CLOSE.policy);
    });
  }

  markActive(): void {
    const isFirst = this.lastFrameAtMs < 0;
    this.lastFrameAtMs = this.modules.clock.monotonic();
    if (isFirst && !this.client.isUnauthenticated) this.begun();
  }

  /** Called after the login. From then on, the normal idle timeout applies. */
  begun(): void {
    this.watch(this.modules.limits.idleMsMax);
  }

  stop(): void {
    this.timer.cancel();
  }

  private watch(afterMs: number): void {
    this.timer.cancel();
    this.timer = this.modules.clock.setTimer(afterMs, () => {
      const { idleMsMax } = this.modules.limits;
      const leftMs = this.lastFrameAtMs + idleMsMax - this.modules.clock.monotonic();
      if (this.client.isWaiting()) this.watch(idleMsMax);
      else if (leftMs > 0) this.watch(leftMs);
      else this.client.end(`idle for ${idleMsMax} ms`);
    });
  }
}
