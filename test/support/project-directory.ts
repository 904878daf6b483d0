/** A project directory in which the built package is installed, as it would be for a user. */
import { mkdirSync, mkdtempSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { builtCommand } from './built-command.ts';

/**
 * Creates the project in a temporary directory and returns its path. The caller must delete the
 * directory.
 */
export async function projectDirectory(): Promise<string> {
  const built = join(dirname(await builtCommand()), '../..');
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-project-'));
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(built, join(directory, 'node_modules/flotilla'));
  return directory;
}
