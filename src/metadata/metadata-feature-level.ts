/**
 * The metadata level is the cluster's feature version. The cluster moves to a higher level only
 * when every broker supports that level, because a broker halts on a record type that it does not
 * know.
 *
 * Level 1: metadata records for the level itself, broker states and partition moves.
 * Level 2: brokers keep acknowledged records in a journal, which older brokers would not read.
 * Level 3: data directories are marked so that older versions do not open them.
 * Level 4: compacted topics. Older brokers would delete their records by age.
 * Level 5: transactions. Older brokers would halt on a transaction marker.
 * Level 6: the new consumer protocol, share groups and group configs. Older brokers would halt on
 * the new record types.
 * Level 7: scheduled records. Older brokers would not deliver them, and would let clients read and
 * write their internal topic.
 * Level 8: conditional appends. Older brokers would ignore the condition.
 * Level 9: the archive and restores. Older brokers would not serve the archived records of a tiered
 * topic, and would accept writes to a topic that is being restored.
 * Level 10: data directories are marked so that no older version opens them. Older brokers would
 * accept fenced brokers, and delete dropped objects from the archive at once.
 * Level 11: share groups store delayed records in pages. Older brokers would halt on those records.
 * Level 12: protected topics. Older brokers would delete them.
 * Level 13: scheduled records are stored by key. Older brokers would not replace or cancel them.
 * Offsets also have key limits, on which older brokers would halt.
 */
import { BrokerError, type ErrorName } from '../model/errors.ts';
import { requireFormed, type FormingImage } from './forming.ts';

/** The highest metadata level (the cluster's feature version) that this release writes. */
export const METADATA_LEVEL = 13;

/**
 * The first metadata level at which brokers can use the journal, a write-ahead log that their
 * partitions share. Once the cluster reaches this level, brokers cannot be downgraded to a release
 * that has no journal.
 */
export const JOURNAL_LEVEL = 2;

/**
 * From this metadata level on, brokers cannot be downgraded to a release that supports only version
 * 1 of the data directory format.
 */
const FORMAT_2_LEVEL = 3;

/** The lowest metadata level (the cluster's feature version) that supports compacted topics. */
export const COMPACTION_LEVEL = 4;

/**
 * From this metadata level (the cluster's feature version) on, producers can have a transactional
 * id.
 */
export const TRANSACTIONS_LEVEL = 5;

/**
 * The new consumer protocol, share groups and group configs require at least this metadata level
 * (the cluster's feature version).
 */
export const GROUPS_LEVEL = 6;

/**
 * The lowest metadata level (the cluster's feature version) at which producers can schedule records
 * for later delivery.
 */
export const SCHEDULING_LEVEL = 7;

/**
 * The lowest metadata level (the cluster's feature version) that supports conditional appends,
 * which are produce requests that set `ifEndOffset`.
 */
export const CONDITIONAL_APPEND_LEVEL = 8;

/**
 * The lowest metadata level (the cluster's feature version) that supports archiving to object
 * storage and restoring topics from an archive.
 */
export const ARCHIVE_LEVEL = 9;

/** From this level on, every broker takes part in the archive's transaction cuts. */
export const TRANSACTION_CUT_LEVEL = 10;

const FORMAT_6_LEVEL = 10;

/** From this level on, share groups store their delayed records in pages. */
export const DELAY_PAGES_LEVEL = 11;

/** From this level on, a topic can have `delete.topic.enable=false`. */
export const PROTECTION_LEVEL = 12;

/** From this level on, the undo of a deletion can append the records of a later topic. */
export const SUCCESSORS_LEVEL = 12;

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
  if (level >= SCHEDULE_BY_KEY_LEVEL) return 9;
  if (level >= PROTECTION_LEVEL) return 8;
  if (level >= DELAY_PAGES_LEVEL) return 7;
  if (level >= FORMAT_6_LEVEL) return 6;
  if (level >= GROUPS_LEVEL) return 5;
  if (level >= TRANSACTIONS_LEVEL) return 4;
  if (level >= COMPACTION_LEVEL) return 3;
  return level >= FORMAT_2_LEVEL ? 2 : 1;
}

/**
 * Throws if the cluster is below the `needed` level. `what` is the start of the error message, and
 * names the feature. The error is final, unless the cluster is still forming.
 */
export function requireLevel(
  image: FormingImage,
  needed: number,
  what: string,
  errorName: ErrorName = 'UNSUPPORTED_VERSION',
): void {
  if (image.level >= needed) return;
  requireFormed(image, what);
  throw new BrokerError(
    errorName,
    `${what} only after the whole cluster is upgraded: upgrade all brokers, then run: npx flotilla cluster upgrade --finalize`,
  );
}
