/**
 * Opens a WebSocket to the first of several URLs that responds. The URLs are tried in order. If one
 * does not respond quickly, the next one is tried in parallel.
 */
import type { StandardWebSocket } from '../browser/browser-socket.ts';

/**
 * Creates a WebSocket that starts connecting to `url`. The implementation must set the WebSocket
 * subprotocol.
 */
export type OpenSocket = (url: string) => StandardWebSocket;

/**
 * After this delay, the next URL is tried in parallel. The delay is short because kafkajs gives up
 * on a connection attempt after one second.
 */
const NEXT_URL_MS = 250;

export interface Dialed {
  readonly socket: StandardWebSocket;
  /** The index of the URL that responded. */
  readonly at: number;
}

export interface DialHandlers {
  readonly opened: (dialed: Dialed) => void;
  /** Called once if no URL can be reached. */
  readonly failed: (sentence: string) => void;
}

/** Starts with the URL at index `first`. Returns a function that cancels the attempts. */
export function dial(
  open: OpenSocket,
  { urls, first }: { readonly urls: readonly string[]; readonly first: number },
  handlers: DialHandlers,
): () => void {
  const attempts = new Set<StandardWebSocket>();
  const failures: string[] = [];
  let begun = 0;
  let isOver = false;
  let timer: ReturnType<typeof setTimeout> | undefined;

  function end(winner?: StandardWebSocket): void {
    isOver = true;
    clearTimeout(timer);
    for (const socket of attempts) if (socket !== winner) socket.close();
  }

  function failed(sentence: string): void {
    if (isOver) return;
    failures.push(sentence);
    if (begun < urls.length) return next();
    if (failures.length < urls.length) return;
    end();
    handlers.failed(failures.join('; '));
  }

  function next(): void {
    clearTimeout(timer);
    if (begun === urls.length) return;
    const at = (first + begun) % urls.length;
    begun += 1;
    timer = setTimeout(next, NEXT_URL_MS);
    attempt(at);
  }

  function attempt(at: number): void {
    const url = urls[at]!;
    let why = '';
    let isDown = false;
    const down = (): void => {
      if (isDown) return;
      isDown = true;
      failed(`${url} cannot be reached${why === '' ? '' : `: ${why}`}`);
    };
    let socket: StandardWebSocket;
    try {
      socket = open(url);
    } catch (error) {
      why = (error as Error).message;
      // Report the failure asynchronously, because the caller of `dial` cannot register its error
      // listener until `dial` has returned.
      return void Promise.resolve().then(down);
    }
    attempts.add(socket);
    // The error event has no message in browsers, which hide the reason for a failed connection so
    // that pages cannot scan the local network.
    socket.addEventListener('error', (event) => (why = event?.message ?? ''));
    socket.addEventListener('close', down);
    socket.addEventListener('open', () => {
      if (isOver) return;
      isDown = true;
      end(socket);
      handlers.opened({ socket, at });
    });
  }

  next();
  return () => end();
}
