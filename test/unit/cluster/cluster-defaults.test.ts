// Goal: the vote on defaults follows its rule, also with brokers that register none.
// Method: generated limits, compared with counting the brokers that would delete.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ClusterDefaults } from '../../../src/cluster/cluster-defaults.ts';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { noMeter } from '../../../src/sim/observers.ts';
import { SILENT } from '../../support/log-entries.ts';

const name = 'log.retention.ms';
const SELF = nodeId(100);

interface Peer {
  limit: number;
  isOlder: boolean;
  isDown?: boolean;
  isSlow?: boolean;
  /** This broker is on machine 0. */
  machine?: number;
}

function brokerWith(limit: number, peers: readonly Peer[]) {
  const defaults = new ClusterDefaults(
    resolveBrokerConfig([{ origin: 'test', settings: { [name]: limit } }]),
    {
      logger: SILENT,
      meter: noMeter,
      self: SELF,
      brokers: () => [
        { nodeId: SELF, host: 'localhost', rack: '0' },
        ...peers.map((peer, at) => ({
          nodeId: nodeId(at),
          host: 'localhost',
          ...(peer.machine !== undefined && { rack: String(peer.machine) }),
          defaults: peer.isOlder ? undefined : { [name]: String(peer.limit) },
        })),
      ],
      isConnected: (id) => peers[id]!.isDown !== true,
      settingsOf: async (id) =>
        peers[id]!.isSlow
          ? Promise.reject(new Error('timed out'))
          : [{ name, value: String(peers[id]!.limit) }],
      changed: () => undefined,
    },
  );
  const agreed = () => defaults.ready().then(() => defaults.agreed((one) => one.logRetentionMs));
  return { defaults, agreed };
}

test('something is deleted exactly if this broker and a majority would delete it', async () => {
  const limit = fc.integer({ min: -1, max: 4 });
  const others = fc.array(fc.record({ limit, isOlder: fc.boolean() }), { maxLength: 6 });
  await fc.assert(
    fc.property(limit, others, fc.nat(5), async (own, peers, age) => {
      const deletes = (ms: number): boolean => ms >= 0 && age > ms;
      const votes = 1 + peers.filter((peer) => deletes(peer.limit)).length;
      expect(deletes(await brokerWith(own, peers).agreed())).toBe(
        deletes(own) && votes > (peers.length + 1) / 2,
      );
    }),
  );
});

test('a machine votes to delete only if all of its brokers would', async () => {
  const limit = fc.integer({ min: -1, max: 4 });
  const peer = fc.record({ limit, isOlder: fc.boolean(), machine: fc.nat(3) });
  const others = fc.array(peer, { maxLength: 9 }).filter((all) => all.some((one) => one.machine));
  await fc.assert(
    fc.property(limit, others, fc.nat(5), async (own, peers, age) => {
      const deletes = (ms: number): boolean => ms >= 0 && age > ms;
      const all = [{ limit: own, machine: 0 }, ...peers];
      const machines = new Set(all.map(({ machine }) => machine));
      const against = new Set(all.filter((one) => !deletes(one.limit)).map((one) => one.machine));
      expect(deletes(await brokerWith(own, peers).agreed())).toBe(
        deletes(own) && against.size < machines.size / 2,
      );
    }),
  );
});

test('an older broker that is down neither delays equal defaults nor completes a majority', async () => {
  const peers = [
    { limit: 7, isOlder: true },
    { limit: 7, isOlder: true, isDown: true },
  ];
  expect([await brokerWith(7, peers).agreed(), await brokerWith(1, peers).agreed()]).toEqual([
    7, 7,
  ]);
});

test('an older broker is asked again when it reconnects', async () => {
  const peer = { limit: 7, isOlder: true };
  const { defaults, agreed } = brokerWith(1, [peer]);
  expect(await agreed()).toBe(7);
  peer.limit = 3;
  defaults.peerOpened(nodeId(0));
  expect(await agreed()).toBe(3);
});

test('nothing is deleted until a slow older broker has responded', async () => {
  const peer = { limit: 7, isOlder: true, isSlow: true };
  const { agreed } = brokerWith(7, [peer, peer]);
  expect(await agreed()).toBe(-1);
  peer.isSlow = false;
  expect(await agreed()).toBe(7);
});
