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
