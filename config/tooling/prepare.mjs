// The `prepare` script, which builds the project during `npm ci`. Running `npx flotilla` in this
// directory also triggers `prepare`, because npm links the directory into its cache. In that case,
// an existing build is kept, because a running cluster may be using its files.
import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const isForNpx = process.env.npm_command === 'exec';
if (!isForNpx || !existsSync('dist/command/main.js')) {
  execSync('npm run --silent build', { stdio: 'inherit' });
}
