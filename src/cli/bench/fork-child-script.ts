import { fork, type ChildProcess, type StdioOptions } from 'node:child_process';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Forks a script whose path is relative to the calling module, in the sources or in the bundle. */
export function forkScript(callerUrl: string, name: string, directory = '.'): ChildProcess {
  const extension = extname(callerUrl);
  const path = fileURLToPath(new URL(`${directory}/${name}${extension}`, callerUrl));
  // Run the child in its own process group, so that Ctrl-C does not kill it before this process has
  // cleaned up. The child exits when the IPC channel closes.
  const stdio: StdioOptions = ['ignore', 'ignore', 'inherit', 'ipc'];
  const child = fork(path, { stdio, detached: true });
  // Sending to a child that has exited emits an error event. Ignore it, because the exit is already
  // reported.
  return child.on('error', () => undefined);
}
