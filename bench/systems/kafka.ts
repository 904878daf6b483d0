/** Three Apache Kafka brokers in KRaft mode, each of them also a controller. */
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts, HOST } from '../../test/support/free-ports.ts';
import { kafkaClassPath } from '../peers/install.ts';
import { jvmCompilersMs } from '../compare/processes.ts';
import type { Cluster, ClusterOptions } from './cluster.ts';
import { ServerProcess } from './server-process.ts';

const NODE_IDS = [1, 2, 3];
const CLUSTER_ID = 'Zmxvd2VyLWJlbmNoLWthZg';
const JVM_OPTIONS = [
  // The options of kafka-run-class.sh.
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-XX:MaxInlineLevel=15',
  '-Djava.awt.headless=true',
  // Keep the JIT compiler threads alive. The benchmark reads their CPU time from /proc, which lists
  // only running threads.
  '-XX:-UseDynamicNumberOfCompilerThreads',
];
const ROLES_CONFIG = {
  'process.roles': 'broker,controller',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'controller.listener.names': 'CONTROLLER',
};
const TUNED_CONFIG = {
  'min.insync.replicas': 2,
  // Let the kernel size the socket buffers, as Flotilla does. Kafka's default sizes would limit its
  // throughput on a slow network.
  'socket.send.buffer.bytes': -1,
  'socket.receive.buffer.bytes': -1,
  'replica.socket.receive.buffer.bytes': -1,
  // The default of 1,000 is too few for 1,000 fetchers and the followers.
  'max.incremental.fetch.session.cache.slots': 4000,
  // Each measurement starts a new group. Idle partitions would slow down every replica fetch.
  'group.initial.rebalance.delay.ms': 0,
  'offsets.topic.num.partitions': 3,
  // A deleted topic must be gone before the next measurement starts.
  'log.segment.delete.delay.ms': 100,
  'log.initial.task.delay.ms': 100,
};

export interface KafkaNode {
  readonly listener: string;
  readonly data: string;
  start(wrapper: readonly string[]): ServerProcess;
}

interface KafkaOptions {
  readonly config: Record<string, number>;
  /** It is 1G in kafka-server-start.sh. */
  readonly heap: string;
  readonly nodeIds?: readonly number[];
  readonly hostOf?: (nodeId: number) => string;
}

/** Formats the data directories. */
export async function formatKafka(
  directory: string,
  { config, heap, nodeIds = NODE_IDS, hostOf = () => HOST }: KafkaOptions,
): Promise<KafkaNode[]> {
  const ports = await freePorts(2 * nodeIds.length);
  const nodes = nodeIds.map((id, i) => ({
    id,
    listener: `${hostOf(id)}:${ports[2 * i]}`,
    controller: `${hostOf(id)}:${ports[2 * i + 1]}`,
    data: join(directory, `kafka-${id}`),
    configPath: join(directory, `kafka-${id}.properties`),
  }));
  const voters = nodes.map(({ id, controller }) => `${id}@${controller}`).join(',');
  await Promise.all(
    nodes.map(({ id, listener, controller, data, configPath }) =>
      format(configPath, {
        ...ROLES_CONFIG,
        ...config,
        'node.id': id,
        'controller.quorum.voters': voters,
        listeners: `PLAINTEXT://${listener},CONTROLLER://${controller}`,
        'log.dirs': data,
      }),
    ),
  );
  const java = ['java', `-Xms${heap}`, `-Xmx${heap}`, ...JVM_OPTIONS, '-cp', kafkaClassPath()];
  return nodes.map(({ id, listener, data, configPath }) => ({
    listener,
    data,
    start(wrapper) {
      const command = [...wrapper, ...java, 'kafka.Kafka', configPath];
      return new ServerProcess(`Kafka broker ${id}`, command, `${data}.log`);
    },
  }));
}

/** The brokers may not be ready yet when this resolves. */
export async function startKafka({ directory, wrapper }: ClusterOptions): Promise<Cluster> {
  const nodes = await formatKafka(directory, { config: TUNED_CONFIG, heap: '2G' });
  const brokers = nodes.map((node) => node.start(wrapper));
  const pids = (): number[] => brokers.flatMap((broker) => broker.pids());
  return {
    servers: nodes.map(({ listener }) => listener).join(','),
    dataDirectories: nodes.map(({ data }) => data),
    pids,
    compilersMs: () => Promise.resolve(pids().reduce((sum, pid) => sum + jvmCompilersMs(pid), 0)),
    assertRunning: () => brokers.forEach((broker) => broker.assertRuns()),
    async [Symbol.asyncDispose]() {
      // A controlled shutdown would wait for the other controllers, which are stopping too.
      await Promise.all(brokers.map((broker) => broker.kill()));
    },
  };
}

async function format(path: string, config: Record<string, string | number>): Promise<void> {
  const lines = Object.entries(config).map(([name, value]) => `${name}=${value}\n`);
  await writeFile(path, lines.join(''));
  const tool = ['-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath(), 'kafka.tools.StorageTool'];
  const options = ['format', '--cluster-id', CLUSTER_ID, '--config', path];
  await promisify(execFile)('java', [...tool, ...options]);
}
