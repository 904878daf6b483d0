/**
 * Parts of messages that other code recognizes by their text. The reader may be a client, a command
 * or a broker of another version, so these are a wire format, and test/golden/released-names.txt
 * pins them. In new code, send a field instead.
 */

/** Tells a missing dead-letter topic from the other causes of INVALID_CONFIG. */
export const NO_SUCH_TOPIC = 'There is no topic';

/** Tells a key that a token does not grant from the other causes of TOPIC_AUTHORIZATION_FAILED. */
export const TOKEN_KEYS = 'token is for keys';

/** A renewed login is for another user, who needs a new connection. */
export const OTHER_USER = 'cannot change its user';

/** Follows the rejection of a password by a broker whose metadata may be out of date. */
export const NEW_PASSWORD = '; if the password is new';

/** A broker rejects a peer whose data directory differs from the one that it remembers. */
export const WIPED = 'wiped or replaced';

/** Why a partition's leader delivers no records to a share group. */
export const DEAD_LETTERS_OF = 'Dead letters of ';
export const RECORD_LOCKS_LIMIT = 'share.partition.max.record.locks';
