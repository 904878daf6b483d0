// Packs `flotilla-client`, the client without the broker, from a finished build:
//
//   node config/tooling/pack-client.mjs [DESTINATION]
import { removeSync } from 'fs-extra/esm';
import { execSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { writeClientPackage } from './build/client-package.mjs';

const directory = mkdtempSync(join(tmpdir(), 'flotilla-client-'));
try {
  await writeClientPackage('dist', directory);
  // npm is a batch file on Windows, so it needs a shell. Passing the path in the environment avoids quoting.
  const env = { ...process.env, npm_config_pack_destination: resolve(process.argv[2] ?? '.') };
  execSync('npm pack --loglevel=error', { cwd: directory, env, stdio: 'inherit' });
} finally {
  removeSync(directory);
}
