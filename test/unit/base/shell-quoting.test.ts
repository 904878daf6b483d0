// Goal: a suggested command works when it is pasted, whatever the group's name is. Method: a real
// shell splits the words, and the CLI's argument parser reads them.
import { execFileSync } from 'node:child_process';
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { shellOperand } from '../../../src/base/shell-quoting.ts';

test.each(['plain', '-x', '--help', '$(id)', "it's -a b"])(
  'a shell-quoted group name reaches the CLI unchanged (%s)',
  (name) => {
    const line = `printf '%s\\n' ${shellOperand(name, '--set a=1')}`;
    const words = execFileSync('sh', ['-c', line], { encoding: 'utf8' }).trimEnd().split('\n');
    const command = new Command().exitOverride().argument('<group>').option('--set <config>');
    command.parse(words, { from: 'user' });
    expect([command.args, command.opts()]).toEqual([[name], { set: 'a=1' }]);
  },
);

test.each([
  ['a&calc', `'a?calc'`],
  ['a|b>c<d', `'a?b?c?d'`],
  ['a\\', `'a?'`],
  [`a\\';calc`, `'a?'"'"';calc'`],
  ['DOMAIN\\ann', `'DOMAIN\\ann'`],
])('a name keeps nothing that cmd.exe or fish would run inside quotes (%s)', (name, word) => {
  expect(shellOperand(name)).toBe(word);
});
