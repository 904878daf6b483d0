// Goal: a reader gets every record although its broker's metadata is stale for a while.
// Method: simulated brokers. JSON sockets share their reader with HTTP and Server-Sent Events.
import { expect, it } from 'vitest';
import { createAcls } from '../../../src/broker/admin-operations/create-acls.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { simulate } from '../../../src/testing/index.ts';
import type { SimulatedBroker } from '../../../src/testing/simulated-broker.ts';
import { openSimulated } from '../../support/simulated-json-socket.ts';
import { acl } from '../../unit/broker/access-control/acl/acls.ts';

it.each(['since=beginning&until=now', 'since=beginning'])(
  'a throttled reader with ACLs and %s skips nothing when the metadata gate closes',
  (query) =>
    simulate({ seed: 1, config: { 'anonymous.access': 'acl' } }, async (cluster) => {
      const [stale, controller] = cluster.brokers as SimulatedBroker[];
      const { broker } = controller!.node!;
      await cluster.sleep(3000);
      await broker.transferLeadership({ topic: METADATA_TOPIC, partition: 0 }, nodeId(2));
      await broker.createTopic({ name: 'orders', placed: [[3, 1, 2]] });
      await broker.ask(createAcls, [acl('allow User:ANONYMOUS read topic orders')]);
      const orders = cluster.kafka().topic('orders');
      const offsets = Array.from({ length: 100 }, (_, at) => at);
      for (const _ of offsets) await orders.send({ value: 'x'.repeat(2000) });
      await cluster.setQuota({ consumer_byte_rate: 10_000 });
      Object.assign(stale!['gateway']!.modules, { authorizer: stale!.node!.authorizer });
      const received: unknown[] = [];
      await openSimulated(cluster, `/v1/topics/orders/records?${query}`, {
        broker: 1,
        receive: (frame) => void received.push(frame.error ?? frame.offset),
      });
      cluster.partition(1, 2);
      await cluster.sleep(1700);
      await broker.alterTopicConfig('orders', { 'retention.ms': '-1' });
      await cluster.sleep(40_000);
      expect(received).toEqual(offsets);
    }),
);
