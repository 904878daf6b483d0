// Goal: the simulated network fails the way TCP does. Method: two nodes and one connection, with
// one fault per test.
import { describe, expect, it } from 'vitest';
import { NetworkFault } from '../../../src/platform/network.ts';
import type { SimConnection } from '../../../src/sim/sim-connection.ts';
import type { Simulation } from '../../../src/sim/simulation.ts';
import { connectPair, text, type RecordingEndpoint } from '../../contract/network.cases.ts';
import { simulatedWorld } from '../../support/worlds.ts';

interface Setting {
  readonly simulation: Simulation;
  /** The client's end of the connection. */
  readonly near: RecordingEndpoint;
  /** The server's end of the connection. */
  readonly far: RecordingEndpoint;
  readonly port: number;
}

async function connected(seed = 1): Promise<Setting> {
  const { simulation, clock, run } = simulatedWorld(seed);
  const [server, client] = ['server', 'client'].map((name) => simulation.network.node(name));
  const world = { clock, run, server: server!, client: client!, host: 'server' };
  const { near, far, listener } = await run(() => connectPair(world));
  return { simulation, near, far, port: listener.address.port };
}

const GONE = 'the peer has stopped responding';
const RESET = 'the peer reset the connection';

describe('a network partition', () => {
  it('holds frames back in order, and lets them through once it heals', async () => {
    const { simulation, near, far } = await connected();
    near.connection.send([text('a')]);
    simulation.network.partition('client', 'server');
    near.connection.send([text('b')]);
    await simulation.runFor(5000);
    expect(far.frames).toEqual([]);
    simulation.network.heal('client', 'server');
    near.connection.send([text('c')]);
    await simulation.runFor(1000);
    expect(far.texts).toEqual(['a', 'b', 'c']);
  });

  it('that blocks one direction still lets traffic through in the other direction', async () => {
    const { simulation, near, far } = await connected();
    simulation.network.cut('client', 'server');
    near.connection.send([text('lost for now')]);
    far.connection.send([text('hello')]);
    await simulation.runFor(100);
    expect(near.texts).toEqual(['hello']);
    expect(far.frames).toEqual([]);
  });

  it('that lasts long enough closes the connection on the side that is sending, but not on the idle side', async () => {
    const { simulation, near, far } = await connected();
    simulation.network.partition('client', 'server');
    near.connection.send([text('a')]);
    await simulation.runFor(20_000);
    expect(near.closings).toEqual([GONE]);
    expect(far.closings).toEqual([]);
    simulation.network.heal();
    far.connection.send([text('are you there')]);
    await simulation.runFor(1000);
    expect(far.closings).toEqual([RESET]);
    expect(far.frames).toEqual([]);
  });

  it("that drops a connection's close notification leaves the other side unaware until it sends data", async () => {
    const { simulation, near, far } = await connected();
    simulation.network.partition('client', 'server');
    near.connection.close('enough');
    await simulation.runFor(30_000);
    simulation.network.heal();
    await simulation.runFor(1000);
    expect([near.closings, far.closings]).toEqual([['enough'], []]);
    far.connection.send([text('hello')]);
    await simulation.runFor(1000);
    expect(far.closings).toEqual([RESET]);
  });

  it('makes a new connection fail as unreachable, but only after the timeout', async () => {
    const { simulation, port } = await connected();
    simulation.network.cut('server', 'client');
    const start = simulation.now;
    const connecting = simulation.network.node('client').connect({ host: 'server', port });
    await expect(simulation.run(connecting)).rejects.toMatchObject({ kind: 'unreachable' });
    expect(simulation.now - start).toBeGreaterThanOrEqual(2000);
  });

  it('delays a new connection instead of failing it, if the partition heals before the connect timeout', async () => {
    const { simulation, port } = await connected();
    simulation.network.partition('server', 'client');
    simulation.after(900, () => simulation.network.heal());
    const connecting = simulation.network.node('client').connect({ host: 'server', port });
    await simulation.run(connecting);
    expect(simulation.now).toBeGreaterThan(900);
  });
});

describe('a stalled link', () => {
  it('delivers its frames in order after the stall ends', async () => {
    const { simulation, near, far } = await connected();
    simulation.network.stall('client', 'server', 700);
    for (const name of ['a', 'b', 'c']) near.connection.send([text(name)]);
    await simulation.runFor(690);
    expect(far.frames).toEqual([]);
    await simulation.runFor(300);
    expect(far.texts).toEqual(['a', 'b', 'c']);
  });
});

it('a simulated link delays a frame by the configured latency of 50 ms', async () => {
  const { simulation, near, far } = await connected();
  simulation.network.link('client', 'server').latencyUs = [50_000, 50_000];
  near.connection.send([text('a')]);
  await simulation.runFor(50);
  expect(far.frames).toEqual([]);
  await simulation.runFor(1);
  expect(far.texts).toEqual(['a']);
});

describe('a killed node', () => {
  it('resets its connections, and the frames that it had already sent may still arrive, in order', async () => {
    const received = new Set<string>();
    for (let seed = 0; seed < 50; seed += 1) {
      const { simulation, near, far } = await connected(seed);
      for (const name of ['a', 'b', 'c']) near.connection.send([text(name)]);
      simulation.killNode('client');
      await simulation.runFor(100);
      expect(far.closings).toEqual([RESET]);
      received.add(far.texts.join(''));
    }
    expect([...received].sort()).toEqual(['', 'a', 'ab', 'abc']);
  });

  it('sends nothing after a power failure, and resets its old connections only when it restarts', async () => {
    const { simulation, near, far } = await connected();
    simulation.killNode('server', 'power');
    await simulation.runFor(60_000);
    expect(near.closings).toEqual([]);
    near.connection.send([text('anyone')]);
    await simulation.runFor(5000);
    expect(near.closings).toEqual([]);
    simulation.network.node('server');
    await simulation.runFor(1000);
    expect(near.closings).toEqual([RESET]);
    expect(far.closings).toEqual([]);
  });

  it('causes "connection refused" if only its process died, and "unreachable" if its machine lost power', async () => {
    for (const [how, kind] of [
      ['process', 'refused'],
      ['power', 'unreachable'],
    ] as const) {
      const { simulation, port } = await connected();
      simulation.killNode('server', how);
      const connecting = simulation.network.node('client').connect({ host: 'server', port });
      await expect(simulation.run(connecting)).rejects.toMatchObject({ kind });
    }
  });

  it('can listen on its port again after a restart', async () => {
    const { simulation, port } = await connected();
    simulation.killNode('server');
    const accepted: unknown[] = [];
    const network = simulation.network.node('server');
    await network.listen({ host: 'server', port }, (connection) => accepted.push(connection));
    await simulation.run(simulation.network.node('client').connect({ host: 'server', port }));
    expect(accepted.length).toBe(1);
  });
});

describe('a connection', () => {
  it('that the network resets is closed on both sides, and loses the frame in flight', async () => {
    const { simulation, near, far } = await connected();
    near.connection.send([text('a')]);
    simulation.network.reset('client', 'server');
    await simulation.runFor(100);
    expect([near.closings, far.closings, far.frames]).toEqual([[RESET], [RESET], []]);
  });

  it('to an unknown host is unreachable', async () => {
    const { simulation } = await connected();
    const connecting = simulation.network.node('client').connect({ host: 'nowhere', port: 1 });
    await expect(simulation.run(connecting)).rejects.toBeInstanceOf(NetworkFault);
  });

  it('is closed before memory runs out if the sender keeps writing and the receiver does not read', async () => {
    const { simulation, near, far } = await connected();
    far.connection.pause();
    const chunk = new Uint8Array(16 << 20);
    for (let i = 0; i < 9; i += 1) near.connection.send([chunk]);
    await simulation.runFor(100);
    expect(near.closings).toEqual(['the peer is reading too slowly']);
  });

  it('makes the simulation fail if the sender modifies a buffer after sending it', async () => {
    const { simulation, near } = await connected();
    const bytes = text('abc');
    near.connection.send([bytes]);
    bytes[0] = 0;
    await expect(simulation.runFor(100)).rejects.toThrow('do not change');
  });
});

describe('messages on a lossy link', () => {
  /** Frames that begin with "m" are independent messages. The others form an ordered stream. */
  const isMessage = (frame: Uint8Array): boolean => frame[0] === 'm'.charCodeAt(0);
  const SENT = Array.from({ length: 40 }, (_, at) => (at % 4 === 3 ? `s${at}` : `m${at}`));

  async function sent(
    chances: Partial<Record<'lost' | 'repeated' | 'late', number>>,
    seed = 1,
  ): Promise<Setting> {
    const setting = await connected(seed);
    const { simulation, near } = setting;
    simulation.network.isMessage = isMessage;
    const none = { lost: 0, repeated: 0, late: 0, lateUs: [1000, 20_000] as const };
    simulation.network.link('client', 'server').messageFaults = { ...none, ...chances };
    for (const one of SENT) {
      near.connection.send([text(one)]);
      await simulation.runFor(2);
    }
    await simulation.runFor(100);
    return setting;
  }

  const streamOf = (texts: readonly string[]): string[] => texts.filter((one) => one[0] === 's');

  it('can be lost, while the frames of an ordered stream on the same link all arrive in order', async () => {
    const { far, simulation } = await sent({ lost: 0.5 });
    expect(streamOf(far.texts)).toEqual(streamOf(SENT));
    expect(far.texts).toEqual(SENT.filter((one) => far.texts.includes(one)));
    expect(far.texts.length).toBe(SENT.length - simulation.network.mistreated.lost);
    expect(simulation.network.mistreated.lost).toBeGreaterThan(5);
  });

  it('can arrive twice, the second time out of order', async () => {
    const { far, simulation } = await sent({ repeated: 0.5 });
    const { repeated } = simulation.network.mistreated;
    expect(repeated).toBeGreaterThan(5);
    expect(far.texts.length).toBe(SENT.length + repeated);
    expect([...new Set(far.texts)]).toEqual(SENT);
    expect(streamOf(far.texts)).toEqual(streamOf(SENT));
  });

  it('can be delayed, so that later messages arrive first', async () => {
    const { far, simulation } = await sent({ late: 0.5 });
    expect(simulation.network.mistreated.late).toBeGreaterThan(5);
    expect(far.texts).not.toEqual(SENT);
    expect(far.texts.toSorted()).toEqual(SENT.toSorted());
    expect(streamOf(far.texts)).toEqual(streamOf(SENT));
  });

  it('are delivered again once the network is healed', async () => {
    const { simulation, near, far } = await sent({ lost: 1 });
    simulation.network.heal();
    near.connection.send([text('m again')]);
    await simulation.runFor(100);
    expect(far.texts.at(-1)).toBe('m again');
  });
});

describe('a congested link', () => {
  it('delivers everything in order, but late', async () => {
    const { simulation, near, far } = await connected();
    simulation.network.link('client', 'server').clogUs = [400_000, 900_000];
    for (const one of ['a', 'b', 'c']) near.connection.send([text(one)]);
    await simulation.runFor(300);
    expect(far.texts).toEqual([]);
    await simulation.runFor(1000);
    expect(far.texts).toEqual(['a', 'b', 'c']);
  });
});

describe('a link of limited bandwidth', () => {
  const MEGABYTE = new Uint8Array(1_000_000);

  async function twoConnections() {
    const { simulation, clock, run } = simulatedWorld(1);
    const [server, client] = ['server', 'client'].map((name) => simulation.network.node(name));
    const world = { clock, run, server: server!, client: client!, host: 'server' };
    const [one, other] = [await run(() => connectPair(world)), await run(() => connectPair(world))];
    simulation.network.link('client', 'server').bytesPerSecondMax = 1_000_000;
    const startMs = simulation.now;
    const secondsUntil = async ({ frames }: RecordingEndpoint, count: number): Promise<number> => {
      await simulation.runUntil(() => frames.length >= count, 60_000);
      return (simulation.now - startMs) / 1000;
    };
    return { one, other, secondsUntil };
  }

  it('keeps a frame behind those of its connection, but not behind those of another', async () => {
    const { one, other, secondsUntil } = await twoConnections();
    one.near.connection.send([MEGABYTE]);
    one.near.connection.send([text('behind')]);
    other.near.connection.send([text('beside')]);
    expect(await secondsUntil(other.far, 1)).toBeCloseTo(0, 1);
    expect(await secondsUntil(one.far, 2)).toBeCloseTo(1, 1);
  });

  it('gives busy connections equal shares, and all of it to the last one', async () => {
    const { one, other, secondsUntil } = await twoConnections();
    for (let n = 0; n < 3; n += 1) one.near.connection.send([MEGABYTE]);
    other.near.connection.send([MEGABYTE]);
    expect(await secondsUntil(other.far, 1)).toBeCloseTo(2, 1);
    expect(await secondsUntil(one.far, 3)).toBeCloseTo(4, 1);
  });

  it('spends nothing on a connection that was reset', async () => {
    const { one, other, secondsUntil } = await twoConnections();
    one.near.connection.send([MEGABYTE]);
    other.near.connection.send([MEGABYTE]);
    (one.near.connection as SimConnection).reset();
    expect(await secondsUntil(other.far, 1)).toBeCloseTo(1, 1);
  });
});
