/**
 * A workload with every feature at once, and its model: transfers in transactions, batches from the
 * smallest to the largest size, a compacted and a tiered topic, a consumer group, a queue, scheduled
 * records and a stream. It runs against simulated brokers and real ones.
 */
import assert from 'node:assert/strict';
import { listScheduled, scheduleRecords } from '../../src/broker/admin-operation-registry.ts';
import type { SimRandom } from '../../src/sim/sim-random.ts';
import { COMPACTED, SMALL_SEGMENTS, tableOf, TIERED } from './archive-world.ts';
import type { RetryingClient, Row } from './retrying-client.ts';
import { message } from './schedule-world.ts';
import { keyedBatchOf } from './sim-broker.ts';
import {
  assertWholeTransfers,
  committedOffset,
  createTransferTopics,
  runTeller,
  TELLERS,
} from './transfers.ts';

export const TOPICS = {
  orders: SMALL_SEGMENTS,
  tiered: TIERED,
  table: COMPACTED,
  reminders: {},
  mails: {},
  jobs: {},
};
export type LogName = 'orders' | 'tiered';

/** A batch with one value of this size has about 1 MiB, which is `max.message.bytes`. */
const VALUE_BYTES_MAX = 1024 * 1024 - 80;
const LATER_MS = 3_600_000;

/** What the cluster has acknowledged. */
export class Model {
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

export interface TextStream {
  create(): Promise<unknown>;
  /** Returns the position after the text. A sequence number makes the append safe to repeat. */
  append(text: string, seq?: number): Promise<string>;
  read(): Promise<string>;
  isGone(position: string): Promise<boolean>;
}

export interface Workload {
  readonly client: RetryingClient;
  readonly stream: TextStream;
  readonly model: Model;
  readonly random: SimRandom;
}

export async function setUp({ client, stream, model }: Workload): Promise<void> {
  await createTransferTopics(client);
  for (const [name, configs] of Object.entries(TOPICS)) await client.create(name, configs);
  await stream.create();
  for (let n = 0; n < 8; n += 1) {
    model.logs.tiered.push(await append(client, 'tiered', null, `early ${n}`.padEnd(600, '.')));
  }
}

/** Runs the workload until `during` has finished. */
export async function burst(workload: Workload, during: () => Promise<void>): Promise<void> {
  const { client, random } = workload;
  let isOver = false;
  const write = async (): Promise<void> => {
    for (;;) {
      await step(workload);
      if (isOver) return;
    }
  };
  const stop = async (): Promise<void> => {
    try {
      await during();
    } finally {
      isOver = true;
    }
  };
  const tellers = TELLERS.map((teller) => runTeller(client, teller, random, () => isOver));
  const tasks = [write(), stop(), ...tellers];
  // No task may outlive a failed burst.
  await Promise.allSettled(tasks);
  await Promise.all(tasks);
}

/** Uses each feature once. Every request is safe to repeat, so the model stays exact. */
async function step({ client, stream, model, random }: Workload): Promise<void> {
  const n = (model.steps += 1);
  const isLargest = n === 2 && random.chance(0.3);
  const bytes = isLargest ? VALUE_BYTES_MAX : Math.floor(2 ** (random.integer(0, 110) / 10));
  for (const topic of ['orders', 'tiered'] as const) {
    model.logs[topic].push(await append(client, topic, null, `${n}`.padEnd(bytes, '.')));
  }
  const value = random.chance(0.25) ? null : `${n}`.padEnd(150, '.');
  model.table.push(await append(client, 'table', `k${random.integer(0, 5)}`, value));

  const position = await stream.append(`${n},`, model.stream.length);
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
    await client.use((one) => one.ask(scheduleRecords, request));
  }
  const offsets = [{ topic: 'requests', partition: 0, offset: (model.billed += 1), metadata: '' }];
  const commit = { groupId: 'billing', generationId: -1, memberId: '', offsets };
  await client.until('the offset is committed', async () => {
    const { partitions } = await client.use((one) =>
      one.group({ kind: 'commit-offsets', ...commit }),
    );
    return partitions[0]!.error === undefined;
  });
  await append(client, 'jobs', null, `${n}`);
  await finishJob(client, model.worked);
  model.worked += 1;
  // A long run slows down, so that one request can list all of its reminders.
  await client.sleep(Math.max(60, 2 * n));
}

/** A worker of the queue fetches the job and accepts it. */
async function finishJob(client: RetryingClient, offset: number): Promise<void> {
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
  await client.until('the job is finished', async () => {
    await client.use(async (broker) => {
      await broker.share({ kind: 'heartbeat', ...member, ...join });
      await broker.share({ kind: 'fetch', ...member, ...limits });
      await broker.share({ kind: 'acknowledge', ...member, partitions });
    });
    return (await queueOffset(client)) > offset;
  });
}

export async function append(
  client: RetryingClient,
  topic: string,
  key: string | null,
  value: string | null,
): Promise<Row> {
  const ifEndOffset = await client.offset(topic, 'latest');
  const request = { topic, partition: 0, acks: -1, timeoutMs: 5000, ifEndOffset } as const;
  await client.use(async (broker) => {
    if ((await client.offset(topic, 'latest')) > ifEndOffset) return;
    await broker.produce({ ...request, records: keyedBatchOf([key, value]) });
  });
  return [ifEndOffset, key, value];
}

export async function compare({ client, stream, model }: Workload): Promise<void> {
  const transfers = await assertWholeTransfers(client);
  assert.ok(transfers.every((count, at) => count >= model.transfers[at]!));
  model.transfers = transfers;
  for (const topic of ['orders', 'tiered'] as const) {
    assertRows(await client.read(topic), model.logs[topic], topic);
  }
  assert.deepEqual(tableOf(await client.read('table')), tableOf(model.table));
  assert.equal(await stream.read(), textOf(model.stream));
  assert.equal(await committedOffset(client, 'billing'), model.billed);
  assert.equal(await queueOffset(client), model.worked);
  assert.equal((await reminderIds(client)).size, model.billed);
  assert.equal((await deliveredMails(client, model.billed)).length, model.billed);
}

/** The restored cluster must have everything in `archived`, and nothing that the model lacks. */
export async function compareRestored(
  { client, stream, model: final }: Workload,
  archived: Model,
): Promise<void> {
  const transfers = await assertWholeTransfers(client);
  assert.ok(
    transfers.every((count, at) => count >= archived.transfers[at]!),
    'lost transfers',
  );
  for (const topic of ['orders', 'tiered'] as const) {
    const rows = await client.read(topic);
    const length = Math.max(rows.length, archived.logs[topic].length);
    assertRows(rows, final.logs[topic].slice(0, length), topic);
  }
  const tableEnd = await client.offset('table', 'latest');
  assert.ok(tableEnd >= archived.table.length, 'lost table updates');
  assert.deepEqual(tableOf(await client.read('table')), tableOf(final.table.slice(0, tableEnd)));

  // The group and the queue skip nothing: each finished step has its reminder and its records.
  const [billed, worked] = [await committedOffset(client, 'billing'), await queueOffset(client)];
  assert.ok(billed >= archived.billed && worked >= archived.worked, 'groups went back too far');
  const [done, reminders] = [Math.max(billed, worked), await reminderIds(client)];
  for (let n = 0; n < done; n += 1) assert.ok(reminders.has(`${n}`), `lost reminder ${n}`);
  await deliveredMails(client, done);
  assert.ok(tableEnd >= done, 'a group has skipped a table update');

  const text = await stream.read();
  const kept = text.split(',').length - 1;
  assert.equal(text, textOf(final.stream.slice(0, Math.max(kept, archived.stream.length, done))));
  for (const _ of final.stream.slice(kept)) await stream.append('new,');
  for (const [at, { position: from }] of final.stream.entries()) {
    assert.equal(await stream.isGone(from), at >= kept, `position ${at} of ${kept}`);
  }
}

/** Compares the offsets first, so that a failure does not print a megabyte. */
export function assertRows(rows: readonly Row[], expected: readonly Row[], topic: string): void {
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

async function queueOffset(client: RetryingClient): Promise<number> {
  const { partitions } = await client.use((one) =>
    one.share({ kind: 'offsets', groupId: 'workers' }),
  );
  return partitions[0]?.startOffset ?? 0;
}

/** Waits for the first `count` mails. A restore may deliver one twice. */
async function deliveredMails(client: RetryingClient, count: number): Promise<Row[]> {
  let rows: Row[] = [];
  await client.until('the mails are delivered', async () => {
    rows = await client.read('mails');
    const ids = new Set(rows.map(([, , value]) => Number(value)));
    return Array.from({ length: count }, (_, id) => id).every((id) => ids.has(id));
  });
  return rows;
}

async function reminderIds(client: RetryingClient): Promise<Set<string>> {
  const request = { topic: 'reminders', limit: 1000 };
  const { records } = await client.use((one) => one.ask(listScheduled, request));
  return new Set(records.map(({ id }) => id));
}
