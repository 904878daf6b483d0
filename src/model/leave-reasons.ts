/**
 * Parts of the reasons why a member is no longer in its group. Brokers of other versions read them,
 * so test/golden/released-names.txt pins them.
 */

/** Begins the reason of a member that left on its own. Its own reason follows after a colon. */
export const MEMBER_LEFT = 'it left';

/** Begins the reason for leaving of a consumer that stopped because of an error. */
export const CONSUMER_FAILED = 'the consumer failed: ';

/** What a member of the new consumer protocol failed to do within its rebalance timeout. */
export const GIVE_PARTITIONS_BACK = 'give partitions back';
