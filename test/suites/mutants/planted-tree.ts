/**
 * Copies the sources and tests to a temporary directory for mutation testing. One deliberate bug at
 * a time is applied to the copy.
 */
import { copySync, removeSync } from 'fs-extra/esm';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { invariant } from '../../../src/base/invariant.ts';
import type { Edit } from './mutant.ts';

export const PROJECT = fileURLToPath(new URL('../../..', import.meta.url));

/**
 * These are copied and not linked, because Node would resolve a linked file's imports in the
 * original tree.
 */
const COPIED = ['src', 'test', 'config', 'package.json', 'tsconfig.json'];
const LINKED = ['docs', 'bench'];

export class PlantedTree {
  readonly directory: string;

  constructor() {
    this.directory = mkdtempSync(join(tmpdir(), 'flotilla-mutants-'));
    for (const name of COPIED) {
      copySync(join(PROJECT, name), join(this.directory, name));
    }
    for (const name of LINKED) this.link(name);
    // Link every entry of node_modules except `.cache`, so that this copy gets its own build cache.
    mkdirSync(join(this.directory, 'node_modules'));
    for (const name of readdirSync(join(PROJECT, 'node_modules'))) {
      if (name !== '.cache') this.link(`node_modules/${name}`);
    }
  }

  /** Applies the edits for the duration of `use`. */
  async withEdits<T>(edits: readonly Edit[], use: () => Promise<T>): Promise<T> {
    const changed = applyEdits(edits);
    try {
      for (const [file, text] of changed) this.write(file, text);
      return await use();
    } finally {
      for (const file of changed.keys()) this.write(file, readSource(file));
    }
  }

  remove(): void {
    removeSync(this.directory);
  }

  private link(path: string): void {
    symlinkSync(join(PROJECT, path), join(this.directory, path));
  }

  private write(file: string, text: string): void {
    writeFileSync(join(this.directory, 'src', file), text);
  }
}

/** Returns the edited text of each file. Throws unless each search text matches exactly once. */
export function applyEdits(edits: readonly Edit[]): Map<string, string> {
  const changed = new Map<string, string>();
  for (const { file, search, replace } of edits) {
    const parts = (changed.get(file) ?? readSource(file)).split(search);
    invariant(parts.length === 2, `src/${file} has once: ${search}`);
    changed.set(file, parts.join(replace));
  }
  return changed;
}

function readSource(file: string): string {
  return readFileSync(join(PROJECT, 'src', file), 'utf8');
}
