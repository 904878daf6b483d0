// Tests how a leader that is cut off from its followers handles produce requests, using simulated
// brokers. An idempotent producer can retry safely, so it must get an error as soon as the leader
// detects that it has lost its majority. Other requests keep waiting, and the broker must not keep
// their batches in memory while they wait.
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import { handleProduce } from '../../../src/gateway/ws/execute-request.ts';
import type { BrokerError } from '../../../src/model/errors.ts';
import { nodeId, type NodeId } from '../../../src/model/ids.ts';
import type { ClientFrame } from '../../../src/protocol/client-frame.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { producedBatch } from '../../support/producer-batches.ts';
import { inWorld, leaderOf, pause, type World } from '../../support/sim-broker.ts';
import { settle } from '../../support/settle.ts';

const TP = { topic: 'orders', partition: 0 };
/**
 * The longest time that an isolated leader is allowed to take to step down: the election timeout of
 * 1.2 s, plus a margin.
 */
const DEPOSED_MS_MAX = 1500;

/**
 * Creates a topic and cuts its leader off from the followers. Returns the leader and `other`, a
 * broker that hosts no replica of the topic and can still reach the leader.
 */
async function isolated({
  simulation,
  cluster,
}: World): Promise<{ leader: NodeId; other: NodeId }> {
  const broker = cluster.broker(1);
  await broker.createTopic({ name: TP.topic, partitionCount: 1, replicationFactor: 3 });
  await pause(simulation, 1000);
  // A leader appends a burst only once a commit has shown how long that may take.
  await broker.produce({ ...TP, records: largeBatch(), acks: -1, timeoutMs: 30_000 });
  const leader = (await leaderOf(broker, TP.topic))!;
  const [topic] = await broker.describeTopics([TP.topic]);
  const { replicas } = topic!.partitions[0]!;
  for (const id of replicas) {
    if (id !== leader) simulation.network.partition(hostOf(leader), hostOf(id));
  }
  return { leader, other: cluster.ids.map(nodeId).find((id) => !replicas.includes(id))! };
}

test('a pending write of an idempotent producer fails with REQUEST_TIMED_OUT as soon as the leader has lost its majority', async () => {
  await inWorld({ brokers: 4 }, async (world) => {
    const { leader } = await isolated(world);
    const clock = world.simulation.clock('test');
    const sentMs = clock.monotonic();
    const records = producedBatch({ sequence: 0 });
    const error: BrokerError = await world.cluster
      .broker(leader)
      .produce({ ...TP, acks: -1, records, timeoutMs: 30_000 })
      .catch((refusal) => refusal);
    // The outcome is unknown, because the next leader might have the batch. NOT_LEADER_OR_FOLLOWER
    // would wrongly tell the producer that the batch was not written.
    expect(error.errorName).toBe('REQUEST_TIMED_OUT');
    expect(clock.monotonic() - sentMs).toBeLessThan(DEPOSED_MS_MAX);
  });
});

const BATCHES = 30;
/**
 * Some batches are expected to stay in memory, because the log caches its newest batches for
 * readers. Their number must stay below this limit.
 */
const KEPT_MAX = 16;

test.each(['leader', 'other'] as const)(
  'a broker does not keep produced batches in memory while they wait to be committed (broker that receives the request: %s)',
  async (via) => {
    setFlagsFromString('--expose-gc');
    const collectGarbage = runInNewContext('gc') as () => void;
    await inWorld({ brokers: 4 }, async (world) => {
      const broker = world.cluster.broker((await isolated(world))[via]);
      const batches: WeakRef<ArrayBufferLike>[] = [];
      let answered = 0;
      for (let i = 0; i < BATCHES; i += 1) {
        const records = largeBatch();
        batches.push(new WeakRef(records.buffer));
        const frame = { correlationId: 1, produce: { ...TP, timeoutMs: 30_000, records } };
        const done = (): void => void (answered += 1);
        handleProduce(broker, frame as ClientFrame, SESSION_LIMITS).then(done, done);
      }
      await pause(world.simulation, 3000);
      await settle();
      collectGarbage();
      expect(answered).toBe(0);
      expect(batches.filter((batch) => batch.deref() !== undefined).length).toBeLessThan(KEPT_MAX);
    });
  },
);

function largeBatch(): Uint8Array {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: new Uint8Array(900_000), timestampMs: 1000 });
  return builder.finish().slice();
}
