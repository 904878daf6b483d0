/** The replicas of a broker with several threads: each request runs in the shard that has its partition. */
import type { Remote } from '../../host/shards/line.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import type { LogDirectory } from '../../model/log-directory.ts';
import type { NodeId, Offset, Uuid } from '../../model/ids.ts';
import type { PartitionId, TopicPartition } from '../../model/topic-partition.ts';
import type { EpochEnd } from '../../partition/epoch-ends.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Stretch } from '../../storage/log.ts';
import type * as api from '../api.ts';
import type * as local from '../local-api.ts';
import { LocalReplicas, type LocalReplicasModules } from '../replicas/local-replicas.ts';
import type { ShardReplicasOptions } from '../replicas/shard-replicas.ts';
import type { BrokerShards } from './broker-shards.ts';
import type { CallsToNode } from './calls.ts';
import { isPlain, unpackReceipt } from './plain-produce.ts';
import { readerParts, type ReaderPartCalls } from './reader-parts.ts';
import { ShardedReader } from './sharded-reader.ts';

export interface ShardedReplicasModules extends LocalReplicasModules {
  readonly clock: Clock;
  readonly shards: BrokerShards;
}

export class ShardedReplicas extends LocalReplicas {
  private readonly shards: BrokerShards;
  private readonly clock: Clock;
  private readonly ownParts: ReaderPartCalls;
  private readonly readers = new Map<number, ShardedReader>();
  private lastReader = 0;

  constructor(options: ShardReplicasOptions, modules: ShardedReplicasModules) {
    super(options, modules);
    const { clock, shards } = modules;
    this.shards = shards;
    this.clock = clock;
    shards.readerNews = (reader, shard) => this.readers.get(reader)?.heard(shard);
    this.ownParts = readerParts({ clock, replicaOf: (read) => this.leaderOf(read) }, (reader) =>
      shards.readerNews(reader, 0),
    );
  }

  /** The shard takes calls in their order, so the batches of a partition keep theirs. */
  override produce(request: api.ProduceRequest, receivedMs?: number): Promise<api.ProduceReceipt> {
    const shard = this.at(request);
    if (shard === undefined) return super.produce(request, receivedMs);
    if (!isPlain(request)) return shard.ask('produce', request, receivedMs);
    const { topic, partition, acks, timeoutMs, records } = request;
    return shard
      .ask('producePlain', topic, partition, acks, timeoutMs, records)
      .then(unpackReceipt);
  }

  override fetch(request: api.FetchRequest): Promise<api.FetchResult> {
    return this.at(request)?.ask('fetch', request) ?? super.fetch(request);
  }

  override fetchKnown(request: api.FetchRequest): Promise<api.FetchResult | undefined> {
    return this.at(request)?.ask('fetchKnown', request) ?? super.fetchKnown(request);
  }

  override async read(request: local.ReadRequest): Promise<readonly local.ReadOutcome[]> {
    const { first, partitions } = request;
    // Copies, because the same object may stand there twice.
    const reads = partitions.map((read) => ({ ...read }));
    const reader = this.openReader();
    for (let turn = 0; turn < reads.length; turn += 1) {
      reader.follow(reads[(first + turn) % reads.length]!);
    }
    try {
      const found = new Map((await reader.read(request)).map((one) => [one.read, one.outcome]));
      return reads.map((read) => found.get(read)!);
    } finally {
      reader.stop();
    }
  }

  override openReader(rights?: local.ReaderRights): local.StandingReader {
    const { shards, clock, ownParts } = this;
    const number = (this.lastReader += 1);
    const reader = new ShardedReader({
      ...{ clock, rights },
      shardOf: (read) => shards.numberOf(read),
      readPart: (shard, ...asked) =>
        shards.at(shard)?.ask('readPart', number, ...asked) ?? ownParts.readPart(number, ...asked),
      stopped: (asked) => {
        this.readers.delete(number);
        ownParts.stopPart(number);
        for (const shard of asked) shards.at(shard)?.tell('stopPart', number);
      },
    });
    this.readers.set(number, reader);
    return this.modules.partitions.counted(reader);
  }

  override listOffsets(request: local.OwnListOffsetsRequest): Promise<api.ListedOffset> {
    return this.at(request)?.ask('listOffsets', request) ?? super.listOffsets(request);
  }

  override endOfEpoch(
    tp: TopicPartition & local.LeaderCheck,
    epoch: number,
  ): Promise<EpochEnd | undefined> {
    return this.at(tp)?.ask('endOfEpoch', tp, epoch) ?? super.endOfEpoch(tp, epoch);
  }

  override requireReadable(tp: TopicPartition): Promise<void> {
    return this.at(tp)?.ask('requireReadable', tp) ?? super.requireReadable(tp);
  }

  override deleteRecordsHere(
    tp: TopicPartition & { readonly topicId: Uuid },
    before: Offset,
  ): Promise<Offset> {
    return this.at(tp)?.ask('deleteRecordsHere', tp, before) ?? super.deleteRecordsHere(tp, before);
  }

  override describeProducers(tp: TopicPartition): Promise<readonly local.KnownSequence[]> {
    return this.at(tp)?.ask('describeProducers', tp) ?? super.describeProducers(tp);
  }

  override describeReplica(tp: TopicPartition): Promise<api.ReplicaState> {
    return this.at(tp)?.ask('describeReplica', tp) ?? super.describeReplica(tp);
  }

  override transferLeadership(tp: TopicPartition, to: NodeId): Promise<void> {
    return this.at(tp)?.ask('transferLeadership', tp, to) ?? super.transferLeadership(tp, to);
  }

  override async describeLogs(): Promise<LogDirectory> {
    const others = this.shards.all.map((shard) => shard.ask('describeLogs'));
    const [own, ...parts] = await Promise.all([super.describeLogs(), ...others]);
    return { ...own, logs: [own, ...parts].flatMap(({ logs }) => logs) };
  }

  override entries(id: PartitionId, stretch: Stretch): Promise<readonly LogEntry[]> {
    return this.shards.having(id)?.ask('entries', id, stretch) ?? super.entries(id, stretch);
  }

  private at(tp: TopicPartition): Remote<CallsToNode> | undefined {
    return this.shards.at(this.shards.numberOf(tp));
  }
}
