/**
 * Limits how many suspects one worker holds. A suspect is a record whose last attempt ended without
 * an acknowledgement, so it may have crashed its worker.
 *
 * Without a limit, the records that crashed together return together, until all of them are on
 * their last attempt and have to run alone. So as a suspect's attempts run out, it shares its
 * worker with fewer suspects that have used as many. With five attempts and a concurrency of 50,
 * a worker holds 13 on their third attempt, 4 on their fourth, and 1 on its last.
 */
import type { Attempts } from '../../groups/state/share/persisted-delivery-state.ts';

export interface SuspectLoad {
  /** The most records that the worker has asked for at once. 0 means that it has no limit. */
  readonly capacity: number;
  /** The number of attempts that each suspect of the worker had used when it was acquired. */
  readonly held: readonly number[];
}

/** The limit applies to suspects with at most this many attempts left. */
const LIMITED_ATTEMPTS = 3;
const REDUCTION_PER_ATTEMPT = 4;
/**
 * Most crashes have nothing to do with the jobs, so this many may always share their second attempt.
 * It is the default concurrency. With three attempts and a poison record, as many then run alone.
 */
const SECOND_ATTEMPTS_MIN = 10;

export function hasRoomFor(
  { attempts, silence }: Attempts,
  { capacity, held }: SuspectLoad,
  attemptsMax: number,
): boolean {
  const reductions = LIMITED_ATTEMPTS + 1 - (attemptsMax - attempts);
  if (silence === undefined || capacity === 0 || reductions <= 0) return true;
  const alike = held.reduce((count, used) => count + Number(used === attempts), 0);
  if (attempts === 1 && alike < SECOND_ATTEMPTS_MIN) return true;
  return alike < capacity / REDUCTION_PER_ATTEMPT ** reductions;
}
