// Writes the declaration files that the entry points import, directly or indirectly, to dist/types.
// They are marked as CommonJS, which both CommonJS and ES modules can import. As a result,
// TypeScript sees only one copy of each class, as Node does at run time.
import { copySync, outputFileSync, removeSync } from 'fs-extra/esm';
import { spawnSync } from 'node:child_process';
import { globSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { BROWSER_ENTRIES } from './bundle-browser.mjs';
import { NODE_ENTRIES } from './bundle-library.mjs';

/** The public types use `Symbol.asyncDispose`, which an application's `lib` setting may not include. */
const LIB = '/// <reference lib="esnext.disposable" />\n';

export function writeTypes(dist) {
  using declared = mkdtempDisposableSync(join(tmpdir(), 'flotilla-types-'));
  declare(declared.path);
  const target = join(dist, 'types');
  removeSync(target);
  const entries = Object.values(NODE_ENTRIES).concat(Object.values(BROWSER_ENTRIES));
  const roots = entries.map((path) => join(declared.path, `${path}.d.ts`));
  for (const [file, text] of declarationsFrom(roots)) {
    const shipped = (roots.includes(file) ? LIB : '') + text;
    outputFileSync(join(target, relative(declared.path, file)), shipped);
  }
  // Write a .d.mts file for each entry point. Without it, TypeScript would allow a default import
  // from all of them.
  for (const [name, path] of Object.entries(NODE_ENTRIES)) {
    outputFileSync(join(target, `${name}.d.mts`), moduleOf(name, path));
  }
  for (const [name, path] of Object.entries(BROWSER_ENTRIES)) {
    if (path === NODE_ENTRIES[name]) continue;
    outputFileSync(join(target, `browser-${name}.d.mts`), moduleOf(name, path));
  }
  outputFileSync(join(target, 'package.json'), '{ "type": "commonjs" }\n');
}

/** Type errors do not fail the build. `npm run check` reports them. */
function declare(directory) {
  const tsc = 'node_modules/typescript/bin/tsc';
  const args = [tsc, '-p', 'config/tooling/tsconfig.types.json', '--outDir', directory];
  spawnSync(process.execPath, args, { stdio: 'inherit' });
  for (const file of globSync('protocol/**/*.d.ts', { cwd: 'src' })) {
    copySync(join('src', file), join(directory, file));
  }
}

/** The full client also has a default export, as kafkajs does. */
function moduleOf(name, path) {
  const all = `export * from './${path}.js';\n`;
  if (name !== 'client') return all;
  return `${all}import * as client from './${path}.js';\nexport default client;\n`;
}

/** The text of `roots` and of every declaration file that they import, by path. */
export function declarationsFrom(roots) {
  const texts = new Map();
  const files = new Set(roots);
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    texts.set(file, text);
    for (const [, path] of text.matchAll(/\b(?:from |import[ (])['"](\.[^'"]*)\.[jt]s['"]/g)) {
      files.add(join(dirname(file), `${path}.d.ts`));
    }
  }
  return texts;
}
