/**
 * The page's single connection to the broker that served it. It reconnects for as long as the page
 * is open.
 *
 *   connecting --hello--> open --disconnect, stop--> lost --after a pause--> connecting
 *   connecting --the listener requires a login--> login --logIn()--> connecting
 */
import { computed, signal } from '@preact/signals';
import { connect } from '../../client/browser/browser-connect.ts';
import { installGroupCodec } from '../../client/group-codec.ts';
import { transactionCodec } from '../../client/transaction-protocol-codec.ts';
import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import type { LoginOptions } from '../../client/types/authentication-options.ts';
import { BrokerError } from '../../model/errors.ts';
import { backoffMs } from '../../platform/timers.ts';

export type Link =
  | { readonly state: 'connecting' }
  | {
      readonly state: 'open';
      readonly connection: FlotillaConnection;
      /** The broker has announced that it is shutting down. */
      readonly isDraining: boolean;
    }
  | { readonly state: 'login'; /* Why the last login failed. */ readonly refusal?: string }
  | { readonly state: 'lost'; readonly reason: string; readonly sinceMs: number };

/** The client name that the console sends when it connects. It appears in the broker's log. */
export const CLIENT_NAME = 'flotilla-console';

const BACKOFF = { initialMs: 250, maxMs: 4000 };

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

let login: LoginOptions = {};
let retries = 0;
let retry: ReturnType<typeof setTimeout> | undefined;

export async function open(): Promise<void> {
  clearTimeout(retry);
  installGroupCodec();
  try {
    const connection = await connect(brokerUrl, {
      ...login,
      clientName: CLIENT_NAME,
      transactionCodec,
    });
    retries = 0;
    link.value = { state: 'open', connection, isDraining: false };
    connection.onDraining(() => (link.value = { state: 'open', connection, isDraining: true }));
    void connection.closed.then((reason) => lose(reason));
  } catch (error) {
    const { errorName, message } = error as BrokerError;
    if (errorName?.includes('SASL')) {
      link.value = { state: 'login', ...(hasTried() ? { refusal: message } : {}) };
      login = {};
    } else lose(message);
  }
}

/** Reconnects immediately instead of waiting for the next attempt. */
export function openNow(): void {
  if (link.value.state === 'lost') void open();
}

/** The credentials are kept in the page's memory for reconnecting. */
export async function logIn(options: LoginOptions): Promise<void> {
  login = options;
  await open();
}

function hasTried(): boolean {
  return login.sasl !== undefined || login.getToken !== undefined;
}

function lose(reason: string): void {
  const last = link.value;
  const sinceMs = last.state === 'lost' ? last.sinceMs : Date.now();
  link.value = { state: 'lost', reason, sinceMs };
  retry = setTimeout(() => void open(), backoffMs(retries++, BACKOFF));
}
