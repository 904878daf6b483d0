/** Sending and consuming with the client: plain, typed and compressed. */
import { z } from 'zod';
import type * as Client from '../../../src/client/index.ts';
import { CompressionTypes } from '../../../src/client/kafkajs-enums.ts';
import { countdown, inCalls, MANY, Order, type Row, SOME } from './row.ts';
import { newName, reading, type SendOptions, type Work, writing } from './stage.ts';

const OrderWithDefaults = Order.extend({
  currency: z.string().default('EUR'),
  trace: z.string().default(() => crypto.randomUUID()),
});
const CODECS = {
  gzip: CompressionTypes.GZIP,
  snappy: CompressionTypes.Snappy,
  lz4: CompressionTypes.LZ4,
  zstd: CompressionTypes.ZSTD,
};

export const sending =
  (options?: SendOptions): Work =>
  (stage, topic, input) =>
    stage.send(topic, input, options);
const sendSingly: Work = (stage, topic, input) =>
  stage.send(topic, { ...input, perCall: 1 }, { width: 256 });
const consume: Work = (stage, topic, { count }) => stage.consume(topic, count);
const consumeAndValidate: Work = (stage, topic, { count }) =>
  stage.consume(topic, count, { handle: (value) => Order.parse(JSON.parse(value)) });

const sendTyped =
  (schema?: typeof Order | typeof OrderWithDefaults): Work =>
  ({ kafka }, topic, input) => {
    const typed = schema ? kafka.topic(topic, { schema }) : kafka.topic(topic);
    return inCalls(input, 4, (numbers) =>
      typed.send(numbers.map((n) => ({ key: `key-${n}`, value: input.order(n) }))),
    );
  };

export const runTyped =
  (options: Partial<Client.TopicConsumerOptions>, handle?: () => Promise<void>): Work =>
  async ({ kafka }, topic, { count }) => {
    const { add, done } = countdown(count);
    const typed = kafka.topic(topic, { schema: Order });
    const consumer = typed.consumer({ ...options, groupId: newName('group'), fromBeginning: true });
    await consumer.run(async () => {
      if (handle) await handle();
      add();
    });
    await done;
    await consumer.stop();
  };

const loadTable: Work = async ({ kafka }, topic) => {
  const table = kafka.topic(topic, { schema: Order }).table();
  await table.ready;
  table.values().forEach(() => undefined);
  await table.close();
};

const inBrowser =
  (prepare: Row['prepare']): Row['prepare'] =>
  (stage, input) => {
    stage.useBrowserClient();
    return prepare(stage, input);
  };

const SEND = { ...MANY, yardstick: 'send' };
const CONSUME = { ...MANY, yardstick: 'consume' };
const VALIDATE = { ...MANY, yardstick: 'consume-zod' };

export const CLIENT_ROWS: readonly Row[] = [
  { name: 'send', ...MANY, prepare: writing(sending()) },
  { name: 'send-single', ...SOME, prepare: writing(sendSingly) },
  { name: 'consume', ...MANY, prepare: reading(consume) },
  { name: 'consume-zod', ...MANY, prepare: reading(consumeAndValidate) },
  { name: 'typed-send', ...SEND, prepare: writing(sendTyped()) },
  { name: 'typed-send-zod', ...SEND, prepare: writing(sendTyped(Order)) },
  { name: 'typed-send-defaults', ...SEND, prepare: writing(sendTyped(OrderWithDefaults)) },
  { name: 'typed-run', ...VALIDATE, prepare: reading(runTyped({})) },
  { name: 'typed-run-100', ...VALIDATE, prepare: reading(runTyped({ concurrency: 100 })) },
  { name: 'table-load', ...VALIDATE, prepare: reading(loadTable) },
  ...Object.entries(CODECS).flatMap(([codec, compression]) => [
    { name: `send-${codec}`, ...SEND, prepare: writing(sending({ compression })) },
    { name: `consume-${codec}`, ...CONSUME, prepare: reading(consume, { compression }) },
  ]),
  ...(['snappy', 'lz4'] as const).flatMap((codec) => {
    const options = { compression: CODECS[codec] };
    return [
      { name: `browser-send-${codec}`, ...SEND, prepare: inBrowser(writing(sending(options))) },
      {
        name: `browser-consume-${codec}`,
        ...CONSUME,
        prepare: inBrowser(reading(consume, options)),
      },
    ];
  }),
];
