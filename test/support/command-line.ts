/**
 * Parses the arguments of a test suite. `--help` prints the usage, and a bad argument prints a
 * one-line error.
 */
import { parseArgs, type ParseArgsConfig } from 'node:util';

type Options = NonNullable<ParseArgsConfig['options']>;
type Parsed<T extends Options> = ReturnType<
  typeof parseArgs<{ options: T; allowPositionals: true }>
>;

export interface CommandLine<T extends Options> {
  readonly usage: string;
  readonly options: T;
  /** Whether positional arguments are allowed. */
  readonly takesNames: boolean;
}

/** Exits the process with code 0 after `--help`, and with code 2 on a usage error. */
export function commandLine<T extends Options>({
  usage,
  options,
  takesNames,
}: CommandLine<T>): Parsed<T> {
  const args = process.argv.slice(2);
  if (args.includes('--help') || args.includes('-h')) {
    console.log(usage);
    process.exit(0);
  }
  try {
    const parsed = parseArgs({ args, options, allowPositionals: true });
    const [unexpectedArgument] = takesNames ? [] : parsed.positionals;
    if (unexpectedArgument === undefined) return parsed;
    console.error(`Unexpected argument "${unexpectedArgument}".\n\n${usage}`);
  } catch (error) {
    // Keep only the first sentence of Node's message. The rest explains how to pass a name that
    // begins with a dash.
    const [sentence] = (error as Error).message.split('. ');
    console.error(`${sentence}.\n\n${usage}`);
  }
  process.exit(2);
}
