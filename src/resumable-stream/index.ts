/**
 * `flotilla/resumable-stream`: the API of the npm package `resumable-stream`, with brokers instead
 * of Redis. It needs only `fetch` and web streams.
 *
 * Every client reads the stream from the brokers, even the client that started it. So a client
 * never sees text that a crash could lose, and it can always resume after the last character that
 * it received.
 */
import { FailoverClient } from './failover-client.ts';
import { readStream, readText } from './reader.ts';
import { RemoteStream, type Append, type Claim, type Head } from './remote-stream.ts';
import {
  ResumableStreamError,
  type CreateResumableStreamContextOptions,
  type ResumableStreamContext,
} from './types.ts';
import { writeStream } from './writer.ts';
import { durationMsOf, toMs, type Duration } from '../model/duration.ts';
import { decisive, knownOptions, OptionChecker, PLAIN } from '../model/option-checker.ts';

export { ResumableStreamError };
export type { CreateResumableStreamContextOptions, ResumableStreamContext };

type MakeStream = () => ReadableStream<string>;

const OPTIONS = knownOptions<CreateResumableStreamContextOptions>(
  'createResumableStreamContext()',
  {
    keyPrefix: decisive(/^prefix$/),
    ttlSeconds: decisive(/^ttl(?:ms)?$/),
    waitUntil: PLAIN,
    brokers: PLAIN,
    getToken: PLAIN,
    continueStream: PLAIN,
    writerTimeoutMs: PLAIN,
    retryTimeoutMs: PLAIN,
    onError: PLAIN,
    publisher: PLAIN,
    subscriber: PLAIN,
    doneWatchdogIntervalMs: PLAIN,
  },
);
/** Shared by all contexts, because applications create one for each request. */
const checker = new OptionChecker(TypeError, (message) => console.warn(message));

export function createResumableStreamContext(
  options: CreateResumableStreamContextOptions,
): ResumableStreamContext {
  checker.check(OPTIONS, options);
  const { waitUntil, continueStream, keyPrefix, onError = console.error } = options;
  const writerTimeoutMs = timeoutOf('writerTimeoutMs', options.writerTimeoutMs ?? 15_000);
  const ttl = options.ttlSeconds;
  const ttlSeconds =
    typeof ttl === 'number' || ttl === undefined ? ttl : (durationMsOf(ttl) ?? Number.NaN) / 1000;
  if (ttlSeconds !== undefined && !(Number.isSafeInteger(ttlSeconds) && ttlSeconds > 0)) {
    throw new RangeError(`ttlSeconds must be a positive integer, but it is ${String(ttl)}.`);
  }
  if (options.retryTimeoutMs !== undefined) timeoutOf('retryTimeoutMs', options.retryTimeoutMs);
  const brokers = new FailoverClient(options);
  const streamOf = (streamId: string): RemoteStream =>
    new RemoteStream(brokers, `${keyPrefix || 'resumable-stream'}/${streamId}`);

  function newClaim(previous?: Claim): Claim {
    const writerId = crypto.randomUUID();
    const producerId = previous?.producerId ?? writerId;
    const epoch = previous === undefined ? 0 : previous.epoch + 1;
    return { type: 'claim', writerId, producerId, epoch, timeoutMs: writerTimeoutMs };
  }

  /** Writes in the background, so the stream is completed even if all of its readers leave. */
  async function startWriter(append: Append, makeStream: MakeStream): Promise<void> {
    let source: ReadableStreamDefaultReader<string>;
    try {
      source = makeStream().getReader();
    } catch (error) {
      await append([{ type: 'failed' }], true).catch(onError);
      throw error;
    }
    const written = writeStream(append, source, writerTimeoutMs).catch(onError);
    try {
      waitUntil?.(written);
    } catch (error) {
      // The serverless platform's `waitUntil` can throw outside an HTTP request. This code can run
      // outside a request when a reader takes over writing because the original writer has stopped
      // responding.
      onError(error);
    }
  }

  function read(streamId: string, skipCharacters = 0, head?: Head): ReadableStream<string> {
    const stream = streamOf(streamId);
    // A takeover cannot be undone, so it never relies on timestamps.
    const from = { skipCharacters, head: continueStream === undefined ? head : undefined };
    return readStream(stream, from, async (writer, offset) => {
      if (continueStream === undefined) {
        const message = `The writer of the stream ${stream.name} has not responded for ${writer.timeoutMs} ms.`;
        throw new ResumableStreamError('WRITER_LOST', message);
      }
      // The stream's writer has stopped responding, so this reader tries to take over writing. The
      // takeover succeeds only if the stream still ends at `offset`, which guarantees that `text`
      // holds everything that the previous writer wrote.
      const text = await readText(stream);
      const append = await stream.takeOver(newClaim(writer), offset);
      if (append !== undefined) await startWriter(append, () => continueStream(streamId, text));
    });
  }

  /**
   * Creates the stream, starts writing to it, and returns a reader for it. Returns undefined if the
   * stream already exists.
   */
  async function start(streamId: string, makeStream: MakeStream) {
    const append = await streamOf(streamId).create(newClaim(), ttlSeconds);
    if (append === undefined) return undefined;
    await startWriter(append, makeStream);
    return read(streamId);
  }

  async function resume(streamId: string, skipCharacters?: number) {
    // As in the npm package, NaN counts as 0, because the number is often parsed from a URL.
    const skip = Math.trunc(skipCharacters || 0);
    if (skip < 0) throw new RangeError('skipCharacters must not be negative.');
    const head = await streamOf(streamId).head();
    if (head.state === 'missing') return undefined;
    return head.state === 'closed' ? null : read(streamId, skip, head);
  }

  const startOrResume: ResumableStreamContext['resumableStream'] = async (
    streamId,
    makeStream,
    skip,
  ) => (await start(streamId, makeStream)) ?? (await resume(streamId, skip)) ?? null;

  return {
    resumableStream: startOrResume,
    resumeExistingStream: resume,
    async createNewResumableStream(streamId, makeStream) {
      const started = await start(streamId, makeStream);
      if (started !== undefined) return started;
      await streamOf(streamId).delete();
      return startOrResume(streamId, makeStream);
    },
    async hasExistingStream(streamId) {
      const { state } = await streamOf(streamId).head();
      return ({ missing: null, open: true, closed: 'DONE' } as const)[state];
    },
  };
}

function timeoutOf(name: string, duration: Duration): number {
  const ms = toMs(duration);
  if (ms >= 100 && ms < 2 ** 31) return ms;
  throw new RangeError(
    `${name} must be at least 100 and less than 2^31, but it is ${String(duration)}.`,
  );
}
