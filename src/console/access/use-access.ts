/** Loads the responses of `/v1/acls`, `/v1/users` and `/v1/quotas`. */
import { useView, type ViewError } from '../broker-client/use-api-subscription.ts';
import type { Known } from './users.ts';

const INTERVAL_MS = 2000;
const POLL_MS = 100;

export interface AccessView {
  /**
   * The loaded ACLs, users and quotas. Undefined until all three requests have succeeded or failed.
   */
  readonly known: Known | undefined;
  /** The list of users, or undefined if it is currently unavailable. */
  readonly users: Known['users'] | undefined;
  /** False if `known` lacks the ACLs or the quotas, which is not the same as having none. */
  readonly hasAcls: boolean;
  readonly hasQuotas: boolean;
  /** The errors of the requests that failed. */
  readonly errors: readonly ViewError[];
}

export function useUsers() {
  return useView<Pick<Known, 'users'>>('/v1/users', INTERVAL_MS);
}

/** Waits for the next update after a change, so that the following page does not contradict it. */
export async function untilListed(
  users: ReturnType<typeof useUsers>,
  name: string,
  isListed: boolean,
): Promise<void> {
  for (let waitedMs = 0; waitedMs < 3 * INTERVAL_MS; waitedMs += POLL_MS) {
    if (users.peek().value?.users.some(({ user }) => user === name) === isListed) return;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

export function useAccess(): AccessView {
  const users = useUsers().value;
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
    hasAcls: acls.value !== undefined,
    hasQuotas: quotas.value !== undefined,
    errors: views.flatMap(({ error }) => error ?? []),
  };
}
