// The confirmation prompt before a deletion. Method: fake streams that do or do not claim to be a
// terminal.
import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { confirm, type ConfirmOptions } from '../../../src/cli/confirm.ts';

function terminal(isTTY: boolean, typed?: string) {
  const input = Object.assign(new PassThrough(), { isTTY });
  const output = Object.assign(new PassThrough(), { isTTY });
  if (typed !== undefined) input.end(typed);
  const asked = (): string => String(output.read(output.readableLength) ?? '');
  const ask = (options: ConfirmOptions = {}) => confirm('Delete it?', options, { input, output });
  return { ask, asked };
}

describe('a confirmation prompt on a terminal', () => {
  it.each(['y\n', 'Yes\n', ' y \n'])('accepts %j as yes', async (typed) => {
    const { ask, asked } = terminal(true, typed);
    await ask();
    expect(asked()).toContain('Delete it? [y/N] ');
  });

  it.each(['\n', 'n\n', 'orders\n', ''])('treats %j as no', async (typed) => {
    await expect(terminal(true, typed).ask()).rejects.toThrow('Nothing was deleted.');
  });

  it('is skipped with --yes', async () => {
    const { ask, asked } = terminal(true);
    await ask({ yes: true });
    expect(asked()).toBe('');
  });
});

it('a command continues without asking for confirmation if it is not run in a terminal', async () => {
  const { ask, asked } = terminal(false);
  await ask();
  expect(asked()).toBe('');
});
