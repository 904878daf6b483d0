// Goal: a client can look up a topic's schemas only if it has permission to read that topic.
// Method: the tests call the HTTP route with a fake schema registry.
import { expect, it } from 'vitest';
import type { RouteModules } from '../../../src/gateway/http/route-types.ts';
import { findRoute, queryThatCounts } from '../../../src/gateway/http/monitoring-routes.ts';
import { BrokerError } from '../../../src/model/errors.ts';

function get(query: string) {
  const check = (_operation: string, { name = 'own' }: { name?: string }): void => {
    if (name !== 'own') throw new BrokerError('TOPIC_AUTHORIZATION_FAILED');
  };
  const modules = { access: { check }, schemas: async (asked: object) => asked, query };
  return findRoute('/v1/schemas/7')!(modules as unknown as RouteModules);
}

it('a schema lookup is forwarded to the registry only for subjects of topics that the client is allowed to read', async () => {
  expect(await get('subject=own-key')).toMatchObject({ body: '{"id":7,"subject":"own-key"}\n' });
  await expect(get('subject=other-value')).rejects.toMatchObject({
    errorName: 'TOPIC_AUTHORIZATION_FAILED',
  });
  await expect(get('subject=:.eu:own-value')).rejects.toMatchObject({
    errorName: 'INVALID_REQUEST',
  });
});

it('the cache key of a schema request includes the subject, so requests for different subjects do not share a response', () => {
  expect(queryThatCounts('/v1/schemas/7', 'x=1&subject=own-key')).toBe('subject=own-key');
});

it('a client can look up a schema by GUID only if it passes the access check', async () => {
  const id = 'abababab-0000-4000-8000-abababababab';
  const route = findRoute(`/v1/schemas/${id}`)!;
  const ask = (check: () => void) =>
    route({
      access: { check },
      schemas: async (asked: object) => asked,
      query: '',
    } as unknown as RouteModules);
  expect(await ask(() => undefined)).toMatchObject({ body: `{"id":"${id}"}\n` });
  const deny = (): never => {
    throw new BrokerError('TOPIC_AUTHORIZATION_FAILED');
  };
  await expect(ask(deny)).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' });
});
