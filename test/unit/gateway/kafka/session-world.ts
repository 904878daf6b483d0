/** A Kafka session under test, with a fake broker and a client that sends and receives frames. */
import type { LocalBroker, OwnReplicas } from '../../../../src/cluster/local-broker.ts';
import { MissingTopicLog } from '../../../../src/cluster/missing-topic-log.ts';
import { ResponseMemory } from '../../../../src/gateway/memory/response-memory.ts';
import { byAddress } from '../../../../src/gateway/kafka/advertised-brokers.ts';
import { FetchSessions } from '../../../../src/gateway/kafka/fetch-session-cache.ts';
import { LateRequests } from '../../../../src/gateway/kafka/late-requests.ts';
import { KAFKA_LIMITS, type KafkaLimits } from '../../../../src/gateway/kafka/limits.ts';
import { createKafkaMeter } from '../../../../src/gateway/kafka/listener-metrics.ts';
import { KafkaSession } from '../../../../src/gateway/kafka/session.ts';
import { ShareSessions } from '../../../../src/gateway/kafka/share-sessions.ts';
import { ByteBudget } from '../../../../src/gateway/memory/byte-budget.ts';
import { RejectionLog } from '../../../../src/gateway/access/rejection-log.ts';
import { SharedFetches } from '../../../../src/gateway/reading/shared-fetches.ts';
import { PendingLogins } from '../../../../src/gateway/access/pending-logins.ts';
import type { Authentication } from '../../../../src/model/sasl-authentication-interfaces.ts';
import type { Connectivity } from '../../../../src/cluster/leaders/connectivity.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { decodeResponse, encodeRequest } from '../../../../src/protocol/kafka/frames.ts';
import type {
  ApiName,
  RequestDraft,
  ResponseBody,
} from '../../../../src/protocol/kafka/api-registry.ts';
import { brokerWith, recordingLogger, silentMeter } from '../broker.ts';
import { byteQuota } from '../byte-quota.ts';
import { ManualClock, RecordingConnection } from '../recording-connection.ts';

const CLIENT_ID = 'test';

export const FULL_CONNECTIVITY: Connectivity = {
  isCutOff: () => false,
  isPartial: () => false,
  whilePartial: () => () => undefined,
  isReached: () => true,
  mayBeRunning: () => true,
  reachesAll: () => true,
  isBehind: () => false,
  servesNothing: () => false,
  lacksLeader: () => false,
  leaderOf: () => undefined,
  unlinkedLeader: () => undefined,
  reportDueInMs: () => 0,
  lacksController: () => false,
  completeCluster: (cluster) => cluster,
  completeTopic: (topic) => topic,
};

export function localBroker(
  own: Partial<OwnReplicas> = {},
  others: Partial<Omit<LocalBroker, 'own'>> = {},
): LocalBroker {
  const refuse = (): Promise<never> => Promise.reject(new BrokerError('NOT_LEADER_OR_FOLLOWER'));
  return {
    ...brokerWith(others),
    deleteRecords: others.deleteRecords ?? refuse,
    limitCopies: others.limitCopies ?? refuse,
    changeTopicConfig: others.changeTopicConfig ?? refuse,
    connectivity: others.connectivity ?? (() => FULL_CONNECTIVITY),
    metadataStatus: () => 'current',
    lostMsAgo: others.lostMsAgo ?? (() => undefined),
    findTransactionCoordinator: others.findTransactionCoordinator ?? refuse,
    share: refuse,
    own: {
      topicName: () => undefined,
      metadataCaughtUp: () => Promise.resolve(),
      produce: refuse,
      fetchKnown: () => Promise.resolve(undefined),
      read: refuse,
      openReader: () => {
        throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
      },
      listOffsets: refuse,
      endOfEpoch: refuse,
      deleteRecords: refuse,
      describeProducers: refuse,
      describeLogs: () => ({ path: '/data', logs: [] }),
      describeNewTopic: () => [],
      describeConfig: () => [],
      checkTopicConfig: () => undefined,
      group: refuse,
      transaction: refuse,
      share: refuse,
      ...own,
    },
  };
}

interface Asked {
  readonly name: ApiName;
  readonly version: number;
}

export class SessionWorld {
  readonly connection: RecordingConnection;
  readonly clock = new ManualClock();
  readonly logger = recordingLogger();
  readonly budget: ByteBudget;
  readonly memory: ResponseMemory;
  readonly session: KafkaSession;
  isEnded = false;
  private readonly asked = new Map<number, Asked>();
  private lastId = 0;

  constructor(
    broker: LocalBroker,
    limits: Partial<KafkaLimits> & {
      readonly budgetBytes?: number;
      /**
       * The memory budget for responses. Pass the same object to several sessions to make them
       * share it.
       */
      readonly memory?: ResponseMemory;
      readonly fetchSessions?: FetchSessions;
      readonly lateRequests?: LateRequests;
      readonly hasByteQuota?: true;
      /** The client's host. */
      readonly host?: string;
    } = {},
    authentication?: Authentication,
  ) {
    const {
      budgetBytes = 1e9,
      hasByteQuota,
      memory = new ResponseMemory(this.clock, { bytesMax: 1e9 }),
      fetchSessions,
      lateRequests = new LateRequests(),
      host,
      ...others
    } = limits;
    this.connection = new RecordingConnection(host);
    this.budget = new ByteBudget(budgetBytes);
    this.memory = memory;
    this.session = new KafkaSession(
      {
        broker,
        clock: this.clock,
        logger: this.logger,
        meter: createKafkaMeter(silentMeter),
        limits: { ...KAFKA_LIMITS, ...others },
        budget: this.budget,
        memory: this.memory,
        fetchSessions: fetchSessions ?? new FetchSessions(KAFKA_LIMITS, this.clock),
        shareSessions: new ShareSessions(KAFKA_LIMITS),
        lateRequests,
        fetches: new SharedFetches(broker, this.clock),
        pendingLogins: new PendingLogins(1_000_000),
        missingTopics: new MissingTopicLog(this),
        rejections: new RejectionLog(this),
        autoCreatesTopics: true,
        diskSpace: () => Promise.resolve({ size: 100, available: 40 }),
        ...(hasByteQuota && { quotas: byteQuota(CLIENT_ID, this.clock) }),
      },
      this.connection,
      {
        nodeOf: byAddress('PLAINTEXT'),
        listener: 'PLAINTEXT',
        authentication,
        ended: () => (this.isEnded = true),
      },
    );
  }

  /** Returns the correlation id. */
  ask<Name extends ApiName>(name: Name, version: number, draft: RequestDraft<Name>): number {
    this.lastId += 1;
    const correlationId = this.lastId;
    this.asked.set(correlationId, { name, version });
    const [first, ...others] = encodeRequest(
      { name, version, correlationId, clientId: CLIENT_ID },
      draft,
    );
    this.connection.deliver(Buffer.concat([first!.subarray(4), ...others]));
    return correlationId;
  }

  /** Returns the correlation ids and bodies of the responses since the last call. */
  take<Name extends ApiName>(): { id: number; body: ResponseBody<Name> }[] {
    return this.connection.sent.splice(0).map((frame) => {
      const id = Buffer.from(frame).readInt32BE(0);
      const { name, version } = this.asked.get(id)!;
      return { id, body: decodeResponse(name, version, frame).body as ResponseBody<Name> };
    });
  }

  get closeReason(): string | undefined {
    return this.connection.closes[0]?.reason;
  }
}
