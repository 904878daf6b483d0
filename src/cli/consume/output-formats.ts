/**
 * The output formats of `consume`: raw values, a kcat-style format string, or JSON. A format string
 * is compiled once into steps. Keys and values are copied as bytes and never converted to strings.
 */
import { InvalidArgumentError } from 'commander';
import type { ByteWriter } from '../../base/byte-writer.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { jsonLineOf } from '../../record/json-line.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import type { DecodedParts } from '../../schema/record-decoder.ts';

/**
 * A record, plus its key and value as decoded with a schema (`decoded`), if available. `key` and
 * `value` always hold the original bytes.
 */
export interface ConsumedRecord extends RecordView {
  readonly decoded?: DecodedParts;
}

export type RecordWriter = (out: ByteWriter, from: TopicPartition, record: ConsumedRecord) => void;

const NEWLINE = 10;
const encoder = new TextEncoder();

export const writeValueLine: RecordWriter = (out, _from, record) => {
  writeBytes(out, record.decoded?.value ?? record.value);
  out.uint8(NEWLINE);
};

const FIELDS: Readonly<Record<string, RecordWriter>> = {
  t: (out, from) => writeText(out, from.topic),
  p: (out, from) => writeText(out, String(from.partition)),
  o: (out, _from, record) => writeText(out, String(record.offset)),
  T: (out, _from, record) => writeText(out, String(record.timestampMs)),
  k: (out, _from, record) => writeBytes(out, record.decoded?.key ?? record.key),
  v: (out, _from, record) => writeBytes(out, record.decoded?.value ?? record.value),
  s: (out, _from, record) => writeText(out, String(record.value?.length ?? -1)),
  h: writeHeaders,
  '%': (out) => writeText(out, '%'),
};

const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  '0': '\0',
  '\\': '\\',
};

const USAGE =
  'Use %t topic, %p partition, %o offset, %T timestamp, %k key, %v value, %s size, %h headers, %%, \\n, \\t, \\r, \\0 and \\\\.';

/** Compiles a format string such as `%p %o %k %v\n`. */
export function compileFormat(format: string): RecordWriter {
  const steps: RecordWriter[] = [];
  let literal = '';
  const closeLiteral = () => {
    const bytes = encoder.encode(literal);
    if (bytes.length > 0) steps.push((out) => void out.bytes(bytes));
    literal = '';
  };
  for (let at = 0; at < format.length; at += 1) {
    const character = format[at]!;
    if (character !== '%' && character !== '\\') {
      literal += character;
      continue;
    }
    at += 1;
    const name = format[at] ?? '';
    const known = character === '%' ? FIELDS[name] : ESCAPES[name];
    if (known === undefined) {
      throw new InvalidArgumentError(`"${character}${name}" is not a placeholder. ${USAGE}`);
    }
    if (typeof known === 'string') {
      literal += known;
    } else {
      closeLiteral();
      steps.push(known);
    }
  }
  closeLiteral();
  return (out, from, record) => {
    for (const step of steps) step(out, from, record);
  };
}

/** Writes one JSON object per line. */
export const writeJsonLine: RecordWriter = (out, from, record) => {
  writeText(out, `${jsonLineOf(from, record)}\n`);
};

/** Writes `a=1,b=2`, like kcat. */
function writeHeaders(out: ByteWriter, _from: TopicPartition, record: RecordView): void {
  record.headers.forEach(({ key, value }, i) => {
    writeText(out, `${i === 0 ? '' : ','}${key}=`);
    writeBytes(out, value);
  });
}

export function writeText(out: ByteWriter, text: string): void {
  out.bytes(encoder.encode(text));
}

function writeBytes(out: ByteWriter, bytes: Uint8Array | null): void {
  if (bytes !== null) out.bytes(bytes);
}
