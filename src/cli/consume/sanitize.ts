/**
 * Sanitizes records for display on a terminal. Terminals interpret control sequences, so any
 * producer could otherwise set the window title or falsify the displayed text. Files and pipes get
 * the bytes unchanged.
 */
import type { TopicPartition } from '../../model/topic-partition.ts';
import { jsonLineOf } from '../../record/json-line.ts';
import { escapeUpperControls } from '../output/table.ts';
import {
  type ConsumedRecord,
  writeJsonLine,
  writeText,
  type RecordWriter,
} from './output-formats.ts';

const TAB = 9;
const NEWLINE = 10;
const SPACE = 32;
const DELETE = 127;
/** U+0080 to U+009F are control characters, too. In UTF-8 they begin with this byte. */
const UPPER_CONTROLS = 0xc2;
const UPPER_CONTROLS_END = 0xa0;
const SHOWN = '?'.charCodeAt(0);

/** Sanitizes only record data. The format string comes from the user and is left alone. */
export function forTerminal(write: RecordWriter): RecordWriter {
  if (write === writeJsonLine) return writeHarmlessJson;
  return (out, from, record) => write(out, from, harmless(record));
}

function writeHarmlessJson(
  out: Parameters<RecordWriter>[0],
  from: TopicPartition,
  record: ConsumedRecord,
): void {
  writeText(out, `${escapeUpperControls(jsonLineOf(from, record))}\n`);
}

function harmless(record: ConsumedRecord): ConsumedRecord {
  const headers = record.headers.map(({ key, value }) => ({
    key: Buffer.from(shown(Buffer.from(key))!).toString(),
    value: shown(value),
  }));
  const { key, value } = record.decoded ?? {};
  const decoded = { ...(key && { key: shown(key)! }), ...(value && { value: shown(value)! }) };
  return { ...record, key: shown(record.key), value: shown(record.value), headers, decoded };
}

/** Replaces control characters with `?`, preserving the length. */
function shown(bytes: Uint8Array | null): Uint8Array | null {
  if (bytes === null) return null;
  const text = Uint8Array.from(bytes);
  for (let at = 0; at < text.length; at += 1) {
    const byte = text[at]!;
    const isLower = (byte < SPACE && byte !== TAB && byte !== NEWLINE) || byte === DELETE;
    const next = text[at + 1] ?? 0;
    const isUpper = byte === UPPER_CONTROLS && next >= 0x80 && next < UPPER_CONTROLS_END;
    if (isLower || isUpper) text[at] = SHOWN;
    if (isUpper) text[at + 1] = SHOWN;
  }
  return text;
}
