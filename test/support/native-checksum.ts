// Checksums are a large part of a simulation's time.
import zlib from 'node:zlib';
import { installNativeCrc32c } from '../../src/base/crc32c.ts';

installNativeCrc32c(zlib);
