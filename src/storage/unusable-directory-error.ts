/**
 * Thrown when the broker must not use its data directory. The message is one sentence that tells
 * the operator what is wrong and what to do.
 */
export class StorageRefused extends Error {
  override readonly name = 'StorageRefused';
}
