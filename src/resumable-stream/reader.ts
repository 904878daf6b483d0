/**
 * Follows a stream and detects when the stream's writer has died. Data is fetched only as fast as
 * the caller consumes it.
 */
import { listenForAbort } from '../base/abort-signal-listeners.ts';
import { timers } from './failover-client.ts';
import {
  START_OFFSET,
  type Claim,
  type Head,
  type Page,
  type RemoteStream,
} from './remote-stream.ts';
import { ResumableStreamError } from './types.ts';

/**
 * Called when the stream's writer has written nothing after `offset` within its timeout. Reading
 * continues unless the callback throws.
 */
type OnWriterTimeout = (writer: Claim, offset: string) => Promise<void>;

interface ReadStart {
  readonly skipCharacters: number;
  /** The state of the stream before the read. It lets the reader give up on an old writer at once. */
  readonly head: Head | undefined;
}

/**
 * A writer counts as dead without a wait if it has been silent for four of its timeouts, and at
 * least this long. The margin covers its retries after an outage, and clock skew.
 */
const ABANDONED_MS_MIN = 60_000;

export function readStream(
  stream: RemoteStream,
  start: ReadStart,
  onWriterTimeout: OnWriterTimeout,
): ReadableStream<string> {
  const canceled = new AbortController();
  const chunks = readChunks(stream, start, onWriterTimeout, canceled.signal);
  return new ReadableStream<string>(
    {
      async pull(controller) {
        const next = await chunks.next();
        if (next.done) controller.close();
        else controller.enqueue(next.value);
      },
      cancel: () => canceled.abort(),
    },
    // Do not read ahead. When a ReadableStream fails, it discards its buffered chunks, so the
    // caller would lose the text that came just before the error.
    { highWaterMark: 0 },
  );
}

async function* readChunks(
  stream: RemoteStream,
  { skipCharacters, head }: ReadStart,
  onWriterTimeout: OnWriterTimeout,
  signal: AbortSignal,
): AsyncGenerator<string, void> {
  let skip = skipCharacters;
  let writer: Claim | undefined;
  let chunk = '';
  let isPartial = false;
  function* endChunk(): Generator<string> {
    if (chunk.length > skip) yield chunk.slice(skip);
    skip = Math.max(0, skip - chunk.length);
    chunk = '';
  }
  let page = await stream.read(START_OFFSET, signal);
  for (;;) {
    for (const message of page.messages) {
      if (typeof message === 'string') {
        chunk += message;
        if (!isPartial) yield* endChunk();
        isPartial = false;
      } else if (message.type === 'partial') {
        isPartial = true;
      } else if (message.type === 'claim') {
        yield* endChunk();
        writer = message;
      } else if (message.type === 'failed') {
        throw new ResumableStreamError(
          'SOURCE_FAILED',
          `The source of the stream ${stream.name} failed.`,
        );
      }
    }
    if (page.isClosed) return;
    if (writer === undefined) {
      throw new ResumableStreamError(
        'REJECTED',
        `The stream ${stream.name} was not created by flotilla/resumable-stream.`,
      );
    }
    const offset = page.nextOffset;
    const abandonedMs = Math.max(4 * writer.timeoutMs, ABANDONED_MS_MIN);
    if (offset === head?.endOffset && head.idleMs > abandonedMs) {
      yield* endChunk();
      await onWriterTimeout(writer, offset);
    }
    // Wait for the writer's timeout in two halves, so that a broker outage is not mistaken for a
    // dead writer. Each half ends only when a read succeeds. If an outage lasts through the first
    // half, the writer still has the second half to reconnect.
    page = await waitForPage(stream, offset, writer.timeoutMs / 2, signal);
    if (isEmpty(page)) page = await waitForPage(stream, offset, writer.timeoutMs / 2, signal);
    if (!isEmpty(page)) continue;
    yield* endChunk();
    await onWriterTimeout(writer, offset);
  }
}

/**
 * Waits up to `waitMs` for new data after `offset`.
 *
 * The wait could time out just because the broker is unreachable. So after a timeout, this reads
 * the stream once more. If that read is empty too, nothing was written.
 */
async function waitForPage(
  stream: RemoteStream,
  offset: string,
  waitMs: number,
  signal: AbortSignal,
): Promise<Page> {
  signal.throwIfAborted();
  const polling = new AbortController();
  const timer = timers.setTimer(waitMs, () => polling.abort());
  const unlisten = listenForAbort(signal, () => polling.abort());
  try {
    for (;;) {
      const page = await stream.read(offset, polling.signal, true);
      if (!isEmpty(page)) return page;
    }
  } catch (error) {
    if (!polling.signal.aborted) throw error;
  } finally {
    timer.cancel();
    unlisten();
  }
  return stream.read(offset, signal);
}

function isEmpty({ messages, isClosed }: Page): boolean {
  return messages.length === 0 && !isClosed;
}

/** Returns all text that the stream has now. */
export async function readText(stream: RemoteStream): Promise<string> {
  let text = '';
  for (let offset = START_OFFSET; ;) {
    const { messages, nextOffset, isUpToDate } = await stream.read(offset);
    text += messages.filter((message) => typeof message === 'string').join('');
    if (isUpToDate) return text;
    offset = nextOffset;
  }
}
