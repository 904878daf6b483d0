/**
 * Imports Flotilla's modules from the compiled build instead of from the TypeScript sources. When
 * TypeScript is run directly, the loader adds code that sets each function's name at run time. For
 * a client that sends one record at a time, that overhead costs more than sending the records.
 */
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { builtCommand } from '../../test/support/built-command.ts';

/**
 * Imports a module from the built package. `path` is relative to `src/`, but ends in `.js` instead
 * of `.ts`.
 */
export async function fromBuild<Module>(path: string): Promise<Module> {
  const main = await builtCommand();
  return (await import(pathToFileURL(join(dirname(main), '..', path)).href)) as Module;
}
