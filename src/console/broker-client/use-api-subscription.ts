/**
 * Provides live data for the console's pages. `useView<Shape>('/v1/topics')` returns a signal that
 * holds the response of `GET /v1/topics`, and the broker pushes an update whenever that response
 * changes. Components that use the same path and interval share one subscription.
 */
import { effect, signal, type ReadonlySignal, type Signal } from '@preact/signals';
import { useLayoutEffect, useMemo } from 'preact/hooks';
import type { BrokerError, ErrorName } from '../../model/errors.ts';
import { connection } from './broker-connection.ts';

export interface View<Shape> {
  /** The latest value received. Undefined before the first. */
  readonly value: Shape | undefined;
  /** Why the value is missing or stale. */
  readonly error: ViewError | undefined;
  /** When the value became stale, in ms since 1970. Undefined if it is current. */
  readonly staleSinceMs: number | undefined;
}

export interface ViewError {
  readonly name: ErrorName;
  readonly message: string;
}

/**
 * Returns a signal with the latest response for the API path. If `path` is undefined, no request is
 * made and the signal has no value.
 */
export function useView<Shape>(
  path: string | undefined,
  intervalMs = 1000,
): ReadonlySignal<View<Shape>> {
  const shared = useMemo(() => sharedView(path, intervalMs), [path, intervalMs]);
  useLayoutEffect(() => shared.use(), [shared]);
  return shared.view as ReadonlySignal<View<Shape>>;
}

interface SharedView {
  readonly view: Signal<View<unknown>>;
  /** Starts using the view, and returns a function that releases it. */
  use(): () => void;
}

const NOTHING: View<unknown> = { value: undefined, error: undefined, staleSinceMs: undefined };
const NO_VIEW: SharedView = { view: signal(NOTHING), use: () => () => undefined };
/**
 * How long a subscription stays open after the last component has stopped using it. The delay lets
 * the next page reuse the subscription.
 */
const KEPT_MS = 1000;
/** The retry delay for errors that are not transient, such as a missing permission. */
const RETRY_MS = 5000;
const TRANSIENT_RETRY_MS = 500;

const views = new Map<string, SharedView>();

function sharedView(path: string | undefined, intervalMs: number): SharedView {
  if (path === undefined) return NO_VIEW;
  const key = `${intervalMs} ${path}`;
  const known = views.get(key);
  if (known !== undefined) return known;
  const view = signal(NOTHING);
  let users = 0;
  let stop: (() => void) | undefined;
  const shared: SharedView = {
    view,
    use: () => {
      users += 1;
      views.set(key, shared);
      stop ??= watch(path, intervalMs, view);
      return () => {
        users -= 1;
        setTimeout(() => {
          if (users > 0 || stop === undefined) return;
          stop();
          stop = undefined;
          views.delete(key);
        }, KEPT_MS);
      };
    },
  };
  // Another component of the same render may ask for it before `use` runs.
  views.set(key, shared);
  return shared;
}

/** Watches `path` while connected, and restarts the watch on each new connection. */
function watch(path: string, intervalMs: number, view: Signal<View<unknown>>): () => void {
  const fail = ({ errorName: name, message }: BrokerError): void => {
    const { value, staleSinceMs = Date.now() } = view.peek();
    view.value = { value, error: { name, message }, staleSinceMs };
  };
  return effect(() => {
    const broker = connection.value;
    if (broker === undefined) {
      const { value, error, staleSinceMs = Date.now() } = view.peek();
      if (value !== undefined) view.value = { value, error, staleSinceMs };
      return undefined;
    }
    let again: ReturnType<typeof setTimeout> | undefined;
    let close = (): void => undefined;
    const onEnded = (error: BrokerError): void => {
      // Do not retry after a lost connection. The enclosing effect runs again when the console
      // reconnects, and restarts the watch.
      if (error.errorName === 'NETWORK_EXCEPTION') return;
      fail(error);
      again = setTimeout(start, error.retriable ? TRANSIENT_RETRY_MS : RETRY_MS);
    };
    const start = (): void => {
      try {
        ({ close } = broker.watch({
          path,
          intervalMs,
          onEnded,
          onView: (value) => (view.value = { ...NOTHING, value }),
          onStalled: fail,
        }));
      } catch (error) {
        onEnded(error as BrokerError);
      }
    };
    start();
    return () => {
      clearTimeout(again);
      close();
    };
  });
}
