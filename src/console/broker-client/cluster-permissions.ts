/**
 * Loads the user's cluster-level permissions. The permissions for a topic or group come with the
 * API response for that topic or group, in its `allowed` field.
 */
import { useView } from './use-api-subscription.ts';

export interface Rights {
  readonly cluster: readonly string[];
  /** True if the user may create a topic under at least one name. */
  readonly createsTopics: boolean;
}

/** Returns the user's cluster-level permissions, or undefined until they have loaded. */
export function useRights(): Rights | undefined {
  return useView<Rights>('/v1/rights', 5000).value.value;
}
