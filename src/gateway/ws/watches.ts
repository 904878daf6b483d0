/**
 * The JSON views that one client watches. Each is computed again after its interval, and only what changed is sent. A
 * client that reads slowly gets fewer and larger changes, because nothing waits for it: a watch only knows what it sent last.
 */
import { errorResponse } from '../../broker/wire/responses.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { encodeResponse } from '../../protocol/client-frame.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import type { SharedViews, Viewer } from '../shared-views.ts';
import type { View } from '../view.ts';
import type { SessionLimits } from './limits.ts';
import type { Answer } from './operations.ts';

/** What the session does for them. */
export interface WatchingSession {
  /** Whether there is room for pushed frames, in addition to so many bytes. */
  hasRoomBeside(bytes: number): boolean;
  sendView(frame: Answer): void;
  /** Logs the error, and gives what the client may know of it. */
  note(kind: 'watch', cause: unknown): BrokerError;
}

export interface WatchModules {
  readonly clock: Clock;
  readonly limits: Pick<SessionLimits, 'watchesMax' | 'watchMsLeast'>;
  /** Undefined: this door has no views. */
  readonly views: SharedViews | undefined;
  readonly viewer: () => Viewer;
}

interface Watch {
  readonly path: string;
  readonly intervalMs: number;
  /** What the client has. */
  view: View | undefined;
  /** What the client was last told instead of a change. */
  error: string | undefined;
  timer: Timer | undefined;
}

const INTERVAL_MS = 1000;
const PATH_CHARACTERS_MAX = 2048;
/** Comparing and writing a view of 10,000 partitions takes some ms; that takes at most this part of the broker's time. */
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

  /** Answers with the whole view. Rejects with a BrokerError, and then nothing is watched. */
  async watch(id: number, request: flotilla.v1.WatchRequest.$Properties): Promise<Answer> {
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
      const view = await this.look(watch);
      // The client may be gone meanwhile.
      if (this.active.get(id) === watch) {
        this.modules.views!.keep(view);
        watch.view = view;
      }
      return encodeResponse(id, { watch: { json: view.json } });
    } catch (error) {
      this.active.delete(id);
      throw error;
    }
  }

  /** The answer is out; changes may follow. */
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

  private look({ path, intervalMs }: Watch): Promise<View> {
    const { views, viewer } = this.modules;
    if (views === undefined) {
      const sentence = 'This listener has no views to watch.';
      return Promise.reject(new BrokerError('UNSUPPORTED_VERSION', sentence));
    }
    return views.look(path, viewer(), intervalMs / 2);
  }

  private wait(id: number, watch: Watch, busyMs: number): void {
    const pauseMs = Math.max(watch.intervalMs, busyMs / SHARE_OF_TIME);
    watch.timer = this.modules.clock.setTimer(pauseMs, () => void this.lookAgain(id, watch));
  }

  private async lookAgain(id: number, watch: Watch): Promise<void> {
    const { clock } = this.modules;
    let busyMs = 0;
    try {
      if (this.session.hasRoomBeside(0)) {
        const view = await this.look(watch);
        if (this.active.get(id) !== watch) return;
        const startedMs = clock.monotonic();
        this.tell(id, watch, view);
        busyMs = clock.monotonic() - startedMs;
      }
    } catch (cause) {
      if (this.active.get(id) !== watch) return;
      if (!this.fail(id, watch, cause)) return this.unwatch(id);
    }
    if (this.active.get(id) === watch) this.wait(id, watch, busyMs);
  }

  private tell(id: number, watch: Watch, view: View): void {
    const before = watch.view!;
    this.modules.views!.replace(before, view);
    watch.view = view;
    const isSame = view === before || view.json === before.json;
    if (isSame && watch.error === undefined) return;
    watch.error = undefined;
    const viewChanged = isSame ? {} : { change: view.changeSince(before) };
    this.session.sendView(encodeResponse(id, { viewChanged }));
  }

  /** Says whether the watch goes on. */
  private fail(id: number, watch: Watch, cause: unknown): boolean {
    const { message } = cause as Error;
    if (watch.error === message) return true;
    watch.error = message;
    const error = this.session.note('watch', cause);
    const viewChanged = { error: errorResponse.toWire(error) };
    this.session.sendView(encodeResponse(id, { viewChanged }));
    return error.retriable;
  }
}
