/** `npm run suite -- macos` follows the README under an emulation of macOS (emulation.cjs). */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { CLEAN_STOP } from '../../../src/storage/log-files.ts';
import { ROOT } from '../../support/built-command.ts';
import { codeBlocks, isShell } from '../../support/code-blocks.ts';
import { inNamespaces, missingPrograms } from '../../support/namespaces.ts';
import { Results } from '../interop/results.ts';

const COPIED = ['package.json', 'tsconfig.json', 'LICENSE', 'README.md', 'config', 'src'];
const BANNER_END = 'Ctrl-C stops all brokers.';
const STEP_MS_MAX = 300_000;
/** After a kill, a restart needs over twice as many syncs as after a clean stop. */
const RESTART_SYNCS_PER_REPLICA_MAX = 5;

/** A copy of the sources, in a folder that the Finder has visited. */
class Checkout {
  readonly directory: string;
  readonly syncLog: string;
  private readonly env: NodeJS.ProcessEnv;

  constructor(parent: string) {
    this.directory = join(parent, 'My Projects/flotilla');
    this.syncLog = join(parent, 'syncs');
    const NODE_OPTIONS = `--require ${JSON.stringify(join(import.meta.dirname, 'emulation.cjs'))}`;
    this.env = { ...process.env, NODE_OPTIONS, FLOTILLA_SYNC_LOG: this.syncLog };
    for (const name of COPIED) cpSync(join(ROOT, name), this.path(name), { recursive: true });
    symlinkSync(join(ROOT, 'node_modules'), this.path('node_modules'));
    for (const name of readdirSync(this.path('src'), { withFileTypes: true })) {
      if (name.isDirectory()) mkdirSync(this.path(`dist/${name.name}`), { recursive: true });
    }
    for (const name of ['src', 'config', 'dist']) this.visitWithFinder(name);
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  visitWithFinder(name: string): void {
    for (const entry of readdirSync(this.path(name), { withFileTypes: true })) {
      if (entry.isDirectory()) this.visitWithFinder(join(name, entry.name));
    }
    writeFileSync(this.path(join(name, '.DS_Store')), Buffer.from([0, 0, 0, 1]));
  }

  async run(line: string): Promise<string> {
    const command = line.replaceAll('npx flotilla', 'node dist/command/main.js');
    const options = { cwd: this.directory, env: this.env, timeout: STEP_MS_MAX };
    const { stdout, stderr } = await promisify(execFile)('bash', ['-c', command], options);
    return stdout + stderr;
  }

  /** Resolves with a function that presses Ctrl-C. */
  async start(...args: string[]): Promise<() => Promise<void>> {
    const options = { cwd: this.directory, env: this.env, timeout: STEP_MS_MAX };
    const dev = spawn(process.execPath, ['dist/command/main.js', 'dev', ...args], options);
    const exited = once(dev, 'close');
    let output = '';
    for (const stream of [dev.stdout, dev.stderr]) stream.on('data', (text) => (output += text));
    while (!output.includes(BANNER_END)) {
      assert.equal(dev.exitCode ?? dev.signalCode, null, output);
      await sleep(50);
    }
    return async () => {
      // The terminal sends one signal, and npm passes on another.
      dev.kill('SIGINT');
      await sleep(5);
      dev.kill('SIGINT');
      assert.deepEqual(await exited, [0, null], output);
    };
  }

  replicas(): string[] {
    return [1, 2, 3].flatMap((id) => {
      const data = this.path(`.flotilla/broker-${id}/data`);
      const names = readdirSync(data).filter((name) => /-\d+$/.test(name));
      return names.map((name) => join(data, name));
    });
  }
}

function stepsOf(checkout: Checkout): Record<string, () => Promise<string | void>> {
  let stop: () => Promise<void>;
  return {
    'the build ignores the files of the Finder': async () => {
      await checkout.run('npm run --silent build');
      assert.equal(await checkout.run('node -e "require(\'./config/platform.cjs\')"'), 'darwin\n');
    },

    'dev rejects a port that another program has on localhost': async () => {
      const other = createServer((socket) => socket.destroy());
      // Unlike Linux, a Mac would also let `dev` bind the port if this were the wildcard address.
      const [failure] = await once(other.listen(9092, '::1'), 'listening').catch((error) => [
        error,
      ]);
      if (failure) return 'not checked, because there is no IPv6';
      await assert.rejects(checkout.start(), /Port 9092 .* is in use by another program/);
      other.close();
      return undefined;
    },

    "the README's steps": async () => {
      stop = await checkout.start();
      const blocks = codeBlocks(readFileSync(checkout.path('README.md'), 'utf8'));
      const program = blocks.find(({ code }) => code.startsWith('// hello.mjs'))!;
      writeFileSync(checkout.path('hello.mjs'), program.code);
      const lines = blocks.filter(isShell).flatMap(({ code }) => code.trim().split('\n'));
      let output = '';
      for (const line of lines) {
        if (!/^(?:npm|npx --yes) /.test(line)) output += await checkout.run(line);
      }
      assert.match(output, /Offset 0: ann ordered tea/);
      assert.match(output, /second run: offset 3, value 4/);
      assert.match(output, /records\/s.*^demo +2 +\d/ms);
    },

    'Ctrl-C stops every replica cleanly': async () => {
      await checkout.run('npx flotilla topic create wide --partitions 21');
      await checkout.run('seq 1 1000 | npx flotilla produce wide');
      await stop();
      const killed = checkout.replicas().filter((path) => !existsSync(join(path, CLEAN_STOP)));
      assert.deepEqual(killed, []);
    },

    'a restart finds its data among the files of the Finder, with few syncs': async () => {
      checkout.visitWithFinder('.flotilla');
      writeFileSync(checkout.syncLog, '');
      stop = await checkout.start('--http-port', '8181');
      const [syncs, replicas] = [statSync(checkout.syncLog).size, checkout.replicas().length];
      await stop();
      assert.ok(syncs > 0 && syncs <= RESTART_SYNCS_PER_REPLICA_MAX * replicas, `${syncs} syncs`);
      return `${syncs} syncs for ${replicas} replicas`;
    },

    'dev remembers its ports': async () => {
      stop = await checkout.start();
      const consume = 'npx flotilla consume wide -o start -e --broker ws://localhost:8181';
      assert.match(await checkout.run(consume), /^1,000 records/m);
      await stop();
    },
  };
}

async function run(directory: string): Promise<number> {
  const checkout = new Checkout(directory);
  writeFileSync(checkout.path('config/platform.cjs'), 'console.log(process.platform);\n');
  const results = new Results(console.log);
  for (const [name, step] of Object.entries(stepsOf(checkout))) {
    if (!(await results.try(name, step))) break;
  }
  console.log(results.summary().join('\n'));
  return results.hasFailed ? 1 : 0;
}

// The README's ports may be in use, so the suite needs a network of its own.
const missing = missingPrograms();
if (missing.length > 0) console.log(`skipped macos: it needs ${missing.join(', ')}`);
process.exit(missing.length > 0 ? 0 : await inNamespaces(run));
