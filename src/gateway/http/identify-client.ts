/** The checks that every HTTP request passes before it reaches a route. */
import type { IncomingMessage } from 'node:http';
import { initialPrincipal, type Principal } from '../../model/principal.ts';
import { isHostAllowed } from '../access/allowed-origins.ts';
import type { RejectionLog } from '../access/rejection-log.ts';
import { howToLogIn, isBrowser, principalOf } from '../access/authenticate-http-request.ts';
import type { ListenerContext } from '../ws/client-session.ts';
import { HttpError } from './response-builders.ts';

/** Throws an HttpError if the Host header suggests DNS rebinding. */
export function checkHost(
  { headers, socket }: IncomingMessage,
  listener: ListenerContext,
  rejections: RejectionLog,
): void {
  if (isHostAllowed(listener, headers.host, isBrowser(headers))) return;
  const reason =
    'Use an IP address or localhost in the URL, or name the host in advertised.host or allowed.origins of the broker. A proxy must pass on the Host header of its client.';
  rejections.tell(`host ${headers.host}`, {
    remote: socket.remoteAddress,
    reason: `A request for the host ${headers.host}: ${reason}`,
  });
  throw new HttpError(403, 'FORBIDDEN_HOST', reason);
}

/** Rejects if the listener requires a login and the request has no valid credentials. */
export async function authenticate(
  request: IncomingMessage,
  listener: ListenerContext,
  otherWay = '',
): Promise<Principal> {
  if (listener.authentication === undefined) return principalWithoutLogin(request, listener);
  const principal = await principalOf(request, listener);
  if (principal !== undefined) return principal;
  throw new HttpError(401, 'SASL_AUTHENTICATION_FAILED', howToLogIn(request, listener, otherWay));
}

/** The user that the client's certificate names, or the anonymous user. */
export function principalWithoutLogin(
  { socket }: IncomingMessage,
  { listener, certifiedName }: ListenerContext,
): Principal {
  const host = socket.remoteAddress ?? '';
  return initialPrincipal({ host, door: 'http', listener }, certifiedName);
}
