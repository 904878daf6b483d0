// Goal: a group member's client host is formatted as it is in Kafka.
// Method: sends JoinGroup from different addresses, and checks the host that the gateway passes to
// the broker.
import { expect, it } from 'vitest';
import type { GroupRequest } from '../../../../src/api/group/requests.ts';
import { localBroker, SessionWorld } from './session-world.ts';

it.each([
  ['::ffff:10.0.0.1', '/10.0.0.1'],
  ['10.0.0.1', '/10.0.0.1'],
  ['::1', '/0:0:0:0:0:0:0:1'],
])("a group member's client host is reported in Kafka's format (%s becomes %s)", (host, shown) => {
  const asked: GroupRequest[] = [];
  const group = (request: GroupRequest): Promise<never> => {
    asked.push(request);
    return new Promise(() => undefined);
  };
  const world = new SessionWorld(localBroker({ group }), { host });
  world.ask('JoinGroup', 0, {
    groupId: 'g',
    memberId: '',
    sessionTimeoutMs: 10_000,
    protocolType: 'consumer',
    protocols: [],
  });
  expect(asked).toMatchObject([{ kind: 'join', clientHost: shown }]);
});
