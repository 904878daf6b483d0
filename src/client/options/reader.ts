/** The options of `read()` and `table()`. */
import { knownOptions, PLAIN } from '../../model/option-checker.ts';
import type { ReadOptions, TableOptions } from '../types/topic-reader.ts';

export const READ = knownOptions<ReadOptions>(
  'read()',
  {
    since: PLAIN,
    until: PLAIN,
    gapPolicy: PLAIN,
    key: PLAIN,
    keyPrefix: PLAIN,
    partition: PLAIN,
    signal: PLAIN,
  },
  { isStrict: true },
);

export const TABLE = knownOptions<TableOptions>(
  'table()',
  { keyPrefix: PLAIN, signal: PLAIN },
  // A table passes these on to its reader.
  { isStrict: true, ignored: ['since', 'until', 'key', 'partition'] },
);
