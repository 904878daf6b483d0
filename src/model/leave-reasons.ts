/**
 * Begins the reason for leaving of a consumer that stopped because of an error. Brokers of other
 * versions read it, so the text must not change.
 */
export const CONSUMER_FAILED = 'the consumer failed: ';
