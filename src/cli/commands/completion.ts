import { Argument, type Command } from 'commander';
import { parseInteger } from '../option-value-parsers.ts';
import { SCRIPTS, SHELLS, type Shell } from '../completion/scripts.ts';
import { writeOutput } from '../output/stdout.ts';

export function registerCompletion(program: Command): void {
  program
    .command('completion')
    .description('print a script that completes commands, options and names when you press Tab')
    .addArgument(new Argument('<shell>', 'its first lines say how to install it').choices(SHELLS))
    .action(async (shell: Shell) => await writeOutput(SCRIPTS[shell]));
}

/**
 * Registers the hidden command that the shell completion scripts call. `buildProgram` builds the
 * whole command tree or only the part that the finished words name.
 */
export function registerComplete(
  program: Command,
  buildProgram: (...finished: string[]) => Promise<Command>,
): void {
  program
    .command('complete', { hidden: true })
    .description('print the completions of an unfinished command line')
    .argument('[words...]', 'the words after "flotilla", after a --')
    .option('--patience-ms <n>', 'how long to wait for the cluster', parseInteger(1, 600_000))
    .action(async (words: readonly string[], { patienceMs }: { patienceMs?: number }) => {
      const [{ complete }, { readNames }] = await Promise.all([
        import('../completion/compute-completions.ts'),
        import('../completion/fetch-resource-names.ts'),
      ]);
      const known = await buildProgram(...words.slice(0, -1));
      const found = await complete(known, words, (kind, options) =>
        readNames(kind, options, patienceMs),
      );
      const lines = found.map(({ value, description }) =>
        description === undefined ? value : `${value}\t${description.replaceAll(/\s+/g, ' ')}`,
      );
      await writeOutput(lines.map((line) => `${line}\n`).join(''));
    });
}
