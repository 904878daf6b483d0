import { printNotice } from '../output/stdout.ts';

/**
 * Called if the broker loses the lock on its data directory. Prints the error and exits without a
 * clean shutdown, because that would write to a directory that another process may now be using.
 */
export function endAtOnce(reason: string): void {
  printNotice(`Error: ${reason}.`);
  process.exit(1);
}
