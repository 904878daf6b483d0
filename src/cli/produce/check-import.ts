/**
 * Checks that JSON lines fit their topic before any of them is written. After half an import, a
 * second run would duplicate records.
 */
import { showBytes } from '../../base/format-units.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { type JsonRecord, NoRecord, parseJsonRecord } from '../../gateway/json-record.ts';
import type { WriteRules } from '../../model/write-rules.ts';
import { orAborted } from '../../platform/timers.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import type { Compress } from '../batch-compression.ts';
import { CliError } from '../cli-error.ts';
import { LineSplitter } from './line-splitter.ts';
import { largerLimitAdvice } from './produce-report.ts';
import { lineBytesMaxOf, loneBatchBytes, type ReadInputOptions } from './read-input.ts';
import { toUtf8 } from './stdin-encoding.ts';

type Chunks = AsyncIterable<Uint8Array>;

export interface Import extends ReadInputOptions {
  readonly topic: string;
  readonly rules: WriteRules;
  readonly compress: Compress | undefined;
  /** Reads the input without consuming it. Undefined for a pipe. */
  readonly previewFile: (() => Chunks) | undefined;
}

/** A pipe may never end, so only its beginning is held back for the check. */
const HELD_BYTES_MAX = 64 << 20;
const HELD_MS_MAX = 5000;
/** Only exported records have offsets. Other lines in a pipe are written without delay. */
const EXPORTED = /"offset": ?\d/;
/** Quotes inside a string are escaped, so these match only fields. An escape could hide a name. */
const NUMBERS = /"(partition|timestampMs)"\s*:\s*([-\d][-+.\deE]*)/g;
const OWN_KEY = /^\s*\{[^[{]*"key(?:Base64)?"\s*:\s*"/;
const NULL_KEY = /"key"\s*:\s*null/;
const ESCAPED_LETTER = /\\u00[4-7]/;
const NO_TIMESTAMP = -1;
const DAY_MS = 86_400_000;

/** Returns what it has read and the rest of the input, or throws if a line does not fit. */
export async function checkImport(job: Import): Promise<Pick<ReadInputOptions, 'held' | 'input'>> {
  if (job.previewFile !== undefined) {
    await checkLines(job, job.previewFile());
    return { input: job.input };
  }
  const iterator = job.input[Symbol.asyncIterator]();
  const held: Uint8Array[] = [];
  let next = iterator.next();
  async function* beginning(): AsyncGenerator<Uint8Array> {
    let step = await orAborted(next, job.interrupted);
    if (step?.done !== false || !EXPORTED.test(Buffer.from(step.value).toString())) return;
    const deadline = AbortSignal.any([job.interrupted, AbortSignal.timeout(HELD_MS_MAX)]);
    for (let bytes = 0; step?.done === false && bytes < HELD_BYTES_MAX;) {
      const chunk = step.value;
      held.push(chunk);
      bytes += chunk.length;
      next = iterator.next();
      // Handled when the step is awaited.
      next.catch(() => undefined);
      yield chunk;
      step = await orAborted(next, deadline);
    }
  }
  await checkLines(job, beginning());
  async function* rest(): AsyncGenerator<Uint8Array> {
    for (let step = await next; step.done !== true; step = await iterator.next()) yield step.value;
  }
  return { held, input: rest() };
}

async function checkLines(job: Import, input: Chunks): Promise<void> {
  const { encoding = 'utf-8', interrupted } = job;
  const lines: (Uint8Array | number)[] = [];
  const splitter = new LineSplitter(lineBytesMaxOf(job), {
    line: (bytes) => lines.push(bytes),
    tooLong: (sizeBytes) => lines.push(sizeBytes),
  });
  const isSureToFit = screenOf(job);
  let count = 0;
  const check = async (): Promise<void> => {
    for (const line of lines.splice(0)) {
      count += 1;
      if (typeof line !== 'number' && isSureToFit(line)) continue;
      const misfit = typeof line === 'number' ? tooLarge(job, line) : await misfitOf(job, line);
      if (misfit === undefined) continue;
      const sentence = `Line ${count} does not fit "${job.topic}": ${misfit.why}. Nothing was sent.`;
      throw new CliError(sentence, misfit.next);
    }
  };
  for await (const chunk of encoding === 'bytes' ? input : readableText(input, encoding)) {
    if (interrupted.aborted) return;
    splitter.push(chunk);
    await check();
  }
  splitter.end();
  await check();
}

/** Ends at the first bytes of another encoding, which `readInput` reports. */
async function* readableText(input: Chunks, encoding: string): AsyncGenerator<Uint8Array> {
  try {
    yield* toUtf8(input, encoding, () => 0);
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
  }
}

/**
 * Returns a test that spares most lines from being parsed twice. It takes every field with a name
 * that matters for one of the record's own, even inside the value, so it errs only toward false.
 */
function screenOf(job: Import): (line: Uint8Array) => boolean {
  const { rules, headers, messageBytesMax } = job;
  const partitionEnd = job.keepsPartitions ? job.partitionCount : Infinity;
  // JSON's punctuation is longer than a record's lengths, apart from a few bytes for a long header.
  const empty = { key: null, value: null, timestampMs: 0, headers };
  const lineBytesMax = (messageBytesMax - loneBatchBytes(empty, Infinity)) / 2;
  return (line) => {
    if (line.length > lineBytesMax) return false;
    const text = Buffer.from(line.buffer, line.byteOffset, line.length).toString('latin1');
    if (ESCAPED_LETTER.test(text)) return false;
    if (rules.needsKeys && (!OWN_KEY.test(text) || NULL_KEY.test(text))) return false;
    for (let found; (found = NUMBERS.exec(text));) {
      const number = Number(found[2]);
      const fits =
        found[1] === 'partition' ? number < partitionEnd : !wrongTime(job, number, Date.now());
      if (fits) continue;
      NUMBERS.lastIndex = 0;
      return false;
    }
    return true;
  };
}

interface Misfit {
  readonly why: string;
  readonly next: string;
}

async function misfitOf(job: Import, line: Uint8Array): Promise<Misfit | undefined> {
  const { partitionCount, rules, messageBytesMax, compress } = job;
  const nowMs = Date.now();
  let parsed: JsonRecord;
  try {
    parsed = parseJsonRecord(line, nowMs);
  } catch (error) {
    // Such a line fits no topic, and `readInput` reports it.
    if (error instanceof NoRecord) return undefined;
    throw error;
  }
  const { partition = 0 } = parsed;
  if (job.keepsPartitions && partition >= partitionCount) {
    return {
      why: `it names partition ${partition}, but the last partition is ${partitionCount - 1}`,
      next: 'add --repartition, which chooses the partition of each record by its key.',
    };
  }
  const record = { ...parsed.record, headers: [...(parsed.record.headers ?? []), ...job.headers] };
  if (rules.needsKeys && record.key === null) {
    return {
      why: 'it has no key, and the topic is compacted',
      next: `use a topic that is not compacted, or leave out such records with: jq -c 'select(.key // .keyBase64)'`,
    };
  }
  let sizeBytes = loneBatchBytes(record, messageBytesMax);
  if (sizeBytes > messageBytesMax && compress !== undefined) {
    const builder = new BatchBuilder();
    builder.append(record);
    sizeBytes = (await compress(builder.finish())).length;
  }
  if (sizeBytes > messageBytesMax) return tooLarge(job, sizeBytes);
  return wrongTime(job, record.timestampMs, nowMs);
}

function tooLarge({ topic, messageBytesMax }: Import, sizeBytes: number): Misfit {
  return {
    why: `it has ${showBytes(sizeBytes)}, and the limit is ${showBytes(messageBytesMax)}`,
    next: largerLimitAdvice(topic, sizeBytes).replace(/^To/, 'to'),
  };
}

function wrongTime(
  { topic, rules }: Import,
  timestampMs: number,
  nowMs: number,
): Misfit | undefined {
  if (timestampMs === NO_TIMESTAMP) return undefined;
  const side = timestampMs < nowMs ? 'before' : 'after';
  const distanceMs = Math.abs(timestampMs - nowMs);
  if (distanceMs <= rules.timestampMsMax[side]) return undefined;
  const config = `message.timestamp.${side}.max.ms`;
  const days = Math.ceil(distanceMs / DAY_MS) + 1;
  return {
    why: `its timestamp is further in the ${side === 'before' ? 'past' : 'future'} than ${config} allows`,
    next: `raise the limit: npx flotilla topic config ${shellOperand(topic, `--set ${config}=${days}d`)}`,
  };
}
