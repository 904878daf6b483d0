import { readFile } from 'node:fs/promises';
import { textOf } from '../base/decode-text.ts';

/** Reads a secret, a key or a settings file. Throws NotText if it is not UTF-8. */
export async function readTextFile(path: string): Promise<string> {
  return textOf(await readFile(path), path);
}
