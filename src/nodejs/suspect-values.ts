import { hasInvalidBytes } from '../base/decode-text.ts';
import { configValue, type BrokerConfig } from '../config/resolved-config.ts';
import { SETTINGS, type SettingName } from '../config/settings.ts';

/**
 * Values that cannot be what the operator meant. Rejecting one would keep an upgraded broker from
 * starting, and correcting an origin would admit pages that were refused before.
 */
export function suspectValues(config: BrokerConfig): { consequence: string; next: string }[] {
  const misread = (Object.keys(SETTINGS) as SettingName[])
    .filter((name) => hasInvalidBytes(String(configValue(config, name))))
    .map((name) => ({
      consequence: `${name} has characters that are not UTF-8, and were misread`,
      next: 'save the configuration file as UTF-8',
    }));
  const unmatched = config.allowedOrigins.flatMap((allowed) => {
    const origin = originOf(allowed);
    if (origin === allowed) return [];
    return {
      consequence: `${allowed} in allowed.origins matches no page of another site`,
      next: `write ${origin ?? 'the scheme and full host name, such as https://shop.example.org'}`,
    };
  });
  return [...misread, ...unmatched];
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
