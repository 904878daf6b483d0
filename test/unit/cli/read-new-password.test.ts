// Goal: a new password can be read from a terminal, a pipe or a file, and is never echoed.
// Method: fake input and output streams, with and without `isTTY`.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { newPassword } from '../../../src/cli/read-new-password.ts';

function terminal(isTTY: boolean, ...typed: readonly string[]) {
  const input = Object.assign(new PassThrough(), { isTTY });
  const output = Object.assign(new PassThrough(), { isTTY });
  const shown = (): string => String(output.read(output.readableLength) ?? '');
  const answers = [...typed];
  // On a terminal, type each line only after its prompt has appeared, as a user would.
  if (isTTY) {
    const seen = output.write.bind(output);
    output.write = ((text: string) => {
      if (text.endsWith(': ')) setImmediate(() => input.write(answers.shift() ?? ''));
      return seen(text);
    }) as typeof output.write;
  } else input.end(typed.join(''));
  return { ask: () => newPassword('ada', undefined, { input, output }), shown };
}

describe('a new password', () => {
  it('is prompted for twice on a terminal, without echo', async () => {
    const { ask, shown } = terminal(true, 'pencil\n', 'pencil\n');
    expect(await ask()).toBe('pencil');
    expect(shown()).toBe('Password for ada: \nRepeat the password: \n');
  });

  it('is rejected if the confirmation differs', async () => {
    await expect(terminal(true, 'pencil\n', 'pen\n').ask()).rejects.toThrow('passwords differ');
  });

  it('can be read from a pipe', async () => {
    expect(await terminal(false, 'pen', 'cil\n').ask()).toBe('pencil');
    await expect(terminal(false).ask()).rejects.toThrow('Standard input is empty.');
    await expect(terminal(false, 'one\ntwo\n').ask()).rejects.toThrow('is not a valid password');
    await expect(terminal(false, 'x'.repeat(10_000)).ask()).rejects.toThrow(
      'is not a valid password',
    );
  });

  it('can be read from a file', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'flotilla-password-'));
    try {
      const file = join(directory, 'password');
      await writeFile(file, ' pen cil \r\n');
      expect(await newPassword('ada', file)).toBe(' pen cil ');
    } finally {
      await rm(directory, { recursive: true });
    }
  });
});
