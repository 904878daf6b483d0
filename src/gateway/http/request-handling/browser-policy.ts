/**
 * Protects the HTTP APIs for topics and streams against requests from other web sites.
 *
 * Also protects the console against malicious stored data. A client could store HTML or JavaScript
 * in a stream, which is then served from the console's origin. So a browser must never run a
 * response from these APIs as a page or as a script.
 */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { mayConnect, type HostPolicy } from '../../access/allowed-origins.ts';
import type { RejectionLog } from '../../access/rejection-log.ts';
import { isTrustedPage } from '../../access/authenticate-http-request.ts';
import { HttpError, type HttpHeaders } from '../response-builders.ts';

export const CACHE_CONTROL = 'private, no-cache, no-store';

/** Sent with every response. */
const SECURITY_HEADERS: HttpHeaders = {
  'Cache-Control': CACHE_CONTROL,
  'X-Content-Type-Options': 'nosniff',
  'Content-Security-Policy': "sandbox; default-src 'none'; frame-ancestors 'none'",
  // Tags such as <script> and <img> send no Origin header, so this response header is needed to
  // stop other sites from loading the data.
  'Cross-Origin-Resource-Policy': 'same-origin',
  Vary: 'Origin',
};

const REQUEST_HEADERS =
  'Authorization, Cache-Control, Content-Type, If-Match, If-None-Match, Last-Event-ID, Producer-Epoch, Producer-Id, Producer-Seq, Stream-Closed, Stream-Expires-At, Stream-Seq, Stream-TTL';
const RESPONSE_HEADERS =
  'ETag, Location, Producer-Epoch, Producer-Expected-Seq, Producer-Received-Seq, Producer-Seq, Retry-After, Stream-Closed, Stream-Cursor, Stream-Expires-At, Stream-Next-Offset, Stream-SSE-Data-Encoding, Stream-TTL, Stream-Up-To-Date';

/**
 * Matches the Sec-Fetch-Dest values that mean that the browser would use the response as a script
 * or a stylesheet.
 */
const ACTIVE_DESTINATION = /^(?:script|style|xslt|\w*worker|\w*worklet)$/;

/**
 * Throws an HttpError if the request comes from a web page whose origin is not allowed, or if the
 * browser would use the response as a script or stylesheet.
 */
export function checkBrowserRequest(
  { method, headers, socket }: IncomingMessage,
  policy: HostPolicy,
  rejections: RejectionLog,
): void {
  const { origin, host } = headers;
  if (!mayConnect(policy, origin, host)) {
    const reason = `This broker does not allow requests from web pages of ${origin}.`;
    const next = `if you trust ${origin}, add it to allowed.origins`;
    rejections.tell(`403 ${origin}`, { remote: socket.remoteAddress, reason, next });
    // Let a CORS preflight request succeed even for a disallowed origin, because the Durable
    // Streams conformance suite expects that. The browser still blocks the actual request, because
    // the response has no Access-Control-Allow-Origin header.
    if (method === 'OPTIONS') return;
    throw new HttpError(403, 'FORBIDDEN_ORIGIN', reason);
  }
  const destination = String(headers['sec-fetch-dest']);
  if (ACTIVE_DESTINATION.test(destination) || headers['service-worker'] !== undefined) {
    const reason = 'A page cannot load this URL as a script or a stylesheet; use fetch.';
    throw new HttpError(403, 'FORBIDDEN_DESTINATION', reason);
  }
}

/** Returns the security headers, and the CORS headers if the request's origin is allowed. */
export function browserHeaders(headers: IncomingHttpHeaders, policy: HostPolicy): HttpHeaders {
  if (headers.origin === undefined || !mayConnect(policy, headers.origin, headers.host))
    return SECURITY_HEADERS;
  return {
    ...SECURITY_HEADERS,
    'Access-Control-Allow-Origin': headers.origin,
    'Access-Control-Expose-Headers': RESPONSE_HEADERS,
    ...(isTrustedPage(headers, policy) ? { 'Access-Control-Allow-Credentials': 'true' } : {}),
  };
}

/**
 * Allows the `usual` headers and all that a preflight asks for, such as those of tracing libraries.
 * A page whose origin is not allowed is blocked regardless of this list.
 */
export function allowedHeaders(usual: string, headers: IncomingHttpHeaders): string {
  const requested = headers['access-control-request-headers'];
  return requested ? `${usual}, ${requested}` : usual;
}

export function preflightHeaders(methods: string, headers: IncomingHttpHeaders): HttpHeaders {
  return {
    Allow: methods,
    'Access-Control-Allow-Methods': methods,
    'Access-Control-Allow-Headers': allowedHeaders(REQUEST_HEADERS, headers),
    'Access-Control-Max-Age': '600',
  };
}
