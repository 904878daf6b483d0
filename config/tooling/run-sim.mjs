// Implements `npm run sim`: bundles src/sim/main.ts and its imports into one file, and runs it. The
// bundle lets each simulator process start immediately. The file is named after a hash of its
// content, so editing the sources does not affect a run in progress.
import { ensureDirSync } from 'fs-extra/esm';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { build } from 'esbuild';

const FOLDER = 'node_modules/.cache/sim';

const { outputFiles } = await build({
  entryPoints: ['src/sim/main.ts'],
  outfile: `${FOLDER}/main.mjs`,
  bundle: true,
  write: false,
  platform: 'node',
  format: 'esm',
  target: 'node26',
  packages: 'external',
  sourcemap: 'inline',
  logLevel: 'warning',
});
const { contents } = outputFiles[0];
const program = `${FOLDER}/${createHash('sha256').update(contents).digest('hex').slice(0, 12)}.mjs`;
if (!existsSync(program)) {
  ensureDirSync(FOLDER);
  writeFileSync(`${program}.${process.pid}`, contents);
  renameSync(`${program}.${process.pid}`, program);
}

const child = spawn(
  process.execPath,
  ['--enable-source-maps', '--max-semi-space-size=32', program, ...process.argv.slice(2)],
  { stdio: 'inherit' },
);
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => child.kill(signal));
child.on('exit', (code, signal) => {
  process.exitCode = signal === null ? code : 1;
});
