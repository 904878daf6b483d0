/** The command line of a benchmark. `main.ts` has removed its name, and prints any error. */
import { Command } from 'commander';
import { parseInteger } from '../../src/cli/option-value-parsers.ts';

export const parseCount = parseInteger(1, 1_000_000_000);

export function benchCommand(name = ''): Command {
  return new Command(`npm run bench -- ${name}`.trim())
    .configureOutput({ outputError: () => undefined })
    .exitOverride();
}
