/**
 * One randomized test of recovery. Between bursts of the workload (recovery-workload.ts), an operator
 * makes mistakes, and disks are lost. Finally all disks are lost in the middle of a burst, and new
 * brokers restore the archive. After every step, the cluster is compared with a model. Requests pass
 * through the WebSocket gateway, except for those of the stream, because HTTP is not simulated.
 */
import assert from 'node:assert/strict';
import {
  deleteRecords,
  movePartitions,
  repairArchive,
  resetArchive,
  setBrokerState,
} from '../../src/broker/admin-operation-registry.ts';
import { targetOf } from '../../src/metadata/apply-reassignment-records.ts';
import { nodeId } from '../../src/model/ids.ts';
import { BrokerError } from '../../src/model/errors.ts';
import { withArchive, type ArchiveWorld } from './archive-world.ts';
import { MemoryBucket } from './memory-bucket.ts';
import {
  append,
  assertRows,
  burst,
  compare,
  compareRestored,
  Model,
  setUp,
  TOPICS,
  type LogName,
  type TextStream,
  type Workload,
} from './recovery-workload.ts';
import { recover } from './recovery.ts';
import { GatewayClient, type Row } from './retrying-client.ts';
import { appendText, readText, reasonOf, TEXT } from './stream-world.ts';

const OPTIONS = {
  brokers: 3,
  settings: { 'streams.num.partitions': 1, 'remote.upload.interval.ms': 1000 },
};
const ACTIONS_PER_SEED = 2;

interface Run extends Workload {
  readonly world: ArchiveWorld;
  readonly client: GatewayClient;
}

/** Each action ends with a working cluster that matches the model. Add further actions here. */
const ACTIONS: Readonly<Record<string, (run: Run) => Promise<void>>> = {
  'trim by mistake': (run) =>
    undo(run, async (topic) => {
      const { world, model, random } = run;
      const beforeOffset = random.integer(1, await world.offset(topic, 'latest'));
      await trim(world, topic, beforeOffset);
      model.logs[topic] = model.logs[topic].filter(([offset]) => offset >= beforeOffset);
    }),
  'shorten the retention': (run) =>
    undo(run, async (topic) => {
      const { world, model } = run;
      await world.useGateway((one) => one.alterTopicConfig(topic, { 'retention.ms': '1' }));
      await world.sleep(2500);
      await world.useGateway((one) => one.alterTopicConfig(topic, { 'retention.ms': null }));
      await world.sleep(1500);
      // Replicas apply retention separately, so agree on one start before the leader changes.
      const beforeOffset = await world.offset(topic, 'latest');
      await trim(world, topic, beforeOffset);
      model.logs[topic] = [];
    }),
  'delete a topic': (run) =>
    undo(run, async (topic) => {
      const { world, model } = run;
      await world.useGateway((one) => one.deleteTopic(topic));
      await world.create(topic, TOPICS[topic]);
      model.logs[topic] = [];
    }),
  'reset an archive': (run) =>
    undo(run, async (topic) => {
      const { world, model } = run;
      await world.useGateway((one) => one.ask(resetArchive, { topic, partition: 0 }));
      if (topic !== 'tiered') return;
      // The reset has dropped the records that only the archive had.
      const beforeOffset = await world.offset(topic, 'latest');
      await trim(world, topic, beforeOffset);
      model.logs[topic] = [];
    }),
  'repair an intact archive': async ({ world }) => {
    const request = { topic: 'tiered', partition: 0, mode: 'repair' } as const;
    await world.useGateway((one) => one.ask(repairArchive, request));
  },
  'lose one disk': async (run) => {
    const lost = anyBroker(run);
    await run.client.disconnect();
    run.world.cluster.kill(lost, 'power');
    await replaceBroker(run.world, lost);
  },
  'lose two disks': async (run) => {
    // The survivor has to catch up, or the model would not be exact.
    await run.world.sleep(1000);
    await loseAllBut(run, anyBroker(run));
  },
  'lose two disks that are ahead of the third': async (run) => {
    const { world, client, model, random } = run;
    const [topic, survivor] = [random.chance(0.5) ? 'orders' : 'tiered', anyBroker(run)] as const;
    await untilArchived(world);
    await client.disconnect();
    world.cluster.kill(survivor, 'process');
    model.logs[topic].push(await append(client, topic, null, 'only in the archive'));
    await untilArchived(world);
    await loseAllBut(run, survivor);
  },
};

function anyBroker({ world: { cluster }, random }: Run): number {
  return cluster.ids[random.integer(0, cluster.ids.length - 1)]!;
}

async function loseAllBut(run: Run, survivor: number): Promise<void> {
  const { world, client } = run;
  const { cluster, simulation } = world;
  const lost = cluster.ids.filter((id) => id !== survivor);
  await client.disconnect();
  for (const id of lost) cluster.kill(id, 'power');
  if (cluster.nodes.length === 0) await cluster.startBroker(survivor);
  await world.sleep(5000);
  assert.notEqual((await client.use((one) => recover(one, simulation))).length, 0);
  await client.create(`new-${(run.model.copies += 1)}`);
  for (const id of lost) await replaceBroker(world, id);
  // Topics that were created on the survivor alone get their other replicas only now.
  await world.until('the next disk may be lost', async () => {
    const { reasons } = await world.broker.clusterHealth();
    return reasons.length === 0;
  });
}

export async function replaceBroker(world: ArchiveWorld, lost: number): Promise<void> {
  const { cluster } = world;
  const replacement = Math.max(...cluster.ids) + 1;
  await world.use(() => cluster.admit(replacement, world.broker));
  await cluster.startBroker(replacement);
  const setState = (state: 'draining' | 'removed') =>
    world.useGateway((one) => one.ask(setBrokerState, { nodeId: nodeId(lost), state }));
  await setState('draining');
  await world.until('the lost broker has no replicas', async () => {
    // Plan again each time, because the brokers may create an internal topic meanwhile.
    const { image } = world;
    const active = cluster.ids.filter((id) => image.brokerState(nodeId(id)) === 'active');
    const moves = image.topics.flatMap((topic) =>
      topic.partitions.flatMap((_, partition) => {
        const ids: number[] = targetOf(topic, partition).map((one) => one.nodeId);
        const next = active.find((id) => !ids.includes(id));
        const replicas = ids.flatMap((id) => (id === lost ? (next ?? []) : id));
        return ids.includes(lost) ? { topic: topic.name, partition, replicas } : [];
      }),
    );
    if (moves.length > 0)
      await world.useGateway((one) =>
        one.ask(movePartitions, { moves, reason: 'a disk was lost' }),
      );
    return setState('removed').then(
      () => true,
      (error: unknown) => {
        if (error instanceof BrokerError) return false;
        throw error;
      },
    );
  });
  cluster.forget(lost);
}

async function trim(world: ArchiveWorld, topic: string, beforeOffset: number): Promise<void> {
  await world.until(`${topic} is trimmed`, () =>
    world.useGateway(async (broker) => {
      const topicId = (await broker.describeTopics([topic]))[0]!.topicId!;
      const partitions = [{ partition: 0, beforeOffset }];
      return (await broker.ask(deleteRecords, { topic, topicId, partitions })).length === 0;
    }),
  );
}

/** Returns the names of the actions that the seed has run. */
export async function runRecoveryScenario(seed: number): Promise<string> {
  const model = new Model();
  const names: string[] = [];
  const { bucket, archived } = await withArchive({ ...OPTIONS, seed }, async (world) => {
    const run = runOf(world, model);
    await setUp(run);
    await world.until('only the archive has the start', () => world.localStart('tiered') > 0);
    // Consecutive seeds cover all actions.
    const all = Object.keys(ACTIONS);
    names.push(all[seed % all.length]!);
    while (names.length < ACTIONS_PER_SEED) names.push(all[run.random.integer(0, all.length - 1)]!);
    for (const name of names) {
      await burst(run, () => world.sleep(500));
      await ACTIONS[name]!(run);
      await compare(run);
    }
    await untilArchived(world);
    const safe = structuredClone(model);
    const lost = new MemoryBucket();
    await burst(run, async () => {
      await world.sleep(run.random.integer(200, 2500));
      for (const [key, object] of world.bucket.objects) lost.objects.set(key, object);
    });
    return { bucket: lost, archived: safe };
  });
  await withArchive({ ...OPTIONS, bucket, seed: seed + 1_000_000 }, async (world) => {
    await world.restore();
    assert.deepEqual(
      world.warnings.filter((warning) => /partial|missing|behind/.test(warning)),
      [],
    );
    await compareRestored(runOf(world, model), archived);
  });
  return names.join(', ');
}

function runOf(world: ArchiveWorld, model: Model): Run {
  const connect = async () => world.connect((await world.broker.describeCluster()).nodeId);
  const client = new GatewayClient(connect, (ms) => world.sleep(ms));
  return {
    world,
    client,
    stream: streamOf(world),
    model,
    random: world.simulation.random('scenario'),
  };
}

function streamOf({ cluster }: ArchiveWorld): TextStream {
  const [name, service] = ['chat', () => cluster.nodes[0]!.streams];
  return {
    create: () => service().create({ name, contentType: TEXT }),
    append: async (text, seq) => {
      const options = seq === undefined ? {} : { producer: { id: 'writer', epoch: 0, seq } };
      return (await appendText(service(), name, text, options)).position;
    },
    read: () => readText(service(), name),
    isGone: async (from) => {
      const reason = await reasonOf(service().read({ name, from }));
      assert.match(reason, /^(succeeded|gone)$/);
      return reason === 'gone';
    },
  };
}

async function untilArchived(world: ArchiveWorld): Promise<void> {
  await world.caughtUp('orders', 'tiered');
  await world.sleep(1000);
}

/** Makes a mistake, and gets the topic's earlier records back with `--at`. */
async function undo(run: Run, mistake: (topic: LogName) => Promise<void>): Promise<void> {
  const { world, model, random } = run;
  const topic = random.chance(0.5) ? 'orders' : 'tiered';
  await untilArchived(world);
  const [before, atMs] = [model.logs[topic], Math.floor(world.nowMs)];
  await world.sleep(10);
  await mistake(topic);
  await world.sleep(random.integer(0, 1500));
  await assertRestores(run, { topic, atMs }, before);
}

async function assertRestores(
  { world, model }: Run,
  { topic, atMs }: { readonly topic: string; readonly atMs: number },
  rows: readonly Row[],
): Promise<void> {
  const as = `${topic}-before-${(model.copies += 1)}`;
  await world.restore({ topic, as, atMs });
  assertRows(await world.read(as), rows, as);
  await world.useGateway((one) => one.deleteTopic(as));
}
