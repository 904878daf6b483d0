/**
 * Begins the reason for leaving of a consumer that stopped because of an error. Kafka's protocol has
 * only a text for it, so this is a wire format, and test/golden/released-names.txt pins it.
 */
export const CONSUMER_FAILED = 'the consumer failed: ';
