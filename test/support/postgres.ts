/** A real PostgreSQL server in a temporary directory, which listens only on a Unix socket there. */
import { removeSync } from 'fs-extra/esm';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { eventually } from './eventually.ts';

/** Debian keeps the server's programs out of the PATH. */
const DEBIAN = '/usr/lib/postgresql';
const PROGRAMS = ['initdb', 'postgres', 'pg_isready', 'psql', 'pg_dump', 'pg_restore'];
const BIN = [
  ...(process.env['PATH'] ?? '').split(delimiter),
  ...(existsSync(DEBIAN) ? readdirSync(DEBIAN).map((version) => join(DEBIAN, version, 'bin')) : []),
].find((directory) => PROGRAMS.every((name) => existsSync(join(directory, name))));
/** PostgreSQL refuses to run as root. */
const NOBODY = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

export const HAS_POSTGRES = BIN !== undefined;

export class Postgres implements AsyncDisposable {
  /** The variables with which a client reaches the server. */
  readonly env: Readonly<Record<string, string>>;
  private readonly directory: string;
  private readonly server: ChildProcess;

  private constructor(directory: string) {
    this.directory = directory;
    this.env = { PGHOST: directory, PGPORT: '5432', PGUSER: 'test', PGDATABASE: 'postgres' };
    const args = ['-D', join(directory, 'data'), '-k', directory, '-h', '', '-p', '5432', '-F'];
    this.server = spawn(join(BIN!, 'postgres'), args, {
      ...NOBODY,
      cwd: directory,
      stdio: 'ignore',
    });
  }

  static async start(): Promise<Postgres> {
    const directory = mkdtempSync(join(tmpdir(), 'flotilla-postgres-'));
    if (NOBODY) chownSync(directory, NOBODY.uid, NOBODY.gid);
    const args = ['-D', 'data', '-U', 'test', '-A', 'trust', '--no-sync', '--no-locale'];
    await promisify(execFile)(join(BIN!, 'initdb'), args, { ...NOBODY, cwd: directory });
    const postgres = new Postgres(directory);
    await eventually(() => postgres.run('pg_isready')).catch(async (error: unknown) => {
      await postgres[Symbol.asyncDispose]();
      throw error;
    });
    return postgres;
  }

  /** Runs one of PostgreSQL's programs against the server, and returns its output. */
  async run(program: string, ...args: string[]): Promise<string> {
    const options = { cwd: this.directory, env: { ...process.env, ...this.env } };
    return (await promisify(execFile)(join(BIN!, program), args, options)).stdout;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.server.kill('SIGQUIT')) await once(this.server, 'exit');
    removeSync(this.directory);
  }
}
