/** Loads the responses of `/v1/acls`, `/v1/users` and `/v1/quotas`. */
import { useView, type ViewError } from '../broker-client/use-api-subscription.ts';
import type { Known } from './users.ts';

const INTERVAL_MS = 2000;

export interface AccessView {
  /**
   * The loaded ACLs, users and quotas. Undefined until all three requests have succeeded or failed.
   */
  readonly known: Known | undefined;
  /** The list of users, or undefined if it is currently unavailable. */
  readonly users: Known['users'] | undefined;
  /** The errors of the requests that failed. */
  readonly errors: readonly ViewError[];
}

export function useAccess(): AccessView {
  const users = useView<Pick<Known, 'users'>>('/v1/users', INTERVAL_MS).value;
  const acls = useView<Pick<Known, 'acls'>>('/v1/acls', INTERVAL_MS).value;
  const quotas = useView<Pick<Known, 'quotas'>>('/v1/quotas', INTERVAL_MS).value;
  const views = [users, acls, quotas];
  const isComplete = views.every(({ value, error }) => value !== undefined || error !== undefined);
  return {
    known: isComplete
      ? {
          users: users.value?.users ?? [],
          acls: acls.value?.acls ?? [],
          quotas: quotas.value?.quotas ?? [],
        }
      : undefined,
    users: users.value?.users,
    errors: views.flatMap(({ error }) => error ?? []),
  };
}
