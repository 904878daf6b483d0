/**
 * A cluster whose only logins are passwords starts without anyone who may add a user. Until it has
 * had one, a client on the broker's own machine may add a super user without logging in.
 */
import { isLoopback } from '../../../config/classify-listener-addresses.ts';
import { DEFAULT_ORIGIN } from '../../../config/layers.ts';
import { loginsOf } from '../../../config/listeners.ts';
import type { BrokerConfig } from '../../../config/resolved-config.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { Principal } from '../../../model/principal.ts';
import { secretOf, USER_KIND } from './user-entries.ts';

export function mayAddFirstUser(
  config: BrokerConfig,
  image: Pick<MetadataImage, 'entries'>,
  { shownBy, host }: Principal,
): boolean {
  if (shownBy !== 'none' || !isLoopback(host)) return false;
  if (config.origins['anonymous.access'] !== DEFAULT_ORIGIN) return false;
  // The secret outlasts the users, so removing the last one does not allow this again.
  if (secretOf(image) !== undefined || image.entries(USER_KIND).size > 0) return false;
  const logins = loginsOf(config);
  return logins.size === 1 && logins.has('password');
}
