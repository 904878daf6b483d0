// Goal: `kafka.table()` loads the latest value of each key, and then stays up to date.
// Method: runs the client against simulated brokers in virtual time.
import { expect, it, vi } from 'vitest';
import type { Producer } from '../../../../src/client/types.ts';
import { simulate } from '../../../../src/testing/index.ts';

const text = (value: unknown): string | undefined => value?.toString();

type Sent = readonly [key: string | Uint8Array, value: string | null, partition?: number];

async function send(producer: Producer, ...messages: readonly Sent[]): Promise<void> {
  for (const [key, value, partition] of messages) {
    const message = { key: key as Buffer, value, ...(partition !== undefined && { partition }) };
    await producer.send({ topic: 'settings', messages: [message] });
  }
}

it('a key-value table loads the latest value of each key, and then applies later updates', async () => {
  await simulate({ brokers: 1, topics: { settings: 2 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await using producer = kafka.producer();
    await producer.connect();
    await send(producer, ['theme', 'light'], ['font', 'serif'], ['theme', 'dark'], ['font', null]);
    await using settings = kafka.table('settings');
    const changes = settings.changes();
    await settings.ready;
    expect(text(settings.get('theme'))).toBe('dark');
    expect(settings.has('font')).toBe(false);
    expect([...settings].map(([key, value]) => [key, text(value)])).toEqual([['theme', 'dark']]);
    expect(settings.size).toBe(1);

    const news = kafka.table('settings');
    await news.ready;
    const later = news.changes();
    await send(producer, ['theme', 'red'], ['size', '12'], ['theme', null]);
    await cluster.until(() => settings.has('size') && !settings.has('theme'));
    await cluster.until(() => news.has('size') && !news.has('theme'));
    const seen = [await later.next(), await later.next()].map(({ value }) => value!);
    expect(new Map(seen.map(({ key, value }) => [key, text(value)]))).toEqual(
      new Map([
        ['size', '12'],
        ['theme', undefined],
      ]),
    );
    await news.close();
    expect(await later.next()).toMatchObject({ done: true });
    expect(text(news.get('size'))).toBe('12');
    await changes.return!();
  });
});

it('a key-value table that was opened on an empty topic still receives updates after the partition leader is killed', async () => {
  await simulate({ topics: { settings: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await using settings = kafka.table('settings');
    await settings.ready;
    expect(settings.size).toBe(0);
    await cluster.kill(await cluster.leaderOf('settings'));
    await using producer = kafka.producer();
    await producer.connect();
    await send(producer, ['theme', 'dark']);
    await cluster.until(() => settings.has('theme'));
  });
});

it('a key-value table contains only the requested keys, even if the brokers do not filter by key', async () => {
  await simulate({ brokers: 1, topics: { settings: 1 } }, async (cluster) => {
    await using producer = cluster.kafka().producer();
    await producer.connect();
    await send(producer, ['ann/theme', 'dark'], ['bob/theme', 'light']);
    const { createSocket } = cluster['clientEnvironment']();
    const kafka = cluster.kafka({
      createSocket: async (url, signal) => {
        const socket = await createSocket!(url, signal);
        const sendFrame = socket.send.bind(socket);
        socket.send = (chunks) => sendFrame([withoutPrefix(Buffer.concat(chunks))]);
        return socket;
      },
    });
    await using settings = kafka.table('settings', { keyPrefix: 'ann/' });
    await settings.ready;
    expect([...settings.keys()]).toEqual(['ann/theme']);
  });
});

/**
 * Hides the key prefix of a subscribe request from the broker. It changes the prefix's protobuf
 * field number from 11 to 15, which the broker does not know and therefore ignores.
 */
function withoutPrefix(frame: Buffer): Buffer {
  const at = frame.indexOf('\x5a\x04ann/');
  return at === -1 ? frame : frame.fill((15 << 3) | 2, at, at + 1);
}

it('a key-value table contains the newest value of a key that was written to two different partitions', async () => {
  await simulate({ brokers: 1, topics: { settings: 2 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await using producer = kafka.producer();
    await producer.connect();
    await send(producer, ['theme', 'old', 1], ['gone', 'old', 0]);
    await cluster.sleep(10);
    await send(producer, ['theme', 'new', 0], ['gone', null, 1]);
    await using settings = kafka.table('settings');
    await settings.ready;
    expect([...settings].map(([key, value]) => [key, text(value)])).toEqual([['theme', 'new']]);
  });
});

it('a key-value table keeps separate entries for different binary keys, even if they are not valid UTF-8', async () => {
  await simulate({ brokers: 1, topics: { settings: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await using producer = kafka.producer();
    await producer.connect();
    const keys = [[0x80], [0x81], [0xef, 0xbb, 0xbf, 65], [65], []].map((key) =>
      Uint8Array.from(key),
    );
    for (const key of keys) await send(producer, [key, String(key)]);
    await using settings = kafka.table('settings');
    await settings.ready;
    expect(keys.map((key) => text(settings.get(key)))).toEqual(keys.map(String));
    expect(new Set(settings.keys()).size).toBe(keys.length);
  });
});

it('if the topic of a key-value table does not exist, its `ready` promise and its changes() iterator both reject', async () => {
  await simulate({ brokers: 1 }, async (cluster) => {
    const settings = cluster.kafka().table('settings');
    await expect(settings.ready).rejects.toMatchObject({ type: 'UNKNOWN_TOPIC_OR_PARTITION' });
    await expect(settings.changes().next()).rejects.toThrow('settings');
    await settings.close();
  });
});

it('reading a topic to its current end finishes even if compaction has removed its last records', async () => {
  const configs = {
    'cleanup.policy': 'compact',
    'segment.bytes': '4096',
    'delete.retention.ms': '1000',
  };
  const topics = { settings: { partitions: 1, configs } };
  const config = { 'log.cleaner.backoff.ms': 1000 };
  await simulate({ brokers: 1, topics, config, virtualTimeMax: '1h' }, async (cluster) => {
    const kafka = cluster.kafka();
    await using producer = kafka.producer();
    await producer.connect();
    const filling = 'x'.repeat(500);
    for (let i = 0; i < 20; i += 1) await send(producer, ['theme', `${i}${filling}`]);
    for (let i = 0; i < 20; i += 1) await send(producer, ['font', filling]);
    await send(producer, ['font', null]);
    const offsetsOf = async (key?: string): Promise<string[]> => {
      const offsets: string[] = [];
      const options = { until: 'now', ...(key !== undefined && { key }) } as const;
      for await (const { offset } of kafka.read('settings', options)) offsets.push(offset);
      return offsets;
    };
    expect(await offsetsOf()).toHaveLength(41);
    await cluster.sleep('15m');
    expect(await offsetsOf()).toEqual(['19']);
    expect(await offsetsOf('font')).toEqual([]);
    await using settings = kafka.table('settings');
    await settings.ready;
    expect([...settings.keys()]).toEqual(['theme']);
  });
});

it('a key-value table yields a backlog of 1,000 changes without rescanning its keys for each change', async () => {
  await simulate({ brokers: 1, topics: { settings: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await using producer = kafka.producer();
    await producer.connect();
    const messages = Array.from({ length: 1000 }, (_, at) => ({ key: `key ${at}`, value: 'x' }));
    await producer.send({ topic: 'settings', messages });
    await using settings = kafka.table('settings');
    const changes = settings.changes();
    await settings.ready;
    const passes = [vi.spyOn(Set.prototype, Symbol.iterator), vi.spyOn(Set.prototype, 'values')];
    const taken = messages.map(() => changes.next());
    const passCount = passes[0]!.mock.calls.length + passes[1]!.mock.calls.length;
    for (const spy of passes) spy.mockRestore();
    expect(passCount).toBeLessThan(10);
    const keys = (await Promise.all(taken)).map(({ value }) => value!.key);
    expect(keys).toEqual(messages.map(({ key }) => key));
  });
});
