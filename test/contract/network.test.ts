// Goal: the simulated network behaves like the real TCP and TLS networks.
// Method: runs the same test suite against all three.
import { afterAll, describe } from 'vitest';
import { createTestPeer } from '../support/test-peer.ts';
import { TestAuthority } from '../support/certificates.ts';
import type { Network } from '../../src/platform/network.ts';
import { TcpNetwork } from '../../src/transport/tcp-network.ts';
import { realWorld, simulatedWorld } from '../support/worlds.ts';
import { networkCases } from './network.cases.ts';

describe('TcpNetwork', () => {
  networkCases(() => {
    const network = new TcpNetwork({ connectTimeoutMs: 30_000 });
    return { ...realWorld(), server: network, client: network, host: '127.0.0.1' };
  });
});

describe('SimNetwork', () => {
  networkCases(() => {
    const { simulation, clock, run } = simulatedWorld();
    const [server, client] = [simulation.network.node('n1'), simulation.network.node('n2')];
    return { clock, run, server, client, host: 'n1' };
  });
});

describe('PeerNetwork', () => {
  const authority = new TestAuthority();
  afterAll(() => authority[Symbol.dispose]());
  const peer = createTestPeer(authority);
  afterAll(async () => (await peer).close());

  networkCases(() => {
    const lazy = lazyNetwork(peer.then(({ network }) => network));
    return { ...realWorld(), server: lazy, client: lazy, host: '127.0.0.1' };
  });
});

function lazyNetwork(network: Promise<Network>): Network {
  return {
    listen: async (address, accept) => (await network).listen(address, accept),
    connect: async (address) => (await network).connect(address),
  };
}
