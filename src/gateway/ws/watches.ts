/**
 * Manages one WebSocket client's subscriptions (watches) to HTTP API endpoints such as
 * `/v1/topics`. The JSON response (the view) is recomputed periodically, and the client gets only
 * the diff from the version that was last sent. Diffs are never queued, so a slow client gets
 * fewer, larger ones.
 */
import { errorResponseToWire } from '../../api/wire/responses.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { ConnectionGuard } from '../../platform/connection-guard.ts';
import { encodeResponse } from '../../protocol/client-frame.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import type { SharedViews, Viewer } from '../views/shared-views.ts';
import { isStreamDataView } from '../views/stream-view-paths.ts';
import type { ViewSnapshot } from '../views/view-snapshot.ts';
import type { SessionLimits } from './limits.ts';
import type { ResponseChunks } from './execute-request.ts';

/**
 * The part of a WebSocket session that is needed to push updates of a subscribed HTTP endpoint,
 * such as `/v1/topics`, to the client.
 */
export interface WatchingSession {
  readonly guard: ConnectionGuard;
  /** A quota holds back only the views that are charged to it, so that the console stays live. */
  canSendView(isCharged: boolean): boolean;
  sendView(frame: ResponseChunks): void;
  /** Counts a frame against the client's read quota. */
  chargeRead(frame: ResponseChunks): void;
  /** Logs the error, and returns a version that is safe to send to the client. */
  note(kind: 'watch', cause: unknown): BrokerError;
}

export interface WatchModules {
  readonly clock: Clock;
  readonly limits: Pick<SessionLimits, 'watchesMax' | 'watchMsLeast'>;
  /** The JSON views that clients can subscribe to. Undefined if the gateway has none. */
  readonly views: SharedViews | undefined;
  readonly viewer: () => Viewer;
}

interface Watch {
  readonly path: string;
  readonly intervalMs: number;
  /** The version of the view that was last sent to the client. */
  view: ViewSnapshot | undefined;
  /** The last error that was sent to the client in place of a view update. */
  error: string | undefined;
  timer: Timer | undefined;
}

const INTERVAL_MS = 1000;
const PATH_CHARACTERS_MAX = 2048;
/**
 * The maximum fraction of the broker's time that one subscription to a view may use. A limit is
 * needed because diffing and serializing a view of 10,000 partitions takes several milliseconds.
 */
const SHARE_OF_TIME = 1 / 20;

export class Watches {
  private readonly modules: WatchModules;
  private readonly session: WatchingSession;
  private readonly active = new Map<number, Watch>();

  constructor(modules: WatchModules, session: WatchingSession) {
    this.modules = modules;
    this.session = session;
  }

  has(id: number): boolean {
    return this.active.has(id);
  }

  /**
   * Subscribes the client to a view, and returns a response that contains the whole view. On
   * failure, rejects with a BrokerError and creates no subscription.
   */
  async watch(id: number, request: flotilla.v1.WatchRequest.$Properties): Promise<ResponseChunks> {
    const { limits } = this.modules;
    const path = request.path ?? '';
    if (path.length > PATH_CHARACTERS_MAX) {
      throw new BrokerError('INVALID_REQUEST', `The path has ${path.length} characters.`);
    }
    if (this.active.size >= limits.watchesMax) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `This connection watches ${limits.watchesMax} views, the maximum; end one of them first.`,
      );
    }
    const intervalMs = Math.max(request.intervalMs || INTERVAL_MS, limits.watchMsLeast);
    const watch: Watch = {
      path,
      intervalMs,
      view: undefined,
      error: undefined,
      timer: undefined,
    };
    this.active.set(id, watch);
    try {
      const view = await this.check(watch);
      // The client may have disconnected while the view was being computed. Pin the view in memory
      // only if the subscription still exists, because nothing would release the view otherwise.
      if (this.active.get(id) === watch) {
        this.modules.views!.keep(view);
        watch.view = view;
      }
      const frame = encodeResponse(id, { watch: { json: view.json } });
      if (isStreamDataView(path)) this.session.chargeRead(frame);
      return frame;
    } catch (error) {
      this.active.delete(id);
      throw error;
    }
  }

  /**
   * Starts sending the view's changes. Called after the response to the watch request has been
   * sent.
   */
  run(id: number): void {
    const watch = this.active.get(id);
    if (watch !== undefined) this.wait(id, watch, 0);
  }

  unwatch(id: number): void {
    const watch = this.active.get(id);
    if (watch === undefined) return;
    watch.timer?.cancel();
    if (watch.view !== undefined) this.modules.views!.letGo(watch.view);
    this.active.delete(id);
  }

  stop(): void {
    for (const id of [...this.active.keys()]) this.unwatch(id);
  }

  private check({ path, intervalMs }: Watch): Promise<ViewSnapshot> {
    const { views, viewer } = this.modules;
    if (views === undefined) {
      const sentence = 'This listener has no views to watch.';
      return Promise.reject(new BrokerError('UNSUPPORTED_VERSION', sentence));
    }
    return views.getView(path, viewer(), intervalMs / 2);
  }

  private wait(id: number, watch: Watch, busyMs: number): void {
    const pauseMs = Math.max(watch.intervalMs, busyMs / SHARE_OF_TIME);
    watch.timer = this.modules.clock.setTimer(pauseMs, () => {
      this.recheck(id, watch).catch(this.session.guard.fail);
    });
  }

  private async recheck(id: number, watch: Watch): Promise<void> {
    const { clock } = this.modules;
    let busyMs = 0;
    try {
      if (this.session.canSendView(isStreamDataView(watch.path))) {
        const view = await this.check(watch);
        if (this.active.get(id) !== watch) return;
        const startedMs = clock.monotonic();
        this.notify(id, watch, view);
        busyMs = clock.monotonic() - startedMs;
      }
    } catch (cause) {
      if (this.active.get(id) !== watch) return;
      if (!this.fail(id, watch, cause)) return this.unwatch(id);
    }
    if (this.active.get(id) === watch) this.wait(id, watch, busyMs);
  }

  private notify(id: number, watch: Watch, view: ViewSnapshot): void {
    const before = watch.view!;
    this.modules.views!.replace(before, view);
    watch.view = view;
    const isSame = view === before || view.json === before.json;
    if (isSame && watch.error === undefined) return;
    watch.error = undefined;
    const viewChanged = isSame ? {} : { change: view.changeSince(before) };
    const frame = encodeResponse(id, { viewChanged });
    if (isStreamDataView(watch.path)) this.session.chargeRead(frame);
    this.session.sendView(frame);
  }

  /**
   * Reports the error to the client. Returns true if the subscription continues, which it does
   * after a retriable error.
   */
  private fail(id: number, watch: Watch, cause: unknown): boolean {
    const { message } = cause as Error;
    if (watch.error === message) return true;
    watch.error = message;
    const error = this.session.note('watch', cause);
    const viewChanged = { error: errorResponseToWire(error) };
    this.session.sendView(encodeResponse(id, { viewChanged }));
    return error.retriable;
  }
}
