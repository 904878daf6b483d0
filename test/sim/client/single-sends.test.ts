// Goal: sends of one record share full batches, and each still gets its own offset or error.
// Method: concurrent senders against simulated brokers; the log is read back afterward.
import { expect, it } from 'vitest';
import type { Producer, ProducerConfig } from '../../../src/client/index.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const PARTITIONS = 12;

/** Senders that each await one record after another, until `stop`. */
function keepSending(producer: Producer, senders: number, partitions: readonly number[]) {
  const load = { records: 0, batches: 0, isStopped: false };
  producer.on('producer.network.request', () => void (load.batches += 1));
  let next = 0;
  const send = async (): Promise<void> => {
    for (; !load.isStopped; load.records += 1) {
      // The multiplier spreads the senders as keys would.
      const partition =
        partitions[(Math.imul((next += 1), 0x9e37_79b1) >>> 8) % partitions.length]!;
      await producer.send({ topic: TOPIC, messages: [{ partition, value: 'x' }] });
    }
  };
  const all = Promise.all(Array.from({ length: senders }, send));
  const stop = async (): Promise<void> => {
    load.isStopped = true;
    await all;
  };
  return Object.assign(load, { stop });
}

async function connected(world: ClientWorld, config: ProducerConfig = {}): Promise<Producer> {
  const producer = world.kafka().producer(config);
  await producer.connect();
  const messages = upTo(PARTITIONS).map((partition) => ({ partition, value: 'first' }));
  await producer.send({ topic: TOPIC, messages });
  return producer;
}

const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at);

it('256 senders on 12 partitions fill batches of 20 records', () =>
  ClientWorld.run({ partitions: PARTITIONS }, async (world) => {
    const load = keepSending(await connected(world), 256, upTo(PARTITIONS));
    await world.until(() => load.records > 10_000);
    expect(load.records / load.batches).toBeGreaterThan(19);
    await load.stop();
  }));

it.each([1, 2, 3, 4, 5, 6])(
  'each send gets its own offset or error when batches are split, retried or expire (seed %i)',
  (seed) =>
    ClientWorld.run({ seed, partitions: PARTITIONS }, async (world) => {
      const random = world.simulation.random('test');
      await world.cluster.broker(1).alterTopicConfig(TOPIC, { 'max.message.bytes': '2000' });
      const producer = await connected(world, { deliveryTimeoutMs: 4000 });
      const sends: Promise<{ value: string; outcome: string }>[] = [];
      const burst = (): void => {
        for (let count = 0; count < 60; count += 1) {
          const padding = 'x'.repeat(random.integer(0, 19) === 0 ? 3000 : random.integer(0, 400));
          const value = `${String(sends.length).padStart(4, '0')} ${padding}`;
          const message = { partition: random.integer(0, 1), value };
          const signal = random.integer(0, 9) === 0 ? new AbortController().signal : undefined;
          const sent = producer.send({
            topic: TOPIC,
            messages: [message],
            ...(signal && { signal }),
          });
          const outcome = sent.then(
            ([receipt]) => `${receipt!.partition}/${receipt!.baseOffset}`,
            (error: Error) =>
              /may not have been written/.test(error.message) ? 'unknown' : 'failed',
          );
          sends.push(outcome.then((what) => ({ value, outcome: what })));
        }
      };
      for (const stopped of [[], [1], [2], [3], [1, 2], []]) {
        burst();
        await world.pause(random.integer(0, 3));
        for (const id of stopped) await world.stop(id);
        burst();
        await world.pause(stopped.length * 4000);
        for (const id of stopped) await world.start(id);
        await world.pause(3000);
      }
      const results = await Promise.all(sends);

      const log = new Map<string, string>();
      const last = ['', ''];
      for await (const { partition, offset, value } of world
        .kafka()
        .read(TOPIC, { until: 'now' })) {
        const text = String(value);
        if (text === 'first') continue;
        expect(text > last[partition]!, 'in order, and once').toBe(true);
        last[partition] = text;
        log.set(text, `${partition}/${offset}`);
      }
      for (const { value, outcome } of results) {
        if (outcome !== 'unknown') expect(log.get(value) ?? 'failed').toBe(outcome);
      }
      const small = results.filter(({ value }) => value.length < 1000);
      expect(small.filter(({ outcome }) => outcome === 'failed').length).toBeGreaterThan(0);
      expect(log.size).toBeGreaterThan(small.length / 2);
    }),
);
