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
 * A duration that is longer than the time limit of a test. Use it to prove that some code does not
 * wait for a timeout. Set that timeout to this value, and the test will time out if the code does
 * wait.
 *
 * This works only if the broker does not cap the timeout below `TEST_MS_MAX`. The Kafka listener
 * caps a fetch's wait at 300 s, which is just long enough. But the WebSocket listener caps a
 * fetch's wait at 60 s, and `websocket.drain.ms` is limited to 60 s too. Tests of these two
 * timeouts need an explicit assertion.
 */
export const LONGER_THAN_TEST_MS = 2 * TEST_MS_MAX;
