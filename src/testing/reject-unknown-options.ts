/**
 * Rejects unknown options. A misspelled option would have no effect, and the test would not check
 * what it appears to.
 */
import { nearestName } from '../config/suggest-similar-name.ts';
import { TestingError } from './api-misuse-error.ts';

/**
 * Throws a TestingError for the first option that is not in `known`. `what` names the caller in the
 * message.
 */
export function rejectUnknownOptions(
  what: string,
  requested: object,
  known: readonly string[],
): void {
  const unknown = Object.keys(requested).find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const nearest = nearestName(unknown, known);
  const advice =
    nearest === undefined ? `it knows ${known.join(', ')}.` : `did you mean "${nearest}"?`;
  throw new TestingError(`${what} has no option "${unknown}"; ${advice}`);
}
