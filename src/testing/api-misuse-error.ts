/** An error that the author of a test can correct. The message is one sentence that says how. */
export class TestingError extends Error {
  override readonly name = 'TestingError';
}
