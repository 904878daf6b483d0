// Goal: the broker fetches each schema once, with its references, and a failing registry does no
// harm. Method: a small in-process registry.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { NodeClock } from '../../../src/nodejs/node-clock.ts';
import type { RegistryAddress } from '../../../src/nodejs/registry-client.ts';
import { SchemaRegistry } from '../../../src/nodejs/schema-registry.ts';
import { SILENT_LOGGER } from '../../../src/platform/logger.ts';
import { showRegistered } from '../../../src/schema/registered-value.ts';

let server: Server;
let base: string;
let asked: string[];
const answers = new Map<string, object | string | number>();
let logged: string[];

function registryAt(address: RegistryAddress, clock = new NodeClock()): SchemaRegistry {
  const logger = { ...SILENT_LOGGER, warn: (event: string) => void logged.push(event) };
  return new SchemaRegistry(address, { clock, logger });
}

beforeEach(async () => {
  asked = [];
  logged = [];
  answers.clear();
  server = createServer(({ url = '', headers }, response) => {
    asked.push(`${headers.authorization ?? ''}${url}`);
    const answer = answers.get(url);
    response.statusCode = answer === undefined ? 404 : typeof answer === 'number' ? answer : 200;
    if (url === '/schemas/ids/30') response.writeHead(302, { Location: '/schemas/ids/1' });
    response.end(typeof answer === 'string' ? answer : JSON.stringify(answer ?? { error_code: 1 }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  base = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(() => new Promise((resolve) => server.close(resolve)));

it('the schema registry cache returns a schema together with its references, with dependencies listed first', async () => {
  const reference = (subject: string) => ({ name: subject, subject, version: 1 });
  answers.set('/api/schemas/ids/1', {
    schema: '"C"',
    references: [reference('b/x'), reference('a')],
  });
  answers.set('/api/subjects/b%2Fx/versions/1?deleted=true', {
    schema: '"B"',
    references: [reference('a')],
  });
  answers.set('/api/subjects/a/versions/1?deleted=true', { schema: '"A"' });
  const registry = registryAt({ url: `http://me:p%40ss@${base}/api/` });
  const found = await Promise.all([registry.schema({ id: 1 }), registry.schema({ id: 1 })]);
  expect(found[0]).toEqual({ type: 'AVRO', schemas: ['A', 'B', 'C'] });
  expect(await registry.schema({ id: 1 })).toBe(found[1]);
  const login = `Basic ${Buffer.from('me:p@ss').toString('base64')}`;
  expect(asked).toEqual([
    `${login}/api/schemas/ids/1`,
    `${login}/api/subjects/b%2Fx/versions/1?deleted=true`,
    `${login}/api/subjects/a/versions/1?deleted=true`,
  ]);
});

it('the schema registry cache reports why a lookup failed, and retries the lookup only after a backoff', async () => {
  answers.set('/schemas/ids/2', { schema: 'message {', schemaType: 'PROTOBUF' });
  answers.set('/schemas/ids/3', { schema: '{}', schemaType: 'XML' });
  answers.set('/schemas/ids/4', 'x'.repeat(2_000_000));
  answers.set('/schemas/ids/5', 'no JSON');
  answers.set('/schemas/ids/30', 'elsewhere');
  const registry = registryAt({ url: `http://${base}` });
  await expect(registry.schema({ id: 1 })).rejects.toThrow('does not have this schema');
  await expect(registry.schema({ id: 1 })).rejects.toMatchObject({ errorName: 'INVALID_REQUEST' });
  await expect(registry.schema({ id: 2 })).rejects.toThrow('cannot be read');
  await expect(registry.schema({ id: 3 })).rejects.toThrow('unknown type XML');
  await expect(registry.schema({ id: 4 })).rejects.toThrow('longer than');
  await expect(registry.schema({ id: 5 })).rejects.toThrow('and no schema');
  await expect(registry.schema({ id: 30 })).rejects.toMatchObject({
    errorName: 'REQUEST_TIMED_OUT',
  });
  expect(asked).toHaveLength(6);
});

it('times out if fetching the references of a schema takes too long', async () => {
  const references = Array.from({ length: 50 }, (_, i) => ({ subject: `s${i}`, version: 1 }));
  answers.set('/schemas/ids/1', { schema: '"C"', references });
  for (const { subject } of references) {
    answers.set(`/subjects/${subject}/versions/1?deleted=true`, { schema: '"A"' });
  }
  // Each response takes 4 s.
  const clock = new NodeClock();
  clock.monotonic = () => asked.length * 4000;
  const registry = registryAt({ url: `http://${base}` }, clock);
  await expect(registry.schema({ id: 1 })).rejects.toMatchObject({
    errorName: 'REQUEST_TIMED_OUT',
  });
  expect(asked.length).toBeLessThan(10);
});

it('the schema registry cache queues 256 lookups, and rejects further ones', async () => {
  const registry = registryAt({ url: `http://${base}` });
  const names = await Promise.all(
    Array.from({ length: 260 }, (_, id) =>
      registry.schema({ id }).catch((error: { errorName: string }) => error.errorName),
    ),
  );
  expect(names.filter((name) => name === 'THROTTLING_QUOTA_EXCEEDED')).toHaveLength(4);
});

it('fetching a schema tolerates a percent sign in the registry password and null fields in the response', async () => {
  answers.set('/schemas/ids/1', { schema: '"A"', schemaType: null, references: null });
  const registry = registryAt({ url: `http://me:100%@${base}` });
  expect(await registry.schema({ id: 1 })).toEqual({ type: 'AVRO', schemas: ['A'] });
  expect(asked).toEqual([`Basic ${Buffer.from('me:100%').toString('base64')}/schemas/ids/1`]);
});

const proto = (text: string, ...references: [name: string, version: number][]) => ({
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; ${text}`,
  references: references.map(([name, version]) => ({ name, subject: name, version })),
});

function setReference(name: string, version: number, schema: object): void {
  answers.set(`/subjects/${encodeURIComponent(name)}/versions/${version}?deleted=true`, schema);
}

async function shownWithSchema1(hex: string): Promise<unknown> {
  const schema = await registryAt({ url: `http://${base}` }).schema({ id: 1 });
  return JSON.parse(showRegistered(Buffer.from(`0000000001${hex}`, 'hex'), schema));
}

it('accepts a reference to a Protobuf well-known type, such as Timestamp', async () => {
  const name = 'google/protobuf/timestamp.proto';
  answers.set(
    '/schemas/ids/1',
    proto(`import "${name}"; message M { google.protobuf.Timestamp at = 1; }`, [name, 1]),
  );
  setReference(
    name,
    1,
    proto('package google.protobuf; message Timestamp { int64 seconds = 1; int32 nanos = 2; }'),
  );
  expect(await shownWithSchema1('000a020805')).toEqual({ at: '1970-01-01T00:00:05Z' });
});

it('uses the first version that it encounters if a schema references two versions of the same imported file', async () => {
  answers.set(
    '/schemas/ids/1',
    proto('import "a"; import "b"; message M { A a = 1; }', ['a', 2], ['b', 1]),
  );
  setReference('a', 1, proto('message A { int32 old = 1; }'));
  setReference('a', 2, proto('message A { int32 n = 1; }'));
  setReference('b', 1, proto('import "a";', ['a', 1]));
  expect(await shownWithSchema1('000a020805')).toEqual({ a: { n: 5 } });
});

it('finds the message types of a Protobuf schema that contains only an "import public" statement', async () => {
  answers.set('/schemas/ids/1', proto('package p; import public "a";', ['a', 1]));
  setReference('a', 1, proto('message A { int32 n = 1; }'));
  expect(await shownWithSchema1('000805')).toEqual({ n: 5 });
});

it("looks up a schema id in the subject's Schema Registry context first, and falls back to the default context", async () => {
  const references = [{ name: 'A', subject: 'a', version: 1 }];
  answers.set('/schemas/ids/1', { schema: '"default"' });
  answers.set('/schemas/ids/1?subject=t-value', {
    schema: '"B"',
    subject: ':.eu:t-value',
    references,
  });
  answers.set('/schemas/ids/1?subject=denied-value', 403);
  setReference(':.eu:a', 1, { schema: '"A"' });
  const registry = registryAt({ url: `http://${base}` });
  expect(await registry.schema({ id: 1, subject: 't-value' })).toMatchObject({
    schemas: ['A', 'B'],
  });
  for (const subject of ['other-value', 'denied-value']) {
    expect(await registry.schema({ id: 1, subject })).toMatchObject({ schemas: ['default'] });
  }
});

it('reports rejected credentials as a configuration error, and logs them once', async () => {
  answers.set('/schemas/ids/1', 401).set('/schemas/ids/2', 403);
  const registry = registryAt({ url: `http://${base}` });
  for (const id of [1, 2]) {
    await expect(registry.schema({ id })).rejects.toMatchObject({ errorName: 'INVALID_CONFIG' });
  }
  expect(logged).toEqual(['schema-lookup-failed']);
});

it('reads the bearer token for each request, and never includes it in an error message', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'flotilla-token-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const tokenLocation = join(directory, 'token');
  const registry = registryAt({ url: `http://${base}`, tokenLocation });
  for (const [id, token] of ['one\n', 'two', 'secret\nlines'].entries()) {
    await writeFile(tokenLocation, token);
    await expect(registry.schema({ id })).rejects.toThrow(/^(?![^]*secret)/);
  }
  expect(asked).toEqual(['Bearer one/schemas/ids/0', 'Bearer two/schemas/ids/1']);
});

it('looks up a schema GUID at /schemas/guids instead of /schemas/ids', async () => {
  const id = 'abababab-0000-4000-8000-abababababab';
  answers.set(`/schemas/guids/${id}`, { schema: '{}', schemaType: 'JSON' });
  const registry = registryAt({ url: `http://${base}` });
  expect(await registry.schema({ id, subject: 't-value' })).toEqual({ type: 'JSON' });
});

it('a schema lookup by id and subject that gets HTTP 500 fails instead of retrying without the subject', async () => {
  answers.set('/schemas/ids/1', { schema: '"default"' }).set('/schemas/ids/1?subject=t-value', 500);
  const registry = registryAt({ url: `http://${base}` });
  await expect(registry.schema({ id: 1, subject: 't-value' })).rejects.toThrow('status 500');
});

it('looks up a nested schema reference in the same registry context as the schema that contains the reference', async () => {
  const referring = (subject: string) => ({
    schema: `"uses ${subject}"`,
    references: [{ subject, version: 1 }],
  });
  answers.set('/schemas/ids/1', { ...referring(':.us:a'), subject: ':.eu:t-value' });
  setReference(':.us:a', 1, referring('b'));
  setReference(':.us:b', 1, { schema: '"B"' });
  expect(await registryAt({ url: `http://${base}` }).schema({ id: 1 })).toMatchObject({
    schemas: ['B', 'uses b', 'uses :.us:a'],
  });
});

it('a schema lookup fails while a schema that it references is missing, and succeeds once that schema is registered', async () => {
  answers.set('/schemas/ids/1', { schema: '"B"', references: [{ subject: 'a', version: 3 }] });
  let nowMs = 0;
  const clock = new NodeClock();
  clock.monotonic = () => nowMs;
  const registry = registryAt({ url: `http://${base}` }, clock);
  await expect(registry.schema({ id: 1 })).rejects.toThrow('version 3 of a');
  setReference('a', 3, { schema: '"A"' });
  nowMs = 10_000;
  expect(await registry.schema({ id: 1 })).toMatchObject({ schemas: ['A', 'B'] });
  // A missing schema is not a broker problem, so nothing is logged.
  expect(logged).toEqual([]);
});
