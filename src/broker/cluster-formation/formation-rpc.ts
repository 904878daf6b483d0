/** Sends and responds to cluster formation requests. Each request uses its own connection. */
import { onAbort } from '../../base/abort-signal-listeners.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Address, Connection, Network } from '../../platform/network.ts';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  rejection,
  type FormationRequest,
  type FormationResponse,
} from './messages.ts';

export interface ExchangeModules {
  readonly clock: Clock;
  readonly network: Network;
  readonly signal: AbortSignal;
}

const STATUS_TIMEOUT_MS = 4000;
/** A join has a longer timeout, because it waits for several metadata changes. */
const JOIN_TIMEOUT_MS = 20_000;
/** How long the requester has to read the response and close the connection. */
const LINGER_MS = 5000;

/**
 * Sends a cluster formation request and returns the response. The promise never rejects: a failure
 * is returned as a response of kind 'rejected'.
 */
export function sendRequest(
  address: Address,
  request: FormationRequest,
  { clock, network, signal }: ExchangeModules,
): Promise<FormationResponse> {
  if (signal.aborted) return Promise.resolve(rejection('this broker is stopping'));
  return new Promise((resolve) => {
    let open: Connection | undefined;
    let isDone = false;
    const finish = (response: FormationResponse): void => {
      if (isDone) return;
      isDone = true;
      timer.cancel();
      unlisten();
      open?.close('the request is complete');
      resolve(response);
    };
    const fail = (cause: unknown): void => finish(rejection(cause));
    const timeoutMs = request.kind === 'join' ? JOIN_TIMEOUT_MS : STATUS_TIMEOUT_MS;
    const timer = clock.setTimer(timeoutMs, () => fail('the request timed out'));
    const unlisten = onAbort(signal, () => fail('this broker is stopping'));
    const send = (connection: Connection): void => {
      connection.handle({
        frame: (frame) => {
          try {
            finish(decodeResponse(frame));
          } catch (error) {
            fail(error);
          }
        },
        closed: () =>
          fail(
            'it closed the connection; unless it is starting, check that it also has seeds, and the same peer.ssl',
          ),
      });
      open = connection;
      if (isDone) connection.close('the request timed out');
      else connection.send([encodeRequest(request)]);
    };
    network.connect(address).then(send).catch(fail);
  });
}

/**
 * Responds to the request in `frame`, which is the first frame of the connection. If `handle`
 * throws, the error is sent as a 'rejected' response.
 */
export async function respond(
  connection: Connection,
  frame: Uint8Array,
  clock: Clock,
  handle: (request: FormationRequest) => FormationResponse | Promise<FormationResponse>,
): Promise<void> {
  let isOpen = true;
  let cancelLinger: (() => void) | undefined;
  connection.handle({
    frame: () => connection.close('only one request is allowed'),
    closed: () => {
      isOpen = false;
      cancelLinger?.();
    },
  });
  let response: FormationResponse;
  try {
    response = await handle(decodeRequest(frame));
  } catch (error) {
    response = rejection(error);
  }
  if (!isOpen) return;
  const timer = clock.setTimer(LINGER_MS, () => connection.close('the request is complete'));
  cancelLinger = () => timer.cancel();
  connection.send([encodeResponse(response)]);
}

/**
 * Throws unless the connecting broker's certificate was issued for one of `hosts`. If the
 * `peer.ssl.names` setting is configured, this check is skipped, because the TLS layer has already
 * checked the certificate against that setting.
 */
export function requireCertificateFor({ isFor }: Connection, hosts: readonly string[]): void {
  if (isFor === undefined || hosts.some(isFor)) return;
  throw new Error(
    "the caller's certificate names neither a seed nor a broker; add its host to seeds or peer.ssl.names on every broker",
  );
}

/** Throws if the request was meant for another broker, as happens when an IP address is reused. */
export function requireOwnHost({ advertisedHost }: BrokerConfig, seedHost: string): void {
  const own = advertisedHost?.replaceAll(/[[\]]/g, '');
  if (own === undefined || own.toLowerCase() === seedHost.toLowerCase()) return;
  throw new Error(`the broker at this address has advertised.host ${own}, not ${seedHost}`);
}
