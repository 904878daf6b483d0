/** A PostgreSQL server with logical replication, in a temporary directory. `pg_config` locates it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, chownSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HOST } from '../../support/free-ports.ts';

function pathOf(program: string): string {
  const { error, stdout } = spawnSync('pg_config', ['--bindir'], { encoding: 'utf8' });
  return join(error ? '' : stdout.trim(), program);
}

/** PostgreSQL does not run as root. */
const OWNER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

export class Postgres implements Disposable {
  readonly port: number;
  private readonly directory = mkdtempSync(join(tmpdir(), 'flotilla-postgres-'));

  static missing(): string | undefined {
    return existsSync(pathOf('initdb')) ? undefined : 'PostgreSQL, with pg_config on the PATH';
  }

  constructor(port: number) {
    this.port = port;
    if (OWNER) chownSync(this.directory, OWNER.uid, OWNER.gid);
    this.run(
      'initdb',
      '-D',
      'data',
      '-U',
      'postgres',
      '-A',
      'trust',
      '-E',
      'UTF8',
      '--no-locale',
      '--no-sync',
    );
    appendFileSync(
      join(this.directory, 'data/postgresql.conf'),
      `listen_addresses='${HOST}'\nport=${port}\nunix_socket_directories=''\nwal_level=logical\n`,
    );
    this.run('pg_ctl', 'start', '-D', 'data', '-l', 'log');
    process.on('exit', this.stop);
  }

  sql(statement: string): void {
    this.run('psql', '-X', '-h', HOST, '-p', String(this.port), '-U', 'postgres', '-c', statement);
  }

  [Symbol.dispose](): void {
    process.off('exit', this.stop);
    this.stop();
  }

  private readonly stop = (): void => {
    this.run('pg_ctl', 'stop', '-D', 'data', '-m', 'immediate');
    rmSync(this.directory, { recursive: true });
  };

  private run(program: string, ...args: string[]): void {
    execFileSync(pathOf(program), args, { ...OWNER, cwd: this.directory, stdio: 'pipe' });
  }
}
