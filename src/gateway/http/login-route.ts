/**
 * `/v1/login` stores a web page's token in an HttpOnly cookie, which scripts cannot read. POST
 * takes the token from the `Authorization` header and sets the cookie. The browser then sends the
 * cookie with every request, including WebSocket handshakes. DELETE removes the cookie.
 *
 * A cross-origin page needs a CORS preflight to send the `Authorization` header. So it can log in
 * only if its origin is listed in `allowed.origins`.
 */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { BrokerError } from '../../model/errors.ts';
import { bearer } from '../access/authentication.ts';
import {
  bearerTokenOf,
  COOKIE,
  isTrustedPage,
  principalBy,
  type LoginPolicy,
} from '../access/authenticate-http-request.ts';
import { allowedHeaders } from './request-handling/browser-policy.ts';
import { httpError, httpFailure, json, type HttpResponse } from './response-builders.ts';

export const LOGIN_PATH = '/v1/login';

export interface Login {
  readonly user: string;
  /** The time until the token expires. Undefined if it never does. */
  readonly lifetimeMs: number | undefined;
}

const METHODS = 'POST, DELETE';
/**
 * The maximum size of a login token. The token is stored in a cookie, and browsers silently drop a
 * cookie larger than 4096 bytes.
 */
const TOKEN_BYTES_MAX = 3800;
const SECONDS = 1000;

export async function handleLogin(
  request: IncomingMessage,
  policy: LoginPolicy,
  nowMs: number,
): Promise<HttpResponse> {
  const { headers } = request;
  if (!isTrustedPage(headers, policy)) {
    const reason = `Pages of ${headers.origin} may not log in here; add it to allowed.origins.`;
    return httpError(403, 'FORBIDDEN_ORIGIN', reason);
  }
  const response = await handleTrusted(request, policy, nowMs);
  return { ...response, headers: { ...corsFor(headers), Allow: METHODS, ...response.headers } };
}

async function handleTrusted(
  request: IncomingMessage,
  policy: LoginPolicy,
  nowMs: number,
): Promise<HttpResponse> {
  switch (request.method) {
    case 'OPTIONS':
      return json(200, {});
    case 'DELETE':
      return { ...json(200, {}), headers: { 'Set-Cookie': cookie('', 0) } };
    case 'POST':
      return logIn(request, policy, nowMs).catch((error: unknown) => {
        if (error instanceof BrokerError) return httpFailure(error);
        throw error;
      });
    default:
      return httpError(405, 'METHOD_NOT_ALLOWED', `Only ${METHODS} are supported here.`);
  }
}

async function logIn(
  request: IncomingMessage,
  policy: LoginPolicy,
  nowMs: number,
): Promise<HttpResponse> {
  const { authentication } = policy;
  if (authentication === undefined) {
    throw new BrokerError(
      'ILLEGAL_SASL_STATE',
      'This listener does not use authentication; connect without a login.',
    );
  }
  const token = bearerTokenOf(request.headers);
  if (token === undefined) {
    return httpError(400, 'INVALID_REQUEST', 'Send the token in a header: Authorization: Bearer.');
  }
  if (token.length > TOKEN_BYTES_MAX) {
    const sizes = `The token has ${token.length} bytes; a cookie holds at most ${TOKEN_BYTES_MAX}.`;
    return httpError(400, 'INVALID_REQUEST', `${sizes} Use getToken of the client instead.`);
  }
  const principal = await principalBy(bearer(token), request, authentication, policy);
  const { name: user, expiresAtMs } = principal;
  const lifetimeMs = expiresAtMs === undefined ? undefined : Math.max(0, expiresAtMs - nowMs);
  const response = json<Login>(200, { user, lifetimeMs });
  return { ...response, headers: { 'Set-Cookie': cookie(token, lifetimeMs) } };
}

/** Builds the login cookie. Without a lifetime, it is a session cookie. */
function cookie(token: string, lifetimeMs: number | undefined): string {
  const age = lifetimeMs === undefined ? '' : ` Max-Age=${Math.floor(lifetimeMs / SECONDS)};`;
  return `${COOKIE}=${token}; Path=/;${age} Secure; HttpOnly; SameSite=Strict`;
}

/**
 * Returns the CORS headers. Requests from untrusted origins were rejected earlier, so it is safe to
 * echo the origin.
 */
function corsFor(headers: IncomingHttpHeaders): Readonly<Record<string, string>> {
  const { origin } = headers;
  if (origin === undefined) return {};
  return {
    'Access-Control-Allow-Origin': origin,
    'Access-Control-Allow-Credentials': 'true',
    'Access-Control-Allow-Methods': METHODS,
    'Access-Control-Allow-Headers': allowedHeaders('authorization', headers),
    Vary: 'Origin',
  };
}
