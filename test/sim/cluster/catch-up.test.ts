// Goal: a catch-up sends each byte about once, and a broken connection costs about what was in flight
// on it. Method: a simulated follower returns on a thin link, whose bytes are counted. The limits
// are a sixteenth of the defaults.
import { expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';
import { clientIn } from '../../support/sim-clients.ts';

const host = { appendBytesMax: 1 << 16, inflightBytesMax: 1 << 19, peerBufferedBytesMax: 1 << 23 };
const BYTES = 36_000_000;
const RECORD_BYTES = 60_000;
const BYTES_PER_SECOND = 4_000_000;
/** The kernel's buffer, and the frames that a broker adds to it. */
const IN_FLIGHT_BYTES = 5_500_000;

it.each([
  { partitions: 50, event: 'nothing' },
  { partitions: 300, event: 'nothing' },
  { partitions: 50, event: 'a new leader' },
  { partitions: 50, event: 'a reset of the bulk connections' },
  { partitions: 50, event: 'a reset of all connections' },
])('a follower catches up in $partitions partitions, with $event', ({ partitions, event }) =>
  inWorld({ brokers: 3, seed: 1, limits: { host }, hasGateways: true }, async (world) => {
    const { simulation, cluster } = world;
    const replicasOn = (id: number) =>
      [...cluster.node(id).replicas.allReplicas()].filter(({ options }) =>
        options.name.startsWith('t/'),
      );
    const moveLeaders = async (id: number): Promise<void> => {
      await pause(simulation, 2000);
      for (let partition = 0; partition < partitions; partition += 1) {
        await cluster.broker(id).transferLeadership({ topic: 't', partition }, nodeId(id));
      }
    };
    await cluster
      .broker(1)
      .createTopic({ name: 't', partitionCount: partitions, replicationFactor: 3 });
    await moveLeaders(event === 'a new leader' ? 2 : 1);
    cluster.kill(3);
    const topic = clientIn(world).topic('t');
    for (let n = 0; n < BYTES / RECORD_BYTES; n += 1) {
      await topic.send({ partition: n % partitions, value: 'x'.repeat(RECORD_BYTES) });
    }
    if (event === 'a new leader') await moveLeaders(1);

    const link = simulation.network.link(hostOf(1), hostOf(3));
    link.bytesPerSecondMax = BYTES_PER_SECOND;
    link.sentBytes = 0;
    await cluster.startBroker(3);
    await pause(simulation, 2000);
    const ends = simulation.network.endsOf(hostOf(1), hostOf(3));
    const isReset = event.includes('reset');
    if (isReset) for (const end of ends.slice(event.includes('bulk') ? 1 : 0)) end.reset();
    await pause(simulation, (1000 * BYTES) / BYTES_PER_SECOND);
    expect(link.sentBytes).toBeLessThan(1.05 * BYTES + (isReset ? IN_FLIGHT_BYTES : 0));
    const records = replicasOn(3).reduce((sum, { raft }) => sum + raft.durable.nextOffset, 0);
    expect(records).toBe(BYTES / RECORD_BYTES);
  }),
);
