/**
 * Tracks one connection's subscriptions to JSON views of the HTTP API, such as `/v1/topics`. Each
 * subscription (a watch) is keyed by the correlation id of its request.
 */
import { applyChange, type Json, type JsonChange } from '../base/json-diff.ts';
import type { MalformedBytes } from '../base/byte-reader.ts';
import { errorResponseFromWire } from '../api/wire/responses.ts';
import { BrokerError } from '../model/errors.ts';
import { guarded, type ServerFrame } from '../protocol/client-frame.ts';
import type { flotilla } from '../protocol/generated/flotilla.js';

export interface WatchOptions {
  /** The HTTP API endpoint to watch, such as `/v1/topics`. It can include a query string. */
  readonly path: string;
  /** How often the broker checks the view for changes. Default: 1000 ms. */
  readonly intervalMs?: number;
  /**
   * Called with the endpoint's complete JSON response, once at the start and again after every
   * change. Nested objects that did not change keep their identity between calls.
   */
  readonly onView: (view: Json) => void;
  /** Called when the view is temporarily unavailable. The next `onView` signals recovery. */
  readonly onStalled?: (error: BrokerError) => void;
  /**
   * Called when the subscription fails permanently or the connection is lost. It is not called
   * after `close`.
   */
  readonly onEnded: (error: BrokerError) => void;
}

export interface Watch {
  readonly close: () => void;
}

/**
 * The connection's methods for subscribing to changes of an HTTP API endpoint, and for
 * unsubscribing.
 */
export interface WatchRequests {
  /**
   * Sends the watch request synchronously, and returns its correlation id and a promise for the
   * response. Throws if the request cannot be sent, for example because the connection is closed.
   */
  watch(request: flotilla.v1.WatchRequest.$Properties): {
    readonly id: number;
    readonly answer: Promise<unknown>;
  };
  unwatch(id: number): Promise<unknown>;
}

interface Active {
  readonly options: WatchOptions;
  view: Json | undefined;
}

function nextView(last: Json | undefined, { watch, viewChanged }: ServerFrame): Json {
  if (watch) return JSON.parse(watch.json ?? '') as Json;
  // After an error, the broker sends a frame without `change` to signal that the endpoint works
  // again and that its JSON is the same as before.
  if (!viewChanged?.change) return last!;
  return applyChange(last, JSON.parse(viewChanged.change) as JsonChange);
}

export class Views {
  private readonly requests: WatchRequests;
  private readonly active = new Map<number, Active>();

  constructor(requests: WatchRequests) {
    this.requests = requests;
  }

  has(id: number): boolean {
    return this.active.has(id);
  }

  open(options: WatchOptions): Watch {
    const { path, intervalMs = 0 } = options;
    const { id, answer } = this.requests.watch({ path, intervalMs });
    const watch: Active = { options, view: undefined };
    this.active.set(id, watch);
    answer.catch((error: BrokerError) => this.end(id, watch, error));
    return {
      close: () => {
        if (this.active.get(id) !== watch) return;
        this.active.delete(id);
        void this.requests.unwatch(id).catch(() => undefined);
      },
    };
  }

  /**
   * Called for every frame. Returns a description of the problem if the frame violates the
   * protocol.
   */
  receive(frame: ServerFrame): string | undefined {
    const watch = this.active.get(frame.correlationId);
    const error = frame.viewChanged?.error;
    if (watch === undefined) return undefined;
    if (error) {
      const cause = errorResponseFromWire(error);
      if (cause.retriable) watch.options.onStalled?.(cause);
      else this.end(frame.correlationId, watch, cause);
      return undefined;
    }
    try {
      watch.view = guarded('a view', () => nextView(watch.view, frame));
    } catch (fault) {
      return (fault as MalformedBytes).message;
    }
    watch.options.onView(watch.view);
    return undefined;
  }

  endAll(error: BrokerError): void {
    for (const [id, watch] of this.active) this.end(id, watch, error);
  }

  private end(id: number, watch: Active, error: BrokerError): void {
    if (this.active.get(id) !== watch) return;
    this.active.delete(id);
    watch.options.onEnded(error);
  }
}
