/**
 * Reads the credentials for a CLI command: a user and password, or a token. Secrets are never
 * passed as command-line arguments, because other users on the machine can see those.
 */
import type { Command } from 'commander';
import { passwordLogins } from '../../client/login/password-logins.ts';
import type { LoginOptions } from '../../client/types/authentication-options.ts';
import { readTextFile } from '../../nodejs/read-text-file.ts';
import { CliError } from '../cli-error.ts';
import { NotText } from '../../base/decode-text.ts';
import { printNotice } from '../output/stdout.ts';

export interface LoginFlags {
  readonly user?: string;
  readonly passwordFile?: string;
  readonly tokenFile?: string;
}

export function addLoginOptions(command: Command): Command {
  return command
    .option('--user <name>', 'log in as this user (env FLOTILLA_USER)')
    .option('--password-file <file>', 'file that contains the password (env FLOTILLA_PASSWORD)')
    .option('--token-file <file>', 'log in with the token in this file (env FLOTILLA_TOKEN)');
}

/**
 * Returns the login options to try, in order. If there are no credentials, the only entry is an
 * empty object.
 */
export async function loginsOf(flags: LoginFlags): Promise<readonly LoginOptions[]> {
  const { passwordFile, tokenFile } = flags;
  if (tokenFile !== undefined) {
    if (flags.user !== undefined || passwordFile !== undefined) {
      throw new CliError(
        '--token-file already identifies the user.',
        'remove --user and --password-file.',
      );
    }
    // Report an unreadable file now. During the connection attempt it would look like an
    // unresponsive broker.
    await readSecret(tokenFile);
    // Read the file again for each login, because the token issuer may replace it.
    return [{ getToken: async () => (await readSecret(tokenFile)).trim() }];
  }
  const username = flags.user ?? variable('FLOTILLA_USER');
  if (username === undefined) {
    if (passwordFile !== undefined) {
      throw new CliError('A password needs a user.', 'add --user NAME.');
    }
    const token = variable('FLOTILLA_TOKEN')?.trim();
    return [token === undefined ? {} : { getToken: () => token }];
  }
  const password =
    passwordFile === undefined ? variable('FLOTILLA_PASSWORD') : await readSecret(passwordFile);
  if (password === undefined) {
    throw new CliError(
      `There is no password for the user ${username}.`,
      'pass a file that contains it with --password-file, or set FLOTILLA_PASSWORD.',
    );
  }
  if (passwordFile !== undefined) warnOfPassword(password, passwordFile);
  return passwordLogins(username, password);
}

/** A command can log in several times. */
const checkedSources = new Set<string>();

/** Such a password is used as it is, because the user may have been added with the same file. */
export function warnOfPassword(password: string, source: string): void {
  if (checkedSources.has(source)) return;
  checkedSources.add(source);
  if (password !== password.trim()) {
    printNotice(
      `Warning: ${source} begins or ends with whitespace, which is part of the password.`,
    );
  }
}

function variable(name: string): string | undefined {
  return process.env[name] || undefined;
}

/** Editors and `echo` add them, and no password or token contains one. */
export function withoutLineEnds(text: string): string {
  return text.replace(/(?<![\r\n])[\r\n]+$/, '');
}

async function readSecret(file: string): Promise<string> {
  const text = await readTextFile(file).catch((error: NodeJS.ErrnoException) => {
    if (error instanceof NotText) throw error;
    throw new CliError(
      `${file} cannot be read (${error.code}).`,
      'check the path of the password or token file.',
    );
  });
  const secret = withoutLineEnds(text);
  if (secret !== '') return secret;
  throw new CliError(`${file} is empty.`, 'write the password or token into it.');
}
