/**
 * Asks for confirmation before an irreversible action. It prompts only if standard input is a
 * terminal, so scripts are not interrupted.
 */
import type { Command } from 'commander';
import { openSync, writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { type Readable, Writable } from 'node:stream';
import { CliError } from './cli-error.ts';
import { resolveBrokerUrls, type BrokerOption } from './connect/broker-urls.ts';

export interface ConfirmOptions extends Pick<BrokerOption, 'broker'> {
  readonly yes?: boolean;
  /** The message to show if the user declines. */
  readonly refused?: string;
  /** The line above the question, for a command that does not act on the cluster. */
  readonly target?: string;
}

export function addYesOption(command: Command): Command {
  return command.option(
    '-y, --yes',
    'skip the confirmation; it is always skipped if standard input is not a terminal',
  );
}

export interface Terminal {
  readonly input: Readable & { readonly isTTY?: boolean };
  readonly output: Writable & { readonly isTTY?: boolean };
}

export function isInteractive(
  { yes = false }: ConfirmOptions,
  input: Terminal['input'] = process.stdin,
): boolean {
  return !yes && input.isTTY === true;
}

/** A function is called only if someone can be asked. It returns undefined if nothing would be lost. */
type Question = string | (() => Promise<string | undefined>);

/**
 * Asks the question, and throws unless the user answers yes. Returns without asking if `--yes` was
 * given or standard input is not a terminal.
 */
export async function confirm(
  question: Question,
  options: ConfirmOptions,
  terminal?: Terminal,
): Promise<void> {
  const { refused = 'Nothing was deleted.' } = options;
  const input = terminal?.input ?? process.stdin;
  if (!isInteractive(options, input)) return;
  const text = typeof question === 'string' ? question : await question();
  if (text === undefined) return;
  const output = terminal?.output ?? terminalOutput();
  const target = options.target ?? `Cluster: ${resolveBrokerUrls(options).urls.join(',')}`;
  output.write(`${target}\n`);
  const lines = createInterface({ input, output });
  const answer = await new Promise<string>((resolve) => {
    // Ctrl-C and Ctrl-D close the prompt and count as no.
    lines.on('close', () => resolve(''));
    lines.question(`${text} [y/N] `, resolve);
  });
  lines.close();
  if (/^y(es)?$/i.test(answer.trim())) return;
  throw new CliError(refused, 'answer y, or skip the question with --yes.');
}

/** If standard error is redirected, a question there could be invisible while the command waits. */
function terminalOutput(): Writable {
  if (process.stderr.isTTY) return process.stderr;
  try {
    const descriptor = openSync(
      process.platform === 'win32' ? String.raw`\\.\CONOUT$` : '/dev/tty',
      'r+',
    );
    return new Writable({
      write(chunk: Buffer, _encoding, done) {
        writeSync(descriptor, chunk);
        done();
      },
    });
  } catch {
    return process.stderr;
  }
}
