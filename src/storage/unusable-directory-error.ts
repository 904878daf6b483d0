import { discardAdvice } from '../model/discard-advice.ts';
import { ProblemError } from '../model/problem.ts';

/**
 * Thrown when the broker must not use its data directory. The message is one sentence that tells
 * the operator what is wrong and what to do.
 */
export class StorageRefused extends ProblemError {
  override readonly name = 'StorageRefused';
}

/** A file that all partitions share is damaged or missing, so the broker can never start again. */
export class StorageDamaged extends StorageRefused {
  /** What is wrong, without the advice. */
  readonly problem: string;

  /** The advice keeps the path, because seeds admit a replacement only there (model/data-place.ts). */
  constructor(problem: string, dataDirectory: string) {
    super(
      `${problem}: restore the disk, or ${discardAdvice(undefined, dataDirectory)}, which first lists what "log export" can save. Then start a new broker at the same path; without seeds, use "broker join" and "broker replace".`,
    );
    this.problem = problem;
  }
}
