// Goal: clients, commands and brokers of 0.13.0 still find the words that they look for in our
// messages, and the messages of a 0.13.0 broker are understood.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withNext, problemOf, detailOf } from '../../src/model/problem.ts';
import { BrokerError } from '../../src/model/errors.ts';
import {
  errorResponseFromWire,
  errorResponseToWire,
  topicDescriptionsFromWire,
  topicDescriptionsToWire,
} from '../../src/api/wire/responses.ts';
import { flotilla } from '../../src/protocol/generated/flotilla.js';

test.each([
  ['metadata/check-group-configs.ts', 'There is no topic '],
  ['record/key-filter.ts', 'token is for keys'],
  ['gateway/ws/login.ts', 'cannot change its user'],
  ['security/sasl-authenticator.ts', "'if the password is new"],
  ['host/peers/handshake.ts', 'wiped or replaced'],
  ['host/peers/peer-identities.ts', 'wiped or replaced'],
  [
    'broker/cluster-formation/formation-listener.ts',
    "'the data directory of this broker is not formatted yet'",
  ],
  ['features/groups/state/coordinator-result.ts', '`it left'],
  ['features/groups/state/consumer-protocol/timeouts.ts', 'give partitions back'],
  ['features/share/dead-letter-writer.ts', 'Dead letters of '],
  ['features/share/share-partition.ts', 'share.partition.max.record.locks'],
  ['broker/diagnostics/health/unhealthy-partitions.ts', 'is missing its replica'],
  ['broker/diagnostics/health/unhealthy-partitions.ts', 'are missing their replicas'],
  ['broker/diagnostics/health/clock-skew.ts', 'The clock of broker ${nodeId} '],
  ['broker/diagnostics/health/broker-problems.ts', 'Broker ${nodeId}, '],
])('%s still says "%s"', (file, words) => {
  expect(readFileSync(new URL(`../../src/${file}`, import.meta.url), 'utf8')).toContain(words);
});

const { ErrorResponse, DescribeTopicsResponse } = flotilla.v1;
const received = (wire: flotilla.v1.ErrorResponse.$Properties): BrokerError =>
  errorResponseFromWire(ErrorResponse.decode(ErrorResponse.encode(wire).finish()));

test('the fields of an error survive the wire, and its message still ends with the next step', () => {
  const detail = {
    ...withNext('It is so', 'do that'),
    reason: 'topic-deleted',
    subject: 'id',
  } as const;
  const error = received(errorResponseToWire(new BrokerError('POLICY_VIOLATION', detail)));
  expect(error.message).toBe('It is so; do that');
  expect(problemOf(error)).toEqual({
    kind: 'topic-deleted',
    subject: 'id',
    text: 'It is so.',
    next: 'do that',
  });
  const topics = [{ name: 't', error: { name: 'POLICY_VIOLATION', ...detail }, partitions: [] }];
  const bytes = DescribeTopicsResponse.encode(topicDescriptionsToWire(topics)).finish();
  expect(topicDescriptionsFromWire(DescribeTopicsResponse.decode(bytes))).toEqual(topics);
});

test.each([
  [
    'There is no topic d for dead letters; create it: npx flotilla topic create d',
    { reason: 'no-dead-letter-topic', next: 'create it: npx flotilla topic create d' },
  ],
  ['This token is for keys of t that equal a.', { reason: 'key-not-granted' }],
  ['A connection cannot change its user; open a new one.', { reason: 'other-user' }],
  [
    'Wrong. It is cut off; if the password is new, try another broker.',
    { reason: 'stale-password', next: 'if the password is new, try another broker.' },
  ],
  [
    'It was deleted. Run: npx flotilla restore --topic=-a_b',
    { reason: 'topic-deleted', subject: '-a_b', next: 'Run: npx flotilla restore --topic=-a_b' },
  ],
])('only a broker of 0.13.0 has its fields read from "%s"', (message, fields) => {
  expect(detailOf(received({ name: 'POLICY_VIOLATION', message }))).toEqual({ message, ...fields });
  const current = errorResponseToWire(new BrokerError('POLICY_VIOLATION', message));
  expect(detailOf(received(current))).toEqual({ message });
});
