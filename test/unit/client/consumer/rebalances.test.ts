// Through rebalances, stops and restarts, a consumer never loses or skips records, moves its
// offsets backward, or hangs. Method: complete consumers in virtual time.
import { afterEach, expect, it } from 'vitest';
import type { EachBatchPayload, EachMessagePayload } from '../../../../src/client/types.ts';
import { deferred } from '../../../../src/client/deferred.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { ConsumerWorld, describeInBoth, GROUP, textOf } from './consumer-world.ts';

let world: ConsumerWorld;
afterEach(() => world.close());

async function worldWith(records: number, partitions = 1): Promise<void> {
  world = await ConsumerWorld.start();
  world.broker.addTopic('t', partitions);
  if (records === 0) return;
  for (let partition = 0; partition < partitions; partition += 1) {
    world.broker.produce('t', records, partition);
  }
}

function collecting(seen: string[]) {
  return async ({ topic, partition, message }: EachMessagePayload): Promise<void> => {
    seen.push(`${topic}/${partition}:${textOf(message)}`);
  };
}

describeInBoth('a consumer', (classicOnly) => {
  it('falls back to the classic protocol until the cluster supports the new one', async () => {
    await worldWith(2);
    world.broker.intercept = ({ kind }) => {
      if (kind === 'consumer-heartbeat') throw new BrokerError('UNSUPPORTED_VERSION');
    };
    const seen: string[] = [];
    const config = { groupId: GROUP, groupProtocol: 'consumer' } as const;
    await world.running({ eachMessage: collecting(seen) }, config);
    expect([world.broker.count('consumer-heartbeat'), world.broker.count('sync')]).toEqual([1, 1]);
    await world.until(() => world.broker.committed(GROUP, 't') === 2);
  });

  it('keeps consuming after a broker responds to a fetch with NETWORK_EXCEPTION', async () => {
    await worldWith(2);
    const { api } = world.broker;
    const fetch = api.fetch.bind(api);
    let failures = 1;
    api.fetch = (request) => {
      failures -= 1;
      if (failures >= 0) return Promise.reject(new BrokerError('NETWORK_EXCEPTION'));
      return fetch(request);
    };
    const seen: string[] = [];
    await world.running({ eachMessage: collecting(seen) });
    await world.until(() => seen.length === 2);
  });

  it('reads a topic that matches its pattern and was created just before it joined', async () => {
    await worldWith(1);
    const seen: string[] = [];
    const consumer = world.consumer();
    await world.sim.run(consumer.connect());
    await world.sim.run(consumer.subscribe({ topics: [/^t/], fromBeginning: true }));
    world.broker.addTopic('t2', 1);
    world.broker.produce('t2', 1);
    await world.sim.run(consumer.run({ eachMessage: collecting(seen) }));
    await world.until(() => seen.length === 2);
    expect(seen.toSorted()).toEqual(['t/0:0', 't2/0:0']);
  });

  classicOnly('reads a matching topic that it discovered during a rebalance', async () => {
    await worldWith(1);
    const seen: string[] = [];
    const syncs = deferred<void>();
    const consumer = world.consumer({ groupId: GROUP, metadataMaxAge: 1000 });
    await world.sim.run(consumer.connect());
    await world.sim.run(consumer.subscribe({ topics: [/^t/], fromBeginning: true }));
    world.broker.intercept = ({ kind }) => (kind === 'sync' ? syncs.promise : undefined);
    const run = consumer.run({ eachMessage: collecting(seen) });
    await world.until(() => world.broker.count('sync') === 1);
    world.broker.addTopic('t2', 1);
    world.broker.produce('t2', 1);
    await world.sim.runFor(5000);
    syncs.resolve();
    await world.sim.run(run);
    await world.until(() => seen.length === 2, 10_000);
    expect(seen.toSorted()).toEqual(['t/0:0', 't2/0:0']);
  });

  classicOnly(
    'that starts at the latest offset does not skip records that are produced during a rebalance',
    async () => {
      await worldWith(3);
      const seen: string[] = [];
      const first = world.consumer();
      await world.sim.run(first.connect());
      await world.sim.run(first.subscribe({ topics: ['t'] }));
      await world.sim.run(first.run({ eachMessage: collecting(seen) }));
      await world.sim.runFor(1000);
      let joins = 0;
      // Produce a record in the middle of the rebalance, while no member owns the partition.
      world.broker.intercept = ({ kind }) => {
        if (kind !== 'join') return;
        joins += 1;
        if (joins === 3) world.broker.produce('t', 1);
      };
      const second = world.consumer();
      await world.sim.run(second.connect());
      await world.sim.run(second.subscribe({ topics: ['t'] }));
      await world.sim.run(second.run({ eachMessage: collecting(seen) }));
      await world.until(() => joins >= 3);
      await world.until(() => seen.length === 1);
      expect(seen).toEqual(['t/0:3']);
    },
  );

  classicOnly(
    'rejects a commit from a handler that was abandoned in a rebalance, instead of sending it with the new generation',
    async () => {
      await worldWith(4);
      const held = deferred<void>();
      let payload: EachBatchPayload | undefined;
      const consumer = await world.running(
        {
          autoCommit: false,
          eachBatchAutoResolve: false,
          eachBatch: async (given) => {
            payload ??= given;
            await held.promise;
          },
        },
        { groupId: GROUP, rebalanceTimeout: 4000 },
      );
      await world.until(() => payload !== undefined);
      const joins = world.broker.count('join');
      const second = world.consumer({ groupId: GROUP, rebalanceTimeout: 4000 });
      await world.sim.run(second.connect());
      await world.sim.run(second.subscribe({ topics: ['t'] }));
      await world.sim.run(second.run({ eachMessage: async () => undefined }));
      await world.until(() => world.broker.count('join') >= joins + 3);
      await world.sim.runFor(1000);
      await world.sim.run(consumer.commitOffsets([]).catch(() => undefined));
      const offsets = { topics: [{ topic: 't', partitions: [{ partition: 0, offset: '1' }] }] };
      await expect(world.sim.run(payload!.commitOffsetsIfNecessary(offsets))).rejects.toThrow();
      held.resolve();
      expect(world.broker.committed(GROUP, 't')).toBeUndefined();
    },
  );

  classicOnly(
    'rejects batch.commit() if a rebalance has made it impossible to commit the batch',
    async () => {
      await worldWith(4);
      const consumer = world.consumer({ groupId: GROUP, rebalanceTimeout: 4000 });
      await world.sim.run(consumer.connect());
      await world.sim.run(consumer.subscribe({ topics: ['t'], fromBeginning: true }));
      const stream = consumer.stream();
      const { value: batch } = await world.sim.run(stream.next());
      const joins = world.broker.count('join');
      const second = world.consumer({ groupId: GROUP, rebalanceTimeout: 4000 });
      await world.sim.run(second.connect());
      await world.sim.run(second.subscribe({ topics: ['t'], fromBeginning: true }));
      await world.sim.run(second.run({ eachMessage: async () => undefined, autoCommit: false }));
      await world.until(() => world.broker.count('join') >= joins + 3);
      await world.sim.runFor(1000);
      await expect(world.sim.run(batch!.commit())).rejects.toThrow();
      expect(world.broker.committed(GROUP, 't')).toBeUndefined();
      await world.sim.run(consumer.disconnect());
    },
  );

  it('that seeks to the end commits that position, even if it consumes no record afterward', async () => {
    await worldWith(4);
    const seen: string[] = [];
    const first = world.consumer();
    await world.sim.run(first.connect());
    await world.sim.run(first.subscribe({ topics: ['t'] }));
    const run = first.run({ eachMessage: collecting(seen) });
    first.pause([{ topic: 't' }]);
    await world.sim.run(run);
    first.seek({ topic: 't', partition: 0, offset: '0' });
    await world.sim.runFor(1000);
    first.seek({ topic: 't', partition: 0, offset: '-1' });
    await world.sim.runFor(1000);
    await world.sim.run(first.disconnect());
    world.broker.produce('t', 1);
    const second = world.consumer();
    await world.sim.run(second.connect());
    await world.sim.run(second.subscribe({ topics: ['t'], fromBeginning: true }));
    await world.sim.run(second.run({ eachMessage: collecting(seen) }));
    await world.until(() => seen.length > 0);
    expect(seen).toEqual(['t/0:4']);
  });

  it.each([40, 60, 80, 90])(
    'is assigned all of its subscribed topics even if it joins while metadata refreshes are in flight (%i ms per refresh)',
    async (lookMs) => {
      await worldWith(1);
      world.broker.addTopic('u', 1);
      world.broker.produce('u', 1);
      const seen: string[] = [];
      const consumer = world.consumer({ groupId: GROUP, metadataMaxAge: 100 });
      await world.sim.run(consumer.connect());
      await world.sim.run(consumer.subscribe({ topics: ['t', 'u'], fromBeginning: true }));
      const { api } = world.broker;
      const describeTopics = api.describeTopics.bind(api);
      api.describeTopics = async (names) => {
        await new Promise<void>((resolve) => world.sim.after(lookMs, resolve));
        return describeTopics(names);
      };
      await world.sim.run(consumer.run({ eachMessage: collecting(seen) }));
      await world.until(() => seen.length === 2, 5000);
    },
  );

  classicOnly(
    'stops immediately while the group waits for other members, and they continue without it',
    async () => {
      await worldWith(2);
      const held = deferred<void>();
      let handled = 0;
      await world.running({
        eachMessage: async () => {
          handled += 1;
          if (handled === 1) await held.promise;
        },
      });
      await world.until(() => handled === 1);
      const second = world.consumer();
      await world.sim.run(second.connect());
      await world.sim.run(second.subscribe({ topics: ['t'], fromBeginning: true }));
      const run = second.run({ eachMessage: async () => undefined });
      await world.until(() => world.broker.count('join') === 4);
      await world.sim.runFor(500);
      const startedAt = world.sim.now;
      await world.sim.run(second.disconnect());
      await world.sim.run(run);
      expect(world.sim.now - startedAt).toBeLessThan(100);
      held.resolve();
      await world.until(() => world.broker.committed(GROUP, 't') === 2, 10_000);
    },
  );

  it('can run again after two concurrent stop() calls', async () => {
    await worldWith(2);
    const seen: string[] = [];
    const consumer = await world.running({ eachMessage: collecting(seen) });
    await world.until(() => seen.length === 2);
    const stops = [consumer.stop(), consumer.stop()];
    await world.sim.run(Promise.all(stops));
    await world.sim.run(consumer.run({ eachMessage: collecting(seen) }));
    world.broker.produce('t', 1);
    await world.until(() => seen.length === 3);
    expect(seen.at(-1)).toBe('t/0:2');
  });

  it('resumes consuming if run() is called while stop() is still in progress', async () => {
    await worldWith(2);
    const seen: string[] = [];
    const consumer = await world.running({ eachMessage: collecting(seen) });
    await world.until(() => seen.length === 2);
    const stopping = consumer.stop();
    const running = consumer.run({ eachMessage: collecting(seen) });
    await world.sim.run(Promise.all([stopping, running]));
    world.broker.produce('t', 1);
    await world.until(() => seen.length === 3, 5000);
  });
});
