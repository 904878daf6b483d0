import type { Authentication } from '../model/authentication.ts';

/** Where nothing else is configured: a listener that wants a login is never open to all. */
export const REJECT_ALL_LOGINS: Authentication = { mechanisms: () => [], begin: () => undefined };
