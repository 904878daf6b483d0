// Goal: a stream remembers each of its producers for as long as it accepts appends, in bounded
// memory.
// Method: many short-lived producers write to simulated brokers, as the editors of a document do.
import { expect, test } from 'vitest';
import type { StreamService } from '../../../src/features/streams/durable-streams-interface.ts';
import { ROW_PRODUCERS_MAX } from '../../../src/features/streams/stream-state-transitions.ts';
import { STREAM_TABLE_TOPIC } from '../../../src/model/topic-partition.ts';
import { readAll } from '../../support/sim-broker.ts';
import {
  appendText,
  failureOf,
  readText,
  TEXT,
  withStreams,
  type StreamWorld,
} from '../../support/stream-world.ts';

const name = 'document';
const limits = { streams: { checkpointIntervalMs: 500, checkpointFromRecords: 1 } };

const idsOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `editor-${at}`);
const edit = (streams: StreamService, id: string, seq = 0, epoch = 0) =>
  appendText(streams, name, `${id}/${seq};`, { producer: { id, epoch, seq } });
const bytesUsed = ({ cluster }: StreamWorld, id = 1): number =>
  cluster.node(id).streams.host.usage().bytes;

async function editAll(streams: StreamService, ids: readonly string[]): Promise<void> {
  for (let at = 0; at < ids.length; at += 500) {
    await Promise.all(ids.slice(at, at + 500).map((id) => edit(streams, id)));
  }
}

test('a stream keeps every edit of 10,000 short-lived producers and an idle one, across a restart', () =>
  withStreams({ limits }, async (world) => {
    const { on, cluster, sleep } = world;
    const ids = idsOf(10_000);
    await on(1).create({ name, contentType: TEXT });
    await edit(on(1), 'idle');
    await editAll(on(1), ids);
    await edit(on(1), 'idle', 1);
    await sleep(3000);
    cluster.kill(1);
    await cluster.startBroker(1);
    await edit(on(1), 'idle', 2);
    await editAll(on(1), ids);
    const edits = ['idle/0', ...ids.map((id) => `${id}/0`), 'idle/1', 'idle/2', ''];
    expect((await readText(on(1), name)).split(';')).toEqual(edits);
    expect(bytesUsed(world)).toBeLessThan(ids.length * (128 + ids.at(-1)!.length));
  }));

test('a producer that comes after hundreds of others is deduplicated, ordered and fenced by a new leader', () =>
  withStreams({ brokers: 3 }, async ({ on, cluster }) => {
    await on(1).create({ name, contentType: TEXT });
    await editAll(on(1), idsOf(200));
    const inOneBatch = await Promise.all([0, 0, 1, 0].map((seq) => edit(on(1), 'late', seq, 1)));
    expect(inOneBatch.map(({ isDuplicate, producer }) => [isDuplicate, producer!.seq])).toEqual([
      [false, 0],
      [true, 0],
      [false, 1],
      [true, 1],
    ]);
    await editAll(on(1), idsOf(400));
    const leader = cluster.ids.find((id) => cluster.node(id).streams.host.partitions[0]!.writer)!;
    cluster.kill(leader);
    const streams = on((leader % 3) + 1);
    expect(await edit(streams, 'late', 1, 1)).toMatchObject({ isDuplicate: true });
    expect(await failureOf(edit(streams, 'late', 3, 1))).toMatchObject({ expectedSeq: 2 });
    expect(await failureOf(edit(streams, 'late', 2, 0))).toMatchObject({ reason: 'stale-epoch' });
    const last = { producer: { id: 'late', epoch: 1, seq: 2 }, close: true };
    expect(await appendText(streams, name, 'end', last)).toMatchObject({ isDuplicate: false });
    expect(await appendText(streams, name, 'end', last)).toMatchObject({ isDuplicate: true });
  }));

test.each([
  ['closed', (streams: StreamService) => appendText(streams, name, '', { close: true })],
  ['deleted', (streams: StreamService) => streams.delete(name)],
])('the producers of a %s stream leave the memory and the checkpoint', (_, end) =>
  withStreams({ limits }, async (world) => {
    const { on, cluster, sleep } = world;
    await on(1).create({ name, contentType: TEXT });
    await editAll(on(1), idsOf(300));
    await sleep(3000);
    await end(on(1));
    await sleep(1000);
    expect(bytesUsed(world)).toBeLessThan(100);
    const stored = await readAll(cluster.broker(1), STREAM_TABLE_TOPIC);
    const count = (value: string): number => stored.filter((one) => one === value).length;
    expect(count('0 0')).toBe(300 - ROW_PRODUCERS_MAX);
    expect(count(''), 'tombstones').toBeGreaterThanOrEqual(count('0 0'));
    await cluster.stopBroker(1);
    await cluster.startBroker(1);
    await on(1).list({});
    expect(bytesUsed(world)).toBeLessThan(100);
  }),
);

test('a stream with too many producers rejects new ones, and disturbs nobody else', () =>
  withStreams({ settings: { 'streams.max': 10 } }, async (world) => {
    const streams = world.on(1);
    const ids = idsOf(6000).map((id) => id.padEnd(256, '.'));
    await streams.create({ name, contentType: TEXT });
    await editAll(streams, ids).catch(() => undefined);
    expect(await failureOf(edit(streams, 'new'))).toMatchObject({ limit: 'producers' });
    expect(bytesUsed(world)).toBeLessThan(1.05 * 0.1 * 16 * 1024 * 1024);
    await edit(streams, ids[1000]!, 1);
    await streams.create({ name: 'other', contentType: TEXT });
    await appendText(streams, 'other', 'a', { producer: { id: 'new', epoch: 0, seq: 0 } });
  }));
