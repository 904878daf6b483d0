import type { BrokerConfig } from '../config/resolved-config.ts';

/**
 * Values that cannot be what the operator meant. Rejecting one would keep an upgraded broker from
 * starting, and correcting an origin would admit pages that were refused before.
 */
export function suspectValues(config: BrokerConfig): { consequence: string; next: string }[] {
  return config.allowedOrigins.flatMap((allowed) => {
    const origin = originOf(allowed);
    if (origin === allowed) return [];
    return {
      consequence: `${allowed} in allowed.origins matches no page of another site`,
      next: `write ${origin ?? 'the scheme and full host name, such as https://shop.example.org'}`,
    };
  });
}

/** The entry as a browser spells it in the Origin header. Undefined if it names no origin. */
function originOf(allowed: string): string | undefined {
  if (allowed === '*' || allowed === 'null') return allowed;
  const url = allowed.replace(/:\*(?=\/|$)/, '');
  if (!url.includes('://') || !URL.canParse(url)) return undefined;
  const { protocol, host, hostname } = new URL(url);
  if (host.includes('*')) return undefined;
  return `${protocol}//${url === allowed ? host : `${hostname}:*`}`;
}
