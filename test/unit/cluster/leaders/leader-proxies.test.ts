// Goal: a broker treats a peer as able to forward Kafka requests only after the peer has confirmed
// this on the current connection. A peer that runs an older version is treated as unable to forward
// them.
import { expect, it } from 'vitest';
import { LeaderProxies } from '../../../../src/cluster/leaders/leader-proxies.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { nodeId, type NodeId } from '../../../../src/model/ids.ts';
import { settle } from '../../gateway/recording-connection.ts';

const PEER = nodeId(2);

it('a broker asks each newly connected peer whether it proxies Kafka requests to partition leaders, and asks again if there is no response', async () => {
  let opened: (peer: NodeId) => void = () => undefined;
  const answers: (Error | undefined)[] = [
    new BrokerError('NETWORK_EXCEPTION'),
    undefined,
    new BrokerError('UNSUPPORTED_VERSION'),
  ];
  const proxies = new LeaderProxies({
    onOpened: (listener) => (opened = listener),
    ask: async () => {
      const error = answers.shift();
      if (error !== undefined) throw error;
    },
  });
  opened(PEER);
  await settle();
  expect(proxies.has(PEER)).toBeUndefined();
  await settle();
  expect(proxies.has(PEER)).toBe(true);
  // The peer reconnects after a downgrade to a version that cannot forward Kafka requests.
  opened(PEER);
  expect(proxies.has(PEER)).toBeUndefined();
  await settle();
  expect(proxies.has(PEER)).toBe(false);
  expect(answers).toEqual([]);
});
