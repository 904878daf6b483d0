// Goal: the Network of flotilla/testing behaves like TCP, including when links are cut. Method: the
// network contract suite, then cut and healed links, and killed endpoints.
import { describe, expect, it } from 'vitest';
import type { Network } from '../../../src/platform/network.ts';
import { Lifetime } from '../../../src/sim/lifetime.ts';
import { InProcessNetwork } from '../../../src/testing/in-process-network.ts';
import {
  connectPair,
  RecordingEndpoint,
  networkCases,
  text,
  type Pair,
} from '../../contract/network.cases.ts';
import { realWorld, until } from '../../support/worlds.ts';
import { settle } from '../../support/settle.ts';

const HOST = '127.0.0.1';
const [SERVER, CLIENT] = [1, 2];

describe('InProcessNetwork', () => {
  networkCases(() => {
    const network = new InProcessNetwork();
    const server = network.of(SERVER, new Lifetime());
    const client = network.of(CLIENT, new Lifetime());
    return { ...realWorld(), server, client, host: HOST };
  });
});

interface Links {
  readonly network: InProcessNetwork;
  readonly server: Network;
  readonly client: Network;
  readonly serverLifetime: Lifetime;
  readonly clientLifetime: Lifetime;
}

function makeLinks(): Links {
  const network = new InProcessNetwork();
  const [serverLifetime, clientLifetime] = [new Lifetime(), new Lifetime()];
  return {
    network,
    serverLifetime,
    clientLifetime,
    server: network.of(SERVER, serverLifetime),
    client: network.of(CLIENT, clientLifetime),
  };
}

async function makePair(links: Links): Promise<Pair> {
  return await connectPair({ ...realWorld(), ...links, host: HOST });
}

/** Waits long enough for everything in flight to be delivered. */
async function manyTurns(): Promise<void> {
  for (let turn = 0; turn < 20; turn += 1) await settle();
}

const { clock } = realWorld();

describe('a network link that is cut', () => {
  it('holds frames back in one direction, and delivers them in order once the link is healed', async () => {
    const links = makeLinks();
    const { near, far } = await makePair(links);
    links.network.cut(CLIENT, SERVER);
    near.connection.send([text('a')]);
    near.connection.send([text('b')]);
    far.connection.send([text('back')]);
    await until(clock, () => near.frames.length === 1);
    await manyTurns();
    expect(far.frames).toEqual([]);
    links.network.heal();
    await until(clock, () => far.frames.length === 2);
    expect(far.texts).toEqual(['a', 'b']);
  });

  it('prevents a server from noticing that its client was killed until the link is restored', async () => {
    const links = makeLinks();
    const { near, far } = await makePair(links);
    links.network.cut(CLIENT, SERVER);
    near.connection.send([text('last words')]);
    links.clientLifetime.end();
    links.network.kill(CLIENT);
    await manyTurns();
    expect(far.closings).toEqual([]);
    links.network.heal();
    await until(clock, () => far.closings.length === 1);
    expect(far.texts).toEqual(['last words']);
    expect(far.closings).toEqual(['the peer reset the connection']);
    expect(near.closings).toEqual([]);
  });

  it('blocks connection attempts until it is healed, whichever direction is cut', async () => {
    for (const [from, to] of [
      [CLIENT, SERVER],
      [SERVER, CLIENT],
    ] as const) {
      const links = makeLinks();
      const listener = await links.server.listen(
        { host: HOST, port: 0 },
        (far) => new RecordingEndpoint(far),
      );
      links.network.cut(from, to);
      let isConnected = false;
      const connecting = links.client.connect(listener.address).then((connection) => {
        isConnected = true;
        return connection;
      });
      await manyTurns();
      expect(isConnected).toBe(false);
      links.network.heal();
      expect((await connecting).remote).toEqual(listener.address);
    }
  });
});

describe('a broker or client that has been killed', () => {
  it('cannot send, receive, listen or connect', async () => {
    const links = makeLinks();
    const { near, far, listener } = await makePair(links);
    far.connection.send([text('under way')]);
    links.clientLifetime.end();
    links.network.kill(CLIENT);
    expect(near.connection.send([text('from the grave')])).toBe(false);
    let hasConnected = false;
    void links.client.connect(listener.address).then(() => (hasConnected = true));
    await until(clock, () => far.closings.length === 1);
    await manyTurns();
    expect(hasConnected).toBe(false);
    expect(near.frames).toEqual([]);
    expect(near.closings).toEqual([]);
    expect(far.frames).toEqual([]);
  });

  it('frees its ports, and connection attempts to those ports wait until it is restarted', async () => {
    const links = makeLinks();
    const port = 9091;
    await links.server.listen({ host: HOST, port }, () => undefined);
    links.serverLifetime.end();
    links.network.kill(SERVER);
    const connecting = links.client.connect({ host: HOST, port });
    await manyTurns();
    const next = links.network.of(SERVER, new Lifetime());
    const accepted: RecordingEndpoint[] = [];
    await next.listen({ host: HOST, port }, (connection) =>
      accepted.push(new RecordingEndpoint(connection)),
    );
    (await connecting).send([text('hello')]);
    await until(clock, () => accepted[0]?.frames.length === 1);
  });
});
