/**
 * Goal: consumed data equals produced data byte for byte, whichever broker leads. Method: runs the
 * CLI against a cluster of real processes.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Kafka } from '../../../src/client/node/kafka.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { realText, sha256 } from './real-text.ts';
import {
  brokersOf,
  consumeAll,
  lastOfDenseOffsets,
  moveLeader,
  produceLines,
} from './text-round-trip.ts';

const LINES_MIN = 30_000;

describe('the produce and consume commands', () => {
  let cluster: ClusterProcesses;
  beforeAll(async () => {
    cluster = await ClusterProcesses.start();
  });
  afterAll(async () => await cluster.stop());

  test.each([
    { name: 'without leader changes', moves: 0 },
    { name: 'with leader changes before producing and before consuming', moves: 2 },
  ])('preserve a text file byte for byte ($name)', async ({ moves }) => {
    const topic = `text-${moves}`;
    const text = realText(LINES_MIN);
    await cluster.createTopic(topic);
    await moveLeader(cluster, { topic, partition: 0 }, moves);
    const produced = await produceLines(cluster, topic, text.bytes);
    expect(produced.stderr).toContain(`${topic}/0: offsets 0 to ${text.lines - 1}`);
    expect(produced.code).toBe(0);
    await moveLeader(cluster, { topic, partition: 0 }, moves);
    const consumed = await consumeAll(cluster, topic);
    expect(consumed.code).toBe(0);
    expect(consumed.stdout.length).toBe(text.bytes.length);
    expect(sha256(consumed.stdout)).toBe(text.sha256);
    const offsets = await consumeAll(cluster, topic, '-f', String.raw`%o\n`);
    expect(lastOfDenseOffsets(offsets.stdout)).toBe(text.lines - 1);
  });

  test('preserve the input byte for byte, including empty lines and invalid UTF-8, with one record per line', async () => {
    await cluster.createTopic('odd');
    const invalidUtf8 = Buffer.from([0xff, 0xfe, 0x00, 0xc0, 0x0a]);
    const input = Buffer.concat([
      Buffer.from('a\r\n\n'),
      invalidUtf8,
      Buffer.from('\u2028🚢\nlast'),
    ]);
    const produced = await produceLines(cluster, 'odd', input, '--encoding', 'bytes');
    expect(produced.stderr).toContain('odd/0: offsets 0 to 4');
    const consumed = await consumeAll(cluster, 'odd');
    expect(consumed.stdout).toEqual(Buffer.concat([input, Buffer.from('\n')]));
  });

  test('an oversized line is reported and skipped, unless --stop-on-error is given', async () => {
    await cluster.createTopic('long', 1, { 'max.message.bytes': '2000' });
    const input = Buffer.from(`first\n${'x'.repeat(3000)}\nthird\n`);
    const produced = await produceLines(cluster, 'long', input);
    expect(produced.code).toBe(1);
    expect(produced.stderr).toMatch(/Line 2: MESSAGE_TOO_LARGE: it has 3000 bytes/);
    expect((await consumeAll(cluster, 'long')).stdout.toString()).toBe('first\nthird\n');

    const stopped = await flotilla(['produce', 'long', '-p', '0', '--stop-on-error'], {
      input,
      env: brokersOf(cluster),
    });
    expect(stopped.code).toBe(1);
    expect((await consumeAll(cluster, 'long')).stdout.toString()).toBe('first\nthird\nfirst\n');
  });

  test('exporting a topic as JSON and importing it preserves keys, headers, timestamps, binary data and partitions', async () => {
    for (const topic of ['orders', 'copy']) await cluster.createTopic(topic, 3);
    const kafka = new Kafka({ brokers: cluster.urls, logLevel: 0 });
    const producer = kafka.producer();
    await producer.connect();
    const bytes = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
    const headers = { b: 'é', a: ['1', bytes], '1': '' };
    await producer.send({
      topic: 'orders',
      messages: [
        { key: 'k', value: 'line 1\r\nline 2', headers, timestamp: '1600000000000', partition: 2 },
        { key: bytes, value: bytes, timestamp: '-1', partition: 1 },
        { key: '', value: null, partition: 0 },
        { value: '\uFEFF{"value": 1}', partition: 0 },
      ],
    });
    await producer.disconnect();
    const env = brokersOf(cluster);
    const backup = async (topic: string, ...options: string[]): Promise<string[]> => {
      const args = ['consume', topic, '--format', 'json', ...options];
      const { stdout } = await flotilla(args, { env });
      return stdout.toString().replaceAll(`"topic":"${topic}",`, '').trim().split('\n').sort();
    };
    const lines = await backup('orders', '-e');
    expect(lines).toHaveLength(4);
    const restored = await flotilla(['produce', 'copy', '--format', 'json'], {
      input: `${lines.join('\r\n')}\n`,
      env,
    });
    expect([restored.code, restored.stderr]).toEqual([0, expect.stringContaining('4 records')]);
    expect(await backup('copy', '-e')).toEqual(lines);
    expect(await backup('copy', '-g', 'backup', '-n', '4')).toEqual(lines);
  });

  test('consume -g -n commits every record that it printed, even in the middle of a later batch', async () => {
    await cluster.createTopic('large');
    const env = brokersOf(cluster);
    const input = Array.from({ length: 120 }, (_, at) => `${at} ${'x'.repeat(50_000)}\n`).join('');
    await flotilla(['produce', 'large'], { input, env });
    const offsets = async (count: string): Promise<string> => {
      const args = ['consume', 'large', '-g', 'large', '-n', count, '-f', String.raw`%o\n`];
      return (await flotilla(args, { env })).stdout.toString();
    };
    expect(await offsets('118')).toMatch(/\n117\n$/);
    expect(await offsets('1')).toBe('118\n');
  });

  test('produce reads text as Windows saves it, and UTF-16 only if it is named', async () => {
    await cluster.createTopic('windows');
    await produceLines(cluster, 'windows', Buffer.from('\uFEFFeins\r\n'));
    const input = Buffer.from('\uFEFFzwölf 🚢\r\n', 'utf16le');
    const refused = await produceLines(cluster, 'windows', input);
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('--encoding')]);
    await produceLines(cluster, 'windows', input, '--encoding', 'utf-16le');
    expect((await consumeAll(cluster, 'windows')).stdout.toString()).toBe('eins\nzwölf 🚢\n');
  });

  test('let the user choose which records to consume and how to print them', async () => {
    await cluster.createTopic('formats', 3);
    const env = brokersOf(cluster);
    const input = 'one\ntwo\nthree\n';
    await flotilla(['produce', 'formats', '-p', '1', '-k', 'k'], { input, env });
    const consume = async (...options: string[]) => {
      const { stdout } = await flotilla(['consume', 'formats', '-e', ...options], { env });
      return stdout.toString();
    };
    expect(await consume('-f', String.raw`%t %p %o %k %v\n`)).toBe(
      'formats 1 0 k one\nformats 1 1 k two\nformats 1 2 k three\n',
    );
    expect(await consume('-o', '-1')).toBe('three\n');
    expect(await consume('-o', '1', '-p', '1', '-n', '1')).toBe('two\n');
    expect(await consume('-o', 'end')).toBe('');
    expect(await consume('-o', '@2000-01-01T00:00:00Z', '-n', '2')).toBe('one\ntwo\n');
    const [line] = (await consume('--format', 'json', '-n', '1')).split('\n');
    expect(JSON.parse(line!)).toMatchObject({
      topic: 'formats',
      partition: 1,
      offset: 0,
      key: 'k',
      value: 'one',
    });
  });
});
