// Makes src/protocol/generated from src/protocol/*.proto and the list of Kafka's APIs. `npm run build`, the type check and the
// tests begin with it; it does nothing while its sources are the same.
import { ensureDirSync, removeSync } from 'fs-extra/esm';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  readdirSync,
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

const SOURCE = fileURLToPath(new URL('../../../src/protocol', import.meta.url));
const TARGET = path.join(SOURCE, 'generated');
const STAMP = 'sources.sha256';
/** Browsers load these as tables. */
const COMPACT = ['flotilla', 'group', 'cluster', 'transaction', 'share'];
const PBJS = createRequire(import.meta.url).resolve('protobufjs-cli/bin/pbjs');

const OPTIONS = [
  // Not --sparse: it leaves out what an imported message refers to, and the code then fails when it is used.
  ...['--target', 'static-module', '--wrap', 'esm', '--es6'],
  ...['--dependency', '../protobuf-runtime.js', '--force-number'],
  // Encode and decode only: a tenth of the code, and nothing that reads a schema at run time.
  ...['--no-create', '--no-verify', '--no-convert', '--no-delimited'],
  ...['--no-typeurl', '--no-service', '--no-comments'],
];

function protoFiles() {
  return readdirSync(SOURCE).filter((name) => name.endsWith('.proto'));
}

function kafkaApiFiles() {
  return readdirSync(path.join(SOURCE, 'kafka/apis')).toSorted();
}

/** Changes with every source and with the generator. */
function stampOfSources() {
  const hash = createHash('sha256');
  const tools = readdirSync(import.meta.dirname).map((name) =>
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
  // The code generator does not complain when it cannot find a message; it writes its name without a package.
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

/** Every file of src/protocol/kafka/apis, under the name of its API. */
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

/** Of a process that was ended while it made them. The type check and others would read them too. */
function removeLeftovers() {
  for (const name of readdirSync(SOURCE)) {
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

/** File by file, so that what runs meanwhile finds each, old or new. */
function replaceGenerated(fresh) {
  ensureDirSync(TARGET);
  // If this is interrupted, the files are of two kinds, and no stamp is true.
  removeSync(path.join(TARGET, STAMP));
  const names = readdirSync(fresh);
  for (const name of names) renameSync(path.join(fresh, name), path.join(TARGET, name));
  for (const name of readdirSync(TARGET).filter((old) => !names.includes(old) && old !== STAMP)) {
    removeSync(path.join(TARGET, name));
  }
}

// Node knows this file by its real path, also where one came here over a link.
const started = process.argv[1];
if (started && realpathSync(started) === fileURLToPath(import.meta.url)) generateProtocol();
