/** Pages that each follow one user's records, all on one broker. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { Kafka } from '../../../src/client/index.ts';
import type { MemoryCase } from './limited-cluster.ts';

const TOPIC = 'orders';
const PARTITIONS = 3;
const PAGES = 5000;
const AT_ONCE = 100;
const ARRIVALS = 4800;
/** These values fill a block of Node's buffer pool. */
const TRAFFIC = `${JSON.stringify({ value: 'x'.repeat(24_000) })}\n`.repeat(3);

export const pages: MemoryCase = {
  // Listeners share the open files, and 20,000 of them allow only 5,000 connections to each of two.
  options: () => ({ settingsOf: () => ({ 'kafka.port': null, 'kafka.host': null }) }),
  run: async (cluster) => {
    await cluster.createTopic(TOPIC, PARTITIONS);
    await using kafka = new Kafka({ brokers: cluster.urls, logLevel: 0 });
    const producer = kafka.producer();
    await producer.connect();
    const sendToAll = (value: string) =>
      producer.send({
        topic: TOPIC,
        messages: Array.from({ length: PAGES }, (_, user) => ({ key: `${user}/order`, value })),
      });
    await sendToAll('earlier');
    const open = async (user: number) => {
      const page = new Kafka({
        brokers: [cluster.place(1).url],
        logLevel: 0,
        connectToLeaders: false,
      });
      const records = page.read(TOPIC, { since: '1h', keyPrefix: `${user}/` });
      const expect = async (value: string): Promise<void> =>
        assert.equal(String((await records.next()).value?.value), value);
      await expect('earlier');
      return { page, expect };
    };
    const opened = [];
    for (let first = 0; first < PAGES; first += AT_ONCE) {
      opened.push(
        ...(await Promise.all(Array.from({ length: AT_ONCE }, (_, at) => open(first + at)))),
      );
    }
    await sendToAll('live');
    await Promise.all(opened.map(({ expect }) => expect('live')));
    await Promise.all(opened.map(({ page }) => page.close()));
    return `${PAGES} pages on one broker each got their earlier and their live record`;
  },
};

/** Pages that arrive together share their blocks of the pool, which hides a slice that one keeps. */
export const arrivingPages: MemoryCase = {
  options: pages.options!,
  run: async (cluster) => {
    await cluster.createTopic(TOPIC);
    await cluster.createTopic('traffic');
    const topics = `${cluster.place(1).url.replace('ws:', 'http:')}/v1/topics`;
    const post = async (topic: string, body: string): Promise<void> => {
      const headers = { 'content-type': 'application/x-ndjson' };
      const response = await fetch(`${topics}/${topic}/records`, { method: 'POST', headers, body });
      assert.ok(response.ok, await response.text());
    };
    const streams: IncomingMessage[] = [];
    const served = new Set<number>();
    for (let user = 0; user < ARRIVALS; user += 1) {
      const request = get(`${topics}/${TOPIC}/records?since=now&keyPrefix=${user}/`, {
        headers: { accept: 'text/event-stream' },
      });
      const [[stream]] = await Promise.all([once(request, 'response'), post('traffic', TRAFFIC)]);
      streams.push(stream as IncomingMessage);
      streams[user]!.on('data', (bytes: Buffer) => {
        if (bytes.includes(`${user}/order`)) served.add(user);
      });
    }
    const lines = streams.map((_, user) => JSON.stringify({ key: `${user}/order`, value: 'paid' }));
    await post(TOPIC, lines.join('\n'));
    await cluster.until('every page has its record', async () => served.size === ARRIVALS);
    for (const stream of streams) stream.destroy();
    return `${ARRIVALS} event streams with a keyPrefix arrived between writes, and each got its record`;
  },
};
