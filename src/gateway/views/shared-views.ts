/**
 * Caches the JSON responses (views) of the HTTP API paths that clients subscribe to. Clients with
 * the same permissions and listener share one cached response, so it is computed and stored only
 * once.
 */
import type { Access } from '../../broker/access-control/authorizer-types.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Principal } from '../../model/principal.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { ClientRoute } from '../advertised-broker-addresses.ts';
import { ViewSnapshot } from './view-snapshot.ts';

/** A client that watches a view, which is the JSON response of an HTTP API path. */
export interface Viewer {
  /** The broker API for this client, which enforces the client's permissions. */
  readonly broker: BrokerApi;
  readonly access: Access;
  readonly principal: Principal;
  readonly clientRoute: ClientRoute;
}

/** Provides views, which are the JSON responses of the HTTP API. */
export interface ViewSource {
  /** Returns the canonical form of a path, so that equivalent paths share one cached response. */
  nameOf(path: string): string;
  /**
   * Returns the JSON response to an HTTP GET of the canonical path `name`. If the request fails,
   * rejects with a BrokerError.
   */
  show(name: string, viewer: Viewer): Promise<string>;
}

/**
 * The most recently computed view of one path. It is shared by all viewers that would get the same
 * response.
 */
interface Latest {
  readonly sinceMs: number;
  readonly view: Promise<ViewSnapshot>;
  /** The timer that evicts the view from the cache. Undefined while the view is being computed. */
  forget: Timer | undefined;
  /**
   * The JSON response, once the `view` promise has resolved. Undefined while that promise is
   * pending, or if it was rejected.
   */
  kept: ViewSnapshot | undefined;
}

const VIEW_CHARACTERS_MAX = 8 * 1024 * 1024;
/** The maximum total size of all retained views, in characters. */
const CHARACTERS_MAX = 64 * 1024 * 1024;
/** How long a response stays in the cache, so that other clients can reuse it. */
const KEPT_MS = 3000;

export class SharedViews {
  private readonly source: ViewSource;
  private readonly clock: Clock;
  private readonly latest = new Map<string, Latest>();
  /**
   * The reference count of each view: the number of clients that watch it, plus one while it is
   * cached in `latest`.
   */
  private readonly holders = new Map<ViewSnapshot, number>();
  private characters = 0;

  constructor(source: ViewSource, clock: Clock) {
    this.source = source;
    this.clock = clock;
  }

  /**
   * Returns the JSON response (the view) for an HTTP API path. Uses the cached response if it is at
   * most `ageMsMax` old, and otherwise computes a new one.
   */
  getView(path: string, viewer: Viewer, ageMsMax: number): Promise<ViewSnapshot> {
    const { name: user, host, shownBy, grants } = viewer.principal;
    const { listener, pathPrefix } = viewer.clientRoute;
    const name = this.source.nameOf(path);
    const key = JSON.stringify([name, user, host, shownBy, grants, listener, pathPrefix]);
    const known = this.latest.get(key);
    if (known !== undefined && this.ageOf(known) <= ageMsMax) return known.view;
    known?.forget?.cancel();
    const latest: Latest = {
      sinceMs: this.clock.monotonic(),
      view: this.compute(name, viewer, known?.kept),
      forget: undefined,
      kept: undefined,
    };
    this.latest.set(key, latest);
    const settled = (kept?: ViewSnapshot): void => this.settled(key, { latest, known, kept });
    latest.view.then(settled, () => settled());
    return latest.view;
  }

  /**
   * Keeps a cached response in memory for one client, until `letGo` is called. Call this right
   * after `getView`.
   *
   * Throws a BrokerError if the cache is full. A response that another client is already keeping is
   * always accepted, because it needs no extra memory.
   */
  keep(view: ViewSnapshot): void {
    const isOnlyLatest = (this.holders.get(view) ?? 0) <= 1;
    if (isOnlyLatest && this.characters > CHARACTERS_MAX) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `The views that are watched on this broker have ${this.characters} characters, and at most ${CHARACTERS_MAX} are kept; ask for this one over HTTP.`,
      );
    }
    this.hold(view);
  }

  /**
   * Moves one reference from the cached response `before` to `after`. A response is dropped when
   * its reference count reaches zero.
   */
  replace(before: ViewSnapshot, after: ViewSnapshot): void {
    if (before === after) return;
    this.hold(after);
    this.letGo(before);
  }

  letGo(view: ViewSnapshot): void {
    const count = this.holders.get(view) ?? 0;
    if (count > 1) return void this.holders.set(view, count - 1);
    this.holders.delete(view);
    this.characters -= view.json.length;
  }

  private hold(view: ViewSnapshot): void {
    const count = this.holders.get(view) ?? 0;
    if (count === 0) this.characters += view.json.length;
    this.holders.set(view, count + 1);
  }

  /**
   * Returns the age of a cached view in milliseconds. A view that is still being computed has age
   * 0, so that callers wait for that computation and do not start another.
   */
  private ageOf({ sinceMs, forget }: Latest): number {
    return forget === undefined ? 0 : this.clock.monotonic() - sinceMs;
  }

  private settled(
    key: string,
    {
      latest,
      known,
      kept,
    }: { latest: Latest; known: Latest | undefined; kept: ViewSnapshot | undefined },
  ): void {
    if (kept !== undefined) this.hold(kept);
    latest.kept = kept;
    latest.forget = this.clock.setTimer(KEPT_MS, () => {
      this.latest.delete(key);
      if (kept !== undefined) this.letGo(kept);
    });
    if (known?.kept !== undefined) this.letGo(known.kept);
  }

  private async compute(
    name: string,
    viewer: Viewer,
    before: ViewSnapshot | undefined,
  ): Promise<ViewSnapshot> {
    const json = (await this.source.show(name, viewer)).trimEnd();
    if (json === before?.json) return before;
    if (json.length <= VIEW_CHARACTERS_MAX) return new ViewSnapshot(json);
    throw new BrokerError(
      'MESSAGE_TOO_LARGE',
      `This view has ${json.length} characters; at most ${VIEW_CHARACTERS_MAX} can be watched. Ask for it over HTTP.`,
    );
  }
}
