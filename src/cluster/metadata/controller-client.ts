/**
 * Changes the cluster metadata: topics, broker registrations and producer id blocks. A change is
 * applied locally if this broker leads the metadata partition, and is otherwise forwarded to the
 * leader.
 */
import { BASE_LEVEL } from '../../metadata/metadata-feature-level.ts';
import {
  deletedTopicError,
  replacedMsOf,
  restorableTopicOf,
} from '../../metadata/deleted-topics.ts';
import type { Clock } from '../../platform/clock.ts';
import { uuidToText } from '../../base/kafka-uuid-base64url.ts';
import { BrokerError } from '../../model/errors.ts';
import { uuid, type NodeId } from '../../model/ids.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { BrokerRegistration, ProducerIdBlock } from '../../metadata/entities.ts';
import type { EntriesChange, EntryBefore } from '../../metadata/entries.ts';
import type { ReachedTarget } from '../../metadata/membership-requests.ts';
import {
  decodeMetadataRequest,
  decodeMetadataResponse,
  encodeMetadataRequest,
  encodeMetadataResponse,
  type MetadataRequest,
  type MetadataResponse,
} from '../../metadata/controller-requests.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Random } from '../../platform/random.ts';
import type {
  AddPartitionsOptions,
  CreatedTopic,
  CreateTopicRequest,
} from '../../api/broker-api.ts';
import { illegalName } from '../topic-errors.ts';
import type { MissingTopicLog } from '../missing-topic-log.ts';
import { RemoteBroker } from '../remote-broker.ts';
import type { LeaderLookup } from '../leaders/leader-lookup.ts';
import { rejectGrowthOfCompacted, type GrowthModules } from './compacted-growth.ts';
import {
  METADATA_PARTITION,
  type MetadataPartition,
  type RequestPlan,
} from './metadata-partition.ts';

/** An undo needs the name between its deletion of one topic and its creation of the other. */
const UNDO_HOLDS_NAME_MS = 30_000;

export interface ControllerClientOptions {
  readonly self: NodeId;
  /**
   * How long a request waits for a controller election, and how long topic creation waits for the
   * new partitions to elect leaders.
   */
  readonly leaderWaitMs: number;
  /** The `auto.create.topics.enable` setting. */
  readonly autoCreatesTopics: boolean;
}

export interface ControllerClientModules extends GrowthModules {
  readonly metadata: MetadataPartition;
  readonly lookup: LeaderLookup;
  readonly host: MultiRaftHost;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly missingTopics: MissingTopicLog;
}

const CHANGE_MS_MAX = 15_000;

export class ControllerClient {
  private readonly options: ControllerClientOptions;
  private readonly modules: ControllerClientModules;

  constructor(options: ControllerClientOptions, modules: ControllerClientModules) {
    this.options = options;
    this.modules = modules;
  }

  async registerBroker(broker: BrokerRegistration): Promise<void> {
    await this.change({ kind: 'register-broker', broker });
  }

  /**
   * Builds a metadata change by calling `plan` with the current metadata, and applies that change.
   * The change is not forwarded, so call this only on the leader of the metadata partition.
   */
  async changeAsPlanned(plan: RequestPlan): Promise<void> {
    await this.modules.metadata.change(plan);
  }

  /** Replaces a replica that has lost its log with a new replica on the same broker. */
  async renewReplica(tp: TopicPartition, on: NodeId, reason: string): Promise<void> {
    await this.change({ kind: 'move-partitions', moves: [{ ...tp, renew: on }], reason });
  }

  /** Changes permissions, users or quotas. The caller must have validated the change. */
  async changeEntries(change: EntriesChange): Promise<void> {
    await this.change({ kind: 'change-entries', ...change });
  }

  /**
   * A compare-and-set on metadata entries. Returns false, and changes nothing, if any entry differs
   * from `before`.
   */
  async changeEntriesFrom(change: EntriesChange, before: readonly EntryBefore[]): Promise<boolean> {
    const { kind } = await this.change({ kind: 'change-entries', ...change, before });
    return kind !== 'outdated';
  }

  /**
   * Raises the metadata level (the cluster's metadata version) of a new cluster. Does nothing until
   * `expectedBrokers` brokers have registered.
   */
  async raiseLevel(level: number, expectedBrokers: number): Promise<void> {
    await this.change({ kind: 'finalize-upgrade', isAutomatic: true, expectedBrokers, level });
  }

  /** A controller of 0.13.0 takes this for an operator's request, which has the same result. */
  async raiseToBaseLevel(): Promise<void> {
    await this.change({ kind: 'finalize-upgrade', isAutomatic: false, level: BASE_LEVEL });
  }

  /**
   * Tells the controller that the reassignments of these partitions, which this broker leads, are
   * complete.
   */
  async completeMoves(reached: readonly ReachedTarget[]): Promise<void> {
    await this.change({ kind: 'complete-moves', reached });
  }

  /**
   * Creates the topic, and waits until every partition has a leader. If that wait times out, the
   * call still succeeds.
   */
  async createTopic(request: CreateTopicRequest): Promise<CreatedTopic> {
    const illegal = illegalName(request.name);
    if (illegal !== undefined) throw illegal;
    return this.create(request.isAutomatic ? this.automatic(request) : request, false);
  }

  /** A deleted topic gets its partition count again, so that its undo can merge the two. */
  private automatic(request: CreateTopicRequest): CreateTopicRequest {
    const { clock, metadata, missingTopics } = this.modules;
    const [{ name }, { image }] = [request, metadata];
    if (this.options.autoCreatesTopics) {
      const deleted = image.topic(name) ? undefined : restorableTopicOf(image, name);
      if (deleted === undefined) return request;
      if (clock.now() - (replacedMsOf(image, deleted) ?? -Infinity) < UNDO_HOLDS_NAME_MS)
        throw new BrokerError('LEADER_NOT_AVAILABLE', `The topic ${name} is being restored.`);
      return { ...request, partitionCount: deleted.partitionCount };
    }
    const deletion = image.topic(name) ? undefined : deletedTopicError(image, name);
    missingTopics.requested(name, undefined, deletion?.message);
    throw deletion ?? autoCreateDisabled(name);
  }

  /** Creates an internal topic, which clients may neither create nor change. */
  createInternalTopic(request: CreateTopicRequest): Promise<CreatedTopic> {
    return this.create(request, true);
  }

  private async create(request: CreateTopicRequest, isInternal: boolean): Promise<CreatedTopic> {
    const topicId = uuid(uuidToText(this.modules.random.bytes(16)));
    const response = await this.change({ kind: 'create-topic', ...request, topicId, isInternal });
    if (response.kind !== 'topic-created') throw mismatchedResponse();
    if (request.validateOnly === true) return response.topic;
    // Kafka's protocol has no field for warnings, and nobody sees those of an automatic creation.
    for (const warning of isInternal ? [] : response.topic.warnings) {
      this.modules.logger.warn('topic-warning', { topic: request.name, warning });
    }
    await this.awaitLeaders(response.topic, 0);
    return response.topic;
  }

  async deleteTopic(name: string, topicId?: string): Promise<void> {
    await this.change({ kind: 'delete-topic', name, topicId });
  }

  async addPartitions(
    name: string,
    partitionCount: number,
    options: AddPartitionsOptions = {},
  ): Promise<void> {
    const before = this.modules.metadata.image.topic(name)?.partitions.length ?? 0;
    await this.change({ kind: 'add-partitions', name, partitionCount, ...options });
    if (options.validateOnly === true) return;
    const topic = this.modules.metadata.image.topic(name);
    if (topic !== undefined) await this.awaitLeaders({ ...topic, partitionCount }, before);
  }

  async alterTopicConfig(
    name: string,
    changes: Readonly<Record<string, string | null>>,
    topicId?: string,
  ): Promise<void> {
    await this.change({ kind: 'alter-topic-config', name, topicId, changes });
  }

  /** Returns false, and changes nothing, if the topic's config overrides differ from `before`. */
  async alterTopicConfigFrom(
    name: string,
    changes: Readonly<Record<string, string | null>>,
    before: ReadonlyMap<string, string>,
    topicId?: string,
  ): Promise<boolean> {
    const { kind } = await this.change({
      kind: 'alter-topic-config',
      name,
      topicId,
      changes,
      before,
    });
    return kind !== 'outdated';
  }

  /** Allocates a block of producer ids for this broker's exclusive use. */
  async allocateProducerIds(): Promise<ProducerIdBlock> {
    const brokerId = this.options.self;
    const response = await this.change({ kind: 'allocate-producer-ids', brokerId });
    if (response.kind !== 'producer-ids-allocated') throw mismatchedResponse();
    return response.ids;
  }

  /** Handles a forwarded change on the leader of the metadata partition. */
  async changeHere(request: Uint8Array): Promise<Uint8Array> {
    return encodeMetadataResponse(await this.changeAsController(decodeMetadataRequest(request)));
  }

  private async changeAsController(request: MetadataRequest): Promise<MetadataResponse> {
    const { metadata } = this.modules;
    if (request.kind === 'add-partitions') {
      // This also brings the image up to date. The leaders are asked outside the controller's
      // queue, so that one which is down delays no other change.
      await metadata.change({ ...request, validateOnly: true });
      await rejectGrowthOfCompacted(metadata.image, request, this.modules);
    }
    return metadata.change(request);
  }

  async change(request: MetadataRequest): Promise<MetadataResponse> {
    const { lookup, host } = this.modules;
    const leader = await lookup.find(
      METADATA_PARTITION,
      this.options.leaderWaitMs,
      'The metadata partition',
    );
    if (leader === this.options.self) return this.changeAsController(request);
    const remote = new RemoteBroker(host.peers, leader, CHANGE_MS_MAX);
    return decodeMetadataResponse(await remote.changeMetadata(encodeMetadataRequest(request)));
  }

  private async awaitLeaders(
    topic: Pick<CreatedTopic, 'name' | 'topicId' | 'partitionCount'>,
    firstPartition: number,
  ): Promise<void> {
    const { lookup } = this.modules;
    const led: Promise<unknown>[] = [];
    for (let partition = firstPartition; partition < topic.partitionCount; partition += 1) {
      const id = { topicId: topic.topicId, partition };
      led.push(lookup.find(id, this.options.leaderWaitMs, `${topic.name}/${partition}`));
    }
    await Promise.allSettled(led);
  }
}

function autoCreateDisabled(topic: string): BrokerError {
  return new BrokerError(
    'UNKNOWN_TOPIC_OR_PARTITION',
    `There is no topic ${topic}, and auto.create.topics.enable is false; create the topic, or check its name.`,
  );
}

function mismatchedResponse(): BrokerError {
  return new BrokerError(
    'UNKNOWN_SERVER_ERROR',
    'The response from the controller does not match the request.',
  );
}
