/**
 * Adapts suggested commands (hints) to the way that the CLI was started. The CLI and the brokers
 * write hints as `npx flotilla ...`. That form fails if the CLI is installed globally or runs in a
 * container, so the prefix is replaced before a hint is printed.
 */
import { realpathSync } from 'node:fs';
import { basename, delimiter, isAbsolute, join, relative } from 'node:path';
import { shellOf } from './platform-shell-commands.ts';

const NPX = 'npx flotilla';

export interface Invocation {
  /** The path of the CLI script (`process.argv[1]`). Symbolic links in it are not resolved. */
  readonly script: string;
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
}

export function commandNameOf({ script, env, cwd }: Invocation): string {
  // Suggest `npx flotilla`, because npx and npm scripts extend PATH for this process only, and
  // plain `flotilla` might not work in the user's shell.
  if (env['npm_command'] !== undefined) return NPX;
  const target = realPathOf(script);
  const onPath = (env['PATH'] ?? '')
    .split(delimiter)
    .map((directory) => realPathOf(join(directory, 'flotilla')))
    .find((path) => path !== undefined);
  if (onPath !== undefined && onPath === target) return 'flotilla';
  const inside = relative(cwd, script);
  const path = shellOf().path(
    inside.startsWith('..') || isAbsolute(inside) ? script : `./${inside}`,
  );
  return basename(script) === 'flotilla' ? path : `node ${path}`;
}

let name: string | undefined;

/**
 * Replaces `npx flotilla` in a human-readable message with the name by which the CLI was started.
 * Do not use it on record data or JSON.
 */
export function withCommandName(text: string): string {
  return text.replaceAll(NPX, () => {
    name ??= commandNameOf({ script: process.argv[1] ?? '', env: process.env, cwd: process.cwd() });
    return name;
  });
}

function realPathOf(path: string): string | undefined {
  try {
    return realpathSync(path);
  } catch {
    return undefined;
  }
}
