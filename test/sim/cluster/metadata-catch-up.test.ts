// Goal: a metadata catch-up only succeeds once the broker knows every topic that was created before
// the call.
// Method: simulated brokers. A follower of the metadata partition is cut off while the others
// create a topic.
import { expect, test } from 'vitest';
import { BrokerError } from '../../../src/model/errors.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';

const TOPIC = 'orders';

test('after a network partition heals, metadataCaughtUp() resolves only once the broker knows the topic that was created in its absence', async () => {
  await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
    const { controller } = await cluster.broker(1).describeCluster();
    const others = cluster.ids.filter((id) => id !== controller);
    const lagging = others[0]!;
    const broker = cluster.broker(lagging);
    for (const id of cluster.ids) {
      if (id !== lagging) simulation.network.partition(hostOf(lagging), hostOf(id));
    }
    const made = await cluster
      .broker(controller!)
      .createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 2 });
    await expect(broker.own.metadataCaughtUp()).rejects.toThrow(BrokerError);
    expect(broker.own.topicName(made.topicId)).toBeUndefined();

    simulation.network.heal();
    const caughtUp = (): Promise<boolean> =>
      broker.own.metadataCaughtUp().then(
        () => true,
        () => false,
      );
    while (!(await caughtUp())) await pause(simulation, 20);
    expect(broker.own.topicName(made.topicId)).toBe(TOPIC);
  });
});
