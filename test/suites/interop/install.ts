/**
 * `npm run suite -- interop --install` installs the Kafka clients that `npm ci` does not provide.
 * Each comes from its own package registry, at a pinned version. If an installation fails, for
 * example because Maven is missing, the failure is reported and the tests later skip those clients.
 */
import { ensureDirSync } from 'fs-extra/esm';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { keptPath } from '../../support/git.ts';
import { said } from './results.ts';

export const INSTALLED = keptPath('flotilla-interop');

/**
 * The directory into which pip installs packages, so that the system's Python packages are not
 * changed.
 */
export const PYTHON_PACKAGES = join(INSTALLED, 'python');
/** Returns the path of the file to which Maven writes a Java program's classpath. */
export const classPathOf = (program: string): string => join(INSTALLED, `${program}.class-path`);
export const JAVA_CLASS_PATH = classPathOf('java');
export const GO_PROGRAMS = join(INSTALLED, 'go');

export const place = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

const PIP =
  'confluent-kafka==2.16.2 kafka-python==3.0.13 aiokafka==0.15.0 python-snappy==0.7.3 lz4==4.4.5 zstandard==0.26.0';

/** One installation step: a package manager command that downloads dependencies. */
export interface Step {
  readonly what: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly cwd?: string;
  /** Environment variables to set in addition to those of this process. */
  readonly env?: Readonly<Record<string, string>>;
}

/** Returns an install step that downloads the dependencies of a pom.xml from Maven Central. */
export function fromMaven(what: string, pom: string, classPath: string): Step {
  const args = [
    ...['--quiet', '--batch-mode', '--file', pom],
    ...['dependency:build-classpath', `-Dmdep.outputFile=${classPath}`],
  ];
  return { what, command: 'mvn', args };
}

const STEPS: readonly Step[] = [
  {
    what: 'confluent-kafka, kafka-python and aiokafka',
    command: 'python3',
    args: [
      '-m',
      'pip',
      'install',
      '--quiet',
      '--upgrade',
      '--target',
      PYTHON_PACKAGES,
      ...PIP.split(' '),
    ],
  },
  {
    what: 'franz-go, sarama and kafka-go',
    command: 'go',
    args: ['mod', 'download'],
    cwd: place('go'),
  },
  fromMaven('the Java client', place('java/pom.xml'), JAVA_CLASS_PATH),
];

const STEP_MS_MAX = 600_000;

export function installClients(tell: (line: string) => void): Promise<number> {
  return runSteps(STEPS, tell);
}

/**
 * Runs the install steps in order. If a step fails, reports the failure and continues with the next
 * step. Resolves with the exit code, which is 1 if any step has failed.
 */
export async function runSteps(
  steps: readonly Step[],
  tell: (line: string) => void,
): Promise<number> {
  ensureDirSync(INSTALLED);
  let exitCode = 0;
  for (const { what, command, args, cwd, env } of steps) {
    try {
      const options = { cwd, timeout: STEP_MS_MAX, env: { ...process.env, ...env } };
      await promisify(execFile)(command, args, options);
      tell(`installed: ${what}`);
    } catch (error) {
      tell(`not installed: ${what}: ${said(error)}`);
      exitCode = 1;
    }
  }
  return exitCode;
}
