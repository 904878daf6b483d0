// Goal: an idle filtered client leaves a failing broker promptly, and with a current position.
// Method: simulated brokers, of which the client's does not lead the partition.
import { afterEach, expect, it, vi } from 'vitest';
import { SLICE_PUSHES } from '../../../src/platform/delivery-queue.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { FeedWorld, TOPIC } from '../../support/feed-world.ts';
import { keyedBatchOf, leaderOf } from '../../support/sim-broker.ts';

const tp = { topic: TOPIC, partition: 0 };
const brokerInUse = ({ gateways }: FeedWorld): number =>
  [...gateways].find(([, { allowance }]) => allowance.taken > 0)![0];

/** Starts a client, and writes a record that it is not told about. */
async function idleClient(world: FeedWorld) {
  const feed = world.follow({ kind: 'client', filter: { key: 'ann' } });
  await world.pause(1000);
  const id = brokerInUse(world);
  const other = nodeId((id % 3) + 1);
  const leader = world.cluster.broker(other);
  if ((await leaderOf(leader, TOPIC)) !== other) await leader.transferLeadership(tp, other);
  await world.pause(2000);
  const write = (key: string) =>
    leader.produce({ ...tp, acks: -1, timeoutMs: 5000, records: keyedBatchOf([key, 'value']) });
  await write('bob');
  await world.pause(1000);
  return { feed, id, leader, write };
}

afterEach(() => void vi.restoreAllMocks());

it('a busy broker reports the position before it closes a drained connection', () =>
  FeedWorld.run({ partitions: 1 }, async (world) => {
    const notified = vi.spyOn(Session.prototype, 'notify');
    const { id } = await idleClient(world);
    const { fanOut, allowance } = world.gateways.get(id)!;
    fanOut.filters.deliveries.add('others', Array(2 * SLICE_PUSHES), () => undefined);
    world.pushes = 0;
    (notified.mock.contexts[0] as Session).drain(5000);
    for (let ms = 0; ms < 100 && allowance.taken > 0; ms++) await world.pause(1);
    expect([world.pushes, allowance.taken]).toEqual([1, 0]);
  }));

it('a client that leaves an isolated broker reports no gap after a trim of other keys', () =>
  FeedWorld.run({ partitions: 1 }, async (world) => {
    const { feed, id, leader, write } = await idleClient(world);
    for (const other of world.cluster.ids) {
      if (other !== id) world.simulation.network.partition(hostOf(id), hostOf(other));
    }
    // The trim takes effect, although the isolated replica does not confirm it.
    void leader.own.deleteRecords({ ...tp, beforeOffset: 1 }).catch(() => undefined);
    await world.pause(500);
    expect((await leader.listOffsets({ ...tp, at: { kind: 'earliest' } })).offset).toBe(1);
    await write('ann');
    await world.pause(8000);
    expect(feed.records).toHaveLength(1);
    expect(feed.warnings.join()).not.toContain('deleted');
  }));

it('keep-alives do not hold a client whose requests no longer reach the broker', () =>
  FeedWorld.run({}, async (world) => {
    const table = world.kafka().table(TOPIC);
    await table.ready;
    await world.pause(10_000);
    world.simulation.network.stall('client', hostOf(brokerInUse(world)), 600_000);
    const startedMs = world.simulation.now;
    await table.sync();
    expect(world.simulation.now - startedMs).toBeLessThan(4000);
  }));
