/**
 * Decides which web pages may connect. A browser sends the page's Origin with every WebSocket
 * handshake, and the page cannot change it. Other programs send no Origin and are not affected.
 *
 * With DNS rebinding, a foreign page can make its own name resolve to this address, so that its
 * Origin and Host match. A name is therefore trusted only if nobody else can own it: an IP address,
 * localhost, or a name on the allow-list.
 */
import { isIP } from 'node:net';

export interface HostPolicy {
  /**
   * An exact origin (`https://console.example.com`), an origin with any port
   * (`http://localhost:*`), or `*` for every page.
   */
  readonly allowedOrigins: readonly string[];
  /** Where the listener is bound. */
  readonly host: string;
  /** The host names that this broker advertises to clients. */
  readonly advertisedHosts?: readonly string[];
  /**
   * True if the listener uses neither TLS nor authentication. The Host header of a browser's
   * request is then checked, to protect the listener against web pages from other sites.
   */
  readonly isOpen?: boolean;
}

export function mayConnect(
  policy: HostPolicy,
  origin: string | undefined,
  host: string | undefined,
): boolean {
  if (origin === undefined) return true;
  if (policy.allowedOrigins.some((allowed) => covers(allowed, origin))) return true;
  const page = parse(origin);
  return (
    page !== undefined && page.host === host?.toLowerCase() && isOwnName(policy, page.hostname)
  );
}

function covers(allowed: string, origin: string): boolean {
  if (!allowed.endsWith(':*')) return allowed === '*' || allowed === origin;
  const page = parse(origin);
  return page !== undefined && `${page.protocol}//${page.hostname}:*` === allowed;
}

/**
 * Checks the Host header of an HTTP request, to guard against DNS rebinding. The Origin check is
 * not enough, because a browser can send an ordinary HTTP request without an Origin header.
 *
 * A loopback listener checks the requests of every client. A listener that has neither TLS nor
 * authentication checks only browsers, because only a browser sends requests on behalf of another
 * site. All other listeners accept any host name.
 */
export function isHostAllowed(
  policy: HostPolicy,
  host: string | undefined,
  isBrowser = true,
): boolean {
  const isChecked = isLoopback(policy.host) || (policy.isOpen === true && isBrowser);
  if (!isChecked || host === undefined || policy.allowedOrigins.includes('*')) return true;
  const requested = parse(`http://${host}`);
  return requested !== undefined && isOwnName(policy, requested.hostname);
}

function isOwnName(policy: HostPolicy, hostname: string): boolean {
  const bare = hostname.replace(/^\[|\]$/g, '');
  if (isIP(bare) !== 0 || bare === 'localhost' || bare.endsWith('.localhost')) return true;
  const own = [policy.host, ...(policy.advertisedHosts ?? [])];
  return (
    own.some((name) => name.toLowerCase() === bare) ||
    policy.allowedOrigins.some((origin) => parse(origin)?.hostname === hostname)
  );
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || host.startsWith('127.');
}

function parse(url: string): URL | undefined {
  return URL.canParse(url) ? new URL(url) : undefined;
}
