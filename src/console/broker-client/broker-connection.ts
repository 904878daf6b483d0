/**
 * The page's single connection to the broker that served it. It reconnects for as long as the page
 * is open.
 *
 *   connecting --hello--> open --disconnect, stop--> lost --after a pause--> connecting
 *   connecting --the listener requires a login--> login --logIn()--> connecting
 *
 * A loaded page serves one user. When their login ends, the page reloads, which discards whatever
 * any module has kept.
 */
import { computed, signal } from '@preact/signals';
import { connect } from '../../client/browser/browser-connect.ts';
import { installGroupCodec } from '../../client/group-codec.ts';
import { transactionCodec } from '../../client/transaction-protocol-codec.ts';
import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import { isLoginRejected, tryLogins } from '../../client/login/password-logins.ts';
import type { LoginOptions } from '../../client/types/authentication-options.ts';
import { backoffMs } from '../../platform/timers.ts';

export type Link =
  | { readonly state: 'connecting' }
  | {
      readonly state: 'open';
      readonly connection: FlotillaConnection;
      /** The broker has announced that it is shutting down. */
      readonly isDraining: boolean;
    }
  | {
      readonly state: 'login';
      /* Why the last login failed or ended. */ readonly refusal?: string | undefined;
    }
  | { readonly state: 'lost'; readonly reason: string; readonly sinceMs: number };

/** The client name that the console sends when it connects. It appears in the broker's log. */
export const CLIENT_NAME = 'flotilla-console';

const BACKOFF = { initialMs: 250, maxMs: 4000 };
const LOGIN_MS_MAX = 10_000;

export const link = signal<Link>({ state: 'connecting' });

/** The open connection, or undefined. */
export const connection = computed(() =>
  link.value.state === 'open' ? link.value.connection : undefined,
);

/**
 * The broker's base URL. This script is served from `console/` under that URL, so the parent
 * directory is correct even if a proxy adds a path prefix.
 */
export const brokerUrl = new URL('..', import.meta.url).href;

/** The user who is logged in. Unlike the connection, it stays while the broker is down. */
export const user = signal<string | undefined>(undefined);

/** What a page leaves in `history.state` for its reload, when the broker has ended its login. */
interface EndedLogin {
  readonly user?: string;
  readonly refusal?: string;
}

const ended: EndedLogin = (history.state as EndedLogin | null) ?? {};
history.replaceState(null, '');

/** A logout applies to all tabs of this broker's console. */
const logouts = new BroadcastChannel(CLIENT_NAME);
logouts.addEventListener('message', () => reload({}, '#/'));

/** Undefined until the user enters credentials. The browser may have a cookie or a certificate. */
let logins: readonly LoginOptions[] | undefined;
let retries = 0;
let retry: ReturnType<typeof setTimeout> | undefined;

export async function open(): Promise<void> {
  clearTimeout(retry);
  installGroupCodec();
  try {
    const accepted = await tryLogins(logins ?? [{}], (login) =>
      connect(brokerUrl, { ...login, clientName: CLIENT_NAME, transactionCodec }),
    );
    const { connection } = accepted;
    const former = user.value ?? ended.user;
    // The address can hold the former user's topics and search terms.
    if (former !== undefined && former !== connection.hello.user) {
      if (user.value !== undefined) return reload({}, '#/');
      location.replace('#/');
    }
    logins &&= accepted.logins;
    user.value = connection.hello.user;
    retries = 0;
    link.value = { state: 'open', connection, isDraining: false };
    connection.onDraining(() => (link.value = { state: 'open', connection, isDraining: true }));
    void connection.closed.then((reason) => lose(reason));
  } catch (error) {
    const { message } = error as Error;
    if (!isLoginRejected(error)) return lose(message);
    if (user.value !== undefined) {
      const cause = logins?.[0]?.sasl
        ? 'the user was removed or has a new password'
        : 'its token has expired or was withdrawn';
      return reload({ user: user.value, refusal: `Your login has ended, because ${cause}.` });
    }
    link.value = { state: 'login', refusal: logins ? message : ended.refusal };
    logins = undefined;
  }
}

/** Reconnects immediately instead of waiting for the next attempt. */
export function openNow(): void {
  if (link.value.state === 'lost') void open();
}

/** The credentials are kept in the page's memory for reconnecting. */
export async function logIn(options: readonly LoginOptions[]): Promise<void> {
  logins = options;
  await open();
}

/** Resolves with false if the login goes on, because only a broker can delete its cookie. */
export async function logOut(): Promise<boolean> {
  const isDeleted = await requestLogin({ method: 'DELETE' });
  if (!isDeleted && !logins?.[0]?.sasl) return false;
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel has none
  logouts.postMessage(null);
  reload({}, '#/');
  return true;
}

/** Sets or deletes the login cookie. Resolves with false if that failed. */
export function requestLogin(request: RequestInit): Promise<boolean> {
  const bounded = { ...request, signal: AbortSignal.timeout(LOGIN_MS_MAX) };
  return fetch(new URL('v1/login', brokerUrl), bounded).then(
    ({ ok }) => ok,
    () => false,
  );
}

function reload(state: EndedLogin, address?: string): void {
  history.replaceState(state, '', address);
  location.reload();
}

function lose(reason: string): void {
  const last = link.value;
  const sinceMs = last.state === 'lost' ? last.sinceMs : Date.now();
  link.value = { state: 'lost', reason, sinceMs };
  retry = setTimeout(() => void open(), backoffMs(retries++, BACKOFF));
}
