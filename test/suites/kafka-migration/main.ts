/**
 * `npm run suite -- kafka-migration` follows docs/operate/from-kafka.md: it migrates from Apache
 * Kafka to Flotilla with MirrorMaker 2 under load, and back again.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { fromMaven, runSteps } from '../interop/install.ts';
import { Results } from '../interop/results.ts';
import { installKafka, KAFKA_CLASS_PATH } from '../kafka-compare/install.ts';
import { KafkaProcess } from '../kafka-compare/kafka-process.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { commandLine } from '../../support/command-line.ts';
import { inNamespaces, missingPrograms } from '../../support/namespaces.ts';
import { Clients } from './clients.ts';
import { createTopics, migrate, TOPICS, type History } from './migration.ts';
import { MIRROR_CLASS_PATH, startMirrorMaker } from './mirror-maker.ts';

const USAGE = `npm run suite -- kafka-migration [--install]

Needs Java. --install downloads Apache Kafka and MirrorMaker 2 with Maven.`;
const POM = fileURLToPath(new URL('pom.xml', import.meta.url));
const KAFKA_SETTINGS = {
  'auto.create.topics.enable': false,
  'group.initial.rebalance.delay.ms': 0,
  'offsets.topic.num.partitions': 3,
  'offsets.topic.replication.factor': 1,
  'transaction.state.log.num.partitions': 1,
  'transaction.state.log.replication.factor': 1,
  'transaction.state.log.min.isr': 1,
};
const LOG_LINES_SHOWN = 30;

async function run(directory: string): Promise<number> {
  await using broker = await KafkaProcess.start(KAFKA_SETTINGS);
  await using cluster = await ClusterProcesses.start({ waitMsMax: 180_000 });
  const addresses = { kafka: broker.address, flotilla: cluster.kafkaAddresses.join(',') };
  const [kafka, flotilla] = [new Clients([broker.address]), new Clients(cluster.kafkaAddresses)];
  await Promise.all([kafka.connect(), flotilla.connect()]);
  const until = cluster.until.bind(cluster);
  await createTopics(kafka, until);

  const history: History = { acknowledged: [], consumed: new Set() };
  const results = new Results(console.log);
  for (const to of ['flotilla', 'kafka'] as const) {
    const [source, target] = to === 'flotilla' ? [kafka, flotilla] : [flotilla, kafka];
    const start = () => startMirrorMaker(to, addresses, directory);
    const hasPassed = await results.try(`migrate to ${to}`, async () => {
      if (to === 'kafka') await kafka.admin.deleteTopics({ topics: TOPICS });
      return await migrate({ source, target, history, until, startMirrorMaker: start });
    });
    showWarnings(join(directory, `to-${to}.log`));
    if (!hasPassed) break;
  }
  console.log(results.summary().join('\n'));
  return results.hasFailed ? 1 : 0;
}

/**
 * Prints the warnings and errors from MirrorMaker's log. Most failures are visible only there,
 * because MirrorMaker logs them and keeps running.
 */
function showWarnings(path: string): void {
  if (!existsSync(path)) return;
  const lines = readFileSync(path, 'utf8').match(/(?<= (?:WARN|ERROR) ).*|^\S+Exception.*/gm);
  for (const line of [...new Set(lines)].slice(0, LOG_LINES_SHOWN)) {
    console.log(`        ${line.slice(0, 300)}`);
  }
}

async function main(): Promise<number> {
  const options = { install: { type: 'boolean' } } as const;
  if (commandLine({ usage: USAGE, takesNames: false, options }).values.install === true) {
    const mirrorMaker = fromMaven('MirrorMaker 2', POM, MIRROR_CLASS_PATH);
    return Math.max(await installKafka(console.log), await runSteps([mirrorMaker], console.log));
  }
  const missing = missingPrograms('java');
  if (![KAFKA_CLASS_PATH, MIRROR_CLASS_PATH].every(existsSync)) {
    missing.push('npm run suite -- kafka-migration --install');
  }
  if (missing.length === 0) return inNamespaces(run);
  console.log(`skipped kafka-migration: it needs ${missing.join(', ')}`);
  return 0;
}

process.exit(await main());
