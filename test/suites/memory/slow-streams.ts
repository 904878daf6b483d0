/** Event streams that read a backlog slowly, beside a fast reader and a reader of small records. */
import assert from 'node:assert/strict';
import { get, type IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '../../../src/client/index.ts';
import { median } from '../scale/figures.ts';
import { BATCH_BYTES, countRecords, fill, recordsOf } from './fill.ts';
import type { MemoryCase } from './limited-cluster.ts';

const BACKLOG = { topic: 'events', partitions: 1, batchesEach: 40, valueBytes: BATCH_BYTES };
const STREAMS = 300;
const READ_EVERY_MS = 2000;
const NOTES = 10;
const READS_ALONE = 5;

export const slowStreams: MemoryCase = {
  run: async (cluster) => {
    await fill(cluster, BACKLOG);
    await cluster.createTopic('notes');
    const { url } = cluster.place(1);
    const address = `${url.replace('ws:', 'http:')}/v1/topics/${BACKLOG.topic}/records?since=beginning`;
    const timeNewReader = async (): Promise<number> => {
      const startedMs = performance.now();
      assert.equal(await countRecords([url], BACKLOG.topic), recordsOf(BACKLOG));
      return performance.now() - startedMs;
    };
    const timesAloneMs = [];
    while (timesAloneMs.length < READS_ALONE) timesAloneMs.push(await timeNewReader());
    const aloneMs = median(timesAloneMs);
    const open = (): Promise<IncomingMessage> =>
      new Promise((resolve, reject) => {
        get(address, { headers: { accept: 'text/event-stream' } }, resolve).on('error', reject);
      });
    const streams = await Promise.all(Array.from({ length: STREAMS }, open));
    assert.deepEqual(new Set(streams.map(({ statusCode }) => statusCode)), new Set([200]));
    const bytes = streams.map(() => 0);
    const reading = setInterval(() => {
      for (const [at, one] of streams.entries()) bytes[at]! += (one.read() as Buffer)?.length ?? 0;
    }, READ_EVERY_MS);
    await using kafka = new Kafka({ brokers: [url], logLevel: 0, connectToLeaders: false });
    const notes = kafka.read('notes', { since: 'beginning' });
    for (let note = 0; note < NOTES; note += 1) {
      await kafka.topic('notes').send({ value: note });
      await notes.next();
      await sleep(READ_EVERY_MS);
    }
    const besideMs = await timeNewReader();
    await cluster.until('every stream has got records', async () => Math.min(...bytes) > 1e5);
    clearInterval(reading);
    assert.equal(streams.filter(({ destroyed }) => destroyed).length, 0, 'closed streams');
    for (const stream of streams) stream.destroy();
    return `${STREAMS} slow event streams of 1 MB records; beside them, a new reader got all ${recordsOf(BACKLOG)} in ${Math.round(besideMs)} ms, ${(besideMs / aloneMs).toFixed(1)} times its ${Math.round(aloneMs)} ms alone`;
  },
};
