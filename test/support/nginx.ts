/** A real nginx in the foreground, with all its files in a temporary directory. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from './eventually.ts';
import { HOST } from './free-ports.ts';

export const hasNginx = spawnSync('nginx', ['-v']).status === 0;

/** `http` is the content of the `http` block. Resolves when nginx responds on `port`. */
export async function startNginx(http: string, port: number): Promise<AsyncDisposable> {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-nginx-'));
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  writeFileSync(
    join(directory, 'nginx.conf'),
    `daemon off; master_process off; pid nginx.pid; error_log stderr emerg; events {}
    http { access_log off; ${paths.join(' ')} ${http} }`,
  );
  const args = ['-p', directory, '-c', 'nginx.conf', '-e', 'stderr'];
  const child = spawn('nginx', args, { stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(child, 'exit');
  const stop = async (): Promise<void> => {
    child.kill('SIGKILL');
    await exited;
    rmSync(directory, { recursive: true, force: true });
  };
  try {
    await eventually(() => fetch(`http://${HOST}:${port}/livez`, { method: 'HEAD' }));
  } catch (error) {
    await stop();
    throw error;
  }
  return { [Symbol.asyncDispose]: stop };
}
