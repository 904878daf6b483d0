// Goal: what `log export` prints from a killed broker's directory can be produced again without
// loss. Method: the real CLI and one broker process.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';

const RECORDS = [
  { partition: 0, timestampMs: 1, key: null, value: 'long '.repeat(20_000), headers: [] },
  { partition: 0, timestampMs: 2, key: 'tombstone', value: null, headers: [] },
  {
    partition: 1,
    timestampMs: 3,
    keyBase64: '/wA=',
    valueBase64: 'gAoN/w==',
    headers: [
      { key: 'a', valueBase64: '/w==' },
      { key: 'a', value: null },
    ],
  },
  { partition: 1, timestampMs: 4, key: '', value: '\ufeffline\nbreak', headers: [] },
];

function filesIn(directory: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => {
    const { size, mtimeMs } = statSync(join(directory, name));
    return `${name} ${size} ${mtimeMs}`;
  });
}

it('exports binary and compressed records, and `produce` reads them back', async () => {
  const settings = { 'default.replication.factor': 1 };
  await using cluster = await ClusterProcesses.start({ brokers: 1, settings });
  const { dataPath } = cluster.place(1);
  const env = { FLOTILLA_BROKERS: cluster.urls.join() };
  const produceAndExport = async (topic: string, input: string): Promise<string> => {
    expect((await flotilla(['topic', 'create', topic, '--partitions', '2'], { env })).code).toBe(0);
    const produce = ['produce', topic, '--format', 'json', '--compression', 'gzip'];
    expect((await flotilla(produce, { env, input })).code).toBe(0);
    await cluster.kill9(1);
    const before = filesIn(dataPath);
    const result = await flotilla(['log', 'export', '--data', dataPath, '--topic', topic]);
    expect(result.stderr).toContain(`${topic}/1: 2 records from offsets 0 to 1.`);
    expect(result.code).toBe(0);
    expect(filesIn(dataPath)).toEqual(before);
    const lines = result.stdout.toString().trimEnd().split('\n');
    expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject(RECORDS);
    return result.stdout.toString();
  };
  const input = RECORDS.map((record) => `${JSON.stringify(record)}\n`).join('');
  const first = await produceAndExport('orders', input);
  await cluster.restart(1);
  await cluster.waitHealthy();
  await produceAndExport('copy', first);

  const missing = await flotilla(['log', 'export', '--data', dataPath, '--topic', 'order']);
  expect(missing.code).toBe(1);
  expect(missing.stderr).toContain('has no replica of topic order');
});
