/**
 * Joins and syncs wait for other members, at a broker that does not have the client's connection. So the broker that has it gives
 * each a name, and says when the client went away. If that broker is lost itself, all its clients are gone from here.
 */
import { onAbort } from '../../base/on-abort.ts';
import type { NodeId } from '../../model/ids.ts';

export interface ForwardedCallsModules {
  readonly self: NodeId;
  readonly isConnected: (broker: NodeId) => boolean;
}

export class ForwardedCalls {
  private readonly modules: ForwardedCallsModules;
  private readonly waiting = new Map<string, AbortController>();
  private lastNumber = 0;

  constructor(modules: ForwardedCallsModules) {
    this.modules = modules;
  }

  /** Asks the coordinator. Calls `tell` if the client goes away before there is an answer. */
  async ask<T>(
    signal: AbortSignal,
    ask: (call: string) => Promise<T>,
    tell: (call: string) => Promise<void>,
  ): Promise<T> {
    this.lastNumber += 1;
    const call = `${this.modules.self}-${this.lastNumber}`;
    const ended = (): void => {
      // An older coordinator does not know it, and another one has forgotten the call.
      tell(call).catch(() => undefined);
    };
    const answered = ask(call);
    return answered.finally(onAbort(signal, ended));
  }

  /** At the coordinator. The signal says that the client went away. */
  async serve<T>(call: string, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    // A broker that was started again counts from 1.
    this.end(call);
    const controller = new AbortController();
    this.waiting.set(call, controller);
    try {
      return await work(controller.signal);
    } finally {
      if (this.waiting.get(call) === controller) this.waiting.delete(call);
    }
  }

  end(call: string): void {
    this.waiting.get(call)?.abort();
  }

  /** Call this when a broker connects or disconnects. */
  peersChanged(): void {
    for (const [call, controller] of this.waiting) {
      const broker = Number(call.slice(0, call.indexOf('-'))) as NodeId;
      if (!this.modules.isConnected(broker)) controller.abort();
    }
  }
}
