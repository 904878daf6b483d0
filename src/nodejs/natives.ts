import { isUtf8 } from 'node:buffer';
import zlib from 'node:zlib';
import { installNativeCrc32c } from '../base/crc32c.ts';
import { installUtf8Check } from '../record/json-line.ts';
import { installRecordCodecs } from './compression-codecs.ts';
import { unsupportedNode } from './node-version.ts';

/**
 * Gives the platform-independent layers Node's checksum, UTF-8 check and codecs. Every program that reads or
 * writes batches calls this first.
 */
export function installNatives(): void {
  const unsupported = unsupportedNode(process.versions);
  if (unsupported !== undefined) throw new Error(unsupported);
  installNativeCrc32c(zlib);
  installUtf8Check(isUtf8);
  installRecordCodecs();
}
