/** The disk usage of one broker, covering all of its replicas, whether it leads them or not. */
import type { BrokerDisk } from '../../api/views/brokers.ts';
import type { AdminQuery } from './operation-context.ts';
import { resultsFromWire, resultsToWire } from '../../cluster/query-result.ts';
import { nodeFromWire, nodeToWire, type OfNode } from './query-codec.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn, type Empty } from './codecs.ts';
import { readJson, textIn } from '../../cluster/broker-query.ts';

const ownDisk: AdminQuery<Empty, BrokerDisk> = {
  isWatched: true,
  asked: { toWire: () => ({ disk: {} }), fromWire: ({ disk }) => (disk == null ? undefined : {}) },
  own: textIn('disk', isDisk),
  answer: async ({ describeLogs, program }) => {
    const space = await program?.diskSpace?.();
    return {
      ...describeLogs(),
      space: space === undefined ? null : { size: space.size, available: space.available },
    };
  },
};

export const brokerDisk = operation({
  name: 'broker-disk',
  needs: 'describe',
  request: requestIn('brokerDisk', nodeFromWire, nodeToWire),
  answer: responseIn(
    'brokerDisk',
    ({ brokers }) => resultsFromWire(brokers, ({ disk }) => readJson(disk, isDisk)),
    (responses) => ({
      brokers: resultsToWire(responses, (disk) => ({ disk: JSON.stringify(disk) })),
    }),
  ),
  question: ownDisk,
  execute: ({ queryEach }, { nodeId }: OfNode) => queryEach(ownDisk, {}, [nodeId]),
});

function isDisk({ logs }: BrokerDisk): boolean {
  return Array.isArray(logs);
}
