import { expect, test } from 'vitest';
import { DeadLetterCounter } from '../../../src/console/overview/dead-letter-counter.ts';
import { warningsOf } from '../../../src/console/overview/warnings.ts';
import { BrokerError } from '../../../src/model/errors.ts';

const NOT_COUNTED = 'The dead letters of group mail could not be counted yet.';

test.each([
  ['names a topic without a leader', null, 1, 'LEADER_NOT_AVAILABLE', [NOT_COUNTED]],
  ['names a topic whose read fails', 5, 0, 'LEADER_NOT_AVAILABLE', [NOT_COUNTED]],
  ['skips a topic that the user may not read', 5, 0, 'TOPIC_AUTHORIZATION_FAILED', []],
  ['does not read an empty topic', 0, 0, 'LEADER_NOT_AVAILABLE', []],
] as const)('the count of dead letters %s', async (_, records, withoutLeader, error, texts) => {
  const views: Record<string, object> = {
    '/v1/topics?summary': { topics: [{ name: 'dlq.mail', records, withoutLeader }] },
    '/v1/groups': { groups: [{ groupId: 'mail', type: 'share' }] },
    '/v1/groups/mail': { rules: { deadLetterTopic: 'dlq.mail' } },
  };
  const broker = {
    describeTopics: () => Promise.reject(new BrokerError(error)),
    watch: ({ path, onView }: { path: string; onView: (view: unknown) => void }) => {
      queueMicrotask(() => onView(views[path]));
      return { close: () => undefined };
    },
  };
  const deadLetters = await new DeadLetterCounter(broker as never).count();
  const warnings = warningsOf({ brokers: [], groups: [], transactions: [], deadLetters });
  expect(warnings.map(({ text }) => text)).toEqual(texts);
});
