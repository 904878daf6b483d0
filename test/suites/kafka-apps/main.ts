/**
 * `npm run suite -- kafka-apps` runs unmodified Kafka applications against three broker processes.
 * The applications rely on compacted topics, transactions or the newer group protocols.
 *
 * If an application or its runtime (Java or Python) is not installed, it is reported as skipped.
 * The exit code is 1 if any application fails.
 */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { promisify } from 'node:util';
import { Results } from '../interop/results.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { commandLine } from '../../support/command-line.ts';
import { showClusterTools } from './cluster-tools.ts';
import { COMPACTS_OFTEN } from './compaction.ts';
import { showConnect } from './connect.ts';
import { showDebezium } from './debezium.ts';
import { showFlink } from './flink.ts';
import { showConsumerTools, showShareTools } from './group-tools.ts';
import { APPS_CLASS_PATH, APPS_PYTHON, FLINK_CLASS_PATH, installApps } from './install.ts';
import { Postgres } from './postgres.ts';
import { showFaust, showQuix } from './python-tables.ts';
import { showRegistry } from './registry.ts';
import { showStreams } from './streams.ts';
import { showTransactionsTool } from './transactions-tool.ts';
import { showWordCount } from './word-count.ts';

interface App {
  readonly runtime: 'java' | 'python3';
  /** The file that `--install` creates, if the application does not share its runtime's. */
  readonly installed?: string;
  /** Names another program that the application needs, if it is missing. */
  readonly lacks?: () => string | undefined;
  readonly show: (cluster: ClusterProcesses, tell: (line: string) => void) => Promise<string>;
}

const APPS: Readonly<Record<string, App>> = {
  'kafka-connect': { runtime: 'java', show: showConnect },
  'kafka-streams': { runtime: 'java', show: showStreams },
  'word-count': { runtime: 'java', show: showWordCount },
  'kafka-transactions': { runtime: 'java', show: showTransactionsTool },
  'consumer-tools': { runtime: 'java', show: showConsumerTools },
  'share-tools': { runtime: 'java', show: showShareTools },
  'cluster-tools': { runtime: 'java', show: showClusterTools },
  'schema-registry': { runtime: 'java', show: showRegistry },
  debezium: { runtime: 'java', lacks: () => Postgres.missing(), show: showDebezium },
  flink: {
    runtime: 'java',
    installed: FLINK_CLASS_PATH,
    show: (cluster) => showFlink(cluster, 'INCREMENTING'),
  },
  'flink-pooling': {
    runtime: 'java',
    installed: FLINK_CLASS_PATH,
    show: (cluster) => showFlink(cluster, 'POOLING'),
  },
  faust: { runtime: 'python3', show: showFaust },
  'quix-streams': { runtime: 'python3', show: showQuix },
};
const INSTALLED = { java: APPS_CLASS_PATH, python3: APPS_PYTHON };
const WAIT_MS_MAX = 180_000;

const tell = (line: string): void => console.log(line);

async function missing({
  runtime,
  installed = INSTALLED[runtime],
}: App): Promise<string | undefined> {
  try {
    await promisify(execFile)(runtime, [runtime === 'java' ? '-version' : '--version']);
  } catch {
    return runtime === 'java' ? 'Java' : 'Python';
  }
  return existsSync(installed) ? undefined : 'npm run suite -- kafka-apps --install';
}

async function main(): Promise<number> {
  const names = Object.keys(APPS);
  const { values } = commandLine({
    usage: `npm run suite -- kafka-apps [--only NAME,... | --install]\n\nPrograms: ${names.join(', ')}`,
    takesNames: false,
    options: { only: { type: 'string' }, install: { type: 'boolean' } },
  });
  if (values.install === true) return installApps(tell);
  const only = values.only?.split(',') ?? names;
  const unknown = only.find((name) => !Object.hasOwn(APPS, name));
  if (unknown !== undefined) {
    console.error(`There is no program "${unknown}". Choose from: ${names.join(', ')}.`);
    return 2;
  }
  const results = new Results(tell);
  for (const name of only) {
    const app = APPS[name]!;
    const needed = (await missing(app)) ?? app.lacks?.();
    if (needed !== undefined) {
      results.skip(`${name}: it needs ${needed}`);
      continue;
    }
    await results.try(name, async () => {
      await using cluster = await ClusterProcesses.start({
        waitMsMax: WAIT_MS_MAX,
        settings: COMPACTS_OFTEN,
      });
      return await app.show(cluster, (line) => tell(`        ${line}`));
    });
  }
  for (const line of results.summary()) tell(line);
  return results.hasFailed ? 1 : 0;
}

process.exit(await main());
