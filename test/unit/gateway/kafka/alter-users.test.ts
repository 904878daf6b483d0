// Goal: a request that adds hundreds of users completes quickly, and returns an error for each
// invalid user.
// Method: sends the request to a Kafka session and counts the resulting metadata changes. Each
// change waits for a disk sync, so the count stands in for the duration.
import { expect, it } from 'vitest';
import type { BrokerApi } from '../../../../src/api/broker-api.ts';
import { definitionOf } from '../../../../src/broker/admin-operations/define-admin-operation.ts';
import { ERRORS } from '../../../../src/model/errors.ts';
import { settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

it('AlterUserScramCredentials returns an error for each invalid user, and applies the rest in a single metadata change', async () => {
  const changes: unknown[] = [];
  const ask: BrokerApi['ask'] = async (operation, request) => {
    changes.push(request);
    const refused = [{ user: 'nobody', error: 'RESOURCE_NOT_FOUND', message: 'No.' }];
    return definitionOf(operation).answer.fromWire({ changed: { refused } });
  };
  const world = new SessionWorld(localBroker({}, { ask }));
  const upsertion = (name: string, bytes = 32) => ({
    name,
    mechanism: 1,
    iterations: 8192,
    salt: new Uint8Array(16),
    saltedPassword: new Uint8Array(bytes),
  });
  const names = Array.from({ length: 500 }, (_, at) => `user-${at}`);
  world.ask('AlterUserScramCredentials', 0, {
    deletions: [{ name: 'nobody', mechanism: 1 }],
    upsertions: [...names.map((name) => upsertion(name)), upsertion('short', 8)],
  });
  while (world.connection.sent.length === 0) await settle();
  const { results } = world.take<'AlterUserScramCredentials'>()[0]!.body;
  const wrong = results.filter(({ errorCode }) => errorCode !== 0);
  expect(results).toHaveLength(502);
  expect(wrong.map(({ user, errorCode }) => [user, errorCode])).toEqual([
    ['nobody', ERRORS.RESOURCE_NOT_FOUND.code],
    ['short', ERRORS.UNACCEPTABLE_CREDENTIAL.code],
  ]);
  expect(changes).toHaveLength(1);
  expect(changes[0]).toMatchObject({ each: true, removed: [{ user: 'nobody' }] });
});
