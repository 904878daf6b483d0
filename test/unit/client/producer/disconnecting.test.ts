// Tests `disconnect()` while the client is connecting, sending or retrying. No connection or
// pending request may be left behind.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ProducerWorld, send } from './producer-world.ts';

let world: ProducerWorld;
beforeEach(async () => {
  world = await ProducerWorld.start();
});
afterEach(() => world.close());

describe('disconnect()', () => {
  it('leaves a producer disconnected even if the producer was still connecting', async () => {
    const producer = world.kafka().producer();
    const connecting = producer.connect().then(
      () => 'connected',
      () => 'refused',
    );
    await world.sim.run(producer.disconnect());
    expect(await world.sim.run(connecting)).toBe('refused');
    await world.sim.runFor(1000);
    await expect(world.sim.run(send(producer, 'x'))).rejects.toThrow(/disconnected/);
  });

  it('followed immediately by connect() leaves a producer with one connection', async () => {
    const producer = world.kafka().producer();
    const first = producer.connect().catch(() => undefined);
    const disconnecting = producer.disconnect();
    const second = producer.connect();
    await world.sim.run(Promise.all([first, disconnecting, second]));
    await world.sim.run(send(producer, 'x'));
    expect(world.log().values).toEqual(['x']);
    await world.sim.run(producer.disconnect());
    expect(world.sessions.length - world.connectedTo.length).toBe(0);
  });

  it('disconnects a producer only once if it is called twice, and the second call waits for the first', async () => {
    const producer = await world.producer({ lingerMs: 5000 });
    await world.sim.run(send(producer, 'first'));
    world.latencyMs = 500;
    const sent = send(producer, 'x');
    const first = producer.disconnect();
    await world.sim.run(producer.disconnect());
    expect(world.log().values).toEqual(['first', 'x']);
    await world.sim.run(Promise.all([first, sent]));
  });

  it('followed immediately by connect() leaves the producer able to send', async () => {
    const producer = await world.producer();
    await world.sim.run(send(producer, 'first'));
    const disconnecting = producer.disconnect();
    await world.sim.run(Promise.all([disconnecting, producer.connect()]));
    await world.sim.run(send(producer, 'x'));
    expect(world.log().values).toEqual(['first', 'x']);
  });

  it("makes an admin client's request fail promptly if the request is waiting to retry", async () => {
    const retry = { initialRetryTime: 20_000, maxRetryTime: 30_000 };
    const admin = world.kafka({ retry }).admin();
    await world.sim.run(admin.connect());
    // The response of a broker that has no metadata yet.
    world.describeFault = 'LEADER_NOT_AVAILABLE';
    const listed = admin.listTopics().then(
      () => 'listed',
      (error: Error) => error.message,
    );
    await world.sim.runFor(1000);
    await world.sim.run(admin.disconnect());
    const startedAt = world.sim.now;
    expect(await world.sim.run(listed)).toMatch(/disconnected/);
    expect(world.sim.now - startedAt).toBeLessThan(1000);
  });
});
