import type { Authentication } from '../../model/sasl-authentication-interfaces.ts';

/**
 * The fallback if no authentication is configured, so that a listener that requires a login is
 * never left open.
 */
export const REJECT_ALL_LOGINS: Authentication = { mechanisms: () => [], begin: () => undefined };
