/**
 * Parts of messages that other code recognizes by their text. The reader may be a client, a command
 * or a broker of another version, so these are a wire format, and test/golden/released-names.txt
 * pins them. In new code, send a field instead.
 */

/** Older clients recognize a quota error by these. */
export const PRODUCER_QUOTA_MARK = '(producer_byte_rate)';
export const CONSUMER_QUOTA_MARK = '(consumer_byte_rate)';

/** Tells a missing dead-letter topic from the other causes of INVALID_CONFIG. */
export const NO_SUCH_TOPIC = 'There is no topic';

/** A broker rejects a peer whose data directory differs from the one that it remembers. */
export const WIPED = 'wiped or replaced';

/** A broker is too old to know an admin operation. */
export const UNKNOWN_KIND = 'of an unknown kind';

/** Why a partition's leader delivers no records to a share group. */
export const DEAD_LETTERS_OF = 'Dead letters of ';
export const RECORD_LOCKS_LIMIT = 'share.partition.max.record.locks';

/** The reasons of a health report that `doctor` relates to its own checks. */
export const MISSING_REPLICA = 'is missing its replica on broker ';
export const MISSING_REPLICAS = 'are missing their replicas on broker ';
export const clockReasonPrefix = (broker: number): string => `The clock of broker ${broker} `;
export const faultReasonPrefix = (broker: number): string => `Broker ${broker}, `;
