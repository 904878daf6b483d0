import { ensureSymlinkSync, outputFileSync, removeSync } from 'fs-extra/esm';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { commandNameOf } from '../../../src/cli/output/command-name.ts';
import { buildProgram } from '../../../src/cli/command-registry.ts';

test('--help lists the commands under headings such as "Cluster commands"', async () => {
  const help = (await buildProgram()).helpInformation();
  expect(help.match(/^\w[\w ]*:$/gm)).toEqual([
    'Options:',
    'Commands:',
    'Topic and group commands:',
    'Cluster commands:',
    'Security commands:',
    'Backup commands:',
    'Debugging commands:',
  ]);
  expect(help).toMatch(/^Backup commands:\n +archive .*\n +restore /m);
});

test('"flotilla consume" accepts --from-beginning, but rejects it in combination with the offset option -o', async () => {
  const parse = async (...flags: string[]): Promise<unknown> => {
    const program = await buildProgram('consume');
    const consume = program.commands[0]!.action(() => undefined);
    await program.parseAsync(['consume', 'demo', ...flags], { from: 'user' });
    return consume.opts()['offset'];
  };
  expect(await parse('--from-beginning')).toEqual({ kind: 'start' });
  await expect(parse('--from-beginning', '-o', 'end')).rejects.toThrow('cannot be used with');
});

test('suggested commands use the program name or path that the user started the CLI with', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'flotilla-name-'));
  onTestFinished(() => removeSync(cwd));
  const [main, bin] = [join(cwd, 'dist/main.js'), join(cwd, 'bin')];
  const link = join(bin, 'flotilla');
  outputFileSync(main, '');
  ensureSymlinkSync(main, link);
  const nameOf = (script: string, env: NodeJS.ProcessEnv) => commandNameOf({ script, env, cwd });
  expect(nameOf(link, { PATH: bin, npm_command: 'exec' })).toBe('npx flotilla');
  expect(nameOf(link, { PATH: bin })).toBe('flotilla');
  expect(nameOf(main, { PATH: bin })).toBe('flotilla');
  expect(nameOf(link, {})).toBe('./bin/flotilla');
  expect(nameOf(main, {})).toBe('node ./dist/main.js');
  expect(nameOf('/my app/main.js', { PATH: bin })).toBe("node '/my app/main.js'");
});
