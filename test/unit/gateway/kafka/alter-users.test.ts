// Goal: a tool that adds hundreds of users with one request has its answer soon, with what is wrong with each. Method: a session of
// the Kafka door; each change of a cluster waits for its disks, so they are counted.
import { expect, it } from 'vitest';
import type { BrokerApi } from '../../../../src/broker/api.ts';
import { ERRORS } from '../../../../src/model/errors.ts';
import { settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

it('AlterUserScramCredentials is one change, without the users that are wrong', async () => {
  const changes: unknown[] = [];
  const ask: BrokerApi['ask'] = async (operation, request) => {
    changes.push(request);
    const refused = [{ user: 'nobody', error: 'RESOURCE_NOT_FOUND', message: 'No.' }];
    return operation.answer.fromWire({ changed: { refused } });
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
