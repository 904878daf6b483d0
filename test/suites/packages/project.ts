/**
 * Creates an empty npm project in a temporary directory, for installing a package tarball from `npm
 * pack`.
 */
import { copySync, outputFileSync } from 'fs-extra/esm';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';

const COMMAND_MS_MAX = 15 * 60_000;

export interface Timing {
  readonly seconds: number;
  readonly cpuSeconds: number;
}

export class Project {
  readonly directory: string;
  readonly env: NodeJS.ProcessEnv;

  /**
   * Creates the project. If the folder `projects/<template>` exists, its files are copied into the
   * project.
   */
  constructor(directory: string, template: string, env = process.env) {
    this.directory = directory;
    // Drop the environment variables that npm set for the parent project, which runs this suite.
    // They do not apply to the temporary project.
    const inherited = Object.entries(env).filter(
      ([name]) => !/^npm_(?:package_|lifecycle_|command$|config_local_prefix$)/.test(name),
    );
    this.env = {
      ...Object.fromEntries(inherited),
      PATH: `${join(directory, 'node_modules/.bin')}${delimiter}${env['PATH']}`,
      NEXT_TELEMETRY_DISABLED: '1',
      DENO_NO_UPDATE_CHECK: '1',
      DO_NOT_TRACK: '1',
    };
    this.write('package.json', '{ "name": "app", "version": "1.0.0", "private": true }\n');
    const files = join(import.meta.dirname, 'projects', template);
    if (existsSync(files)) copySync(files, directory);
  }

  write(name: string, text: string): void {
    outputFileSync(join(this.directory, name), text);
  }

  /** Rejects with the command's output if it fails. */
  async run(program: string, ...args: string[]): Promise<string> {
    const options = { cwd: this.directory, env: this.env, timeout: COMMAND_MS_MAX };
    try {
      return (await promisify(execFile)(program, args, options)).stdout;
    } catch (error) {
      const { message, stdout = '' } = error as Error & { stdout?: string };
      throw new Error(`${message}\n${stdout}`, { cause: error });
    }
  }

  /**
   * Installs the packages, and returns the elapsed time and CPU time. It uses bash's `time`,
   * because Node does not report the CPU time of child processes.
   */
  async install(...packages: string[]): Promise<Timing> {
    const script = 'TIMEFORMAT="%R %U %S"; { time npm install --no-audit --no-fund "$@"; } 2>&1';
    const output = await this.run('bash', '-c', script, 'bash', ...packages);
    const [seconds, user, system] = output.trim().split('\n').at(-1)!.split(' ').map(Number);
    return { seconds: seconds!, cpuSeconds: user! + system! };
  }
}
