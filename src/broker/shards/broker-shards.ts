/**
 * The shards on other threads, as the broker in the main thread sees them. It feeds them the metadata, finds the shard for a
 * request, and takes in what they log, count and remember.
 */
import type { BrokerConfig } from '../../config/values.ts';
import type { Host, HostModules } from '../../host/host.ts';
import type { Line, Remote } from '../../host/shards/line.ts';
import type { ShardStart } from '../../host/shards/thread-shard.ts';
import {
  isOwnTopic,
  partitionKey,
  type PartitionId,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Meter } from '../../platform/meter.ts';
import type { Random } from '../../platform/random.ts';
import type { Threads } from '../../platform/threads.ts';
import type { BrokerHistory } from '../history/broker-history.ts';
import type { MetadataPartition } from '../metadata/metadata-partition.ts';
import type { AnsweringBroker, BrokerQuestion } from '../operations/answering-broker.ts';
import type { SkippedTime } from '../replicas/skipped-time.ts';
import type { ShareWays } from '../share/host-shares.ts';
import type { LedShares } from '../share/led-shares.ts';
import type { ShareLeader } from '../share/share-leader.ts';
import type { RecentTraffic } from '../traffic/recent-traffic.ts';
import type { CallsToBroker, CallsToNode, NodeReport, StartCall, Tidings } from './calls.ts';
import { JoinedMeter } from './relayed-meter.ts';
import { splitOf } from './shard-questions.ts';
import { ShardedShares } from './sharded-shares.ts';

export interface BrokerShardsModules {
  readonly threads: Threads;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly meter: Meter;
  readonly history: BrokerHistory;
  readonly traffic: RecentTraffic;
  readonly skippedTime: SkippedTime;
  readonly swapIntervalMs: number;
}

export class BrokerShards {
  /** For all that the main thread measures. */
  readonly meter: JoinedMeter;
  readonly forHost: NonNullable<HostModules['shards']>;
  readonly all: Remote<CallsToNode>[] = [];
  readerNews: (reader: number, shard: number) => void = () => undefined;
  /** Whether the main thread copies replicas for moves. */
  isCopying: () => boolean = () => false;
  private readonly config: BrokerConfig;
  private readonly modules: BrokerShardsModules;
  private readonly lines: Line[] = [];
  private readonly copying = new Set<number>();
  private toldCopiers = 0;
  private host!: Host;
  private metadata!: MetadataPartition;

  constructor(config: BrokerConfig, modules: BrokerShardsModules) {
    this.config = config;
    this.modules = modules;
    this.forHost = { threads: modules.threads, begin: (line, start) => this.begin(line, start) };
    // A broker that has stopped has no replicas to show.
    this.meter = new JoinedMeter(modules.meter, () =>
      Promise.all(this.all.map((shard) => shard.ask('gauges'))).catch(() => []),
    );
  }

  /** Before the metadata has its first record. A shard has each change before any call that follows from it. */
  follow(host: Host, metadata: MetadataPartition): void {
    this.host = host;
    this.metadata = metadata;
    metadata.mirror = {
      apply: (batch) => this.all.forEach((shard) => shard.tell('applyMetadata', batch)),
      restore: (state) => this.all.forEach((shard) => shard.tell('restoreMetadata', state)),
    };
  }

  serve(calls: Omit<CallsToBroker, keyof ShareWays>): void {
    for (const line of this.lines) line.serve(calls);
  }

  /** How many threads copy replicas for moves. */
  get copiers(): number {
    return this.toldCopiers;
  }

  /** 0 for the main thread: it has the broker's own topics, and refuses partitions that do not exist or did not open. */
  numberOf({ topic: name, partition }: TopicPartition): number {
    const topic = isOwnTopic(name) ? undefined : this.metadata.image.topic(name);
    if (topic?.partitions[partition] === undefined) return 0;
    const id = { topicId: topic.topicId, partition };
    // The host tries again, and only it knows the reason.
    if (this.host.failures.ofOpening(partitionKey(id)) !== undefined) return 0;
    return this.host.others!.numberOf(id);
  }

  /** Undefined for the main thread. */
  at(number: number): Remote<CallsToNode> | undefined {
    return number === 0 ? undefined : this.all[number - 1];
  }

  /** Undefined unless the partition was given to a shard. */
  having(id: PartitionId): Remote<CallsToNode> | undefined {
    const others = this.host.others!;
    return others.has(partitionKey(id)) ? this.at(others.numberOf(id)) : undefined;
  }

  async answer<Asked, Own>(
    broker: AnsweringBroker,
    question: BrokerQuestion<Asked, Own>,
    asked: Asked,
  ): Promise<Own> {
    const split = splitOf(question);
    if (split === undefined) return question.answer(broker, asked);
    const ask = (shard: Remote<CallsToNode> | undefined): Promise<Own> =>
      (shard?.ask('question', split.name, asked) as Promise<Own>) ?? question.answer(broker, asked);
    if ('partitionOf' in split) return ask(this.at(this.numberOf(split.partitionOf(asked))));
    return split.join(await Promise.all([undefined, ...this.all].map(ask)));
  }

  /** `own`: those of the main thread. */
  shares(own: LedShares, ways: ShareWays): ShardedShares {
    const { clock, random } = this.modules;
    for (const line of this.lines) line.serve(ways);
    const shares = new ShardedShares({
      clock,
      draw: (count) => random.integer(0, count - 1),
      leaders: [own, ...this.all.map(shareLeaderAt)],
      shardOf: (tp) => this.numberOf(tp),
      stop: () => {
        own.stop();
        for (const shard of this.all) shard.tell('stopShares');
      },
    });
    this.host.onPeerChange(() => shares.endThrough((one) => !this.host.peers.isConnected(one)));
    return shares;
  }

  stopTasks(): void {
    for (const shard of this.all) shard.tell('stopTasks');
  }

  private begin(line: Line, start: ShardStart): Promise<void> {
    const { logger, history, skippedTime, swapIntervalMs } = this.modules;
    const { number } = start;
    this.lines.push(line);
    this.all.push(line.to());
    line.serve<Tidings>({
      log: (level, event, fields) => logger[level](event, fields),
      addEvent: (...event) => history.partitions.add(...event),
      forgetEvents: (subject) => history.partitions.forget(subject),
      nodeReport: (report) => this.reported(number, report),
      readerNews: (reader) => this.readerNews(reader, number),
    });
    const own = { config: this.config, skippedTime: skippedTime.file, swapIntervalMs };
    return line.to<StartCall>().ask('start', { ...start, ...own });
  }

  private reported(number: number, report: NodeReport): void {
    const { traffic, skippedTime } = this.modules;
    this.meter.add(report.measurements);
    traffic.appended(...report.appended);
    traffic.fetched(...report.fetched);
    // The shards watch the clock for their logs, but only this thread writes down that the broker runs.
    skippedTime.since(0);
    if (report.isCopying) this.copying.add(number);
    else this.copying.delete(number);
    const copiers = this.copying.size + Number(this.isCopying());
    if (copiers === this.toldCopiers) return;
    this.toldCopiers = copiers;
    for (const shard of this.all) shard.tell('copiers', copiers);
  }
}

function shareLeaderAt(shard: Remote<CallsToNode>): ShareLeader {
  return {
    acquire: (fetch) => shard.ask('acquire', fetch),
    ready: (fetch) => shard.ask('ready', fetch),
    acknowledge: (request) => shard.ask('acknowledge', request),
    release: (worker, serial) => shard.ask('release', worker, serial),
    measure: (groupId, stored) => shard.ask('measure', groupId, stored),
  };
}
