// Tests that a trace propagates from a producer to a consumer. The tests use OpenTelemetry's real
// SDK, and read the spans from its in-memory exporter.
import {
  context,
  propagation,
  SpanKind,
  SpanStatusCode,
  trace,
  type SpanContext,
} from '@opentelemetry/api';
import {
  InMemorySpanExporter,
  NodeTracerProvider,
  type ReadableSpan,
  SimpleSpanProcessor,
} from '@opentelemetry/sdk-trace-node';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { ConsumerRunConfig, Kafka, Producer } from '../../../src/client/index.ts';
import { simulate, type SimulatedCluster } from '../../../src/testing/index.ts';

const FOREIGN_TRACE = '0af7651916cd43dd8448eb211c80319c';
const FOREIGN_PARENT = `00-${FOREIGN_TRACE}-b7ad6b7169203331-01`;
const exporter = new InMemorySpanExporter();

interface Fixture {
  readonly cluster: SimulatedCluster;
  readonly kafka: Kafka;
  readonly producer: Producer;
}

beforeEach(() => {
  exporter.reset();
  new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
});

afterEach(() => {
  for (const api of [trace, context, propagation]) api.disable();
});

function withCluster(test: (fixture: Fixture) => Promise<void>): Promise<void> {
  return simulate({ brokers: 1, seed: 1, topics: { orders: 1, audit: 1 } }, async (cluster) => {
    const kafka = cluster.kafka({ clientId: 'shop' });
    const producer = kafka.producer();
    await producer.connect();
    await test({ cluster, kafka, producer });
  });
}

function spans(name: string): ReadableSpan[] {
  return exporter.getFinishedSpans().filter((span) => span.name === name);
}

function idsOf(span: SpanContext | undefined): string {
  return `${span?.traceId}-${span?.spanId}`;
}

async function consume({ cluster, kafka }: Fixture, run: ConsumerRunConfig): Promise<ReadableSpan> {
  const consumer = kafka.consumer({ groupId: 'billing' });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run(run);
  await cluster.until(() => spans('process orders').length > 0);
  await consumer.disconnect();
  return spans('process orders')[0]!;
}

async function storedTraceparents(kafka: Kafka, count: number): Promise<(string | undefined)[]> {
  const found = [];
  for await (const { headers } of kafka.read('orders', { since: '1h' })) {
    if (found.push(headers['traceparent']?.toString()) === count) break;
  }
  return found;
}

it.each([
  ['eachMessage', {}],
  ['concurrent workers', { concurrency: 4 }],
])(
  'the consumer span belongs to the same trace as the producer span (here in %s)',
  (_name, options) =>
    withCluster(async (fixture) => {
      const message = Object.freeze({
        key: 'ann',
        value: 'tea',
        headers: Object.freeze({ a: 'b' }),
      });
      await trace.getTracer('test').startActiveSpan('checkout', async (span) => {
        await fixture.producer.send({ topic: 'orders', messages: [message] });
        span.end();
      });
      let headers = {};
      const process = await consume(fixture, {
        ...options,
        eachMessage: async (payload) => {
          headers = payload.message.headers;
          await fixture.cluster.sleep(5);
          trace.getTracer('test').startSpan('charge').end();
        },
      });
      const send = spans('send orders')[0]!;
      expect(idsOf(send.parentSpanContext)).toBe(idsOf(spans('checkout')[0]!.spanContext()));
      expect(idsOf(process.parentSpanContext)).toBe(idsOf(send.spanContext()));
      expect(idsOf(spans('charge')[0]!.parentSpanContext)).toBe(idsOf(process.spanContext()));
      expect(process.links.map((link) => idsOf(link.context))).toEqual([idsOf(send.spanContext())]);
      expect(headers).toEqual({
        a: Buffer.from('b'),
        traceparent: Buffer.from(`00-${idsOf(send.spanContext())}-01`),
      });
      const attributesOf = (operation: string): object => ({
        'messaging.system': 'kafka',
        'messaging.operation.name': operation,
        'messaging.operation.type': operation,
        'messaging.client.id': 'shop',
        'server.address': expect.any(String) as string,
        'server.port': expect.any(Number) as number,
        'messaging.destination.name': 'orders',
        'messaging.destination.partition.id': '0',
        'messaging.kafka.offset': 0,
      });
      expect([send.kind, process.kind]).toEqual([SpanKind.PRODUCER, SpanKind.CONSUMER]);
      expect(send.attributes).toEqual(attributesOf('send'));
      expect(process.attributes).toEqual({
        ...attributesOf('process'),
        'messaging.consumer.group.name': 'billing',
      });
    }),
);

it('the span of an eachBatch call links to the span of each send in the batch, including a transactional send', () =>
  withCluster(async (fixture) => {
    await fixture.producer.send({ topic: 'orders', messages: [{ value: '1' }, { value: '2' }] });
    const transactional = fixture.kafka.producer({ transactionalId: 'checkout' });
    await transactional.connect();
    const manual = await transactional.transaction();
    await manual.send({ topic: 'audit', messages: [{ value: '0' }] });
    await manual.commit();
    expect(spans('send audit')).toHaveLength(1);
    await transactional.transaction((transaction) =>
      transaction.sendBatch({
        topicMessages: ['orders', 'audit'].map((topic) => ({ topic, messages: [{ value: '3' }] })),
      }),
    );
    await fixture.cluster.sleep('1s');
    const process = await consume(fixture, { eachBatch: async () => undefined });
    const sends = [...spans('send orders'), ...spans('send')];
    expect(sends.map(({ attributes }) => attributes['messaging.batch.message_count'])).toEqual([
      2, 2,
    ]);
    expect(process.links.map((link) => idsOf(link.context))).toEqual(
      sends.map((send) => idsOf(send.spanContext())),
    );
    expect(process.parentSpanContext).toBeUndefined();
    expect(process.attributes['messaging.batch.message_count']).toBe(3);
  }));

it('with tracing on, a failed transactional send that is not awaited makes commit() reject, and causes no unhandled rejection', () =>
  withCluster(async ({ kafka }) => {
    const producer = kafka.producer({ transactionalId: 'checkout' });
    await producer.connect();
    const transaction = await producer.transaction();
    void transaction.send({ topic: 'orders', messages: [{ value: 'tea', partition: 7 }] });
    await expect(transaction.commit()).rejects.toThrow(/partition/i);
    expect(spans('send orders')[0]!.status.code).toBe(SpanStatusCode.ERROR);
  }));

it('tracing creates a span for each delivery attempt of a share consumer, and marks the span of a failed attempt as an error', () =>
  withCluster(async ({ cluster, kafka, producer }) => {
    await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] });
    const worker = kafka.shareConsumer({ groupId: 'jobs', retryDelay: () => 10 });
    await worker.subscribe({ topics: ['orders'] });
    await worker.run(({ attempt }) => {
      if (attempt === 1) throw new RangeError('out of tea');
    });
    await cluster.until(() => spans('process orders').length === 2);
    await worker.stop();
    const send = idsOf(spans('send orders')[0]!.spanContext());
    expect(
      spans('process orders').map(({ parentSpanContext, status, attributes }) => [
        idsOf(parentSpanContext),
        status.code,
        attributes['error.type'],
      ]),
    ).toEqual([
      [send, SpanStatusCode.ERROR, 'RangeError'],
      [send, SpanStatusCode.UNSET, undefined],
    ]);
  }));

it("tracing keeps a message's existing traceparent header, and links the send span to that header's trace", () =>
  withCluster(async ({ kafka, producer }) => {
    const headers = { traceparent: FOREIGN_PARENT };
    await producer.send({ topic: 'orders', messages: [{ key: 'ann', value: null, headers }] });
    expect(await storedTraceparents(kafka, 1)).toEqual([FOREIGN_PARENT]);
    expect(spans('send orders')).toMatchObject([
      {
        kind: SpanKind.CLIENT,
        links: [{ context: { traceId: FOREIGN_TRACE } }],
        attributes: { 'messaging.kafka.message.tombstone': true },
      },
    ]);
  }));

it('trace propagation never overwrites a header that the application has set', () =>
  withCluster(async ({ kafka, producer }) => {
    const baggage = propagation.createBaggage({ tenant: { value: 'acme' } });
    const messages = [
      { value: '1', headers: { baggage: '2 suitcases', traceparent: undefined } },
      { value: '2', headers: { traceparent: 'not W3C' } },
    ];
    await context.with(propagation.setBaggage(context.active(), baggage), () =>
      producer.send({ topic: 'orders', messages }),
    );
    const stored = [];
    for await (const { headers } of kafka.read('orders', { since: '1h' })) {
      if (stored.push([String(headers['baggage']), String(headers['traceparent'])]) === 2) break;
    }
    expect(stored).toEqual([
      ['2 suitcases', `00-${idsOf(spans('send orders')[0]!.spanContext())}-01`],
      ['tenant=acme', 'not W3C'],
    ]);
  }));

it('a record is still produced and consumed if its trace header makes the OpenTelemetry propagator throw', () =>
  withCluster(async (fixture) => {
    propagation.disable();
    propagation.setGlobalPropagator({
      fields: () => ['trace-id'],
      inject: () => undefined,
      extract(parent, headers, getter) {
        decodeURIComponent(String(getter.get(headers, 'trace-id')));
        return parent;
      },
    });
    const messages = [{ value: 'tea', headers: { 'trace-id': '%' } }];
    await fixture.producer.send({ topic: 'orders', messages });
    const handled: string[] = [];
    await consume(fixture, {
      eachMessage: async ({ message }) => void handled.push(String(message.value)),
    });
    expect(handled).toEqual(['tea']);
  }));

it('the tracing wrapper preserves consumer.run() options that are defined as getters on a class', () =>
  withCluster(async ({ cluster, kafka, producer }) => {
    trace.disable();
    class ManualCommits {
      handled = 0;
      get autoCommit(): boolean {
        return false;
      }
      async eachMessage(): Promise<void> {
        this.handled += 1;
      }
    }
    await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] });
    const consumer = kafka.consumer({ groupId: 'billing' });
    let commits = 0;
    consumer.on(consumer.events.COMMIT_OFFSETS, () => void (commits += 1));
    await consumer.connect();
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    const config = new ManualCommits();
    await consumer.run(config);
    await cluster.until(() => config.handled === 1);
    await consumer.disconnect();
    expect(commits).toBe(0);
  }));

it('the tracing wrapper preserves send() options that are getters of a class instance', () =>
  withCluster(async ({ producer }) => {
    class Canceled {
      readonly topic = 'orders';
      readonly messages = [{ value: 'tea' }];
      get signal(): AbortSignal {
        return AbortSignal.abort(new Error('canceled'));
      }
    }
    await expect(producer.send(new Canceled())).rejects.toThrow('canceled');
  }));

it('with tracing on, a send with invalid headers is still rejected, and its span is marked as failed', () =>
  withCluster(async ({ producer }) => {
    const headers = new Map([['a', 'b']]) as never;
    const sent = producer.send({ topic: 'orders', messages: [{ value: 'tea', headers }] });
    await expect(sent).rejects.toThrow('must be an object');
    expect(spans('send orders')[0]!.status.code).toBe(SpanStatusCode.ERROR);
    const malformed = producer.send({ topic: 'orders', messages: [null as never] });
    await expect(malformed).rejects.toThrow('has no value');
  }));

it('the client adds no spans or trace headers if `tracing` is false or no tracer provider is registered', () =>
  withCluster(async ({ cluster, kafka, producer }) => {
    const untraced = cluster.kafka({ tracing: false }).producer();
    await untraced.connect();
    await untraced.send({ topic: 'orders', messages: [{ value: '1' }] });
    trace.disable();
    await producer.send({ topic: 'orders', messages: [{ value: '2' }] });
    expect(await storedTraceparents(kafka, 2)).toEqual([undefined, undefined]);
    expect(exporter.getFinishedSpans()).toEqual([]);
  }));

it('the span of a job ends with the outcome of its attempt', () =>
  withCluster(async ({ cluster, kafka, producer }) => {
    class MailboxFull extends Error {}
    const keys = ['throws', 'rejects', 'retries', 'hangs', 'works'];
    await producer.send({ topic: 'orders', messages: keys.map((key) => ({ key, value: '' })) });
    await using worker = kafka.shareConsumer({ groupId: 'w', attempts: 1, handlerTimeout: 100 });
    await worker.subscribe({ topics: ['orders'] });
    await worker.run((job) => {
      const key = String(job.key);
      if (key === 'throws') throw new MailboxFull();
      if (key === 'hangs') return new Promise(() => undefined);
      return key === 'works' || (key === 'rejects' ? job.reject('No.') : job.retry());
    });
    await cluster.sleep('2s');
    const outcomes = spans('process orders').map(({ attributes, status }) => [
      keys[Number(attributes['messaging.kafka.offset'])],
      status.code === SpanStatusCode.ERROR && attributes['error.type'],
    ]);
    expect(Object.fromEntries(outcomes)).toEqual({
      throws: 'MailboxFull',
      rejects: 'Error',
      retries: 'Error',
      hangs: 'KafkaJSError',
      works: false,
    });
    const { hostname } = new URL(cluster.url);
    expect(spans('process orders')[0]!.attributes['server.address']).toBe(hostname);
  }));

it('a scheduled record keeps its id and continues the trace', () =>
  withCluster(async (fixture) => {
    const record = { topic: 'orders', delay: 100, messages: [{ id: 'a', value: 'tea' }] };
    expect(await fixture.producer.schedule(record)).toEqual({ ids: ['a'] });
    const span = await consume(fixture, { eachMessage: async () => undefined });
    expect(idsOf(span.parentSpanContext)).toBe(idsOf(spans('send orders')[0]!.spanContext()));
  }));
