/**
 * The time limits of all tests. They exist only to end a test that hangs, so they are far longer than
 * any test needs on a busy machine.
 */
export const TEST_MS_MAX = 300_000;
/**
 * The time limit for a single wait within a test. It is shorter than the test's own limit, so that
 * the error message can say what the test was waiting for.
 */
export const WAIT_MS_MAX = 120_000;
/**
 * A wait that outlasts the test. To prove that something does not wait for a timeout, set that
 * timeout to this value: if it does wait, the test times out.
 *
 * Check that the broker does not cap the value below `TEST_MS_MAX`. The Kafka listener caps a fetch's
 * wait at 300 s, which is just long enough. The WebSocket listener caps it at 60 s, and
 * `websocket.drain.ms` can be at most 60 s, so tests of those need an explicit assertion.
 */
export const LONGER_THAN_TEST_MS = 2 * TEST_MS_MAX;
