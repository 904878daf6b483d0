import { readJsonSync } from 'fs-extra/esm';
import { readdirSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));

export interface SourceFile {
  /** The path relative to the project root, such as `src/base/branded-type.ts`. */
  readonly path: string;
  readonly text: string;
}

/** Every TypeScript file under a folder of the project, generated code aside. */
export function sourceFiles(folder: string): SourceFile[] {
  return textFiles(folder, ['.ts', '.tsx']);
}

/**
 * Returns the files under `folder` whose names end with one of `endings`. Generated code is
 * skipped.
 */
export function textFiles(
  folder: string,
  endings: readonly string[],
  { recursive = true }: { readonly recursive?: boolean } = {},
): SourceFile[] {
  return readdirSync(`${ROOT}${folder}`, { withFileTypes: true, recursive })
    .filter((entry) => entry.isFile() && endings.some((ending) => entry.name.endsWith(ending)))
    .map((entry) => relative(ROOT, `${entry.parentPath}/${entry.name}`))
    .filter((path) => !path.includes('/generated/'))
    .sort()
    .map((path) => ({ path, text: readFileSync(`${ROOT}${path}`, 'utf8') }));
}

/**
 * Removes the comments from source text, so that a check for forbidden names applies only to the
 * code.
 */
export function withoutComments(text: string): string {
  return text.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/(^|\s)\/\/.*$/gm, '$1');
}

export function readJson(path: string): unknown {
  return readJsonSync(`${ROOT}${path}`);
}

/** Returns the second component of a path: `raft` for `src/raft/raft-node.ts`. */
export function topFolder(path: string): string {
  return path.split('/')[1]!;
}
