// Goal: time in which a client's process slept is no timeout. Method: a real client is suspended in
// a simulated cluster.
import { expect, it } from 'vitest';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const DAY_MS = 86_400_000;

async function valuesOf(world: ClientWorld): Promise<unknown[]> {
  const values = [];
  const records = world.kafka({ host: 'reader' }).topic(TOPIC).read({ until: 'now' });
  for await (const { value } of records) values.push(value);
  return values;
}

it.each([
  [119_500, 'the client'],
  [200_000, 'the client'],
  [3_000_000, 'the whole machine'],
])('a send resolves and is stored once after %i ms in which %s slept', (ms, who) =>
  ClientWorld.run({}, async (world) => {
    const orders = world.kafka({ canSleep: true }).topic(TOPIC);
    await orders.send({ value: 0 });
    for (const id of world.cluster.ids) {
      world.simulation.network.link(hostOf(id), 'client').latencyUs = [600_000, 600_000];
    }
    const sent = orders.send({ value: 1 });
    await world.pause(1);
    const nodes = ['client', ...(who === 'the client' ? [] : world.cluster.ids.map(hostOf))];
    for (const node of nodes) world.simulation.suspendNode(node);
    await world.pause(ms);
    for (const node of nodes) world.simulation.resumeNode(node);
    await sent;
    expect(await valuesOf(world)).toEqual([0, 1]);
  }),
);

it('a send still times out if no broker responds after the sleep', () =>
  ClientWorld.run({}, async (world) => {
    const producer = { deliveryTimeoutMs: 20_000 };
    const orders = world.kafka({ canSleep: true }).topic(TOPIC, { producer });
    await orders.send({ value: 0 });
    world.cutOff('client');
    const sent = orders.send({ value: 1 });
    await world.pause(5000);
    world.simulation.suspendNode('client');
    await world.pause(60_000);
    world.simulation.resumeNode('client');
    expect(await world.time(sent)).toBeCloseTo(14_500, -3.2);
    await expect(sent).rejects.toMatchObject({ name: 'KafkaJSNumberOfRetriesExceeded' });
  }));

it('a send is not repeated after a sleep in which the brokers may have forgotten its producer', () =>
  ClientWorld.run({ virtualMsMax: 2 * DAY_MS }, async (world) => {
    const sockets = new Set<Connection>();
    const orders = world.kafka({ sockets, canSleep: true }).topic(TOPIC);
    await orders.send({ value: 0 });
    for (const socket of sockets) socket.send = () => true;
    const sent = orders.send({ value: 1 });
    await world.pause(100);
    const nodes = ['client', ...world.cluster.ids.map(hostOf)];
    for (const node of nodes) world.simulation.suspendNode(node);
    await world.pause(DAY_MS);
    for (const node of nodes) world.simulation.resumeNode(node);
    await expect(sent).rejects.toMatchObject({ name: 'KafkaJSNumberOfRetriesExceeded' });
    expect(await valuesOf(world)).toEqual([0]);
  }));

it('a connection that was dropped during a freeze is replaced at once', () =>
  ClientWorld.run({}, async (world) => {
    const sockets = new Set<Connection>();
    const orders = world.kafka({ sockets, canSleep: true }).topic(TOPIC);
    await orders.send({ value: 0 });
    world.simulation.suspendNode('client');
    for (const socket of sockets) socket.send = () => true;
    await world.pause(15_000);
    world.simulation.resumeNode('client');
    expect(await world.time(orders.send({ value: 1 }))).toBeLessThan(400);
    expect(await valuesOf(world)).toEqual([0, 1]);
  }));

it('metadata ages while the process is frozen', () =>
  ClientWorld.run({}, async (world) => {
    const producer = { metadataMaxAge: 10_000 };
    const orders = world.kafka({ canSleep: true }).topic(TOPIC, { producer });
    await orders.send({ key: 'b', value: 0 });
    await world.cluster.broker(1).addPartitions(TOPIC, 6);
    for (let freezes = 0; freezes < 2; freezes += 1) {
      world.simulation.suspendNode('client');
      await world.pause(8000);
      world.simulation.resumeNode('client');
      await world.pause(10);
    }
    expect(await orders.send({ key: 'b', value: 1 })).toMatchObject({ partition: 2 });
  }));

it('a hidden tab, whose timers fire once a minute, opens no further connection', () =>
  ClientWorld.run({}, async (world) => {
    const real = world.simulation.clock('client');
    let isHidden = false;
    const clock: Clock = {
      now: () => real.now(),
      monotonic: () => real.monotonic(),
      setTimer: (delayMs, fire) => {
        const lateMs = isHidden ? 60_000 - ((real.monotonic() + delayMs) % 60_000) : 0;
        return real.setTimer(delayMs + lateMs, fire);
      },
    };
    const sockets = new Set<Connection>();
    const kafka = world.kafka({ sockets, isBrowser: true, config: { clock } });
    await kafka.topic(TOPIC).send({ value: 0 });
    isHidden = true;
    await world.pause(300_000);
    expect(sockets.size).toBe(1);
  }));

it('an idle worker leaves a frozen broker as fast as with a clock that counts its sleep', async () => {
  const switchMs = (canSleep: boolean): Promise<number> =>
    ClientWorld.run({}, async (world) => {
      const worker = world.kafkaOn(1, { canSleep }).topic(TOPIC).worker({ groupId: 'idle' });
      await worker.run(() => undefined);
      await world.pause(20_000);
      const frozenMs = world.now;
      world.freeze(1);
      for await (const status of worker.status()) {
        if (status.kind === 'connected' && !status.broker.includes(hostOf(1))) break;
      }
      return world.now - frozenMs;
    });
  const [awakeMs, realMs] = [await switchMs(true), await switchMs(false)];
  expect(realMs).toBeGreaterThan(1000);
  expect(awakeMs).toBeLessThan(Math.min(realMs + 100, 4000));
});
