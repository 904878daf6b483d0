/**
 * Runs one Apache Kafka broker in KRaft mode, in a temporary directory. Its JVM is tuned to use
 * less than 512 MB, and is killed when the test process exits.
 */
import { removeSync } from 'fs-extra/esm';
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { newId } from '../../../src/cli/generate-kafka-uuid.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { Program } from '../../support/program.ts';
import { KAFKA_CLASS_PATH } from './install.ts';

const JVM = [
  ...['-Xms64m', '-Xmx256m', '-XX:MaxMetaspaceSize=128m', '-XX:ReservedCodeCacheSize=64m'],
  ...['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xss512k'],
];
/**
 * Disables Eligible Leader Replicas. With that feature enabled, Kafka would report
 * min.insync.replicas as an explicitly set cluster-wide config.
 */
const FEATURES = ['--feature', 'eligible.leader.replicas.version=0'];
const START_MS_MAX = 60_000;
const STOP_MS_MAX = 15_000;
const POLL_MS = 100;

type Settings = Readonly<Record<string, string | number | boolean>>;

export class KafkaProcess extends Program {
  readonly address: string;
  readonly directory: string;

  private constructor(address: string, directory: string, args: readonly string[]) {
    super(['java', ...args], join(directory, 'log'), { logsStdout: true });
    this.address = address;
    this.directory = directory;
  }

  /**
   * Returns undefined if Kafka can run on this machine. Otherwise returns what the user still
   * needs: either Java, or the command that installs Kafka.
   */
  static async missing(): Promise<string | undefined> {
    try {
      await promisify(execFile)('java', ['-version']);
    } catch {
      return 'Java';
    }
    return existsSync(KAFKA_CLASS_PATH) ? undefined : 'npm run suite -- kafka-compare --install';
  }

  static async start(settings: Settings): Promise<KafkaProcess> {
    const directory = mkdtempSync(join(tmpdir(), 'kafka-compare-'));
    const [port, controllerPort] = (await freePorts(2)) as [number, number];
    const configPath = join(directory, 'server.properties');
    const all = { ...placeOf(directory, port, controllerPort), ...settings };
    const lines = Object.entries(all).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(configPath, lines.join(''));
    const java = [...JVM, '-cp', readFileSync(KAFKA_CLASS_PATH, 'utf8')];
    const format = ['kafka.tools.StorageTool', 'format', '--standalone', '-t', newId()];
    await promisify(execFile)('java', [...java, ...format, ...FEATURES, '-c', configPath]);
    const args = [...java, 'kafka.Kafka', configPath];
    const kafka = new KafkaProcess(`${HOST}:${port}`, directory, args);
    const deadlineMs = performance.now() + START_MS_MAX;
    while (!(await answers(kafka.address))) {
      if (!kafka.isRunning || performance.now() > deadlineMs) {
        const said = kafka.lastWords;
        await kafka[Symbol.asyncDispose]();
        throw new Error(`Kafka did not start:\n${said}`);
      }
      await sleep(POLL_MS);
    }
    return kafka;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await this.stop(STOP_MS_MAX);
    removeSync(this.directory);
  }
}

async function answers(address: string): Promise<boolean> {
  try {
    await using client = await KafkaClient.connect(address);
    await client.ask('ApiVersions', 0, {});
    return true;
  } catch {
    return false;
  }
}

function placeOf(directory: string, port: number, controllerPort: number): Settings {
  return {
    'process.roles': 'broker,controller',
    'node.id': 1,
    listeners: `PLAINTEXT://${HOST}:${port},CONTROLLER://${HOST}:${controllerPort}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': `${HOST}:${controllerPort}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'log.dirs': join(directory, 'data'),
  };
}
