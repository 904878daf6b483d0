// Goal: every answer in docs/common-tasks.md works when it is pasted, and prints what the page shows.
// Method: runs the page's shell blocks in order against a test cluster. A script stands in for npx.
// The recipes that change or copy a topic then run again, on a topic with a history.
import { outputFileSync, removeSync } from 'fs-extra/esm';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ConfigResourceTypes, ConfigSource, Kafka, logLevel } from '../../../src/client/index.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { codeBlocks, isShell } from '../../support/code-blocks.ts';
import { projectDirectory } from '../../support/project-directory.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

const PAGE = readFileSync(join(ROOT, 'docs/common-tasks.md'), 'utf8');
const SECTIONS = PAGE.split(/^### /m).map((text) => ({ title: text.split('\n')[0]!, text }));

let cluster: TestCluster;
let directory: string;

beforeAll(async () => {
  directory = await projectDirectory();
  cluster = await startCluster();
  const npx = `#!/bin/sh
    [ "$1" = flotilla ] || exit 1
    shift
    exec '${process.execPath}' '${await builtCommand()}' "$@"\n`;
  outputFileSync(join(directory, 'bin/npx'), npx, { mode: 0o755 });
  for (const { code } of codeBlocks(PAGE)) {
    const name = /^\/\/ (\S+)\n/.exec(code)?.[1];
    if (name === undefined) continue;
    outputFileSync(join(directory, name), code.replace('ws://127.0.0.1:8081', cluster.url));
  }
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  removeSync(directory);
});

async function paste(code: string): Promise<string> {
  const PATH = `${join(directory, 'bin')}:${process.env.PATH}`;
  const { stdout } = await promisify(execFile)('bash', ['-e', '-o', 'pipefail', '-c', code], {
    cwd: directory,
    env: { PATH, HOME: directory, FLOTILLA_BROKERS: cluster.urls.join(',') },
    timeout: WAIT_MS_MAX,
    maxBuffer: 16 * 1024 * 1024,
  });
  return stdout;
}

it.each(SECTIONS)('$title', async ({ text }) => {
  const blocks = codeBlocks(text);
  expect(blocks.some(isShell)).toBe(true);
  for (const [at, block] of blocks.entries()) {
    if (!isShell(block)) continue;
    const output = await paste(block.code);
    const shown = blocks[at + 1];
    if (shown?.language === 'text') {
      // On macOS, `wc` pads its output.
      expect(output.trimStart()).toBe(shown.code);
      continue;
    }
    // If the output differs between runs, the page only names its columns.
    const columns = text.match(/(?<=`)[A-Z]+(?=`)/g);
    expect(output.split(/\s+/)).toEqual(expect.arrayContaining(columns!));
  }
});

describe('on a compacted topic that has grown, with old records and configs of its own', () => {
  const DAY_MS = 86_400_000;
  const KEYS = ['ann', ...Array.from({ length: 40 }, (_, at) => `key-${at}`)];
  const CONFIGS = {
    'cleanup.policy': 'compact',
    'max.message.bytes': '3000000',
    'retention.bytes': '5000000',
  };
  let kafka: Kafka;

  beforeAll(() => void (kafka = new Kafka({ brokers: cluster.urls, logLevel: logLevel.ERROR })));
  afterAll(() => kafka.close());

  /** Each key has an old value and a new one, many of them in different partitions. */
  async function createAged(topic: string): Promise<void> {
    const configEntries = Object.entries(CONFIGS).map(([name, value]) => ({ name, value }));
    await kafka.admin().createTopics({
      topics: [{ topic, numPartitions: 5, replicationFactor: 2, configEntries }],
    });
    const write = (value: string, ageDays: number, partitionOf: (at: number) => number) => {
      const timestampMs = Date.now() - ageDays * DAY_MS;
      const lines = KEYS.map((key, at) => ({
        key,
        value,
        timestampMs,
        partition: partitionOf(at),
      }));
      outputFileSync(
        join(directory, 'input'),
        lines.map((line) => JSON.stringify(line)).join('\n'),
      );
      return paste(`npx flotilla produce ${topic} --json < input`);
    };
    await write('old', 90, (at) => (at + 1) % 3);
    await write('new', 30, (at) => (at + 4) % 5);
    await paste(`node -p "'x'.repeat(2e6)" | npx flotilla produce ${topic} -k large`);
  }

  /** Runs the section's shell block that contains `command`, with `topic` in place of the page's. */
  function follow(title: string, command: string, topic: string): Promise<string> {
    const { text } = SECTIONS.find((section) => section.title.includes(title))!;
    const { code } = codeBlocks(text).find((one) => isShell(one) && one.code.includes(command))!;
    return paste(code.replaceAll(/\b(?:sales|accounts)\b/g, topic));
  }

  async function shapeOf(topic: string) {
    const admin = kafka.admin();
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
    const { resources } = await admin.describeConfigs({
      resources: [{ type: ConfigResourceTypes.TOPIC, name: topic }],
      includeSynonyms: false,
    });
    const own = resources[0]!.configEntries.filter(
      ({ configSource }) => configSource === ConfigSource.TOPIC_CONFIG,
    );
    return {
      replicas: topics[0]!.partitions.map(({ replicas }) => replicas.length),
      configs: Object.fromEntries(own.map((entry) => [entry.configName, entry.configValue])),
    };
  }

  /** What compaction leaves: the last record of each key in each partition, without tombstones. */
  async function compacted(topic: string) {
    const lines = (await paste(`npx flotilla consume ${topic} -e --raw --json`)).trim().split('\n');
    const last = new Map<
      string,
      { key: string; value: string; partition: string; timestampMs: string }
    >();
    for (const line of lines) {
      const [, partition = '', timestampMs = '', key = '', value] =
        /"partition":(\d+).*"timestampMs":(\d+),"key":"(.*?)","value":(?:null|"(\w{3}))/.exec(
          line,
        )!;
      if (value === undefined) last.delete(`${key} ${partition}`);
      else last.set(`${key} ${partition}`, { key, value, partition, timestampMs });
    }
    return [...last.keys()].toSorted().map((id) => last.get(id)!);
  }

  it('a copy has the same shape and records', async () => {
    await createAged('copied');
    await follow('copy or rename', 'produce', 'copied');
    expect(await shapeOf('copied-copy')).toEqual({ replicas: [2, 2, 2, 2, 2], configs: CONFIGS });
    const records = await compacted('copied');
    expect(await compacted('copied-copy')).toEqual(records);
  });

  it('a resized copy has each key in one partition, with its latest value', async () => {
    await createAged('source');
    await follow('fewer or more', 'produce', 'source');
    expect(await shapeOf('source-resized')).toEqual({ replicas: [2, 2], configs: CONFIGS });
    const rows = (await compacted('source-resized')).map(({ key, value }) => `${key} ${value}`);
    expect(rows.toSorted()).toEqual([...KEYS.map((key) => `${key} new`), 'large xxx'].toSorted());
  });

  it('a deleted key leaves no value in any partition', async () => {
    await createAged('erased');
    const before = await compacted('erased');
    expect(before.filter(({ key }) => key === 'ann')).toHaveLength(2);
    await follow('delete one record', 'null', 'erased');
    expect(await compacted('erased')).toEqual(before.filter(({ key }) => key !== 'ann'));
  });

  it('an emptied topic keeps its configs', async () => {
    await createAged('emptied');
    expect((await follow('empty a topic', 'compact', 'emptied')).trim()).toBe('0');
    expect((await shapeOf('emptied')).configs).toEqual(CONFIGS);
  });

  it('a protected topic stays, and so does a copy of it', async () => {
    await createAged('kept');
    expect(await follow('being deleted', 'config', 'kept')).toBe('refused\n');
    await follow('copy or rename', 'produce', 'kept');
    await expect(kafka.admin().deleteTopics({ topics: ['kept-copy'] })).rejects.toMatchObject({
      type: 'TOPIC_DELETION_DISABLED',
    });
  });
});
