/**
 * Cancels forwarded joins and syncs when their client disconnects. These requests wait for other
 * members on the coordinator, which does not hold the client's connection. The forwarding broker
 * therefore gives each call an id and notifies the coordinator of the disconnect. If the
 * coordinator loses its connection to that broker, it cancels all of the broker's calls.
 */
import { onAbort } from '../../base/abort-signal-listeners.ts';
import type { NodeId } from '../../model/ids.ts';

export interface ForwardedCallsModules {
  readonly self: NodeId;
  readonly isConnected: (broker: NodeId) => boolean;
}

export class ForwardedCalls {
  private readonly modules: ForwardedCallsModules;
  private readonly waiting = new Map<string, AbortController>();
  private lastId = 0;

  constructor(modules: ForwardedCallsModules) {
    this.modules = modules;
  }

  /**
   * Sends the request to the coordinator. Calls `notifyDisconnect` if the client disconnects before the
   * response arrives.
   */
  async forward<T>(
    signal: AbortSignal,
    send: (call: string) => Promise<T>,
    notifyDisconnect: (call: string) => Promise<void>,
  ): Promise<T> {
    this.lastId += 1;
    const call = `${this.modules.self}-${this.lastId}`;
    const onDisconnect = (): void => {
      // This fails if the coordinator has changed, and the new one does not know this call.
      notifyDisconnect(call).catch(() => undefined);
    };
    const response = send(call);
    return response.finally(onAbort(signal, onDisconnect));
  }

  /**
   * Runs on the coordinator. The signal passed to `work` is aborted when the client disconnects.
   */
  async serve<T>(call: string, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    // Call ids start again at 1 when the forwarding broker restarts. So if a call with the same id
    // is still waiting, it is left over from before the restart. Cancel that old call.
    this.cancel(call);
    const controller = new AbortController();
    this.waiting.set(call, controller);
    try {
      return await work(controller.signal);
    } finally {
      if (this.waiting.get(call) === controller) this.waiting.delete(call);
    }
  }

  cancel(call: string): void {
    this.waiting.get(call)?.abort();
  }

  /**
   * Cancels the waiting calls that were forwarded by brokers that are no longer connected. Call
   * this whenever a broker connects or disconnects.
   */
  peersChanged(): void {
    for (const [call, controller] of this.waiting) {
      const broker = Number(call.slice(0, call.indexOf('-'))) as NodeId;
      if (!this.modules.isConnected(broker)) controller.abort();
    }
  }
}
