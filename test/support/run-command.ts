/** Runs `flotilla ...` in a child process, and captures its output and exit code. */
import { spawn } from 'node:child_process';
import { builtCommand } from './built-command.ts';
import { WAIT_MS_MAX } from './time-limits.ts';

export interface CommandOptions {
  /** The main.js of another release, to run instead of this one. */
  readonly command?: string;
  readonly input?: Uint8Array | string;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** The process is killed after this time, and the exit code is then null. */
  readonly msMax?: number;
  /** Runs the command as another user, for example one without write permission. */
  readonly uid?: number;
}

export interface CommandResult {
  readonly code: number | null;
  readonly stdout: Buffer;
  readonly stderr: string;
  readonly ms: number;
}

export async function flotilla(
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  const command = options.command ?? (await builtCommand());
  const startedAt = performance.now();
  const child = spawn(process.execPath, [command, ...args], {
    stdio: ['pipe', 'pipe', 'pipe'],
    env: {
      ...process.env,
      FLOTILLA_BROKERS: '',
      AWS_EC2_METADATA_DISABLED: 'true',
      ...options.env,
    },
    timeout: options.msMax ?? WAIT_MS_MAX,
    killSignal: 'SIGKILL',
    ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    ...(options.uid === undefined ? {} : { uid: options.uid, gid: options.uid }),
  });
  const stdout: Buffer[] = [];
  const stderr: Buffer[] = [];
  child.stdout.on('data', (chunk: Buffer) => stdout.push(chunk));
  child.stderr.on('data', (chunk: Buffer) => stderr.push(chunk));
  // Ignore errors on stdin. A command that rejects its arguments exits without reading its input,
  // so the write can fail.
  child.stdin.on('error', () => undefined);
  child.stdin.end(options.input);
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  return {
    code,
    stdout: Buffer.concat(stdout),
    stderr: Buffer.concat(stderr).toString(),
    ms: performance.now() - startedAt,
  };
}
