/** Writes the debug archive one file at a time, up to a size limit. */
import { createWriteStream } from 'node:fs';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { messageOf } from '../../base/error-message.ts';
import { systemClock } from '../../client/system-clock.ts';
import { withTimeout } from '../../platform/timers.ts';
import { systemSentence } from '../output/render-error.ts';
import type { BundledFile } from './debug-bundle-contents.ts';
import type { Redactor } from './redactor.ts';
import { TAR_END, tarEntry } from './tar.ts';

const FILE_BYTES_MAX = 8 * 1024 * 1024;
const ALL_BYTES_MAX = 256 * 1024 * 1024;
const READ_MS_MAX = 15_000;

export interface WrittenFile {
  readonly name: string;
  readonly about: string;
  readonly bytes: number;
  /** Why the file's contents could not be read. */
  readonly fault?: string;
}

/** Writes the debug archive to `path`. Rejects if that file already exists. */
export async function writeBundle(
  path: string,
  files: readonly BundledFile[],
  redactor: Redactor,
): Promise<readonly WrittenFile[]> {
  const written: WrittenFile[] = [];
  const folder = `flotilla-debug`;
  async function* archive(): AsyncGenerator<Uint8Array> {
    let total = 0;
    for (const file of files) {
      const { name, about } = file;
      const { text, fault } = await readWithTimeout(file);
      const clean = file.isLog === true ? redactor.log(text) : redactor.text(text);
      const bytes = Buffer.from(clean).subarray(0, FILE_BYTES_MAX);
      if (total + bytes.length > ALL_BYTES_MAX) return;
      total += bytes.length;
      written.push({
        name,
        about,
        bytes: bytes.length,
        ...(fault === undefined ? {} : { fault: redactor.text(fault) }),
      });
      yield* tarEntry(`${folder}/${name}`, bytes, Date.now());
    }
    yield TAR_END;
  }
  const file = createWriteStream(path, { flags: 'wx', mode: 0o600 });
  await pipeline(Readable.from(archive()), createGzip(), file);
  return written;
}

/** Reads with a timeout, so that an unreachable broker does not block the remaining files. */
async function readWithTimeout(file: BundledFile): Promise<{ text: string; fault?: string }> {
  try {
    const text = await withTimeout(systemClock, READ_MS_MAX, file.read(), () => {
      throw new Error(`no response within ${READ_MS_MAX / 1000} s`);
    });
    return { text };
  } catch (error) {
    const fault = systemSentence(error) ?? messageOf(error);
    return { text: `This could not be read: ${fault}\n`, fault };
  }
}
