/**
 * A check that lacks a tool or a permission prints a line that begins with "skipped", and exits with
 * code 0. CI then passes on any machine, but the release command does not count the step as passed.
 */
import { stripVTControlCharacters } from 'node:util';
import type { Reporter } from 'vitest/node';

export function skipsIn(output: string): string[] {
  return [...new Set(stripVTControlCharacters(output).match(/^(?:skipped|SKIPPED)[: ].*/gm))];
}

/** The line for an exception that has excused nothing. The release command shows it too. */
export function unusedException(name: string): string {
  return `unused exception: ${name}`;
}

export function unusedExceptionsIn(output: string): string[] {
  return output.split('\n').filter((line) => line.startsWith(unusedException('')));
}

/** Prints a line that begins with "SKIPPED" for each test file that has skipped tests. */
export const skipReporter: Reporter = {
  onTestModuleEnd(file) {
    // Vitest also skips the tests that `-t` leaves out, and those after a failed hook.
    if (file.project.globalConfig.testNamePattern || !file.ok()) return;
    const [first, ...others] = file.children.allTests('skipped');
    if (first === undefined) return;
    const more = others.length > 0 ? ` and ${others.length} more` : '';
    console.log(
      `SKIPPED: "${first.fullName}"${more}; the condition is in ${file.relativeModuleId}`,
    );
  },
};
