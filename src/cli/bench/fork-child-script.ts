import { fork, type ChildProcess, type StdioOptions } from 'node:child_process';
import { createRequire } from 'node:module';
import { extname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/**
 * Forks a script whose path is relative to the calling module. If the caller is a TypeScript source
 * file rather than compiled output, the child runs under tsx.
 */
export function forkScript(callerUrl: string, name: string, directory = '.'): ChildProcess {
  const extension = extname(callerUrl);
  const path = fileURLToPath(new URL(`${directory}/${name}${extension}`, callerUrl));
  const execArgv = [...process.execArgv];
  if (extension === '.ts' && !execArgv.some((argument) => argument.includes('tsx'))) {
    const loader = createRequire(callerUrl).resolve('tsx');
    execArgv.push('--import', pathToFileURL(loader).href);
  }
  // Run the child in its own process group, so that Ctrl-C does not kill it before this process has
  // cleaned up. The child exits when the IPC channel closes.
  const stdio: StdioOptions = ['ignore', 'ignore', 'inherit', 'ipc'];
  const child = fork(path, { execArgv, stdio, detached: true });
  // Sending to a child that has exited emits an error event. Ignore it, because the exit is already
  // reported.
  return child.on('error', () => undefined);
}
