// Goal: one deadline covers a whole call, whichever stage the call is in.
// Method: simulated brokers fail before the call, and the tests measure its virtual time.
import { describe, expect, it } from 'vitest';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { readAll } from '../../support/sim-broker.ts';

const TIMEOUT_MS = 3000;
const record = (value: string) => ({ topic: TOPIC, messages: [{ value }] });

const OUTAGES = [
  { name: 'all brokers are down', ids: [1, 2, 3], isFrozen: false },
  { name: 'the majority is down', ids: [1, 2], isFrozen: false },
  { name: 'all brokers are frozen', ids: [1, 2, 3], isFrozen: true },
];

describe.each(OUTAGES)('when $name', ({ ids, isFrozen }) => {
  const fail = (world: ClientWorld): void => {
    for (const id of ids) {
      if (isFrozen) world.freeze(id);
      else world.cluster.kill(id);
    }
  };
  const recover = async (world: ClientWorld): Promise<void> => {
    await Promise.all(ids.map(async (id) => (isFrozen ? world.thaw(id) : world.start(id))));
  };
  const expectDeadline = async (world: ClientWorld, call: Promise<unknown>): Promise<void> => {
    const tookMs = await world.time(call);
    await expect(call).rejects.toThrow();
    expect(tookMs).toBeGreaterThanOrEqual(0.9 * TIMEOUT_MS);
    expect(tookMs).toBeLessThan(TIMEOUT_MS + 10);
  };

  it.each([
    { metadata: 'fresh', metadataMaxAge: 300_000 },
    { metadata: 'stale', metadataMaxAge: 1 },
  ])('every send fails at deliveryTimeoutMs with $metadata metadata', ({ metadataMaxAge }) =>
    ClientWorld.run({}, async (world) => {
      const producer = world.kafka().producer({ deliveryTimeoutMs: TIMEOUT_MS, metadataMaxAge });
      await producer.connect();
      await producer.send(record('before'));
      fail(world);
      const sends: Promise<void>[] = [];
      for (const value of ['a', 'b', 'c', 'd']) {
        await world.pause(700);
        sends.push(expectDeadline(world, producer.send(record(value))));
      }
      await Promise.all(sends);
      await recover(world);
      await world.pause(40_000);
      await producer.send(record('after'));
      // Only a batch that was in flight at its deadline may still be written.
      const values = await readAll(world.cluster.broker(3), TOPIC);
      expect([values[0], values.at(-1)]).toEqual(['before', 'after']);
      expect(new Set(values).size).toBe(values.length);
      if (ids.length === 3 && !isFrozen) expect(values).toHaveLength(2);
    }),
  );

  it('a send with stale metadata survives an outage of 90 s', () =>
    ClientWorld.run({}, async (world) => {
      const producer = world.kafka().producer({ metadataMaxAge: 1000 });
      await producer.connect();
      await producer.send(record('before'));
      await world.pause(2000);
      fail(world);
      const sent = producer.send(record('during'));
      sent.catch(() => undefined);
      await world.pause(90_000);
      await recover(world);
      expect(await sent).toMatchObject([{ errorCode: 0 }]);
    }));

  it('schedule and cancelScheduled fail at deliveryTimeoutMs', async () => {
    await import('../../../src/client/producer/scheduled-records.ts');
    await ClientWorld.run({}, async (world) => {
      const producer = world.kafka().producer({ deliveryTimeoutMs: TIMEOUT_MS });
      await producer.connect();
      fail(world);
      await expectDeadline(world, producer.schedule({ ...record('a'), delay: 1000 }));
      await expectDeadline(world, producer.cancelScheduled({ topic: TOPIC, ids: ['a'] }));
    });
  });

  it('a commit of a transaction fails at deliveryTimeoutMs', () =>
    ClientWorld.run({}, async (world) => {
      const producer = world
        .kafka()
        .producer({ transactionalId: 't', deliveryTimeoutMs: TIMEOUT_MS });
      await producer.connect();
      const transaction = await producer.transaction();
      await transaction.send(record('a'));
      fail(world);
      await expectDeadline(world, transaction.commit());
    }));

  it('a producer, an admin client and a queue consumer disconnect in time', () =>
    ClientWorld.run({}, async (world) => {
      const kafka = world.kafka();
      const [producer, admin] = [kafka.producer({ transactionalId: 't' }), kafka.admin()];
      const worker = kafka.shareConsumer({ groupId: 'q' });
      await Promise.all([
        producer.connect(),
        admin.connect(),
        worker.subscribe({ topics: [TOPIC] }),
      ]);
      await producer.send(record('job'));
      let isBusy = false;
      await worker.run(() => {
        isBusy = true;
        return world.pause(100);
      });
      await (await producer.transaction()).send(record('a'));
      await world.until(() => isBusy);
      fail(world);
      void Promise.allSettled([producer.send(record('b')), admin.listGroups()]);
      const times = [producer, admin, worker].map((client) => world.time(client.disconnect()));
      const [producerMs, adminMs, workerMs] = await Promise.all(times);
      expect(producerMs).toBeLessThan(31_000);
      expect(adminMs).toBeLessThan(1000);
      expect(workerMs).toBeLessThan(11_000);
    }));
});

it('a send that is in flight at its deadline reports an unknown outcome', () =>
  ClientWorld.run({}, async (world) => {
    const producer = world.kafka().producer({ deliveryTimeoutMs: TIMEOUT_MS });
    await producer.connect();
    await producer.send(record('before'));
    world.cutOff('client');
    await expect(producer.send(record('a'))).rejects.toMatchObject({
      name: 'KafkaJSNumberOfRetriesExceeded',
      cause: { name: 'FlotillaOutcomeUnknown' },
    });
  }));
