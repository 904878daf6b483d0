/**
 * Benchmarks the native and the JavaScript implementations of CRC-32C. Run it with `npm run bench --
 * micro crc`.
 */
import zlib from 'node:zlib';
import { crc32c, crc32cPure, installNativeCrc32c } from '../../src/base/crc32c.ts';
import { measure } from '../support/micro.ts';

installNativeCrc32c(zlib);
for (const size of [128, 256, 1024, 16_384, 1_048_576]) {
  const bytes = new Uint8Array(size).fill(7);
  measure(`crc32c native ${size} B`, size, () => crc32c(bytes));
  measure(`crc32c pure ${size} B`, size, () => crc32cPure(bytes));
}
