import { build } from 'esbuild';
import path from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { crc32c, crc32cPure, installNativeCrc32c } from '../../../src/base/crc32c.ts';
import { installNativeChecksum } from '../../../src/client/node/native-checksum.ts';

const CLIENT = path.resolve(import.meta.dirname, '../../../src/client/index.ts');
/** Optional native packages, which the application installs itself. */
const OPTIONAL = ['snappy', 'lz4-napi', '@toondepauw/node-zstd'];

afterEach(() => installNativeCrc32c(crc32cPure));

describe('the native checksum of the client', () => {
  it('can be loaded, and computes the same CRC-32C as the JavaScript implementation', () => {
    expect(installNativeChecksum()).toBe(true);
    const bytes = Uint8Array.from({ length: 1000 }, (_, at) => at);
    expect(crc32c(bytes)).toBe(crc32cPure(bytes));
  });

  it('causes no warnings when the client is bundled with esbuild', async () => {
    const options = { bundle: true, platform: 'node', format: 'esm', write: false } as const;
    const entryPoints = [CLIENT];
    const { warnings } = await build({ ...options, entryPoints, external: OPTIONAL });
    expect(warnings).toEqual([]);
  });
});
