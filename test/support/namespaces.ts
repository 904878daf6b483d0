/** Runs a suite in its own network, mount and PID namespaces, so that all its processes end with it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';

/** Set only for the process inside the namespaces. */
const DIRECTORY_VARIABLE = 'FLOTILLA_SUITE_DIRECTORY';
const UNSHARE = [
  ...(process.getuid?.() === 0 ? [] : ['--user', '--map-root-user']),
  ...['--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'],
];

/**
 * Returns the prerequisites that this machine lacks. It checks for `programs`, `unshare`, `ip`, and
 * the permission to create namespaces.
 */
export function missingPrograms(...programs: readonly string[]): string[] {
  const directories = (process.env['PATH'] ?? '').split(delimiter);
  const missing = ['unshare', 'ip', ...programs].filter(
    (program) => !directories.some((directory) => existsSync(join(directory, program))),
  );
  if (missing.includes('unshare') || spawnSync('unshare', [...UNSHARE, 'true']).status === 0) {
    return missing;
  }
  return [...missing, 'permission to create namespaces'];
}

/**
 * Restarts this script inside new namespaces, and calls `run` there. Resolves with the exit code
 * that `run` returns.
 *
 * `run` receives a temporary directory, which is also set as TMPDIR and is deleted afterward.
 */
export async function inNamespaces(run: (directory: string) => Promise<number>): Promise<number> {
  const inside = process.env[DIRECTORY_VARIABLE];
  if (inside !== undefined) {
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    process.env['TMPDIR'] = inside;
    return await run(inside);
  }
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-suite-'));
  // Ignore Ctrl-C and SIGTERM in this parent process. Ctrl-C still stops the suite inside the
  // namespaces, and the parent must stay alive to delete the temporary directory.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
  // Run the script under a shell, so that the shell becomes PID 1 of the namespace. PID 1 has to
  // reap orphaned processes, and Node does not do that.
  const init = ['sh', '-c', '"$@"; exit $?', 'sh'];
  const script = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const { status } = spawnSync('unshare', [...UNSHARE, ...init, ...script], {
    stdio: 'inherit',
    env: { ...process.env, [DIRECTORY_VARIABLE]: directory },
  });
  rmSync(directory, { recursive: true, force: true });
  return status ?? 1;
}
