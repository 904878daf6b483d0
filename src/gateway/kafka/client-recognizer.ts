/**
 * Recognizes the clients that need a workaround. This is the only part of the listener that depends
 * on which client library is connected. docs/internals/kafka-clients.md lists the workarounds.
 *
 * The software name in ApiVersions is not always available. kafka-go, aiokafka and older releases
 * of sarama send no name. kafkajs, kafka-python 2.0 and @platformatic/kafka send ApiVersions only
 * on their first connection.
 *
 * On their later connections, those three clients are recognized by the exact API versions that
 * they use. A client is ruled out as soon as the connection sends a request that this client would
 * never send.
 */
import type { KafkaRequest } from '../../protocol/kafka/frames.ts';
import type { ApiName, RequestBody } from '../../protocol/kafka/api-registry.ts';

export interface Workarounds {
  /**
   * If set, Metadata reports a partition without a leader as leader -1 with no error code, because
   * the client would treat an error as a failure of the whole response.
   */
  readonly failsOnLeaderlessPartition?: true;
  /**
   * kafkajs loses records when a leader changes, so it gets `always`: Metadata names one broker as
   * the leader of all partitions, and every broker forwards its Fetch, ListOffsets and DeleteRecords
   * requests (kafkajs-workaround.ts).
   *
   * Clients that can be mistaken for kafkajs get `if-misdirected`. They see the real leaders, and
   * only the broker that kafkajs would be sent to forwards their Fetch and DeleteRecords requests.
   */
  readonly forwardsReads?: 'always' | 'if-misdirected';
  /**
   * The client stops fetching from all partitions if any one of them returns an error. So if a
   * partition's leader has not responded, the broker leaves that partition out of the Fetch
   * response rather than returning an error.
   */
  readonly failsOnFetchError?: true;
  /**
   * The client cannot skip a batch that has no records. This selects what the broker sends in place
   * of such a batch (empty-batches.ts).
   */
  readonly emptyBatchAs?: 'control-record' | 'earlier-record';
  /**
   * If set, Fetch responses omit transaction markers, because the client would pass them to the
   * application.
   */
  readonly exposesMarkers?: true;
  /**
   * The client keeps using the old broker after its transaction coordinator has moved. So that
   * broker forwards the client's transactional requests to the new coordinator.
   */
  readonly needsCoordinatorForwarding?: true;
  /**
   * The client never retries an EndTxn, so the broker must never reject a valid one as stale. That
   * rejection closes the connection, and the client then fails permanently (handlers/end-txn.ts).
   */
  readonly neverRepeatsEndTxn?: true;
  /** The client fails for good once FindCoordinator has failed at every broker. */
  readonly needsAnyCoordinator?: true;
  /**
   * After a failed send, the client reuses the same sequence numbers for new records. So if a batch
   * has the sequence numbers of an aborted batch, the broker must not discard it as a duplicate.
   */
  readonly reusesSequences?: true;
  /** See `ProduceRequest.wrapsEarly`. */
  readonly wrapsSequenceEarly?: true;
  /**
   * If set, responses omit the hint about the current leader (KIP-951), because the client cannot
   * skip tagged fields inside a list.
   */
  readonly failsOnLeaderHints?: true;
  /**
   * The client retries a Produce or Fetch request as a whole, even if its partitions now have
   * different leaders. So writes are forwarded, and a retried fetch omits the moved partitions.
   */
  readonly retriesAtOneBroker?: true;
  /**
   * If set, Metadata responses keep listing a dead broker for a while (librdkafka-workaround.ts).
   */
  readonly seesLostBrokers?: true;
  /**
   * The client sends a batch to a new leader while an earlier one is still in flight to the old
   * leader. So one connection does not show which batch is the earliest (write-order.ts).
   */
  readonly writesToTwoLeaders?: true;
  /** Whose reactions a broker expects if its metadata may be out of date (referral.ts). */
  readonly atStaleBroker?: 'kafkajs' | 'librdkafka' | 'java' | 'aiokafka';
}

const KAFKAJS_ADMIN_OR_SARAMA: Workarounds = { failsOnLeaderlessPartition: true };
const KAFKAJS_OR_SARAMA_REFRESH: Workarounds = {
  ...KAFKAJS_ADMIN_OR_SARAMA,
  atStaleBroker: 'kafkajs',
};
const KAFKAJS: Workarounds = {
  atStaleBroker: 'kafkajs',
  forwardsReads: 'always',
  failsOnFetchError: true,
  emptyBatchAs: 'control-record',
  needsCoordinatorForwarding: true,
  neverRepeatsEndTxn: true,
  needsAnyCoordinator: true,
  wrapsSequenceEarly: true,
  reusesSequences: true,
};
const PLATFORMATIC: Workarounds = {
  needsCoordinatorForwarding: true,
  reusesSequences: true,
  failsOnLeaderHints: true,
  retriesAtOneBroker: true,
};
const KAFKA_PYTHON_2_0: Workarounds = { emptyBatchAs: 'earlier-record', exposesMarkers: true };
const LIBRDKAFKA: Workarounds = { atStaleBroker: 'librdkafka' };
const LIBRDKAFKA_2_10: Workarounds = { ...LIBRDKAFKA, seesLostBrokers: true };
const JAVA: Workarounds = { writesToTwoLeaders: true, atStaleBroker: 'java' };
const AIOKAFKA_REFRESH: Workarounds = { atStaleBroker: 'aiokafka' };
const TAKEN_FOR_KAFKAJS: Workarounds = { forwardsReads: 'if-misdirected' };
const KAFKA_GO_READER: Workarounds = { ...TAKEN_FOR_KAFKAJS, emptyBatchAs: 'earlier-record' };
const NO_WORKAROUNDS: Workarounds = {};

type Versions = Readonly<Partial<Record<ApiName, number>>>;

/**
 * The API versions that kafkajs 2.2.4, its last release, sends. It always uses the newest version
 * that it implements.
 */
export const KAFKAJS_VERSIONS: Versions = {
  ApiVersions: 2,
  SaslHandshake: 1,
  SaslAuthenticate: 1,
  Metadata: 6,
  Produce: 7,
  Fetch: 11,
  ListOffsets: 3,
  DeleteRecords: 1,
  FindCoordinator: 2,
  JoinGroup: 5,
  SyncGroup: 3,
  Heartbeat: 3,
  LeaveGroup: 3,
  OffsetCommit: 5,
  OffsetFetch: 4,
  DescribeGroups: 2,
  ListGroups: 2,
  DeleteGroups: 1,
  InitProducerId: 1,
  AddPartitionsToTxn: 1,
  AddOffsetsToTxn: 1,
  EndTxn: 1,
  TxnOffsetCommit: 1,
  CreateTopics: 3,
  DeleteTopics: 1,
  CreatePartitions: 1,
  DescribeConfigs: 2,
  AlterConfigs: 1,
  DescribeAcls: 1,
  CreateAcls: 1,
  DeleteAcls: 1,
  AlterPartitionReassignments: 0,
  ListPartitionReassignments: 0,
};

/**
 * The APIs whose request version shows whether a client is kafkajs or sarama. The Metadata version
 * is not enough, because sarama uses v6 just like kafkajs when it is configured for Kafka 2.0.
 */
const RULES_OUT_SARAMA: ReadonlySet<ApiName> = new Set<ApiName>([
  'ApiVersions',
  'Produce',
  'JoinGroup',
  'Heartbeat',
  'OffsetCommit',
]);

/**
 * The API versions that @platformatic/kafka 1.35 and 2.15 send. Only the APIs for which this client
 * needs a workaround are listed.
 */
export const PLATFORMATIC_VERSIONS: Versions = {
  Produce: 11,
  Fetch: 17,
  FindCoordinator: 6,
  JoinGroup: 9,
  SyncGroup: 5,
  InitProducerId: 5,
  AddPartitionsToTxn: 5,
  AddOffsetsToTxn: 4,
  TxnOffsetCommit: 4,
  EndTxn: 4,
};

/** The default software names of librdkafka and its bindings. */
const LIBRDKAFKA_NAMES = /rdkafka|^confluent-kafka/;
/** These clients can open a connection as librdkafka does. */
const OTHER_NAMES = /^(sarama|kafka-python|aiokafka)/;
const LIBRDKAFKA_HANDSHAKE_VERSION = 3;
const LIBRDKAFKA_2_10_METADATA_VERSION = 13;
const AIOKAFKA_METADATA_VERSION = 5;
const KAFKA_PYTHON_FETCH_VERSION = 4;
/**
 * The Fetch version that kafka-go's `Reader` and `Conn` use. A connection is treated as kafka-go if
 * it sends ApiVersions v0 and then fetches with this version.
 */
const KAFKA_GO_FETCH_VERSION = 10;

/** Identifies the client of one connection from its requests. */
export class ClientRecognizer {
  private first: Pick<KafkaRequest, 'correlationId'> | undefined;
  /** The version of the connection's ApiVersions request, or undefined if it sent none. */
  private handshakeVersion: number | undefined;
  private matchesKafkajs = true;
  private matchesSarama = false;
  private isSaramaRuledOut = false;

  /** Call this for every request, in order. `softwareName` is empty unless the client has sent one. */
  workaroundsFor(request: KafkaRequest, softwareName: string): Workarounds {
    this.observe(request);
    const { name, version } = request;
    if (softwareName === 'platformatic-kafka') return PLATFORMATIC;
    if (softwareName === 'apache-kafka-java') return JAVA;
    if (this.isLibrdkafka(softwareName)) {
      const isNew = name === 'Metadata' && version >= LIBRDKAFKA_2_10_METADATA_VERSION;
      return isNew ? LIBRDKAFKA_2_10 : LIBRDKAFKA;
    }
    if (softwareName !== '') return NO_WORKAROUNDS;
    if (this.matchesKafkajs) {
      if (name !== 'Metadata' || this.isSaramaRuledOut) return KAFKAJS;
      if (this.matchesSarama) return KAFKAJS_ADMIN_OR_SARAMA;
      // sarama also asks on connections that it opened for something else. This must not decide later
      // requests: a kafkajs producer can ask for all topics too, and names them before it writes.
      return isSaramaBootstrap(request) ? KAFKAJS_OR_SARAMA_REFRESH : KAFKAJS;
    }
    // Before each login, @platformatic/kafka 2 sends ApiVersions v1, which has no software name.
    const mayBePlatformatic = this.handshakeVersion === undefined || this.handshakeVersion === 1;
    if (mayBePlatformatic && PLATFORMATIC_VERSIONS[name] === version) return PLATFORMATIC;
    if (name === 'Fetch' && version === KAFKA_PYTHON_FETCH_VERSION) {
      // Both kafka-python 2.0 and sarama use this Fetch version. If the connection's first request
      // had correlation id 0, the client is sarama, which needs no workarounds.
      return this.first?.correlationId === 0 ? NO_WORKAROUNDS : KAFKA_PYTHON_2_0;
    }
    if (name === 'Fetch' && version === KAFKA_GO_FETCH_VERSION && this.handshakeVersion === 0) {
      return KAFKA_GO_READER;
    }
    if (this.handshakeVersion === 0 && isAiokafkaRefresh(request)) return AIOKAFKA_REFRESH;
    return mayFollowMetadata6(request) ? TAKEN_FOR_KAFKAJS : NO_WORKAROUNDS;
  }

  /**
   * Its software name is a setting, which Karafka and ClickHouse change. But it counts its requests
   * from 1, whereas franz-go, whose name is a setting too, counts from 0.
   */
  private isLibrdkafka(softwareName: string): boolean {
    if (LIBRDKAFKA_NAMES.test(softwareName)) return true;
    if (softwareName === '' || OTHER_NAMES.test(softwareName)) return false;
    return (
      this.handshakeVersion === LIBRDKAFKA_HANDSHAKE_VERSION && this.first?.correlationId !== 0
    );
  }

  private observe(request: KafkaRequest): void {
    if (request.name === 'ApiVersions') this.handshakeVersion = request.version;
    if (this.matchesKafkajs) this.matchesKafkajs = isKafkajsRequest(request);
    if (request.name === 'SaslHandshake' || request.name === 'SaslAuthenticate') return;
    if (RULES_OUT_SARAMA.has(request.name)) this.isSaramaRuledOut = true;
    else if (this.first === undefined) this.matchesSarama = isSaramaBootstrap(request);
    this.first ??= { correlationId: request.correlationId };
  }
}

function isKafkajsRequest(request: KafkaRequest): boolean {
  if (request.version !== KAFKAJS_VERSIONS[request.name]) return false;
  // A client with sarama's default client id is not kafkajs, even if its request versions match.
  if (request.clientId === 'sarama') return false;
  return request.name !== 'Fetch' || isKafkajsFetch(request.body);
}

/**
 * kafkajs supports neither fetch sessions nor leader epochs, and sends -1 for the log start offset.
 */
function isKafkajsFetch({ sessionEpoch, topics }: RequestBody<'Fetch'>): boolean {
  return (
    sessionEpoch === -1 &&
    topics.every(({ partitions }) =>
      partitions.every((one) => one.currentLeaderEpoch === -1 && one.logStartOffset === -1),
    )
  );
}

/**
 * True if the request looks like sarama's first one: a Metadata request for all topics, with
 * auto-creation off.
 *
 * A kafkajs admin client can send the same request, and is then mistaken for sarama. As a result,
 * it does not get the workaround in kafkajs-workaround.ts. That does no harm, because
 * an admin client produces no records.
 */
function isSaramaBootstrap({ name, body }: KafkaRequest): boolean {
  return name === 'Metadata' && body.topics === null && !body.allowAutoTopicCreation;
}

/** Its admin client asks only one broker for all topics, so that request is left out. */
function isAiokafkaRefresh({ name, version, body }: KafkaRequest): boolean {
  return name === 'Metadata' && version === AIOKAFKA_METADATA_VERSION && body.topics !== null;
}

/**
 * True if the request's version suggests a client that uses Metadata v6, as kafkajs does. This
 * broker has to forward such a client's reads to the real leaders.
 *
 * The reason is that another broker might have mistaken the client for kafkajs. That broker would
 * have named this one as the leader of every partition (kafkajs-workaround.ts), so
 * the client sends all its reads here.
 *
 * That happens only if the client's first requests also look like those of kafkajs.
 */
function mayFollowMetadata6({ name, version, body }: KafkaRequest): boolean {
  if (name === 'Fetch') {
    // Clients learn leader epochs from Metadata v7 and later, so a Fetch that carries an epoch does
    // not come from a client that uses Metadata v6.
    const hasEpochs = body.topics.some(({ partitions }) =>
      partitions.some(({ currentLeaderEpoch }) => currentLeaderEpoch >= 0),
    );
    return version >= 7 && version <= 10 && !hasEpochs;
  }
  return name === 'ListOffsets' ? version <= 3 : name === 'DeleteRecords' && version <= 1;
}
