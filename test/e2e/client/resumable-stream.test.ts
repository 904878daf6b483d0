// Goal: flotilla/resumable-stream behaves like the npm package that it replaces, and delivers each
// character exactly once despite failures.
// Method: create several instances with `createResumableStreamContext`, all connected to the same
// cluster.
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import {
  createResumableStreamContext,
  type CreateResumableStreamContextOptions,
} from '../../../src/resumable-stream/index.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { addAcls, startListener } from '../../support/http-data.ts';

/** Long enough that no reader gives up on a live writer, however slow the machine is. */
const LONG_TIMEOUT_MS = 120_000;
const HOUR_MS = 3_600_000;
const realFetch = fetch;
let cluster: TestCluster;

vi.setConfig({ testTimeout: LONG_TIMEOUT_MS });
beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
});
afterAll(() => cluster[Symbol.asyncDispose]());
afterEach(() => {
  vi.unstubAllGlobals();
  vi.unstubAllEnvs();
});

function newContext(options: Partial<CreateResumableStreamContextOptions> = {}) {
  const writers: Promise<unknown>[] = [];
  const errors: unknown[] = [];
  const context = createResumableStreamContext({
    brokers: cluster.urls,
    writerTimeoutMs: LONG_TIMEOUT_MS,
    retryTimeoutMs: LONG_TIMEOUT_MS,
    waitUntil: (writer) => writers.push(writer),
    onError: (error) => errors.push(error),
    ...options,
  });
  return { ...context, errors, writersEnded: () => Promise.all(writers) };
}

/** A source that the test feeds by hand. */
function newSource(...chunks: string[]) {
  let controller!: ReadableStreamDefaultController<string>;
  const cancel = vi.fn();
  const stream = new ReadableStream<string>({
    start: (given) => void (controller = given),
    cancel,
  });
  for (const chunk of chunks) controller.enqueue(chunk);
  return { make: vi.fn(() => stream), controller, cancel };
}

const sourceOf =
  (...chunks: string[]) =>
  () =>
    ReadableStream.from(chunks);

/**
 * Returns the stream's whole text. If the stream fails, returns the text so far followed by the
 * error code in brackets.
 */
async function textOf(stream: ReadableStream<string> | null | undefined): Promise<string> {
  let text = '';
  try {
    for await (const chunk of stream!) text += chunk;
    return text;
  } catch (error) {
    return `${text}[${(error as { code?: string }).code}]`;
  }
}

async function untilStored(streamId: string, text: string): Promise<void> {
  const url = `${cluster.url.replace('ws:', 'http:')}/v1/stream/resumable-stream/${streamId}`;
  await expect.poll(async () => (await realFetch(url)).text()).toContain(text);
}

/**
 * Simulates a stream writer whose process freezes. The writer stores `text`, and its later requests
 * are blocked until the test calls the returned `thaw` function.
 */
async function frozenWriter(streamId: string, text: string) {
  let thaw!: () => void;
  let gate = Promise.resolve();
  const context = newContext({ writerTimeoutMs: 200, getToken: () => gate.then(() => '') });
  const source = newSource(text);
  await context.resumableStream(streamId, source.make);
  await untilStored(streamId, text);
  gate = new Promise((resolve) => (thaw = resolve));
  return { context, source, thaw };
}

/** Every write reaches a broker, but the response to its first attempt is lost. */
function loseFirstResponses(): void {
  const seen = new Set<string>();
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    const response = await realFetch(url, init);
    const key = JSON.stringify([new Headers(init.headers).get('producer-seq'), init.body]);
    if (init.body === null || seen.has(key)) return response;
    seen.add(key);
    throw new TypeError('fetch failed');
  });
}

it('the stream client reports a stream as missing, then as in progress, then as done', async () => {
  vi.stubEnv('FLOTILLA_BROKERS', cluster.urls.join());
  const context = newContext({ brokers: undefined });
  expect(await context.hasExistingStream('states')).toBeNull();
  expect(await context.resumeExistingStream('states')).toBeUndefined();
  const source = newSource('one ');
  const stream = await context.resumableStream('states', source.make, 2);
  expect(await context.hasExistingStream('states')).toBe(true);
  expect(await newContext({ keyPrefix: 'other' }).hasExistingStream('states')).toBeNull();
  source.controller.close();
  expect(await textOf(stream)).toBe('one ');
  expect(await context.hasExistingStream('states')).toBe('DONE');
  expect(await context.resumeExistingStream('states')).toBeNull();
  expect(await context.resumableStream('states', source.make)).toBeNull();
  expect(source.make).toHaveBeenCalledOnce();
});

it('a reader can resume a stream at a given UTF-16 position after the first reader has canceled', async () => {
  const context = newContext();
  const source = newSource('a😀', 'bc');
  await (await context.createNewResumableStream('skip', source.make))!.cancel();
  const resumed = await Promise.all(
    [Number.NaN, 3, 4, 99].map((skip) => context.resumeExistingStream('skip', skip)),
  );
  await expect(context.resumeExistingStream('skip', -1)).rejects.toThrow(RangeError);
  source.controller.enqueue('d');
  source.controller.close();
  expect(await Promise.all(resumed.map(textOf))).toEqual(['a😀bcd', 'bcd', 'cd', '']);
});

it('when several callers create the same stream at once, all read the same text without duplicates, even if responses are lost', async () => {
  loseFirstResponses();
  const source = newSource('one ');
  const streams = await Promise.all(
    [1, 2, 3].map(() => newContext().resumableStream('race', source.make)),
  );
  await untilStored('race', 'one ');
  source.controller.enqueue('two');
  source.controller.close();
  expect(await Promise.all(streams.map(textOf))).toEqual(['one two', 'one two', 'one two']);
  expect(source.make).toHaveBeenCalledOnce();
});

it('the stream writer batches small chunks, and splits a large chunk at character boundaries', async () => {
  const spy = vi.fn(realFetch);
  vi.stubGlobal('fetch', spy);
  const chunks = [...Array.from({ length: 1000 }, String), `a${'😀'.repeat(300_000)}`];
  const stream = await newContext().resumableStream('sizes', sourceOf(...chunks));
  const encoded: Buffer[] = [];
  for await (const chunk of stream!) encoded.push(Buffer.from(chunk));
  expect(Buffer.concat(encoded).toString() === chunks.join('')).toBe(true);
  expect(spy.mock.calls.filter(([, init]) => init?.method === 'POST').length).toBeLessThan(50);
});

it('the stream writer stops reading from its source while no broker accepts writes', async () => {
  const { context, source, thaw } = await frozenWriter('bounded', 'one');
  for (let i = 0; i < 100; i += 1) source.controller.enqueue('x'.repeat(10_000));
  await new Promise((resolve) => setImmediate(resolve));
  expect(source.controller.desiredSize).toBeLessThan(-80);
  source.controller.close();
  thaw();
  await context.writersEnded();
  expect(context.errors).toEqual([]);
});

it('a reader gets the text written so far and then an error if the source stream fails', async () => {
  const context = newContext();
  const source = newSource('one');
  const stream = await context.resumableStream('failed', source.make);
  await untilStored('failed', 'one');
  source.controller.error(new Error('The model is overloaded.'));
  await context.writersEnded();
  expect(await textOf(stream)).toBe('one[SOURCE_FAILED]');
  expect(context.errors).toMatchObject([{ message: 'The model is overloaded.' }]);
  const broken = (): never => {
    throw new Error('No model.');
  };
  await expect(context.resumableStream('broken', broken)).rejects.toThrow('No model.');
  expect(await context.hasExistingStream('broken')).toBe('DONE');
});

it('the stream writer sends heartbeats while its source is idle', async () => {
  const context = newContext({ writerTimeoutMs: 200 });
  const source = newSource();
  await context.resumableStream('idle', source.make);
  await untilStored('idle', 'heartbeat');
  source.controller.close();
  await context.writersEnded();
});

it('a reader gets the text written so far and then an error if the writer dies', async () => {
  await frozenWriter('dead', 'one');
  expect(await textOf(await newContext().resumeExistingStream('dead'))).toBe('one[WRITER_LOST]');
});

it('when the writer of a stream hangs, exactly one reader becomes the new writer and the old writer is fenced', async () => {
  const old = await frozenWriter('takeover', 'one ');
  loseFirstResponses();
  const rest = newSource('two ');
  const continueStream = vi.fn((_id: string, _text: string) => rest.make());
  const streams = await Promise.all(
    [0, 1, 2].map((skip) => newContext({ continueStream }).resumeExistingStream('takeover', skip)),
  );
  const texts = Promise.all(streams.map(textOf));
  await untilStored('takeover', 'two ');
  old.source.controller.enqueue('stale');
  old.thaw();
  await old.context.writersEnded();
  expect(old.context.errors).toMatchObject([{ code: 'WRITER_FENCED' }]);
  expect(old.source.cancel).toHaveBeenCalled();
  rest.controller.close();
  expect(await texts).toEqual(['one two ', 'ne two ', 'e two ']);
  expect(continueStream.mock.calls).toEqual([['takeover', 'one ']]);
});

it('a client that takes over from a stalled writer appends no duplicate text, even if every POST request is delivered twice', async () => {
  await frozenWriter('duplicate', 'one ');
  // Send every POST twice, and return only the second response. This simulates a broker that
  // retries a forwarded write after a failover.
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    if (init.method === 'POST') await realFetch(url, init);
    return realFetch(url, init);
  });
  const context = newContext({ continueStream: sourceOf('two') });
  expect(await textOf(await context.resumeExistingStream('duplicate'))).toBe('one two');
});

it('createNewResumableStream replaces an existing stream, and fences the writer of the old stream', async () => {
  const [first, second] = [newContext(), newContext()];
  const [oldSource, source] = [newSource(), newSource('new')];
  await first.createNewResumableStream('again', oldSource.make);
  const stream = await second.createNewResumableStream('again', source.make);
  oldSource.controller.enqueue('stale');
  oldSource.controller.close();
  await first.writersEnded();
  expect(first.errors).toMatchObject([{ code: 'WRITER_FENCED' }]);
  source.controller.close();
  expect(await textOf(stream)).toBe('new');
  expect(await textOf(await first.createNewResumableStream('again', sourceOf('third')))).toBe(
    'third',
  );
});

it('the stream client rejects invalid options, stream IDs and chunks', async () => {
  expect(() => newContext({ brokers: [] })).toThrow('The list of brokers is empty.');
  expect(() => newContext({ brokers: ['kafka://a'] })).toThrow('does not look like');
  expect(() => newContext({ writerTimeoutMs: 0 })).toThrow(RangeError);
  const context = newContext();
  await expect(context.resumableStream('..', sourceOf())).rejects.toMatchObject({
    code: 'REJECTED',
  });
  const bytes = sourceOf(new Uint8Array(1) as never);
  expect(await textOf(await context.resumableStream('bytes', bytes))).toBe('[SOURCE_FAILED]');
});

it('the stream client sends FLOTILLA_TOKEN as a bearer token, and fails with UNAVAILABLE if it gets only 503 responses', async () => {
  vi.stubEnv('FLOTILLA_TOKEN', 'secret');
  const unavailable = vi.fn<typeof fetch>(async () => new Response('', { status: 503 }));
  vi.stubGlobal('fetch', unavailable);
  const context = newContext({ retryTimeoutMs: 100 });
  await expect(context.hasExistingStream('a')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  expect(new Headers(unavailable.mock.calls[0]![1]!.headers).get('authorization')).toBe(
    'Bearer secret',
  );
});

it.each(['../notes/1', 'a/./b', 'a//b', '', '\ud800'])(
  'the stream ID %j is rejected before a proxy can normalize it',
  async (id) => {
    const spy = vi.fn(realFetch);
    vi.stubGlobal('fetch', spy);
    const started = newContext().createNewResumableStream(id, sourceOf());
    await expect(started).rejects.toMatchObject({ code: 'REJECTED' });
    expect(spy).not.toHaveBeenCalled();
  },
);

it('a stream starts even if a proxy repeats the request that creates it', async () => {
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    if (init.method === 'PUT') await realFetch(url, init);
    return realFetch(url, init);
  });
  const source = newSource('one');
  const stream = await newContext().resumableStream('repeated', source.make);
  expect(source.make).toHaveBeenCalledOnce();
  source.controller.close();
  expect(await textOf(stream)).toBe('one');
});

it('a request is retried if getToken fails', async () => {
  let calls = 0;
  const getToken = async () => (calls++ === 1 ? Promise.reject(new Error('No token.')) : '');
  const source = newSource('one');
  const context = newContext({ getToken });
  const stream = await context.resumableStream('token', source.make);
  source.controller.close();
  await context.writersEnded();
  expect([await textOf(stream), context.errors]).toEqual(['one', []]);
});

it.each([
  ['both clocks', HOUR_MS, 'one[WRITER_LOST]'],
  ["only the broker's clock", 0, 'onetwo'],
])(
  'a reader that resumes an hour after the last write by %s (%i ms ahead) gets %s',
  async (id, aheadMs, text) => {
    const name = `old-${id.length}`;
    const source = newSource('one');
    await newContext().resumableStream(name, source.make);
    await untilStored(name, 'one');
    const laterMs = Date.now() + aheadMs;
    vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
      if (url.includes('long-poll') && source.controller.desiredSize === 1) {
        source.controller.enqueue('two');
        source.controller.close();
      }
      const response = await realFetch(url, init);
      const headers = new Headers(response.headers);
      headers.set('date', new Date(laterMs + HOUR_MS).toUTCString());
      return new Response(response.body, { status: response.status, headers });
    });
    const now = vi.spyOn(Date, 'now').mockReturnValue(laterMs);
    const stream = await newContext().resumeExistingStream(name);
    now.mockRestore();
    expect(await textOf(stream)).toBe(text);
    if (aheadMs > 0) source.controller.close();
  },
);

it('ttlSeconds sets the TTL, and only the default yields to a shorter retention', async () => {
  await using short = await startCluster({ config: { 'log.retention.ms': HOUR_MS } });
  const ttlOf = async (id: string, ttlSeconds?: number) => {
    const context = newContext({ brokers: short.urls, ttlSeconds });
    await textOf(await context.resumableStream(id, sourceOf()));
    const url = `${short.url.replace('ws:', 'http:')}/v1/stream/resumable-stream/${id}`;
    return (await fetch(url, { method: 'HEAD' })).headers.get('stream-ttl');
  };
  expect([await ttlOf('a', 600), await ttlOf('b')]).toEqual(['600', null]);
  await expect(ttlOf('c', 7200)).rejects.toThrow('retention.ms');
  expect(() => newContext({ ttlSeconds: 0.5 })).toThrow(RangeError);
});

it('a token with a low quota writes and reads all text, and large chunks stay whole', async () => {
  await addAcls(cluster, 'allow User:app read topic streams', 'allow User:app write topic streams');
  const grants = [{ operations: ['read', 'write'], topic: 'streams', bytesPerSecond: 10_000 }];
  await using listener = await startListener(cluster, { tokens: { t: { user: 'app', grants } } });
  const context = newContext({ brokers: [listener.url], getToken: () => 't' });
  const chunks = ['a'.repeat(65_000), 'b'.repeat(15_000)];
  const received: string[] = [];
  for await (const chunk of (await context.resumableStream('quota', sourceOf(...chunks)))!) {
    received.push(chunk);
  }
  await context.writersEnded();
  expect([received, context.errors]).toEqual([chunks, []]);
});

it('the stream client fails over to another broker when its broker is killed', async () => {
  const spy = vi.fn(realFetch);
  vi.stubGlobal('fetch', spy);
  const source = newSource('one ');
  const text = textOf(await newContext().resumableStream('failover', source.make));
  await untilStored('failover', 'one ');
  const { port } = new URL(spy.mock.lastCall![0] as string);
  await cluster.kill(cluster.urls.findIndex((url) => url.endsWith(`:${port}`)) + 1);
  source.controller.enqueue('two');
  source.controller.close();
  expect(await text).toBe('one two');
});
