/** The settings of one broker, as reported by that broker. */
import type { BrokerSetting } from '../../api/views/brokers.ts';
import { CHANGES_AT_RUN_TIME } from '../../cluster/effective-configs.ts';
import type { AdminQuery } from './operation-context.ts';
import { resultsFromWire, resultsToWire } from '../../cluster/query-result.ts';
import { nodeFromWire, nodeToWire, type OfNode } from './query-codec.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn, type Empty } from './codecs.ts';
import { readJson, textIn } from '../../cluster/broker-query.ts';

const ownSettings: AdminQuery<Empty, readonly BrokerSetting[]> = {
  isWatched: true,
  asked: {
    toWire: () => ({ settings: {} }),
    fromWire: ({ settings }) => (settings == null ? undefined : {}),
  },
  own: textIn('settings', Array.isArray),
  answer: async ({ describeSettings }) =>
    describeSettings().map((entry) => ({
      ...entry,
      changesAtRunTime: CHANGES_AT_RUN_TIME.has(entry.name),
    })),
};

export const brokerSettings = operation({
  name: 'broker-settings',
  needs: 'describe-configs',
  request: requestIn('brokerSettings', nodeFromWire, nodeToWire),
  answer: responseIn(
    'brokerSettings',
    ({ brokers }) =>
      resultsFromWire(brokers, ({ settings }) =>
        readJson<readonly BrokerSetting[]>(settings, Array.isArray),
      ),
    (responses) => ({
      brokers: resultsToWire(responses, (settings) => ({ settings: JSON.stringify(settings) })),
    }),
  ),
  question: ownSettings,
  execute: ({ queryEach }, { nodeId }: OfNode) => queryEach(ownSettings, {}, [nodeId]),
});
