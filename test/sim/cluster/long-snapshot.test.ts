// Goal: a broker that joins the cluster receives the whole metadata snapshot, regardless of its
// size.
// Method: a simulated cluster whose frame size limit is much smaller than the snapshot. The
// connection is reset repeatedly during the transfer.
import { expect, test } from 'vitest';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';

const FRAME_BYTES = 2000;

test('a snapshot that is larger than a frame is sent in chunks, even after a lost connection', async () => {
  const limits = {
    host: { peerFrameBytesMax: FRAME_BYTES, snapshotEveryBytes: 1000 },
    metadataSegmentBytes: 2000,
  };
  await inWorld({ brokers: 3, limits }, async ({ simulation, cluster }) => {
    const { broker } = cluster.nodes[0]!;
    for (let n = 0; n < 40; n += 1) {
      const name = `${'long-name-'.repeat(20)}${n}`;
      await broker.createTopic({ name, partitionCount: 1, replicationFactor: 1 });
    }
    let longest = 0;
    const { network } = simulation;
    network.isMessage = (frame) => {
      // Only the snapshot has topics 10 to 19. Later ones may arrive as log entries, which are
      // not split, and neither are responses to queries.
      const text = Buffer.from(frame).toString('latin1');
      if (/long-name-1\d/.test(text)) longest = Math.max(longest, frame.length);
      return false;
    };
    for (const id of [1, 2, 3]) {
      network.link(hostOf(id), hostOf(4)).messageFaults = {
        lost: 0,
        repeated: 0,
        late: 0,
        lateUs: [0, 0],
      };
    }
    const joined = cluster.join(4);
    for (let n = 0; n < 20; n += 1) {
      await pause(simulation, 30);
      for (const id of [1, 2, 3]) network.reset(hostOf(id), hostOf(4));
    }
    await joined;
    const topicsAt4 = async (): Promise<number> => {
      const described = cluster.broker(4).describeTopics();
      return (await described.catch(() => [])).length;
    };
    while ((await topicsAt4()) < 40) await pause(simulation, 100);
    expect(longest).toBeGreaterThan(FRAME_BYTES / 2);
    expect(longest).toBeLessThan(2 * FRAME_BYTES);
  });
});
