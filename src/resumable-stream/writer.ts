/**
 * Reads text from a ReadableStream and appends it to a durable stream in batches. One batch is in
 * flight at a time, while the next one fills up.
 */
import { Condition } from '../platform/sleep-timeout-backoff.ts';
import { timers } from './http-client-with-failover.ts';
import type { Append, Message } from './durable-stream-client.ts';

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
 * Resolves once all of `source` is written and the durable stream is closed. If `source` fails,
 * this appends a `failed` message, closes the stream, and then rejects with the source's error.
 */
export async function writeStream(
  append: Append,
  source: ReadableStreamDefaultReader<string>,
  writerTimeoutMs: number,
): Promise<void> {
  const changed = new Condition(timers);
  let pending: Message[] = [];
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
    for (let isLast = false; !isLast;) {
      await changed.wait({ until: () => pending.length > 0 || hasEnded, timeoutMs });
      const batch: Message[] = pending.length > 0 ? pending : [{ type: 'heartbeat' }];
      isLast = hasEnded;
      pending = [];
      characters = 0;
      changed.notifyAll();
      await Promise.all([
        append(batch, isLast),
        changed.wait({ until: () => isFull() || hasEnded, timeoutMs: BATCH_INTERVAL_MS }),
      ]);
    }
  } finally {
    // Cancel the source, so that it stops generating text if the writer has ended early.
    source.cancel().catch(() => undefined);
  }
  if (failure !== undefined) throw failure.error;
}

/** Splits a chunk that is too large for a batch, but never inside a surrogate pair. */
function* split(chunk: string): Generator<string> {
  if (typeof chunk !== 'string') {
    throw new TypeError(
      'A resumable stream takes strings. Pipe bytes through a TextDecoderStream.',
    );
  }
  for (let start = 0, end = 0; start < chunk.length; start = end) {
    end = start + BATCH_CHARACTERS;
    if ((chunk.codePointAt(end - 1) ?? 0) > 0xffff) end -= 1;
    yield chunk.slice(start, end);
  }
}
