// Builds the files that the package ships, for both `npm run build` and the tests.
import { copySync, ensureDirSync, removeSync } from 'fs-extra/esm';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { bundleBrowser } from './bundle-browser.mjs';
import { bundleCommand } from './bundle-command.mjs';
import { bundleConsole } from './bundle-console.mjs';
import { bundleLibrary } from './bundle-library.mjs';
import { writeTypes } from './write-types.mjs';

/** The .proto files that the package ships for clients. The others are internal to brokers. */
const CLIENT_PROTOS = ['flotilla', 'group', 'cluster', 'transaction', 'share'];

export async function bundleAll(directory) {
  ensureDirSync(directory);
  const dist = realpathSync(directory);
  copyProtocol(dist);
  copySync('src/gateway/http/openapi.json', join(dist, 'openapi.json'));
  writeTypes(dist);
  await bundleLibrary(dist);
  await bundleCommand(dist);
  await bundleBrowser(dist);
  // This comes last, because test/support/built-command.ts takes it as the sign of a complete build.
  await bundleConsole(dist);
}

function copyProtocol(dist) {
  removeSync(join(dist, 'proto'));
  for (const name of CLIENT_PROTOS) {
    copySync(`src/protocol/${name}.proto`, join(dist, `proto/${name}.proto`));
  }
}
