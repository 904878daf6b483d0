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
  isOlder?: boolean;
  /** This broker is on machine 0. */
  machine?: number;
}

function defaultsOf(limit: number, peers: readonly Peer[]): ClusterDefaults {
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
      changed: () => undefined,
    },
  );
  defaults.update();
  return defaults;
}

function agreed(limit: number, peers: readonly Peer[]): number {
  return defaultsOf(limit, peers).agreed((one) => one.logRetentionMs);
}

test('something is deleted exactly if this broker and a majority would delete it', async () => {
  const limit = fc.integer({ min: -1, max: 4 });
  const others = fc.array(fc.record({ limit }), { maxLength: 6 });
  await fc.assert(
    fc.property(limit, others, fc.nat(5), (own, peers, age) => {
      const deletes = (ms: number): boolean => ms >= 0 && age > ms;
      const votes = 1 + peers.filter((peer) => deletes(peer.limit)).length;
      expect(deletes(agreed(own, peers))).toBe(deletes(own) && votes > (peers.length + 1) / 2);
    }),
  );
});

test('a machine votes to delete only if all of its brokers would', async () => {
  const limit = fc.integer({ min: -1, max: 4 });
  const peer = fc.record({ limit, machine: fc.nat(3) });
  const others = fc.array(peer, { maxLength: 9 }).filter((all) => all.some((one) => one.machine));
  await fc.assert(
    fc.property(limit, others, fc.nat(5), (own, peers, age) => {
      const deletes = (ms: number): boolean => ms >= 0 && age > ms;
      const all = [{ limit: own, machine: 0 }, ...peers];
      const machines = new Set(all.map(({ machine }) => machine));
      const against = new Set(all.filter((one) => !deletes(one.limit)).map((one) => one.machine));
      expect(deletes(agreed(own, peers))).toBe(deletes(own) && against.size < machines.size / 2);
    }),
  );
});

test('a registration without defaults neither blocks a majority nor completes one', () => {
  const [current, older] = [{ limit: 7 }, { limit: 7, isOlder: true }];
  expect(agreed(7, [current, older])).toBe(7);
  expect(agreed(1, [current, older])).toBe(7);
  expect(agreed(7, [older, older])).toBe(-1);
});

test("with few registered defaults, a majority would act only on a topic's own config", () => {
  const older = { limit: 7, isOlder: true };
  const defaults = defaultsOf(7, [older, older, older]);
  expect(defaults.majorityWould(() => true)).toBe(true);
  expect(defaults.majorityWould((one) => one.logRetentionMs >= 0)).toBe(false);
});
