// Goal: a client's bytes pass through a tunnel complete and in order, and both ends learn when and
// why it closes. Method: both sides of the handshake on a simulated network.
import { expect, test } from 'vitest';
import { encodeHello, type Hello } from '../../../../src/host/peers/handshake-frame-codec.ts';
import type { Tunnel } from '../../../../src/host/peers/tunnel.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';
import type { Clock } from '../../../../src/platform/clock.ts';
import { hostOf, helloOf, PEER_PORT, PeerSide } from '../../../support/peer-rig.ts';
import { simulatedWorld, sleep, until } from '../../../support/worlds.ts';

const CLIENT = { host: '198.51.100.7', port: 50_123 };

interface Sides {
  readonly clock: Clock;
  readonly near: PeerSide;
  readonly far: PeerSide;
  /** The events of both ends, in order. */
  readonly events: string[];
  readonly arrived: Tunnel[];
  readonly open: () => { tunnel: Tunnel; opened: Promise<void> };
}

/**
 * Runs `script` with two simulated brokers. Broker 1 (`near`) relays client connections to broker 2
 * (`far`), which accepts at most two relayed connections.
 */
async function play(script: (sides: Sides) => Promise<void>, near: Partial<Hello> = {}) {
  const { simulation, clock } = simulatedWorld();
  const work = async (): Promise<void> => {
    const sides = {
      near: await PeerSide.start(simulation, helloOf(1, near)),
      far: await PeerSide.start(simulation, helloOf(2), 2),
    };
    sides.near.linkTo(2);
    sides.far.linkTo(1);
    await sides.far.listen();
    const events: string[] = [];
    const arrived: Tunnel[] = [];
    const follow = (end: string, tunnel: Tunnel): void =>
      tunnel.handle({
        frame: (frame) => events.push(`${end} got ${new TextDecoder().decode(frame)}`),
        closed: (reason) =>
          events.push(`${end} closed: ${reason} ${tunnel.closeCode ?? ''}`.trim()),
      });
    sides.far.tunnels.onTunnel((tunnel) => {
      arrived.push(tunnel);
      follow('far', tunnel);
      return { drain: () => events.push('far drains') };
    });
    const open = () => {
      const made = sides.near.tunnels.open(nodeId(2), CLIENT);
      follow('near', made.tunnel);
      return made;
    };
    await script({ ...sides, clock, events, arrived, open });
  };
  await simulation.run(work());
}

const bytes = (text: string): Uint8Array[] => [new TextEncoder().encode(text)];

test('a client connection that one broker relays to another carries bytes in both directions, including bytes sent before it opened', async () => {
  await play(async ({ clock, events, arrived, open }) => {
    const { tunnel, opened } = open();
    expect(tunnel.send(bytes('early'))).toBe(false);
    await opened;
    expect(tunnel.send(bytes('late'))).toBe(true);
    await until(clock, () => events.length === 2);
    expect(arrived[0]!.remote).toEqual(CLIENT);
    arrived[0]!.send([...bytes('an '), ...bytes('answer')]);
    await until(clock, () => events.length === 3);
    expect(events).toEqual(['far got early', 'far got late', 'near got an answer']);
  });
});

test('closing a client connection that is relayed between brokers passes the close reason and code to the other end', async () => {
  await play(async ({ clock, events, arrived, open }) => {
    const { tunnel, opened } = open();
    await opened;
    tunnel.send(bytes('x'));
    await until(clock, () => arrived.length === 1);
    arrived[0]!.close('a request of 9 bytes; the maximum is 8', 1009);
    await until(clock, () => events.length === 3);
    expect(events).toEqual([
      'far got x',
      'far closed: a request of 9 bytes; the maximum is 8',
      'near closed: a request of 9 bytes; the maximum is 8 1009',
    ]);
  });
});

test('a broker that relays a client connection can ask the target broker to drain that connection', async () => {
  await play(async ({ clock, events, open }) => {
    const { tunnel, opened } = open();
    await opened;
    tunnel.send(bytes('x'));
    tunnel.drain();
    await until(clock, () => events.length === 2);
    expect(events).toEqual(['far got x', 'far drains']);
  });
});

test('a proxied client connection is closed on both brokers when they lose contact with each other', async () => {
  await play(async ({ clock, events, near, far, arrived, open }) => {
    await open().opened;
    await until(clock, () => arrived.length === 1);
    near.tunnels.disconnected(nodeId(2));
    far.tunnels.disconnected(nodeId(1));
    await sleep(clock, 10);
    expect(events).toEqual([
      'near closed: broker 2 can no longer be reached',
      'far closed: broker 1 can no longer be reached',
    ]);
  });
});

test('a client connection relayed between brokers is never reported as open if it is closed during its handshake', async () => {
  await play(async ({ clock, events, arrived, open }) => {
    const { tunnel } = open();
    tunnel.close('the client disconnected');
    await sleep(clock, 100);
    expect(events.filter((event) => event.startsWith('near'))).toEqual([
      'near closed: the client disconnected',
    ]);
    for (const one of arrived) expect(one.send(bytes('x'))).toBe(true);
    expect(events.filter((event) => event.startsWith('far closed'))).toHaveLength(arrived.length);
  });
});

test('a broker at its limit of proxied client connections rejects new ones until one closes', async () => {
  await play(async ({ clock, arrived, events, open }) => {
    const [first] = [open(), open()];
    await until(clock, () => arrived.length === 2);
    await expect(open().opened).rejects.toThrow(/has 2 tunnels, the maximum/);
    first.tunnel.close('done');
    await until(clock, () => events.includes('far closed: done'));
    await open().opened;
  });
});

test('a broker rejects a proxied client connection that comes from a broker of another cluster', async () => {
  const unknownPeer = { clusterId: uuid('XXXXXXXXXXXXXXXXXXXXXA') };
  await play(async ({ arrived, far, open }) => {
    await expect(open().opened).rejects.toThrow(/belongs to cluster/);
    expect([arrived.length, far.refusals.length]).toEqual([0, 1]);
  }, unknownPeer);
});

test('a tunnel that is closed before its handshake completes no longer counts toward the tunnel limit', async () => {
  await play(async ({ clock, near, far, arrived, open }) => {
    for (let i = 0; i < 2; i += 1) {
      const connection = await near.network.connect({ host: hostOf(2), port: PEER_PORT });
      connection.handle({ frame: () => connection.close('gone again'), closed: () => undefined });
      connection.send([encodeHello({ kind: 'hello', hello: { ...near.self, client: CLIENT } })]);
    }
    await until(clock, () => far.refusals.length === 2);
    await open().opened;
    await until(clock, () => arrived.length === 1);
  });
});
