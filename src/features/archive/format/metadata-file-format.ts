/**
 * The file format of the archive's metadata: a line with the format version, a line of JSON, and a
 * checksum. Three kinds of file use it:
 *
 * - `head`: a partition's manifest, which lists its archived objects.
 * - `page`: a list of older objects, moved out of the manifest to keep it small.
 * - `catalog`: a snapshot of the cluster metadata and group offsets.
 */
import type { z } from 'zod';
import { MalformedBytes } from '../../../base/byte-reader.ts';
import {
  decodeCheckedText,
  encodeCheckedText,
} from '../../../storage/disk/checksummed-text-file.ts';

type Kind = 'head' | 'page' | 'catalog';

const FORMAT = 1;

/**
 * Thrown for a file that a newer Flotilla version wrote in a newer format. The file is not damaged,
 * and must be left unchanged.
 */
export class NewerFormat extends Error {
  override readonly name = 'NewerFormat';
}

export function encodeDocument(kind: Kind, content: unknown): Uint8Array {
  return encodeCheckedText([`flotilla-archive-${kind} ${FORMAT}`, JSON.stringify(content)]);
}

/** Throws MalformedBytes or NewerFormat. */
export function decodeDocument<T>(kind: Kind, schema: z.ZodType<T>, bytes: Uint8Array): T {
  const [header, json = ''] = decodeCheckedText(bytes) ?? [];
  if (header === undefined) throw new MalformedBytes('its checksum is wrong');
  const [, found, format] = /^flotilla-archive-(\w+) (\d{1,9})$/.exec(header) ?? [];
  if (found !== kind) throw new MalformedBytes(`it is not a ${kind}`);
  if (Number(format) > FORMAT) {
    throw new NewerFormat(`a ${kind} of the archive has format ${format}; upgrade Flotilla`);
  }
  const parsed = schema.safeParse(parseJson(json));
  if (!parsed.success) throw new MalformedBytes(`it is not a valid ${kind}`);
  return parsed.data;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
