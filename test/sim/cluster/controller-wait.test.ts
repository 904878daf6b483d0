// Goal: a controller transfer does not fail a WebSocket client that never retries, like the console.
// Method: simulated brokers, and requests that are sent while the controller moves.
import { expect, test } from 'vitest';
import { BrokerClient } from '../../../src/client/connection/broker-client.ts';
import { METADATA_PARTITION } from '../../../src/cluster/metadata/metadata-partition.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { WEB_SOCKET_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';

test('a topic is created while the controller is being transferred', () =>
  inWorld({ brokers: 3, hasGateways: true }, async ({ cluster, simulation }) => {
    const address = { host: hostOf(1), port: WEB_SOCKET_PORT };
    const socket = await simulation.network.node('client').connect(address);
    const options = { clientName: 'test', requestTimeoutMs: 30_000, silenceMsMax: 30_000 };
    const client = new BrokerClient(socket, simulation.clock('client'), options);
    await client.sendHello('0');
    for (const name of ['a', 'b', 'c']) {
      const { controller } = await client.describeCluster();
      const leader = cluster
        .replicas(controller!)
        .find((replica) => replica.options.id.topicId === METADATA_PARTITION.topicId)!;
      await Promise.all([
        client.createTopic({ name }),
        leader.transferLeadership(nodeId((controller! % 3) + 1)),
      ]);
      await pause(simulation, 1000);
    }
    expect(await client.describeTopics()).toHaveLength(3);
  }));
