/**
 * Authenticates HTTP requests and WebSocket upgrades by the `Authorization` header, or by the
 * cookie from `/v1/login` (login-route.ts).
 *
 * Browsers send a cookie regardless of which page makes the request. So the cookie is accepted only
 * from pages at the broker's own address and from the origins in `allowed.origins`.
 */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { BrokerError } from '../../model/errors.ts';
import type { Authentication, ClientOrigin } from '../../model/sasl-authentication-interfaces.ts';
import type { Principal } from '../../model/principal.ts';
import { bearer, logInAtOnce, plain, type Credentials } from './authentication.ts';
import { mayConnect, type HostPolicy } from './allowed-origins.ts';

/** A listener's authentication requirements. */
export interface LoginPolicy extends HostPolicy {
  /** The name of the listener. */
  readonly listener: string;
  /** The listener's authentication settings, or undefined if it requires no login. */
  readonly authentication: Authentication | undefined;
  /** True if the listener uses TLS. */
  readonly isEncrypted: boolean;
}

/**
 * The name of the login cookie. Because of the `__Host-` prefix, browsers do not let other hosts in
 * the same domain set this cookie.
 */
export const COOKIE = '__Host-flotilla';

/**
 * Returns the principal that the request authenticates as. Returns undefined if the request has no
 * credentials or the listener requires none. Rejects with a BrokerError if the credentials in the
 * `Authorization` header are invalid, or if authentication fails with a retriable error.
 */
export async function principalOf(
  request: IncomingMessage,
  policy: LoginPolicy,
): Promise<Principal | undefined> {
  const { headers } = request;
  if (policy.authentication === undefined) return undefined;
  const ask = (credentials: Credentials): Promise<Principal> =>
    principalBy(credentials, request, policy.authentication!, policy);
  const header = headerOf(headers);
  if (header !== undefined) return ask(header);
  const cookie = cookieOf(headers, policy);
  // Treat an invalid cookie as no credentials rather than as an error. A web page cannot always
  // delete a stale cookie, and must still be able to log in another way.
  return cookie && ask(cookie).catch(undefinedIfRejected);
}

function undefinedIfRejected(error: unknown): undefined {
  if (!(error instanceof BrokerError) || error.retriable) throw error;
}

export function principalBy(
  credentials: Credentials,
  request: IncomingMessage,
  authentication: Authentication,
  policy: LoginPolicy,
): Promise<Principal> {
  return logInAtOnce(authentication, originOf(request, policy), credentials);
}

/**
 * Returns the error message for an unauthenticated request, which explains how to log in.
 * `otherWay` is a clause with one more way to send a token.
 */
export function howToLogIn(request: IncomingMessage, policy: LoginPolicy, otherWay = ''): string {
  const offered = policy.authentication?.mechanisms(originOf(request, policy)) ?? [];
  const schemes = [
    ...(offered.includes('OAUTHBEARER') ? ['Bearer TOKEN'] : []),
    ...(offered.includes('PLAIN') ? ['Basic with user and password'] : []),
  ];
  if (schemes.length === 0) {
    return 'This listener requires a SASL mechanism that HTTP does not support; use another listener.';
  }
  return `This listener requires a login, in the header Authorization: ${schemes.join(', or ')}${offered.includes('OAUTHBEARER') ? otherWay : ''}.`;
}

/**
 * The values of WWW-Authenticate. Basic is not offered to browsers, because they would show their
 * own password dialog on top of the page.
 */
export function challengesOf(request: IncomingMessage, policy: LoginPolicy): string[] {
  const offered = policy.authentication?.mechanisms(originOf(request, policy)) ?? [];
  const takesBasic = offered.includes('PLAIN') && !isBrowser(request.headers);
  const basic = takesBasic ? ['Basic realm="flotilla", charset="UTF-8"'] : [];
  // A 401 response needs at least one challenge.
  return offered.includes('OAUTHBEARER') || basic.length === 0 ? ['Bearer', ...basic] : basic;
}

/**
 * True if the request comes from a browser. Every browser sends Accept-Language, and pages cannot
 * suppress that header.
 *
 * Node's `fetch` sends Accept-Language too, so it has to be excluded. Node sends Sec-Fetch-Mode
 * without Sec-Fetch-Site. A browser sends both or neither, and pages cannot set them.
 */
export function isBrowser(headers: IncomingHttpHeaders): boolean {
  const isNode = headers['sec-fetch-mode'] !== undefined && headers['sec-fetch-site'] === undefined;
  return headers['accept-language'] !== undefined && !isNode;
}

function originOf(
  { socket }: IncomingMessage,
  { listener, isEncrypted }: LoginPolicy,
): ClientOrigin {
  return { host: socket.remoteAddress ?? '', door: 'http', listener, isEncrypted };
}

/**
 * True if the web page that made this request may use the credentials that the browser has stored
 * for the user. `*` in `allowed.origins` lets every page connect, but does not let it use those
 * credentials.
 */
export function isTrustedPage(
  { origin, host }: IncomingHttpHeaders,
  { allowedOrigins, ...policy }: HostPolicy,
): boolean {
  const named = allowedOrigins.filter((allowed) => allowed !== '*');
  return mayConnect({ ...policy, allowedOrigins: named }, origin, host);
}

export function bearerTokenOf({ authorization = '' }: IncomingHttpHeaders): string | undefined {
  return /^bearer +(\S+) *$/i.exec(authorization)?.[1];
}

function headerOf(headers: IncomingHttpHeaders): Credentials | undefined {
  const { authorization } = headers;
  if (authorization === undefined) return undefined;
  const token = bearerTokenOf(headers);
  if (token !== undefined) return bearer(token);
  const basic = /^basic +(\S+) *$/i.exec(authorization)?.[1] ?? '';
  const [, user, password] = /^([^:]*):(.*)$/s.exec(Buffer.from(basic, 'base64').toString()) ?? [];
  if (user !== undefined) return plain(user, password!);
  throw new BrokerError(
    'SASL_AUTHENTICATION_FAILED',
    'The Authorization header must be "Bearer", with a token, or "Basic", with user and password.',
  );
}

function cookieOf(headers: IncomingHttpHeaders, policy: HostPolicy): Credentials | undefined {
  const cookies = (headers.cookie ?? '').split(';').map((cookie) => cookie.trim());
  const cookie = cookies.find((one) => one.startsWith(`${COOKIE}=`));
  if (cookie === undefined || !isTrustedPage(headers, policy)) return undefined;
  return bearer(cookie.slice(COOKIE.length + 1));
}
