/**
 * Stores the latest mutation testing results in `found.txt`. Each line covers one mutant and one
 * check (`Finder`) that is expected to detect it. A mutant that was never run has no line.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Finding } from './finders.ts';
import type { Finder, Mutants } from './mutant.ts';

export interface Result {
  readonly name: string;
  readonly finder: Finder;
  readonly finding: Finding;
}

const FILE = fileURLToPath(new URL('found.txt', import.meta.url));

export function resultText({ name, finder, finding }: Result): string {
  const { isFound, as, effort, seconds } = finding;
  const verdict = isFound ? as : 'NOT FOUND';
  return `${keyOf(name, finder)} | ${verdict} | ${effort} | ${seconds.toFixed(1)} s`;
}

function finderText(finder: Finder): string {
  switch (finder.kind) {
    case 'model-check':
      return 'model check';
    case 'swarm':
      return 'swarm';
    case 'storage-crashes':
      return `storage crashes (${finder.subject})`;
    case 'tests':
      return finder.file.replace(/\.test\.ts$/, '');
  }
}

/**
 * Lists every case in which a test suite is expected to detect a mutant, but the stored results
 * show that the suite missed the mutant or was never run against it.
 */
export function notFound(mutants: Mutants): string[] {
  const written = writtenLines();
  return keysOf(mutants).filter((key) => (written.get(key) ?? 'NOT FOUND').includes('NOT FOUND'));
}

/** New results replace earlier ones, and results of deleted mutants are dropped. */
export function writeResults(results: readonly Result[], mutants: Mutants): void {
  const lines = writtenLines();
  for (const result of results) lines.set(keyOf(result.name, result.finder), resultText(result));
  const kept = keysOf(mutants).flatMap((key) => lines.get(key) ?? []);
  writeFileSync(FILE, `${kept.join('\n')}\n`);
}

function keysOf(mutants: Mutants): string[] {
  return Object.entries(mutants).flatMap(([name, { finders }]) =>
    finders.map((finder) => keyOf(name, finder)),
  );
}

function keyOf(name: string, finder: Finder): string {
  return `${name} | ${finderText(finder)}`;
}

function writtenLines(): Map<string, string> {
  const text = existsSync(FILE) ? readFileSync(FILE, 'utf8') : '';
  const lines = text.split('\n').filter((line) => line !== '');
  return new Map(lines.map((line) => [line.split(' | ').slice(0, 2).join(' | '), line]));
}
