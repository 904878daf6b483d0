/**
 * One randomized test of recovery, with every feature at once: transfers in transactions, batches
 * from the smallest to the largest size, a compacted and a tiered topic, a consumer group, a queue,
 * scheduled records and a stream. Between bursts of that workload, an operator makes mistakes, and
 * disks are lost. Finally all disks are lost in the middle of a burst, and new brokers restore the
 * archive through their gateway. After every step, the cluster is compared with a model.
 */
import assert from 'node:assert/strict';
import {
  deleteRecords,
  listScheduled,
  movePartitions,
  repairArchive,
  resetArchive,
  scheduleRecords,
  setBrokerState,
} from '../../src/broker/admin-operation-registry.ts';
import { nodeId } from '../../src/model/branded-id-and-offset-types.ts';
import { BrokerError } from '../../src/model/errors.ts';
import type { SimRandom } from '../../src/sim/sim-random.ts';
import {
  COMPACTED,
  SMALL_SEGMENTS,
  tableOf,
  TIERED,
  withArchive,
  type ArchiveWorld,
  type Row,
} from './archive-world.ts';
import { MemoryBucket } from './memory-bucket.ts';
import { message } from './schedule-world.ts';
import { keyedBatchOf } from './sim-broker.ts';
import { appendText, readText, reasonOf, TEXT } from './stream-world.ts';
import {
  assertWholeTransfers,
  committedOffset,
  createTransferTopics,
  runTeller,
  TELLERS,
} from './transfers.ts';

const TOPICS = {
  orders: SMALL_SEGMENTS,
  tiered: TIERED,
  table: COMPACTED,
  reminders: {},
  mails: {},
  jobs: {},
};
type LogName = 'orders' | 'tiered';

const OPTIONS = {
  brokers: 3,
  settings: { 'streams.num.partitions': 1, 'remote.upload.interval.ms': 1000 },
};
/** A batch with one value of this size has about 1 MiB, which is `max.message.bytes`. */
const VALUE_BYTES_MAX = 1024 * 1024 - 80;
const ACTIONS_PER_SEED = 2;
const LATER_MS = 3_600_000;

/** What the cluster has acknowledged. */
class Model {
  readonly logs: Record<LogName, Row[]> = { orders: [], tiered: [] };
  readonly table: Row[] = [];
  readonly stream: { readonly text: string; readonly position: string }[] = [];
  /** The group `billing` has scheduled a reminder and a mail for each of its offsets below this. */
  billed = 0;
  /** The first unfinished job of the queue `workers`. */
  worked = 0;
  transfers = TELLERS.map(() => 0);
  steps = 0;
  copies = 0;
}

interface Run {
  readonly world: ArchiveWorld;
  readonly model: Model;
  readonly random: SimRandom;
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
  'lose one disk': async ({ world, random }) => {
    const { cluster } = world;
    const lost = cluster.ids[random.integer(0, cluster.ids.length - 1)]!;
    cluster.kill(lost, 'power');
    await replaceBroker(world, lost);
  },
};

async function replaceBroker(world: ArchiveWorld, lost: number): Promise<void> {
  const { cluster } = world;
  const replacement = Math.max(...cluster.ids) + 1;
  await world.use(() => cluster.admit(replacement, world.broker));
  await cluster.startBroker(replacement);
  const setState = (state: 'draining' | 'removed') =>
    world.useGateway((one) => one.ask(setBrokerState, { nodeId: nodeId(lost), state }));
  await setState('draining');
  const moves = world.image.topics.flatMap(({ name: topic, partitions }) =>
    partitions.map((replicas, partition) => ({
      topic,
      partition,
      replicas: replicas.map(({ nodeId: id }) => (id === lost ? replacement : id)),
    })),
  );
  await world.useGateway((one) => one.ask(movePartitions, { moves, reason: 'a disk was lost' }));
  await world.until('the lost broker has no replicas', () =>
    setState('removed').then(
      () => true,
      (error: unknown) => {
        if (error instanceof BrokerError) return false;
        throw error;
      },
    ),
  );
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
    const run = { world, model, random: world.simulation.random('scenario') };
    await createTransferTopics(world);
    for (const [name, configs] of Object.entries(TOPICS)) await world.create(name, configs);
    await streamsOf(world).create({ name: 'chat', contentType: TEXT });
    for (let n = 0; n < 8; n += 1) {
      model.logs.tiered.push(await append(world, 'tiered', null, `early ${n}`.padEnd(600, '.')));
    }
    await world.until('only the archive has the start', () => world.localStart('tiered') > 0);
    // Consecutive seeds cover all actions.
    const all = Object.keys(ACTIONS);
    names.push(all[seed % all.length]!);
    while (names.length < ACTIONS_PER_SEED) names.push(all[run.random.integer(0, all.length - 1)]!);
    for (const name of names) {
      await burst(run, 500);
      await ACTIONS[name]!(run);
      await compare(run);
    }
    await untilArchived(world);
    const safe = structuredClone(model);
    const lost = new MemoryBucket();
    await burst(run, run.random.integer(200, 2500), () => {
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
    await compareRestored(world, archived, model);
  });
  return names.join(', ');
}

function streamsOf(world: ArchiveWorld) {
  return world.cluster.nodes[0]!.streams;
}

/** Runs the workload. `atEnd` is called while transactions are still open. */
async function burst(run: Run, ms: number, atEnd?: () => void): Promise<void> {
  const { world, random } = run;
  let isOver = false;
  const write = async (): Promise<void> => {
    for (;;) {
      await step(run);
      if (isOver) return;
    }
  };
  const stop = async (): Promise<void> => {
    await world.sleep(ms);
    atEnd?.();
    isOver = true;
  };
  const tellers = TELLERS.map((teller) => runTeller(world, teller, random, () => isOver));
  await Promise.all([write(), stop(), ...tellers]);
}

/** Uses each feature once. Every request is safe to repeat, so the model stays exact. */
async function step({ world, model, random }: Run): Promise<void> {
  const n = (model.steps += 1);
  const isLargest = n === 2 && random.chance(0.3);
  const bytes = isLargest ? VALUE_BYTES_MAX : Math.floor(2 ** (random.integer(0, 110) / 10));
  for (const topic of ['orders', 'tiered'] as const) {
    model.logs[topic].push(await append(world, topic, null, `${n}`.padEnd(bytes, '.')));
  }
  const value = random.chance(0.25) ? null : `${n}`.padEnd(150, '.');
  model.table.push(await append(world, 'table', `k${random.integer(0, 5)}`, value));

  const producer = { id: 'writer', epoch: 0, seq: model.stream.length };
  const { position } = await appendText(streamsOf(world), 'chat', `${n},`, { producer });
  model.stream.push({ text: `${n},`, position });

  for (const [topic, delayMs] of [
    ['reminders', LATER_MS],
    ['mails', 400],
  ] as const) {
    const request = {
      topic,
      requestId: `${topic}-${n}`,
      time: { delayMs },
      messages: [message(`${model.billed}`)],
    };
    await world.use((one) => one.ask(scheduleRecords, request));
  }
  const offsets = [{ topic: 'requests', partition: 0, offset: (model.billed += 1), metadata: '' }];
  const commit = { groupId: 'billing', generationId: -1, memberId: '', offsets };
  await world.until('the offset is committed', async () => {
    const { partitions } = await world.use((one) =>
      one.group({ kind: 'commit-offsets', ...commit }),
    );
    return partitions[0]!.error === undefined;
  });
  await append(world, 'jobs', null, `${n}`);
  await finishJob(world, model.worked);
  model.worked += 1;
  await world.sleep(60);
}

/** A worker of the queue fetches the job and accepts it. */
async function finishJob(world: ArchiveWorld, offset: number): Promise<void> {
  const member = { groupId: 'workers', memberId: 'worker' };
  const join = {
    memberEpoch: 0,
    topics: ['jobs'],
    fromBeginning: true,
    clientId: '',
    clientHost: '',
  };
  const limits = { topics: ['jobs'], recordsMax: 1, bytesMax: 1 << 20, waitMsMax: 200 };
  const acknowledgements = [
    { firstOffset: offset, lastOffset: offset, types: ['accept' as const] },
  ];
  const partitions = [{ topic: 'jobs', partition: 0, acknowledgements }];
  await world.until('the job is finished', async () => {
    await world.useGateway(async (broker) => {
      await broker.share({ kind: 'heartbeat', ...member, ...join });
      await broker.share({ kind: 'fetch', ...member, ...limits });
      await broker.share({ kind: 'acknowledge', ...member, partitions });
    });
    return (await queueOffset(world)) > offset;
  });
}

async function append(
  world: ArchiveWorld,
  topic: string,
  key: string | null,
  value: string | null,
): Promise<Row> {
  const ifEndOffset = await world.offset(topic, 'latest');
  const request = { topic, partition: 0, acks: -1, timeoutMs: 5000, ifEndOffset } as const;
  await world.useGateway(async (broker) => {
    if ((await world.offset(topic, 'latest')) > ifEndOffset) return;
    await broker.produce({ ...request, records: keyedBatchOf([key, value]) });
  });
  return [ifEndOffset, key, value];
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
  const as = `${topic}-before-${(model.copies += 1)}`;
  await world.restore({ topic, as, atMs });
  assertRows(await world.read(as), before, as);
  await world.useGateway((one) => one.deleteTopic(as));
}

async function compare({ world, model }: Run): Promise<void> {
  const transfers = await assertWholeTransfers(world);
  assert.ok(transfers.every((count, at) => count >= model.transfers[at]!));
  model.transfers = transfers;
  for (const topic of ['orders', 'tiered'] as const) {
    assertRows(await world.read(topic), model.logs[topic], topic);
  }
  assert.deepEqual(tableOf(await world.read('table')), tableOf(model.table));
  assert.equal(await readText(streamsOf(world), 'chat'), textOf(model.stream));
  assert.equal(await committedOffset(world, 'billing'), model.billed);
  assert.equal(await queueOffset(world), model.worked);
  assert.equal((await reminderIds(world)).size, model.billed);
  assert.equal((await deliveredMails(world, model.billed)).length, model.billed);
}

/** The restored cluster must have everything in `archived`, and nothing that `final` lacks. */
async function compareRestored(world: ArchiveWorld, archived: Model, final: Model): Promise<void> {
  const transfers = await assertWholeTransfers(world);
  assert.ok(
    transfers.every((count, at) => count >= archived.transfers[at]!),
    'lost transfers',
  );
  for (const topic of ['orders', 'tiered'] as const) {
    const rows = await world.read(topic);
    const length = Math.max(rows.length, archived.logs[topic].length);
    assertRows(rows, final.logs[topic].slice(0, length), topic);
  }
  const tableEnd = await world.offset('table', 'latest');
  assert.ok(tableEnd >= archived.table.length, 'lost table updates');
  assert.deepEqual(tableOf(await world.read('table')), tableOf(final.table.slice(0, tableEnd)));

  // The group and the queue skip nothing: each finished step has its reminder and its records.
  const [billed, worked] = [await committedOffset(world, 'billing'), await queueOffset(world)];
  assert.ok(billed >= archived.billed && worked >= archived.worked, 'groups went back too far');
  const [done, reminders] = [Math.max(billed, worked), await reminderIds(world)];
  for (let n = 0; n < done; n += 1) assert.ok(reminders.has(`${n}`), `lost reminder ${n}`);
  await deliveredMails(world, done);
  assert.ok(tableEnd >= done, 'a group has skipped a table update');

  const streams = streamsOf(world);
  const text = await readText(streams, 'chat');
  const kept = text.split(',').length - 1;
  assert.equal(text, textOf(final.stream.slice(0, Math.max(kept, archived.stream.length, done))));
  for (const _ of final.stream.slice(kept)) await appendText(streams, 'chat', 'new,');
  for (const [at, { position: from }] of final.stream.entries()) {
    const reason = await reasonOf(streams.read({ name: 'chat', from }));
    assert.equal(reason, at < kept ? 'succeeded' : 'gone', `position ${at} of ${kept}`);
  }
}

/** Compares the offsets first, so that a failure does not print a megabyte. */
function assertRows(rows: readonly Row[], expected: readonly Row[], topic: string): void {
  const offsetsOf = (some: readonly Row[]) => some.map(([offset]) => offset);
  assert.deepEqual(offsetsOf(rows), offsetsOf(expected), `the offsets of ${topic}`);
  assert.ok(
    rows.every(([, , value], at) => value === expected[at]![2]),
    `the values of ${topic}`,
  );
}

function textOf(stream: Model['stream']): string {
  return stream.map(({ text }) => text).join('');
}

async function queueOffset(world: ArchiveWorld): Promise<number> {
  const { partitions } = await world.use((one) =>
    one.share({ kind: 'offsets', groupId: 'workers' }),
  );
  return partitions[0]?.startOffset ?? 0;
}

/** Waits for the first `count` mails. A restore may deliver one twice. */
async function deliveredMails(world: ArchiveWorld, count: number): Promise<Row[]> {
  let rows: Row[] = [];
  await world.until('the mails are delivered', async () => {
    rows = await world.read('mails');
    const ids = new Set(rows.map(([, , value]) => Number(value)));
    return Array.from({ length: count }, (_, id) => id).every((id) => ids.has(id));
  });
  return rows;
}

async function reminderIds(world: ArchiveWorld): Promise<Set<string>> {
  const request = { topic: 'reminders', limit: 1000 };
  const { records } = await world.use((one) => one.ask(listScheduled, request));
  return new Set(records.map(({ id }) => id));
}
