/**
 * Reads text from a ReadableStream and appends it to a durable stream in batches. One batch is in
 * flight at a time, while the next one fills up.
 */
import { Condition } from '../platform/timers.ts';
import { timers } from './failover-client.ts';
import type { Append, Message } from './remote-stream.ts';

/**
 * The writer stops reading its source when a batch reaches this many characters. The last chunk can
 * push the batch over this limit, but never to twice the limit. Such a batch fits in the default
 * `max.message.bytes`, even if JSON escapes every character.
 */
const BATCH_CHARACTERS = 64 * 1024;
const BATCH_CHUNKS_MAX = 4096;
/** Limits a writer to 50 requests per second, unless its batches are full. */
const BATCH_INTERVAL_MS = 20;
const HEARTBEATS_PER_TIMEOUT = 4;
/**
 * A quota delays an append in proportion to its size, and a long delay looks like a dead writer. So
 * batches start small, double while appends are quick, and shrink when one takes longer than this.
 */
const APPEND_MS_MAX = 2000;
const FIRST_BATCH_SIZE = 4096;
const BATCH_SIZE_MIN = 1024;
/** The quotes and the comma around a chunk. */
const CHUNK_OVERHEAD = 3;

/**
 * Resolves once all of `source` is written and the durable stream is closed. If `source` fails,
 * this appends a `failed` message, closes the stream, and then rejects with the source's error.
 */
export async function writeStream(
  append: Append,
  source: ReadableStreamDefaultReader<string>,
  writerTimeoutMs: number,
): Promise<void> {
  const changed = new Condition(timers);
  const pending: Message[] = [];
  let characters = 0;
  let hasEnded = false;
  let failure: { readonly error: unknown } | undefined;
  const isFull = (): boolean =>
    characters >= BATCH_CHARACTERS || pending.length >= BATCH_CHUNKS_MAX;

  const readSource = async (): Promise<void> => {
    for (let next = await source.read(); !next.done; next = await source.read()) {
      for (const chunk of split(next.value)) {
        await changed.wait({ until: () => !isFull() });
        pending.push(chunk);
        characters += chunk.length;
        changed.notifyAll();
      }
    }
  };
  void readSource()
    .catch((error: unknown) => {
      failure = { error };
      pending.push({ type: 'failed' });
    })
    .finally(() => {
      hasEnded = true;
      changed.notifyAll();
    });

  try {
    const timeoutMs = writerTimeoutMs / HEARTBEATS_PER_TIMEOUT;
    const appendMsMax = Math.min(timeoutMs, APPEND_MS_MAX);
    let sizeMax = FIRST_BATCH_SIZE;
    for (let isLast = false; !isLast;) {
      await changed.wait({ until: () => pending.length > 0 || hasEnded, timeoutMs });
      const batch = takeBatch(pending, sizeMax);
      const isCut = pending.length > 0;
      isLast = hasEnded && !isCut;
      for (const message of batch) if (typeof message === 'string') characters -= message.length;
      changed.notifyAll();
      const startedMs = Date.now();
      const [tookMs] = await Promise.all([
        append(batch, isLast).then(() => Date.now() - startedMs),
        changed.wait({ until: () => isCut || isFull() || hasEnded, timeoutMs: BATCH_INTERVAL_MS }),
      ]);
      if (isCut || tookMs > appendMsMax) {
        const scaled = Math.floor(sizeMax * Math.min(appendMsMax / Math.max(tookMs, 1), 2));
        sizeMax = Math.min(Math.max(scaled, BATCH_SIZE_MIN), 2 * BATCH_CHARACTERS);
      }
    }
  } finally {
    // Cancel the source, so that it stops generating text if the writer has ended early.
    source.cancel().catch(() => undefined);
  }
  if (failure !== undefined) throw failure.error;
}

/** Removes about `sizeMax` characters from the front of `pending`. Returns at least a heartbeat. */
function takeBatch(pending: Message[], sizeMax: number): Message[] {
  const [first] = pending;
  if (first === undefined) return [{ type: 'heartbeat' }];
  if (typeof first === 'string' && first.length > sizeMax) {
    const end = boundaryAt(first, sizeMax);
    pending[0] = first.slice(end);
    return [{ type: 'partial' }, first.slice(0, end)];
  }
  let size = 0;
  const count = pending.findIndex((message, at) => {
    if (typeof message === 'string') size += message.length + CHUNK_OVERHEAD;
    return at > 0 && size > sizeMax;
  });
  return pending.splice(0, count === -1 ? pending.length : count);
}

/** Moves a position that lies inside a surrogate pair to the start of the pair. */
function boundaryAt(text: string, position: number): number {
  return (text.codePointAt(position - 1) ?? 0) > 0xffff ? position - 1 : position;
}

/** Splits a chunk that is too large for any batch. */
function* split(chunk: string): Generator<string> {
  if (typeof chunk !== 'string') {
    throw new TypeError(
      'A resumable stream takes strings. Pipe bytes through a TextDecoderStream.',
    );
  }
  for (let start = 0, end = 0; start < chunk.length; start = end) {
    end = boundaryAt(chunk, start + BATCH_CHARACTERS);
    yield chunk.slice(start, end);
  }
}
