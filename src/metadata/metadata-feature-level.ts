/**
 * The metadata level is the cluster's feature version. The cluster moves to a higher level only
 * when every broker supports that level, because a broker halts on a record type that it does not
 * know.
 *
 * Level 12 is that of 0.13.0. A cluster below it is raised to it without an operator.
 * Level 13: scheduled records are stored by key. Older brokers would not replace or cancel them.
 * Offsets also have key limits, on which older brokers would halt.
 */
import { BrokerError } from '../model/errors.ts';
import { requireFormed, type FormingImage } from './forming.ts';
import { withNext } from '../model/problem.ts';

/** The highest metadata level (the cluster's feature version) that this release writes. */
export const METADATA_LEVEL = 13;

/** The level of the oldest release that can run alongside this one. */
export const BASE_LEVEL = 12;

/** Below this level, a client could own a topic with the name of the scheduled records' topic. */
export const SCHEDULING_LEVEL = 7;

/** From this level on, a scheduled record's key decides which scheduler stores it. */
export const SCHEDULE_BY_KEY_LEVEL = 13;

/** From this level on, a group's offsets have the key limit of its members. */
export const KEY_LIMITS_LEVEL = 13;

/**
 * Returns the version of the data directory format that brokers use at this metadata level. Once
 * the cluster has reached the level, a broker can be downgraded only to a release that can read
 * this format. A new level needs a new format, or older brokers still start after the upgrade.
 */
export function formatOfLevel(level: number): number {
  return level >= SCHEDULE_BY_KEY_LEVEL ? 9 : 8;
}

/**
 * Throws if the cluster is below the `needed` level. `what` is the start of the error message, and
 * names the feature. The error is final, unless the cluster is still forming.
 */
export function requireLevel(image: FormingImage, needed: number, what: string): void {
  if (image.level >= needed) return;
  requireFormed(image, what);
  throw new BrokerError(
    'UNSUPPORTED_VERSION',
    withNext(
      `${what} only after the whole cluster is upgraded`,
      'upgrade all brokers, then run: npx flotilla cluster upgrade --finalize',
    ),
  );
}
