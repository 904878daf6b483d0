// Goal: `flotilla consume` decodes values that have a schema, and reports why if it cannot. Its
// JSON export preserves the original bytes. Only the brokers contact the schema registry.
// Method: run the built CLI against a test cluster and a small in-process registry.
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { flotilla } from '../../support/run-command.ts';

const ORDER = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'what', type: 'string' },
    { name: 'count', type: 'int' },
  ],
};
const GUID = 'abababab-abab-abab-abab-abababababab';
const ANSWERS: Readonly<Record<string, object | number>> = {
  '/schemas/ids/6': { schema: '"string"' },
  '/schemas/ids/7': { schema: JSON.stringify(ORDER) },
  '/schemas/ids/9': 401,
  '/schemas/ids/10': { schema: '{}', schemaType: 'JSON' },
  [`/schemas/guids/${GUID}`]: { schema: JSON.stringify(ORDER) },
};
const hex = (text: string): Buffer => Buffer.from(text, 'hex');
const TEA = hex('00000000070674656106');
const UNKNOWN = hex('0000000008414141');
const SHOWN = '{"what":"tea","count":3}';

const asked: string[] = [];
const registry = createServer(({ url = '' }, response) => {
  asked.push(url);
  const answer = ANSWERS[url.split('?')[0]!] ?? 404;
  response.statusCode = typeof answer === 'number' ? answer : 200;
  response.end(JSON.stringify(answer));
});
let cluster: TestCluster;

beforeAll(async () => {
  await new Promise<void>((resolve) => registry.listen(0, '127.0.0.1', resolve));
  const { port } = registry.address() as AddressInfo;
  cluster = await startCluster({
    brokers: 1,
    topics: { orders: 1, source: 1, restored: 1, broken: 1 },
    config: { 'schema.registry.url': `http://127.0.0.1:${port}` },
  });
  await using producer = cluster.kafka().producer();
  await producer.connect();
  const send = (topic: string, values: Buffer[]) =>
    producer.send({ topic, messages: values.map((value) => ({ value })) });
  await send('orders', [TEA, Buffer.from('plain'), UNKNOWN, TEA]);
  const [cut, denied] = [TEA.subarray(0, 7), hex('000000000900')];
  await send('broken', [UNKNOWN, UNKNOWN, cut, cut, TEA, denied, denied]);
  const messages = [
    { key: hex('000000000606616263'), value: hex('000000000706746561d00f') },
    {
      key: hex('00000000060261'),
      value: TEA.subarray(5),
      headers: { __value_schema_id: hex(`01${'ab'.repeat(16)}`) },
    },
    { value: Buffer.concat([hex('000000000a'), Buffer.from('{\n"n": 9007199254740993\n}')]) },
  ];
  await producer.send({ topic: 'source', messages });
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await new Promise((resolve) => registry.close(resolve));
});

async function run(args: readonly string[], input?: string) {
  const env = { FLOTILLA_BROKERS: cluster.url };
  const result = await flotilla(args, { env, ...(input !== undefined && { input }) });
  return { ...result, lines: result.stdout.toString('latin1').split('\n').slice(0, -1) };
}

it('consume prints decoded values as JSON, and prints the original bytes with --raw', async () => {
  const lines = async (...args: string[]) => (await run(['consume', 'orders', ...args])).lines;
  const expected = [SHOWN, 'plain', UNKNOWN.toString('latin1'), SHOWN];
  expect(await lines('-e')).toEqual(expected);
  expect(await lines('-g', 'app', '-n', '4')).toEqual(expected);
  expect((await lines('-e', '--raw'))[0]).toBe(TEA.toString('latin1'));
  expect(asked.filter((url) => url.includes('/ids/7'))).toEqual([
    '/schemas/ids/7?subject=orders-value',
  ]);

  const get = (path: string) => fetch(`${cluster.url.replace('ws', 'http')}/v1/schemas/${path}`);
  expect(await (await get('7')).json()).toEqual({ type: 'AVRO', schemas: [ORDER] });
  expect((await get('7?subject=:.other:orders-value')).status).toBe(400);
});

it('schema-encoded records keep their exact bytes when they are exported with "consume --format json" and produced again', async () => {
  const backup = await run(['consume', 'source', '-e', '--format', 'json']);
  expect(
    (await run(['produce', 'restored', '--format', 'json'], backup.stdout.toString())).code,
  ).toBe(0);
  const raw = async (topic: string) =>
    (await run(['consume', topic, '-e', '--raw', '-f', '%k %v %h\\n'])).stdout;
  expect(await raw('restored')).toEqual(await raw('source'));
  expect(JSON.parse(backup.lines[0]!)).toMatchObject({
    keyDecoded: 'abc',
    valueDecoded: { what: 'tea', count: 1000 },
  });
  expect(backup.lines[2]).toContain('"valueDecoded":{"n": 9007199254740993}');
});

it('`flotilla consume --table` sorts schema-encoded records by their decoded keys, and prints their encoded sizes', async () => {
  const { lines } = await run(['consume', 'source', '--table', '-f', '%k %s %v\\n']);
  expect(lines).toEqual([`"a" 5 ${SHOWN}`, '"abc" 11 {"what":"tea","count":1000}']);
});

it('`flotilla consume` reports each cause of a decoding failure only once', async () => {
  const { code, lines, stderr } = await run(['consume', 'broken', '-e']);
  expect([code, lines.length, lines[4]]).toEqual([0, 7, SHOWN]);
  expect(stderr.split('\n').filter((line) => line.includes('not decoded'))).toEqual([
    expect.stringMatching(/offset 0 .*schema 8.* does not have this schema/),
    expect.stringMatching(/offset 2 .*schema 7.* Decoding failed/),
    expect.stringMatching(/offset 5 .*schema 9.* status 401/),
  ]);
});

it('the CLI quotes a group id in the command that it suggests', async () => {
  const { stderr } = await run(['consume', 'orders', '-g', '$(id)', '-o', '5']);
  expect(stderr).toContain("group seek '$(id)' --to");
});
