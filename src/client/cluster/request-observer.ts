/**
 * Emits kafkajs's network events for the requests of one client. Has no overhead while there are no
 * listeners.
 */
import type { Clock } from '../../platform/clock.ts';
import { KafkaJSProtocolError } from '../errors.ts';
import { toKafkaJSError } from '../error-mapping.ts';
import type {
  RequestEvent,
  RequestQueueSizeEvent,
  RequestTimeoutEvent,
} from '../types/instrumentation-events.ts';

/** The names and keys of the Kafka APIs that correspond to Flotilla's operations. */
const APIS = {
  Produce: 0,
  Fetch: 1,
  ListOffsets: 2,
  Metadata: 3,
  OffsetCommit: 8,
  OffsetFetch: 9,
  FindCoordinator: 10,
  JoinGroup: 11,
  Heartbeat: 12,
  LeaveGroup: 13,
  SyncGroup: 14,
  DescribeGroups: 15,
  ListGroups: 16,
  CreateTopics: 19,
  DeleteTopics: 20,
  DeleteRecords: 21,
  InitProducerId: 22,
  EndTxn: 26,
  TxnOffsetCommit: 28,
  DescribeAcls: 29,
  CreateAcls: 30,
  DeleteAcls: 31,
  DescribeConfigs: 32,
  AlterConfigs: 33,
  CreatePartitions: 37,
  DeleteGroups: 42,
  AlterPartitionReassignments: 45,
  ListPartitionReassignments: 46,
  ConsumerGroupHeartbeat: 68,
  ShareGroupHeartbeat: 76,
  ShareGroupDescribe: 77,
  ShareFetch: 78,
  ShareAcknowledge: 79,
  DescribeShareGroupOffsets: 90,
  AlterShareGroupOffsets: 91,
  DeleteShareGroupOffsets: 92,
} as const;

export type ApiName = keyof typeof APIS;

export interface RequestListeners {
  /** True if there is at least one listener. */
  isObserved(): boolean;
  request(payload: RequestEvent['payload']): void;
  requestTimeout(payload: RequestTimeoutEvent['payload']): void;
  queueSize(payload: RequestQueueSizeEvent['payload']): void;
}

export class RequestObserver {
  private readonly clock: Clock;
  private readonly clientId: string;
  private readonly listeners: RequestListeners;
  private inFlight = 0;
  private count = 0;

  constructor(clock: Clock, clientId: string, listeners: RequestListeners) {
    this.clock = clock;
    this.clientId = clientId;
    this.listeners = listeners;
  }

  /**
   * Runs the request in `call` and reports it to the listeners. `call` is invoked synchronously, so
   * that requests stay in order.
   */
  async observe<T>(apiName: ApiName, broker: string, call: () => Promise<T>): Promise<T> {
    const { listeners, clientId } = this;
    this.count += 1;
    const correlationId = this.count;
    if (!listeners.isObserved()) return call();
    const createdAt = this.clock.now();
    const startedAt = this.clock.monotonic();
    const facts = {
      apiKey: APIS[apiName],
      apiName,
      apiVersion: 0,
      broker,
      clientId,
      correlationId,
      createdAt,
      sentAt: createdAt,
      pendingDuration: 0,
    };
    this.changeQueue(1, broker);
    try {
      const response = await call();
      const duration = Math.round(this.clock.monotonic() - startedAt);
      listeners.request({ ...facts, duration, size: 0 });
      return response;
    } catch (error) {
      const known = toKafkaJSError(error, broker);
      if (known instanceof KafkaJSProtocolError && known.type === 'REQUEST_TIMED_OUT') {
        listeners.requestTimeout(facts);
      }
      throw error;
    } finally {
      this.changeQueue(-1, broker);
    }
  }

  private changeQueue(by: 1 | -1, broker: string): void {
    this.inFlight += by;
    this.listeners.queueSize({ broker, clientId: this.clientId, queueSize: this.inFlight });
  }
}
