/** Starts the Java and Python applications. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Program } from '../../support/program.ts';
import { APPS_CLASS_PATH, APPS_PYTHON } from './install.ts';

const SMALL_JVM = [
  ...['-Xms64m', '-Xmx256m', '-XX:MaxMetaspaceSize=160m', '-XX:ReservedCodeCacheSize=64m'],
  ...['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xss512k'],
];

/**
 * Returns the JVM options. `classPath` is the path of a text file to which Maven wrote the class
 * path.
 */
export function javaOptions(classPath = APPS_CLASS_PATH): string[] {
  return [...SMALL_JVM, '-cp', readFileSync(classPath, 'utf8')];
}

/** Returns the tool's output. Node's own error would begin with the whole class path. */
export function runJavaTool(main: string, args: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile('java', [...javaOptions(), main, ...args], (error, stdout, stderr) => {
      if (error === null) return resolve(stdout);
      const said = `${stderr}${stdout}`.replaceAll(/^(?:SLF4J|\s+at ).*\n/gm, '');
      reject(new Error(`${main} failed: ${said}`));
    });
  });
}

export class JavaProcess extends Program {
  constructor(args: readonly string[], logPath: string) {
    super(['java', ...javaOptions(), ...args], logPath);
  }
}

export class PythonProcess extends Program {
  constructor(args: readonly string[], logPath: string, env: Readonly<Record<string, string>>) {
    super([APPS_PYTHON, '-B', ...args], logPath, { env });
  }
}
