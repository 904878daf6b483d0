import { shellWord } from '../../base/shell-quoting.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import { withNext } from '../../model/problem.ts';

/**
 * The error of one group or partition in a response, which has no message of its own. `operation`
 * is the permission that the request needs on the group or topic `name`.
 */
export function itemError(
  error: ErrorName,
  operation: 'read' | 'describe' | 'delete',
  name: string,
): BrokerError {
  const resource = /^(TOPIC|GROUP)_AUTH/.exec(error)?.[1]!.toLowerCase();
  // An ACL for the name * would cover all names.
  if (resource === undefined || name === '*') return new BrokerError(error);
  const right = `${operation} ${resource} ${shellWord(name)}`;
  return new BrokerError(
    error,
    withNext(`This client may not ${right}`, `to allow it: npx flotilla acl add USER ${right}`),
  );
}
