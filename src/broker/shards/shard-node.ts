/**
 * What a further thread of a broker runs: a shard, a copy of the metadata, and the parts of a broker that work on replicas.
 * They are those of the main thread (node.ts). For all else they call that thread.
 */
import { withoutMuchElse } from '../../base/without-much-else.ts';
import { Line, type Remote } from '../../host/shards/line.ts';
import { ThreadShard } from '../../host/shards/thread-shard.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Replica } from '../../partition/replica.ts';
import type { ReplicaWatcher } from '../../partition/replica-options.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Random } from '../../platform/random.ts';
import type { Channel } from '../../platform/threads.ts';
import { ReplicaEvents } from '../history/replica-events.ts';
import { PartitionPlaces } from '../leaders/partition-places.ts';
import { MetadataPartition } from '../metadata/metadata-partition.ts';
import { TopicSettings } from '../metadata/topic-settings.ts';
import {
  observeFetches,
  observeHost,
  observeReplicas,
  observeUnderReplicated,
} from '../metrics.ts';
import type { AnsweringShard } from '../operations/answering-broker.ts';
import { gatherElsewhere } from '../replicas/entries-elsewhere.ts';
import { PartitionService, serviceLimitsOf } from '../replicas/partition-service.ts';
import { ShardReplicas } from '../replicas/shard-replicas.ts';
import { leadShares } from '../share/host-shares.ts';
import type { LedShares } from '../share/led-shares.ts';
import type { ShareLeader } from '../share/share-leader.ts';
import { writeMarkerHere } from '../transactions/marker-posts.ts';
import type {
  CallsToBroker,
  CallsToNode,
  LogLevel,
  NodeStart,
  ReplicaCalls,
  StartCall,
  Tidings,
} from './calls.ts';
import { packReceipt } from './plain-produce.ts';
import { afterWaiting, ProduceTurns } from './produce-turns.ts';
import { readerParts } from './reader-parts.ts';
import { ShardMeter } from './relayed-meter.ts';
import { questionNamed } from './shard-questions.ts';
import { ShardTasks } from './shard-tasks.ts';

export interface ShardNodeModules {
  readonly channel: Channel;
  readonly clock: Clock;
  readonly random: Random;
  readonly disk: Disk;
  /** Used by a simulation to see what every replica does. */
  readonly watcher?: ReplicaWatcher<Replica> | undefined;
  /** Likewise. */
  readonly started?: (shard: ThreadShard) => void;
}

/** The main thread says when to start, and with what. */
export function runShardNode(modules: ShardNodeModules): void {
  const line = new Line(modules.channel);
  line.serve<StartCall>({ start: (start) => new ShardNode(start, line, modules).start() });
}

class ShardNode {
  private readonly given: NodeStart;
  private readonly line: Line;
  private readonly modules: ShardNodeModules & { readonly logger: Logger };
  private readonly main: Remote<CallsToBroker & Tidings>;
  private readonly meter = new ShardMeter();
  private readonly metadata: MetadataPartition;
  private readonly events: ReplicaEvents;
  private appended: [number, number] = [0, 0];
  private fetched: [number, number] = [0, 0];
  private readonly traffic = {
    appended: (bytes: number, records: number) => count(this.appended, bytes, records),
    fetched: (bytes: number, records: number) => count(this.fetched, bytes, records),
  };

  constructor(given: NodeStart, line: Line, modules: ShardNodeModules) {
    const { clock, watcher: next } = modules;
    const main = line.to<CallsToBroker & Tidings>();
    this.given = given;
    this.line = line;
    this.main = main;
    this.modules = { ...modules, logger: loggerTo(main, {}) };
    this.metadata = new MetadataPartition(clock, () => {
      throw new Error('only the main thread decides on metadata');
    });
    this.events = new ReplicaEvents({
      ...{ clock, next },
      files: {
        add: (...event) => main.tell('addEvent', ...event),
        forget: (subject) => main.tell('forgetEvents', subject),
      },
    });
  }

  async start(): Promise<void> {
    const { given, line, meter, main, metadata } = this;
    const observer = observeReplicas(meter, this.traffic);
    const modules = { ...this.modules, line, observer, watcher: this.events };
    const host = await ThreadShard.start(given, modules);
    const settings = new TopicSettings(metadata, given.config);
    const tasks = new ShardTasks(given, { ...this.modules, host, metadata, settings, main });
    host.gatherElsewhere = (...missing) => gatherElsewhere(host, ...missing);
    host.placement = {
      replicasOf: ({ topicId, partition }) =>
        metadata.image.topicById(topicId)?.partitions[partition] ?? [],
      caughtUp: () => main.ask('metadataCaughtUp'),
    };
    observeHost(meter, host);
    observeUnderReplicated(meter, host);
    host.onHeartbeat(() => this.report(tasks));
    line.serve(this.calls(host, settings, tasks));
    tasks.start();
    this.modules.started?.(host);
  }

  private calls(host: ThreadShard, settings: TopicSettings, tasks: ShardTasks): CallsToNode {
    const { main, metadata, meter } = this;
    const { config, options } = this.given;
    const { clock } = this.modules;
    const self = options.self.nodeId;
    const fetches = observeFetches(meter, this.traffic);
    const own = new ShardReplicas(
      { self, tickMs: options.tickMs, dataDirectory: options.data },
      {
        ...{ host, metadata, settings, balance: tasks.balance },
        // The main thread has found the topic. If it is not here, it was deleted since.
        places: new PartitionPlaces({ metadata, lookup: { known: () => self } }),
        partitions: new PartitionService(clock, serviceLimitsOf(config), fetches, (question) =>
          main.ask('admit', question),
        ),
      },
    );
    const led = leadShares(self, config, {
      ...{ ...this.modules, meter, host, metadata, fetches },
      replicaOf: (tp) => own.replicaOf(tp),
      metadataCaughtUp: () => main.ask('metadataCaughtUp'),
      askCoordinator: (...call) => main.ask('askCoordinator', ...call),
      postLetters: (...letters) => main.ask('postLetters', ...letters),
    });
    const answering: AnsweringShard = {
      ...{ config, clock, host, offices: this.events.offices },
      traffic: { latest: () => ({}) },
      image: () => metadata.image,
      replicaOf: (tp) => own.replicaOf(tp),
      describeReplica: (tp) => own.describeReplica(tp),
    };
    return {
      ...produceCalls(own, metadata, this.modules),
      ...replicaCalls(own),
      ...shareCalls(led),
      ...readerParts({ clock, replicaOf: (read) => own.leaderOf(read) }, (reader) =>
        main.tell('readerNews', reader),
      ),
      applyMetadata: (batch) => metadata.apply(batch),
      restoreMetadata: (state) => metadata.restore(state),
      writeMarker: (write) => writeMarkerHere({ host, clock }, write),
      question: (name, asked) => questionNamed(name).answer(answering, asked),
      gauges: () => {
        this.report(tasks);
        return meter.readGauges();
      },
      copiers: (copiers) => void (tasks.copiers = copiers),
      stopTasks: () => tasks.stop(),
    };
  }

  private report({ isCopying }: ShardTasks): void {
    const { appended, fetched } = this;
    this.main.tell('nodeReport', { measurements: this.meter.take(), appended, fetched, isCopying });
    this.appended = [0, 0];
    this.fetched = [0, 0];
  }
}

function count(sums: [number, number], bytes: number, records: number): void {
  sums[0] += bytes;
  sums[1] += records;
}

function produceCalls(
  own: ShardReplicas,
  metadata: MetadataPartition,
  { clock, channel }: ShardNodeModules,
): Pick<CallsToNode, 'produce' | 'producePlain'> {
  const turns = new ProduceTurns(clock, channel);
  const idOf = (topic: string) => metadata.image.topic(topic)?.topicId;
  const produce: CallsToNode['produce'] = (request, receivedMs) => {
    const topicId = idOf(request.topic);
    const sinceMs = clock.monotonic();
    return turns.run(() => {
      // Changes of the metadata overtake a batch that waits.
      if (idOf(request.topic) !== topicId) {
        const sentence = `Topic "${request.topic}" was deleted while the batch waited.`;
        return Promise.reject(new BrokerError('NOT_LEADER_OR_FOLLOWER', sentence));
      }
      const rest = afterWaiting(request, Math.floor(clock.monotonic() - sinceMs));
      if (rest !== undefined) return own.produce(rest, receivedMs);
      const sentence =
        'The time-out passed while the batch waited for a busy thread of the leader.';
      return Promise.reject(new BrokerError('REQUEST_TIMED_OUT', sentence));
    });
  };
  return {
    producePlain: (topic, partition, acks, timeoutMs, records) =>
      produce({ topic, partition, acks, timeoutMs, records: withoutMuchElse(records) }).then(
        packReceipt,
      ),
    produce: (request, receivedMs) =>
      produce({ ...request, records: withoutMuchElse(request.records) }, receivedMs),
  };
}

function replicaCalls(own: ShardReplicas): Omit<ReplicaCalls, 'produce'> {
  return {
    fetch: (request) => own.fetch(request),
    fetchKnown: (request) => own.fetchKnown(request),
    listOffsets: (request) => own.listOffsets(request),
    endOfEpoch: (tp, epoch) => own.endOfEpoch(tp, epoch),
    requireReadable: (tp) => own.requireReadable(tp),
    deleteRecordsHere: (tp, before) => own.deleteRecordsHere(tp, before),
    describeProducers: (tp) => own.describeProducers(tp),
    describeReplica: (tp) => own.describeReplica(tp),
    transferLeadership: (tp, to) => own.transferLeadership(tp, to),
    describeLogs: () => own.describeLogs(),
    entries: (id, stretch) => own.entries(id, stretch),
  };
}

function shareCalls(led: LedShares): Pick<CallsToNode, keyof ShareLeader | 'stopShares'> {
  return {
    acquire: (fetch) => led.acquire(fetch),
    ready: (fetch) => led.ready(fetch),
    acknowledge: (request) => led.acknowledge(request),
    release: (worker, serial) => led.release(worker, serial),
    measure: (groupId, stored) => led.measure(groupId, stored),
    stopShares: () => led.stop(),
  };
}

/** The main thread writes the lines, so that those of two threads never mix. */
function loggerTo(main: Remote<Tidings>, bound: Record<string, unknown>): Logger {
  const at =
    (level: LogLevel): Logger[LogLevel] =>
    (event, fields) => {
      try {
        main.tell('log', level, event, { ...bound, ...fields });
      } catch (error) {
        main.tell('log', level, event, { ...bound, fieldsLost: String(error) });
      }
    };
  return {
    ...{ debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') },
    child: (fields) => loggerTo(main, { ...bound, ...fields }),
  };
}
