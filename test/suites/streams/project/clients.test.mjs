// Goal: the Durable Streams protocol's own client and its Yjs provider work unmodified.
import { DurableStream, IdempotentProducer, stream } from '@durable-streams/client';
import { YjsProvider } from '@durable-streams/y-durable-streams';
import { YjsServer } from '@durable-streams/y-durable-streams/server';
import { expect, it, vi } from 'vitest';
import * as Y from 'yjs';

const baseUrl = process.env.STREAMS_BASE_URL;
const eventually = (check) => vi.waitFor(check, { timeout: 30_000 });

it.each(['sse', 'long-poll'])('the client follows a JSON stream with %s', async (live) => {
  const url = `${baseUrl}/v1/stream/client/${live}`;
  const writer = await DurableStream.create({ url, contentType: 'application/json' });
  await writer.append(JSON.stringify({ text: 'Hello' }));
  const received = [];
  const response = await stream({ url, live });
  response.subscribeJson(({ items }) => void received.push(...items));
  await eventually(() => expect(received).toHaveLength(1));
  await writer.append(JSON.stringify({ text: ' world' }));
  await eventually(() => expect(received).toEqual([{ text: 'Hello' }, { text: ' world' }]));
  await writer.close();
  await response.closed;
  expect(response.streamClosed).toBe(true);
});

it('the idempotent producer writes pipelined batches once and in order', async () => {
  const url = `${baseUrl}/v1/stream/client/producer`;
  const writer = await DurableStream.create({ url, contentType: 'application/json' });
  const errors = [];
  const onError = (error) => errors.push(error);
  const producer = new IdempotentProducer(writer, 'worker-1', { maxBatchBytes: 64, onError });
  const numbers = Array.from({ length: 1000 }, (_, index) => index);
  for (const number of numbers) producer.append(JSON.stringify(number));
  await producer.flush();
  expect(errors).toEqual([]);
  expect(await (await stream({ url, live: false })).json()).toEqual(numbers);
});

it('a Yjs document keeps the edits that follow a paste of 20 seconds of its quota', async () => {
  const dsServerUrl = process.env.STREAMS_LIMITED_URL;
  const dsServerHeaders = { Authorization: 'Bearer limited' };
  const server = new YjsServer({ host: '127.0.0.1', port: 0, dsServerUrl, dsServerHeaders });
  const options = { baseUrl: `${await server.start()}/v1/yjs/editor`, docId: 'throttled' };
  const [writer, reader] = [0, 1].map(() => new YjsProvider({ ...options, doc: new Y.Doc() }));
  const errors = [];
  writer.on('error', (error) => errors.push(error));
  try {
    await eventually(() => expect(writer.synced && reader.synced).toBe(true));
    for (const text of ['x'.repeat(20_000), 'a', 'b']) {
      writer.doc.getText().insert(0, text);
      await writer.flush();
    }
    expect(errors).toEqual([]);
    await vi.waitFor(() => expect(reader.doc.getText().length).toBe(20_002), { timeout: 90_000 });
  } finally {
    for (const provider of [writer, reader]) provider.destroy();
    await server.stop();
  }
}, 150_000);

/**
 * Writes like any provider, but does not follow the document. That would make the test quadratic in
 * its editors, also because the Yjs server keeps reading from the broker for editors that have left.
 */
class WriteOnlyProvider extends YjsProvider {
  async startUpdatesStream() {
    this.transition('connected');
  }
}

async function tableBytes() {
  const metrics = await (await fetch(`${baseUrl}/metrics`)).text();
  return Number(/^flotilla_stream_table_bytes\S* (\d+)/m.exec(metrics)[1]);
}

it('a Yjs document keeps every edit of 10,000 short-lived editors and an idle one', async () => {
  const EDITORS = 10_000;
  const server = new YjsServer({ host: '127.0.0.1', port: 0, dsServerUrl: baseUrl });
  const options = { baseUrl: `${await server.start()}/v1/yjs/editor`, docId: 'crowd' };
  const errors = [];
  const open = async (Provider) => {
    const provider = new Provider({ ...options, doc: new Y.Doc(), connect: false });
    provider.on('error', (error) => errors.push(error));
    await provider.connect();
    return provider;
  };
  const edit = (provider, key) => {
    provider.doc.getMap().set(key, true);
    return provider.flush();
  };
  const close = async (provider) => {
    await provider.disconnect();
    provider.destroy();
  };
  const bytesBefore = await tableBytes();
  const idle = await open(YjsProvider);
  try {
    await edit(idle, 'first');
    let started = 0;
    const visit = async () => {
      while (started < EDITORS) {
        const key = `editor-${started++}`;
        const editor = await open(WriteOnlyProvider);
        await edit(editor, key);
        await close(editor);
      }
    };
    await Promise.all(Array.from({ length: 8 }, visit));
    await edit(idle, 'last');
    const late = await open(YjsProvider);
    await eventually(() => expect(late.doc.getMap().size).toBe(EDITORS + 2));
    await eventually(() => expect(idle.doc.getMap().size).toBe(EDITORS + 2));
    await close(late);
    expect(errors).toEqual([]);
    const bytes = (await tableBytes()) - bytesBefore;
    console.log(`The document's producers use ${bytes} bytes on each broker.`);
    expect(bytes).toBeLessThan((EDITORS + 1) * (128 + `crowd-${2 ** 32}`.length));
  } finally {
    await close(idle);
    await server.stop();
  }
  // The editors need minutes of CPU time, and the limit must only end a hang.
}, 3_600_000);

it.each(['sse', 'long-poll'])('two Yjs documents converge with %s', async (liveMode) => {
  // The provider talks to the package's own server, which stores documents in durable streams. The
  // low threshold makes that server write snapshots, which the late document then loads.
  const options = { host: '127.0.0.1', port: 0, dsServerUrl: baseUrl, compactionThreshold: 300 };
  const server = new YjsServer(options);
  const serviceUrl = `${await server.start()}/v1/yjs/editor`;
  const providers = [];
  const open = async () => {
    const doc = new Y.Doc();
    const provider = new YjsProvider({ doc, baseUrl: serviceUrl, docId: liveMode, liveMode });
    providers.push(provider);
    await eventually(() => expect(provider.synced).toBe(true));
    return doc.getText();
  };
  try {
    const [left, right] = [await open(), await open()];
    for (let i = 0; i < 50; i += 1) {
      left.insert(0, 'a');
      right.insert(right.length, 'b');
    }
    await eventually(() => {
      expect(left.length).toBe(100);
      expect(right.toString()).toBe(left.toString());
    });
    const late = await open();
    await eventually(() => expect(late.toString()).toBe(left.toString()));
  } finally {
    for (const provider of providers) provider.destroy();
    await server.stop();
  }
});
