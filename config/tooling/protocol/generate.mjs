// Generates src/protocol/generated from src/protocol/*.proto and the list of Kafka APIs. `npm run
// build`, the type check and the tests all run this first. It does nothing if its inputs have not
// changed.
import { ensureDirSync, removeSync } from 'fs-extra/esm';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  readFileSync,
  realpathSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import protobuf from 'protobufjs';
import { compactTableOf } from './compact.mjs';
import { declarationsOf } from './declarations.mjs';
import { visibleNames } from './visible-names.mjs';

const SOURCE = fileURLToPath(new URL('../../../src/protocol', import.meta.url));
const TARGET = path.join(SOURCE, 'generated');
const STAMP = 'sources.sha256';
/** The .proto files that also get a compact table (compact.mjs) for the browser builds. */
const COMPACT = ['flotilla', 'group', 'cluster', 'metadata', 'transaction', 'share'];
const PBJS = createRequire(import.meta.url).resolve('protobufjs-cli/bin/pbjs');

const OPTIONS = [
  // Do not add --sparse. It omits the types that an imported message refers to, so the generated
  // code fails at run time.
  ...['--target', 'static-module', '--wrap', 'esm', '--es6'],
  ...['--dependency', '../protobuf-runtime.js', '--force-number'],
  // Generate only `encode` and `decode`. This cuts the code to a tenth, and none of it reads a
  // schema at run time.
  ...['--no-create', '--no-verify', '--no-convert', '--no-delimited'],
  ...['--no-typeurl', '--no-service', '--no-comments'],
];

function protoFiles() {
  return visibleNames(SOURCE).filter((name) => name.endsWith('.proto'));
}

function kafkaApiFiles() {
  return visibleNames(path.join(SOURCE, 'kafka/apis')).toSorted();
}

/** Returns a hash that changes whenever the generator or one of its inputs changes. */
function stampOfSources() {
  const hash = createHash('sha256');
  const tools = visibleNames(import.meta.dirname).map((name) =>
    path.join(import.meta.dirname, name),
  );
  for (const file of [...tools, ...protoFiles().map((name) => path.join(SOURCE, name))]) {
    hash.update(`${path.basename(file)}\n`).update(readFileSync(file));
  }
  return hash.update(kafkaApiFiles().join('\n')).digest('hex');
}

function generateMessages(file, target) {
  const name = path.basename(file, '.proto');
  const proto = path.join(SOURCE, file);
  if (/\bs?fixed64\b/.test(readFileSync(proto, 'utf8'))) {
    throw new Error(`${file}: protobuf-runtime.js does not read fixed64 fields`);
  }
  const args = ['--root', name, '--path', SOURCE, proto];
  const code = execFileSync(process.execPath, [PBJS, ...OPTIONS, ...args], { encoding: 'utf8' });
  // pbjs reports no error for a message type that it cannot resolve. It just emits the type's name
  // without a package, so search the output for such names.
  const [unresolved] = /\$root\.[A-Z]\w*/.exec(code) ?? [];
  if (unresolved !== undefined) throw new Error(`${file}: ${unresolved} is not there`);
  const root = new protobuf.Root().loadSync(proto).resolveAll();
  const head = `/* oxlint-disable */\n// Generated from ${file}; not edited by hand.\n`;
  writeFileSync(path.join(target, `${name}.js`), head + code);
  writeFileSync(path.join(target, `${name}.d.ts`), head + declarationsOf(root));
  if (COMPACT.includes(name)) {
    writeFileSync(path.join(target, `${name}-table.ts`), head + compactTableOf(root));
  }
}

/** Returns a module that re-exports each API in src/protocol/kafka/apis under its Kafka name. */
function kafkaApiList() {
  const lines = kafkaApiFiles().map((file) => {
    const words = path.basename(file, '.ts').split('-');
    const name = words.map((word) => word[0].toUpperCase() + word.slice(1)).join('');
    const exported = name[0].toLowerCase() + name.slice(1);
    return `export { ${exported} as ${name} } from '../kafka/apis/${file}';\n`;
  });
  return `// Generated from src/protocol/kafka/apis; not edited by hand.\n${lines.join('')}`;
}

function stampOfTarget() {
  try {
    return readFileSync(path.join(TARGET, STAMP), 'utf8');
  } catch {
    return undefined;
  }
}

/**
 * Removes the temporary directories of generator processes that were killed before they finished.
 * Otherwise, the type check and other tools would read those files too.
 */
function removeLeftovers() {
  for (const name of visibleNames(SOURCE)) {
    const pid = /^generated\.(\d+)$/.exec(name)?.[1];
    if (pid !== undefined && !isRunning(Number(pid))) removeSync(path.join(SOURCE, name));
  }
}

function isRunning(pid) {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error.code === 'EPERM';
  }
}

export function generateProtocol() {
  removeLeftovers();
  const stamp = stampOfSources();
  const isThere = protoFiles().every((name) =>
    existsSync(path.join(TARGET, `${name.slice(0, -6)}.js`)),
  );
  if (isThere && stampOfTarget() === stamp) return;
  const fresh = path.join(SOURCE, `generated.${process.pid}`);
  try {
    ensureDirSync(fresh);
    for (const file of protoFiles()) generateMessages(file, fresh);
    writeFileSync(path.join(fresh, 'kafka-apis.ts'), kafkaApiList());
    replaceGenerated(fresh);
  } finally {
    removeSync(fresh);
  }
  writeFileSync(path.join(TARGET, STAMP), stamp);
}

/**
 * Replaces the generated files one at a time, so that a concurrent process always finds either the
 * old or the new version of each file.
 */
function replaceGenerated(fresh) {
  ensureDirSync(TARGET);
  // Remove the hash of the inputs first. An interruption would leave a mix of old and new files,
  // which matches neither the old hash nor the new one.
  removeSync(path.join(TARGET, STAMP));
  const names = visibleNames(fresh);
  for (const name of names) renameSync(path.join(fresh, name), path.join(TARGET, name));
  for (const name of visibleNames(TARGET).filter((old) => !names.includes(old) && old !== STAMP)) {
    removeSync(path.join(TARGET, name));
  }
}

// Generate only if this file was run as a script. Compare real paths, because Node resolves
// symbolic links in `import.meta.url` but not in `process.argv[1]`.
const started = process.argv[1];
if (started && realpathSync(started) === fileURLToPath(import.meta.url)) generateProtocol();
