/** Reads a new password without exposing it: from a terminal with echo off, a pipe or a file. */
import { createInterface } from 'node:readline';
import { Writable, type Readable } from 'node:stream';
import { readTextFile } from '../nodejs/read-text-file.ts';
import { CliError } from './cli-error.ts';
import type { Terminal } from './confirm.ts';
import { textOf } from '../base/decode-text.ts';
import { warnOfPassword, withoutLineEnds } from './connect/read-credentials.ts';

const CHARACTERS_MAX = 1000;

export async function newPassword(
  user: string,
  file: string | undefined,
  { input, output }: Terminal = { input: process.stdin, output: process.stderr },
): Promise<string> {
  if (file !== undefined) return checked(await readTextFile(file), file);
  if (input.isTTY !== true) return checked(await allOf(input), 'Standard input');
  const password = await promptHidden(`Password for ${user}: `, { input, output });
  if (password === '') throw new CliError('No password was given. Nothing was changed.');
  const again = await promptHidden('Repeat the password: ', { input, output });
  if (again === password) return checked(password, 'The password');
  throw new CliError('The two passwords differ. Nothing was changed.');
}

function checked(text: string, source: string): string {
  const password = withoutLineEnds(text);
  if (password === '') throw new CliError(`${source} is empty.`, 'write the password into it.');
  if (password.length <= CHARACTERS_MAX && !/[\r\n\0]/.test(password)) {
    warnOfPassword(password, source);
    return password;
  }
  throw new CliError(
    `${source} is not a valid password.`,
    `a password is one line with at most ${CHARACTERS_MAX} characters.`,
  );
}

async function allOf(input: Readable): Promise<string> {
  let bytes = Buffer.alloc(0);
  for await (const piece of input) {
    bytes = Buffer.concat([bytes, Buffer.from(piece as Buffer)]);
    if (bytes.length > 8 * CHARACTERS_MAX) break;
  }
  return textOf(bytes, 'Standard input');
}

/** Prompts without echo. Returns an empty string if the user cancels. */
async function promptHidden(question: string, { input, output }: Terminal): Promise<string> {
  const nowhere = new Writable({ write: (_piece, _encoding, done) => done() });
  const lines = createInterface({ input, output: nowhere, terminal: true, historySize: 0 });
  output.write(question);
  const answer = await new Promise<string>((resolve) => {
    lines.on('close', () => resolve(''));
    lines.question('', resolve);
  });
  lines.close();
  output.write('\n');
  return answer;
}
