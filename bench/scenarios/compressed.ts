/**
 * `npm run bench -- compressed [--builds OLD/main.js,NEW/main.js]`: one Java producer sends 200,000
 * records of log text in large zstd batches, to Flotilla and to Kafka. Both validate every record.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CliError } from '../../src/cli/cli-error.ts';
import { JavaClient } from '../compare/java-client.ts';
import { kafkaVersion, missingKafka } from '../peers/install.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { showSpread } from '../support/statistics.ts';
import type { Cluster, ClusterOptions } from '../systems/cluster.ts';
import { startFlotilla } from '../systems/flotilla.ts';
import { startKafka } from '../systems/kafka.ts';

const RECORDS = 200_000;
/** Rounds before those of each topic, so that the first topic does not pay for compilation. */
const WARM_UPS = 4;
const LOAD = {
  records: RECORDS,
  recordBytes: 1000,
  'batch.size': 200_000,
  'linger.ms': 100,
  'compression.type': 'zstd',
};

const { rounds, builds } = benchCommand('compressed')
  .option('--rounds <n>', 'number of rounds after the warm-up', parseCount, 3)
  .option('--builds <paths>', 'main.js of the builds to measure, in place of this one')
  .parse()
  .opts<{ rounds: number; builds?: string }>();

const missing = missingKafka();
if (missing !== undefined) throw new CliError(missing);
const root = mkdtempSync(join(tmpdir(), 'flotilla-compressed-'));
try {
  using java = await JavaClient.start(root, []);
  console.log('| system | cleanup.policy | records/s | retries |');
  console.log('| --- | --- | --: | --: |');
  for (const main of builds?.split(',') ?? [undefined]) {
    await measure(java, main ?? 'Flotilla', (options) => startFlotilla(options, main));
  }
  await measure(java, `Kafka ${kafkaVersion()}`, startKafka);
} finally {
  rmSync(root, { recursive: true, force: true });
}

async function measure(
  java: JavaClient,
  name: string,
  start: (options: ClusterOptions) => Promise<Cluster>,
): Promise<void> {
  await using cluster = await start({
    directory: mkdtempSync(join(root, 'cluster-')),
    wrapper: [],
  });
  for (const policy of ['delete', 'compact']) {
    const topic = { servers: cluster.servers, topic: policy };
    await java.send('create', { ...topic, partitions: 1, policy });
    const runs: Readonly<Record<string, number | undefined>>[] = [];
    for (let round = 0; round < WARM_UPS + rounds; round += 1) {
      runs.push(await java.send('logs', { ...topic, ...LOAD }));
    }
    const rates = runs.slice(WARM_UPS).map((run) => RECORDS / run['seconds']!);
    const retries = runs.reduce((sum, run) => sum + run['record-retry-total']!, 0);
    console.log(`| ${[name, policy, showSpread(rates), retries].join(' | ')} |`);
    await java.send('delete', topic);
  }
}
