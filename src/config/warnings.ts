/** Settings that are valid, but that the broker and `doctor` warn about. */
import { showUser } from '../model/acl.ts';
import { ANONYMOUS } from '../model/principal.ts';
import { DEFAULT_ORIGIN } from './layers.ts';
import { listenersOf } from './listeners.ts';
import { superUsersOf } from './super-users.ts';
import type { BrokerConfig } from './resolved-config.ts';

/**
 * Returns the names of the listeners to warn about: the SSL listeners on which a client certificate
 * is optional. Returns an empty list if the operator has explicitly configured anonymous access.
 *
 * A client without a certificate gets only the permissions of `User:ANONYMOUS`, and that user might
 * have no permissions at all.
 */
export function listenersOfSilentClients(config: BrokerConfig): readonly string[] {
  const { anonymousAccess, sslClientAuth, superUsers, origins } = config;
  const isChosen = anonymousAccess === 'acl' && origins['anonymous.access'] !== DEFAULT_ORIGIN;
  if (sslClientAuth !== 'requested' || isChosen) return [];
  if (superUsersOf(superUsers).includes(showUser(ANONYMOUS))) return [];
  const listeners = [...listenersOf(config, 'http'), ...listenersOf(config, 'kafka')];
  return listeners.filter(({ protocol }) => protocol === 'SSL').map(({ name }) => name);
}

export const SILENT_CLIENTS = {
  consequence:
    'with ssl.client.auth: requested, clients without a certificate may do only what the permissions of User:ANONYMOUS allow',
  next: 'give all clients certificates and set ssl.client.auth: required, or anonymous.access: acl if this is what you want',
} as const;
