import { OptionChecker, type KnownOptions } from '../model/option-checker.ts';
import { TestingError } from './api-misuse-error.ts';

/** With a misspelled option, a test would not check what it appears to. */
export function rejectUnknownOptions(known: KnownOptions, given: object): void {
  new OptionChecker(TestingError).check({ ...known, isStrict: true }, given);
}
