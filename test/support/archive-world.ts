/** A simulated cluster that archives to a bucket in memory, with tiny objects and short intervals. */
import type { Head } from '../../src/features/archive/format/partition-manifest.ts';
import { partitionPrefix } from '../../src/features/archive/format/object-key-layout.ts';
import { StoredPartition } from '../../src/features/archive/format/stored-partition.ts';
import { Archiver } from '../../src/features/archive/archiver.ts';
import type { ArchiveLimits } from '../../src/features/archive/context.ts';
import type { Broker } from '../../src/broker/broker.ts';
import type { LocalBroker } from '../../src/cluster/local-broker.ts';
import { ArchiveReader } from '../../src/cli/restore/archive-reader.ts';
import type { RestoreJob } from '../../src/cli/restore/restore-context.ts';
import { restore } from '../../src/cli/restore/restore.ts';
import type { RestoreRequest } from '../../src/cli/restore/restore-plan.ts';
import { connect, type FlotillaConnection } from '../../src/client/connection/node-connection.ts';
import type { MetadataImage } from '../../src/metadata/metadata-image.ts';
import type { PartitionId } from '../../src/model/topic-partition.ts';
import { hostOf, type SimClusterOptions } from '../../src/sim/sim-cluster.ts';
import { WEB_SOCKET_PORT } from '../../src/sim/simulated-client-listeners.ts';
import { MemoryBucket } from './memory-bucket.ts';
import { RetryingClient, rowsOf, type Row } from './retrying-client.ts';
import { inWorld, keyedBatchOf, pause, type World } from './sim-broker.ts';

export { fetchAt, type Row } from './retrying-client.ts';

const LIMITS = {
  objectBytes: 1500,
  blockBytes: 600,
  mergeBytes: 1500,
  pageObjects: 2,
  sweepIntervalMs: 4000,
  dropIntervalMsMax: 1000,
  cleanupIntervalMs: 3000,
};
export const DELETE_DELAY_MS = 30_000;
export const SMALL_SEGMENTS = { 'segment.bytes': '1024' };
export const TIERED = {
  ...SMALL_SEGMENTS,
  'remote.storage.enable': 'true',
  'local.retention.bytes': '1024',
};
export const COMPACTED = {
  ...SMALL_SEGMENTS,
  'cleanup.policy': 'compact',
  'delete.retention.ms': '100',
  'min.cleanable.dirty.ratio': '0',
};

const SETTINGS = {
  'remote.storage.url': 's3://bucket',
  'remote.upload.interval.ms': 500,
  'remote.delete.delay.ms': DELETE_DELAY_MS,
  'log.retention.ms': -1,
  'log.retention.check.interval.ms': 500,
  'log.cleaner.backoff.ms': 300,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
};

interface Options extends Partial<SimClusterOptions> {
  readonly seed?: number;
  readonly bucket?: MemoryBucket;
  readonly archiveLimits?: Partial<ArchiveLimits>;
}

export function withArchive<T>(
  options: Options,
  script: (world: ArchiveWorld) => Promise<T>,
): Promise<T> {
  const { bucket = new MemoryBucket(), brokers = 1 } = options;
  const logLines: string[] = [];
  let started: World | undefined;
  return inWorld(
    {
      ...options,
      brokers,
      virtualMsMax: 1_200_000,
      hasGateways: true,
      settings: { ...SETTINGS, 'default.replication.factor': brokers, ...options.settings },
      limits: { swapIntervalMs: 100, ...options.limits },
      onLogLine: (line) => void logLines.push(line),
      archiveOf: () => (modules) => {
        const { clock, random } = modules;
        const later = (execute: () => void) =>
          started!.simulation.after(random.integer(10, 2500), execute);
        const store = bucket.store({ clock, later, slowMs: () => random.integer(50, 1200) });
        return new Archiver(store, modules, { ...LIMITS, ...options.archiveLimits });
      },
    },
    (world) => script(new ArchiveWorld((started = world), bucket, logLines)),
  );
}

export class ArchiveWorld extends RetryingClient implements World {
  readonly simulation: World['simulation'];
  readonly cluster: World['cluster'];
  readonly bucket: MemoryBucket;
  readonly logLines: readonly string[];
  readonly warnings: string[] = [];

  constructor({ simulation, cluster }: World, bucket: MemoryBucket, logLines: readonly string[]) {
    super();
    this.simulation = simulation;
    this.cluster = cluster;
    this.bucket = bucket;
    this.logLines = logLines;
  }

  get broker(): LocalBroker {
    return this.cluster.nodes[0]!.broker;
  }

  get image(): MetadataImage {
    return (this.broker as Broker).context.image();
  }

  sleep(ms: number): Promise<void> {
    return pause(this.simulation, ms);
  }

  protected brokerFor(attempt: number): LocalBroker {
    const { nodes } = this.cluster;
    return nodes[attempt % nodes.length]!.broker;
  }

  async write(
    topic: string,
    key: string | null,
    value: string | null,
    partition = 0,
  ): Promise<number> {
    const request = { topic, partition, acks: -1, timeoutMs: 2000 } as const;
    return (await this.broker.produce({ ...request, records: keyedBatchOf([key, value]) }))
      .baseOffset;
  }

  async fill(topic: string, count: number, partition = 0): Promise<void> {
    for (let n = 0; n < count; n += 1)
      await this.write(topic, null, `${n}`.padEnd(100, '.'), partition);
  }

  private async idsOf(topic: string): Promise<[clusterId: string, id: PartitionId]> {
    const { clusterId } = await this.broker.describeCluster();
    const [described] = await this.broker.describeTopics([topic]);
    return [clusterId, { topicId: described!.topicId!, partition: 0 }];
  }

  async prefix(topic: string): Promise<string> {
    return partitionPrefix(...(await this.idsOf(topic)));
  }

  async stored(topic: string): Promise<StoredPartition> {
    return new StoredPartition(this.bucket.store(), ...(await this.idsOf(topic)));
  }

  async head(topic: string): Promise<Head> {
    return (await (await this.stored(topic)).readHead()).head;
  }

  /** The wall-clock time of a broker whose clock is right. */
  get nowMs(): number {
    return this.simulation.clock('cli').now();
  }

  async archived(topic: string, atMs = Infinity): Promise<Row[]> {
    return archivedRows(await this.stored(topic), atMs);
  }

  /**
   * Waits until the archive has all records of these topics. It then waits a little longer, so that
   * a new snapshot of the metadata and group offsets is archived too.
   */
  async caughtUp(...topics: string[]): Promise<void> {
    for (const topic of topics) {
      const isComplete = async () =>
        (await this.head(topic)).end === (await this.offset(topic, 'latest'));
      await this.until(`${topic} is archived`, isComplete);
    }
    await this.sleep(1500);
  }

  /** The lowest offset that any replica has on its disk. */
  localStart(topic: string): number {
    const replicas = this.cluster.nodes.flatMap((node) => [...node.replicas.allReplicas()]);
    const ofTopic = replicas.filter(({ options }) => options.name === `${topic}/0`);
    return Math.min(...ofTopic.map(({ log }) => log.logStartOffset));
  }

  connect(id: number): Promise<FlotillaConnection> {
    const address = { host: hostOf(id), port: WEB_SOCKET_PORT };
    return connect(`ws://${address.host}:${address.port}`, {
      clock: this.simulation.clock('cli'),
      createSocket: () => this.simulation.network.node('cli').connect(address),
    });
  }

  /** Like `use`, but over a WebSocket session, so that the gateway's limits apply as they do for the CLI. */
  readonly useGateway: RestoreJob['use'] = (call) =>
    this.use(async (broker) => {
      const connection = await this.connect((await broker.describeCluster()).nodeId);
      try {
        return await call(connection);
      } finally {
        await connection.close();
      }
    });

  async restore(request: RestoreRequest = {}, use = this.useGateway, sourceId?: string) {
    return restore(await this.restoreJob(use, sourceId), request);
  }

  async restoreJob(use = this.useGateway, sourceId?: string): Promise<RestoreJob> {
    const { clusterId } = await this.broker.describeCluster();
    const source = await ArchiveReader.find(this.bucket.store(), sourceId, clusterId);
    const warn = (sentence: string): void => void this.warnings.push(sentence);
    return {
      source,
      use,
      warn,
      now: () => this.nowMs,
      sleep: (ms) => this.sleep(ms),
      progress: () => undefined,
    };
  }
}

export async function archivedRows(stored: StoredPartition, atMs = Infinity): Promise<Row[]> {
  const { start, entries } = await stored.readHeadAt(atMs);
  const rows: Row[] = [];
  for await (const object of stored.objectsOf(entries)) {
    rows.push(...rowsOf(await stored.readObject(object), start));
  }
  return rows;
}

/** The state that a reader of a compacted topic ends up with. */
export function tableOf(rows: readonly Row[]): Map<string | null, Row> {
  const table = new Map(rows.map((row) => [row[1], row]));
  return new Map([...table].filter(([, row]) => row[2] !== null));
}
