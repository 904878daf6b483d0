// Goal: only brokers with a certificate from the trusted CA can connect to each other, and a
// cluster can migrate to TLS one broker at a time. Method: two networks in one process, with every
// pair of modes and with invalid certificates.
import { connect as connectTls } from 'node:tls';
import { afterAll, describe, expect, it } from 'vitest';
import type { CertificateWithKey } from '../../../src/cli/cert/certificate.ts';
import type { Connection, Network } from '../../../src/platform/network.ts';
import { TestAuthority, validFor } from '../../support/certificates.ts';
import { createTestPeer, type TestPeer, type TestPeerOptions } from '../../support/test-peer.ts';

const HOST = '127.0.0.1';
const DAY_MS = 24 * 3600 * 1000;
const authority = new TestAuthority();
const foreign = new TestAuthority('Foreign authority');
const peers: TestPeer[] = [];
afterAll(() => {
  for (const peer of peers) peer.close();
  authority[Symbol.dispose]();
  foreign[Symbol.dispose]();
});

async function peerWith(options: TestPeerOptions = {}, from = authority): Promise<TestPeer> {
  const peer = await createTestPeer(from, options);
  peers.push(peer);
  return peer;
}

/**
 * Sends a frame and waits for its echo. Rejects if the connection fails or closes before the
 * response.
 */
async function greet(caller: Network, called: Network): Promise<string> {
  const accepted: Connection[] = [];
  const listener = await called.listen({ host: HOST, port: 0 }, (connection) => {
    accepted.push(connection);
    connection.handle({ frame: (frame) => void connection.send([frame]), closed: () => undefined });
  });
  try {
    const connection = await caller.connect(listener.address);
    return await new Promise((resolve, reject) => {
      connection.handle({
        frame: (frame) => {
          connection.close('done');
          resolve(Buffer.from(frame).toString());
        },
        closed: (reason) => reject(new Error(reason)),
      });
      connection.send([Buffer.from('hello')]);
    });
  } finally {
    for (const connection of accepted) connection.close('done');
    await listener.close();
  }
}

/** Opens a TLS connection to the broker, and presents the given client certificate. */
async function connectAs(
  { certificate: cert, key }: CertificateWithKey,
  called: Network,
): Promise<{ readonly closed: Promise<boolean> }> {
  const listener = await called.listen({ host: HOST, port: 0 }, () => undefined);
  const { certificate: ca } = authority.ca;
  const socket = connectTls({ ...listener.address, ca, cert, key });
  const closed = new Promise<boolean>((resolve) => {
    socket.on('error', () => undefined);
    socket.once('close', () => void listener.close().then(() => resolve(true)));
  });
  return { closed };
}

describe('in a cluster that migrates to TLS', () => {
  it.each([
    ['off', 'accept'],
    ['accept', 'off'],
    ['accept', 'accept'],
    ['accept', 'required'],
    ['required', 'accept'],
    ['required', 'required'],
  ] as const)(
    'brokers with compatible TLS modes can connect (here from peer.ssl=%s to peer.ssl=%s)',
    async (from, to) => {
      const [caller, called] = [await peerWith({ mode: from }), await peerWith({ mode: to })];
      expect(await greet(caller.network, called.network)).toBe('hello');
      const isPlain = [from, to].includes('off');
      const warnings = caller.events.filter(({ event }) => event === 'peer-without-tls');
      expect(warnings).toHaveLength(isPlain && from === 'accept' ? 1 : 0);
    },
  );

  it('a broker that requires TLS and one without TLS cannot connect', async () => {
    const [off, required] = [await peerWith({ mode: 'off' }), await peerWith()];
    await expect(greet(required.network, off.network)).rejects.toThrow(
      /^The broker at 127.0.0.1:\d+ does not answer with TLS; set peer.ssl there too.$/,
    );
    await expect(greet(off.network, required.network)).rejects.toThrow();
    expect(required.refusals).toEqual([
      'A broker connected without TLS, but peer.ssl is required here.',
    ]);
  });
});

describe('the certificate of a broker', () => {
  it.each<[string, TestPeerOptions, RegExp]>([
    ['has expired', { certificate: validFor(-DAY_MS) }, /has expired/],
    ['is not valid yet', { certificate: validFor(DAY_MS) }, /is not valid yet/],
  ])(
    'is rejected on both incoming and outgoing connections if it %s',
    async (_, options, sentence) => {
      const [good, bad] = [await peerWith(), await peerWith(options)];
      await expect(greet(good.network, bad.network)).rejects.toThrow(sentence);
      await expect(greet(bad.network, good.network)).rejects.toThrow(
        /does not accept the certificate of this one; its log says why/,
      );
      expect(good.refusals.at(-1)).toMatch(sentence);
    },
  );

  it('from an untrusted CA is rejected in both directions', async () => {
    const [good, bad] = [await peerWith(), await peerWith({}, foreign)];
    await expect(greet(good.network, bad.network)).rejects.toThrow(/CA\) that is not trusted/);
    await expect(greet(bad.network, good.network)).rejects.toThrow(/CA\) that is not trusted/);
  });

  it('must name the host that was dialed', async () => {
    const [good, bad] = [
      await peerWith(),
      await peerWith({ certificate: { hosts: ['elsewhere.example.org', '127.0.0.2'] } }),
    ];
    await expect(greet(good.network, bad.network)).rejects.toThrow(
      /is for DNS:elsewhere.example.org, IP Address:127.0.0.2, and not for this host/,
    );
  });

  it('is rejected if it was issued for a user instead of a broker', async () => {
    await expect(peerWith({ certificate: { owner: 'user' } })).rejects.toThrow(
      /is not that of a broker: its extended key usage must be serverAuth and clientAuth/,
    );
    const good = await peerWith();
    const user = authority.issue('alice', { owner: 'user' });
    const connection = await connectAs(user, good.network);
    expect(await connection.closed).toBe(true);
    expect(good.refusals.at(-1)).toMatch(/^The certificate of CN=alice is not that of a broker/);
  });

  it('must name a host listed in peer.ssl.names when that setting is present, so that other servers cannot connect as brokers', async () => {
    const hosts = ['broker-7.example.org', HOST];
    const names = ['*.example.org'];
    const [good, other] = [await peerWith({ names, certificate: { hosts } }), await peerWith()];
    const same = await peerWith({ certificate: { hosts: ['BROKER-8.example.org', HOST] } });
    expect(await greet(same.network, good.network)).toBe('hello');
    await expect(greet(other.network, good.network)).rejects.toThrow();
    expect(good.refusals.at(-1)).toMatch(/names no host of peer.ssl.names \(\*.example.org\)/);
    await expect(peerWith({ names })).rejects.toThrow(/names no host of peer.ssl.names/);
  });

  it('is valid only for the host names that it lists, if peer.ssl.names is not set', async () => {
    const [caller, called] = [await peerWith(), await peerWith()];
    const accepted = new Promise<Connection>((resolve, reject) => {
      called.network
        .listen({ host: HOST, port: 0 }, resolve)
        .then(({ address }) => caller.network.connect(address))
        .catch(reject);
    });
    const { isFor } = await accepted;
    expect([HOST, 'localhost', '127.0.0.2', 'example.org'].map((host) => isFor!(host))).toEqual([
      true,
      true,
      false,
      false,
    ]);
  });

  it('does not block connections during the migration to TLS, even if it has expired', async () => {
    const bad = await peerWith({ mode: 'accept', certificate: validFor(-DAY_MS) });
    const good = await peerWith({ mode: 'accept' });
    expect(await greet(good.network, bad.network)).toBe('hello');
    expect(good.events.at(-1)!['reason']).toMatch(/has expired/);
    expect(await greet(bad.network, good.network)).toBe('hello');
  });
});
