/** The low-level client for Node. In a browser, use browser.ts, which has the same functions. */
import { knownOptions } from '../../model/option-checker.ts';
import { installGroupCodec } from '../group-codec.ts';
import { SSL } from '../node/ssl-options.ts';
import { socketsWith } from '../node/web-socket.ts';
import { CONNECTION_RULES, connectionChecker } from '../options/connection.ts';
import {
  openAnyConnection,
  openConnection,
  type ConnectOptions as CommonConnectOptions,
  type FlotillaConnection,
} from './open-connection.ts';
import { askShare } from '../share/send-request.ts';
import { systemClock } from '../system-clock.ts';
import { transactionCodec } from '../transaction-protocol-codec.ts';
import type { TLSOptions } from '../types/tls.ts';

export interface ConnectOptions extends CommonConnectOptions {
  /** The `ssl` option of kafkajs. With it, `host:port` means `wss://host:port`. */
  readonly ssl?: boolean | TLSOptions | undefined;
}

installGroupCodec();

const CONNECT = knownOptions<ConnectOptions>('connect()', {
  ...CONNECTION_RULES,
  ssl: { fields: SSL },
});
export const NODE_OPTIONS = { clock: systemClock, transactionCodec, askShare };

/**
 * Connects to the broker at `url`, which is `ws://host:port`, `wss://host:port`, `http://host:port`
 * or `host:port`. Rejects with a BrokerError on failure.
 */
export function connect(url: string, options: ConnectOptions = {}): Promise<FlotillaConnection> {
  connectionChecker.check(CONNECT, options);
  const { createSocket = socketsWith(options.ssl) } = options;
  return openConnection(createSocket, secured(url, options), { ...NODE_OPTIONS, ...options });
}

/** Connects to the first broker in the list that responds. */
export function connectAny(
  urls: readonly string[],
  options: ConnectOptions = {},
): Promise<FlotillaConnection> {
  connectionChecker.check(CONNECT, options);
  const { createSocket = socketsWith(options.ssl) } = options;
  const all = urls.map((url) => secured(url, options));
  return openAnyConnection((url, own) => openConnection(createSocket, url, own), all, {
    ...NODE_OPTIONS,
    ...options,
  });
}

function secured(url: string, { ssl = false }: ConnectOptions): string {
  return ssl === false || /^\w+:\/\//.test(url) ? url : `wss://${url}`;
}

export type { CreateSocket, FlotillaConnection } from './open-connection.ts';
