import { ProblemError } from '../model/problem.ts';

/**
 * A startup error that the operator can fix. The message is one sentence that includes the next
 * step.
 */
export class StartRefused extends ProblemError {
  override readonly name = 'StartRefused';
}
