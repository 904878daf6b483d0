/**
 * Sends SIGTERM to the broker that is using a given data directory, and waits for it to exit.
 *
 * This is needed for a broker that was started through npx. The user knows only the pid of npx, and
 * sending a signal to npx does not stop the broker.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { CliError } from '../cli-error.ts';
import { stopWithFile } from './stop-file.ts';

const POLL_MS = 100;
/**
 * How long to wait for the broker to exit. This matches the stop timeout in
 * config/systemd/flotilla.service.
 */
const STOP_MS_MAX = 60_000;

/** Returns false if no broker is using the directory. */
export async function stopBroker(
  directory: string,
  { msMax = STOP_MS_MAX } = {},
): Promise<boolean> {
  if (process.platform === 'win32') return stopWithFile(directory, msMax);
  const { lockHolder, processesOf } = await import('../../nodejs/lock-holder.ts');
  const holder = await lockHolder(`${directory}/lock`);
  if (holder === undefined) return false;
  if (holder === 'elsewhere') {
    throw new CliError(
      `The broker of ${directory} runs in another container or on another machine.`,
      'stop it there.',
    );
  }
  const { pid, isCertain } = holder;
  if (!isCertain) {
    throw new CliError(
      `Process ${pid} seems to be the broker of ${directory}, but that is not certain.`,
      `if it is, run: kill ${pid}`,
    );
  }
  const processes = processesOf();
  const start = await processes.startOf(pid);
  sendSigterm(pid);
  for (let waitedMs = 0; waitedMs < msMax; waitedMs += POLL_MS) {
    if ((await processes.startOf(pid)) !== start) return true;
    await sleep(POLL_MS);
  }
  throw new CliError(`Process ${pid} still runs after ${msMax / 1000} s.`, 'its log says why.');
}

function sendSigterm(pid: number): void {
  try {
    process.kill(pid, 'SIGTERM');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ESRCH') return;
    throw new CliError(`Process ${pid} belongs to another user.`, 'run this as that user.');
  }
}
