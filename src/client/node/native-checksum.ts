/**
 * Loads the native CRC-32C module. It is ten times as fast as the JavaScript version, and every
 * batch that is sent or read needs a checksum.
 */
import { createRequire } from 'node:module';
import type { Crc32c } from '../../base/crc32c.ts';
import { installCheckedCrc32c } from '../../base/native-crc32c.ts';

let isWanted = false;

/**
 * Loads the native module once. The load is deferred, so that it runs while the client is waiting
 * for its connection.
 */
export function wantNativeChecksum(): void {
  if (isWanted) return;
  isWanted = true;
  setImmediate(installNativeChecksum);
}

/** Returns false if there is no native module. Everything works without it, only more slowly. */
export function installNativeChecksum(): boolean {
  try {
    // Use `require`: bundlers follow an `import`, and most of them cannot bundle native code.
    const load = createRequire(import.meta.url);
    installCheckedCrc32c((load('@node-rs/crc32') as { readonly crc32c: Crc32c }).crc32c);
    return true;
  } catch {
    return false;
  }
}
