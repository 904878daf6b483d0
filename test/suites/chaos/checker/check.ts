/**
 * Runs all checks on one history. A record with an unknown outcome counts as neither written nor
 * lost: it may or may not be read.
 */
import type { Event } from '../history.ts';
import { findAbortedReads } from './aborted-reads.ts';
import { findCommitFaults } from './commits.ts';
import { findLostWrites } from './lost-writes.ts';
import { findOutOfOrder } from './order.ts';
import { placesOf } from './record-offsets.ts';
import { findPollFaults } from './polls.ts';
import type { Violation } from './violation.ts';

export function checkHistory(history: readonly Event[]): Violation[] {
  const { places, violations } = placesOf(history);
  return [
    ...violations,
    ...findLostWrites(history, places),
    ...findAbortedReads(history),
    ...findOutOfOrder(history),
    ...findPollFaults(history),
    ...findCommitFaults(history),
  ];
}
