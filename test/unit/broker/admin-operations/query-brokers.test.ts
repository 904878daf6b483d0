// Goal: a query to all brokers returns the available responses, and a reason for each missing one.
// Method: simulated hosts. The test plays the other brokers.
import { expect, test } from 'vitest';
import {
  handleForwarded,
  type ForwardedOperations,
} from '../../../../src/cluster/remote-broker.ts';
import { logSizes } from '../../../../src/broker/admin-operation-registry.ts';
import type { OperationContext } from '../../../../src/broker/admin-operations/operation-context.ts';
import { queryEach } from '../../../../src/broker/admin-operations/query-brokers.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { introduce, startHost } from '../../../support/host-rig.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

const ANSWERS: readonly ForwardedOperations['question'][] = [
  async ({ logSizes: topic }) => ({ logSizes: JSON.stringify([topic]) }),
  async () => ({ logSizes: '{' }),
  async () => undefined,
  async () => Promise.reject(new BrokerError('KAFKA_STORAGE_ERROR', 'Its disk is broken.')),
];

test('a query to all brokers lists each broker that did not respond, together with the reason', async () => {
  const { simulation, clock } = simulatedWorld();
  const ids = [1, 2, 3, 4, 5];
  const work = async (): Promise<void> => {
    const host = await startHost(simulation, 1);
    const others = await Promise.all(ids.slice(1).map((id) => startHost(simulation, id)));
    for (const [at, other] of others.entries()) {
      const operations = { question: ANSWERS[at]! } as ForwardedOperations;
      other.peers.onRequest((_from, request) => handleForwarded(operations, request));
    }
    for (const one of [host, ...others]) introduce(one, ids);
    await sleep(clock, 500);
    const self = { self: nodeId(1), clock, host } as unknown as OperationContext;
    const question = { ...logSizes.question!, answer: async () => ['own'] };
    expect(await queryEach(self, ids.map(nodeId), question, { topic: 'orders' })).toEqual([
      { nodeId: 1, own: ['own'] },
      { nodeId: 2, own: ['orders'] },
      { nodeId: 3, problem: 'Its response cannot be parsed.' },
      { nodeId: 4, problem: expect.stringContaining('runs an older version') },
      { nodeId: 5, problem: 'Its disk is broken.' },
    ]);
    for (const one of [host, ...others]) await one.stop();
  };
  await simulation.run(work());
});
