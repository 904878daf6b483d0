/** The argument and result types of the Kafka API request handlers. */
import type { Access } from '../../broker/access-control/authorizer-types.ts';
import type { LocalBroker, ReadBudget } from '../../cluster/local-broker.ts';
import type { MissingTopicLog } from '../../cluster/missing-topic-log.ts';
import type { KafkaRequest } from '../../protocol/kafka/frames.ts';
import type { ApiName, ResponseDraft } from '../../protocol/kafka/api-registry.ts';
import type { Naming } from './advertised-brokers.ts';
import type { Workarounds } from './client-recognizer.ts';
import type { ClientRedirect } from './client-redirect.ts';
import type { ClientFetchSession } from './fetch-session-cache.ts';
import type { ApiVersion } from './retriable-codes.ts';
import type { RetriedRequests } from './retried-requests.ts';
import type { ConnectionTransactions } from './late-requests.ts';
import type { KafkaLimits } from './limits.ts';
import type { SaslAuthenticator } from './sasl-authenticator.ts';
import type { ReadAhead } from './read-ahead.ts';
import type { ShareSessions } from './share-sessions.ts';
import type { WriteOrder } from './write-order.ts';

export { Disconnect } from './connection-errors.ts';

export interface ClientFacts {
  readonly host: string;
  /**
   * The client's software name from its ApiVersions request. Empty before that request, and for
   * clients that do not send a name.
   */
  softwareName: string;
  /** True once the connection has sent an ApiVersions request. */
  hasHandshake?: true;
  /** True once the connection has asked for offsets, which shows that the client has metadata. */
  hasMetadata?: true;
  /**
   * The number of Fetch requests on this connection so far. It is used to rotate the partition that
   * each fetch reads first.
   */
  fetches: number;
  /** With `retriesAtOneBroker`: the next full fetch is the retry of one with a moved partition. */
  willRetryFetch?: boolean;
}

export interface CallContext {
  readonly api: ApiVersion;
  /** The broker API, which checks the client's permissions on each call. */
  readonly broker: LocalBroker;
  readonly access: Access;
  readonly limits: KafkaLimits;
  /** The value of the broker setting `auto.create.topics.enable`. */
  readonly autoCreatesTopics: boolean;
  readonly missingTopics: MissingTopicLog;
  /** The free and total space of the disk with the data directory, or undefined if the system does not say. */
  readonly diskSpace?:
    | (() => Promise<{ readonly size: number; readonly available: number } | undefined>)
    | undefined;
  readonly client: ClientFacts;
  /** The workarounds for known client bugs that apply to this request. */
  readonly workarounds: Workarounds;
  readonly login: SaslAuthenticator;
  /** The APIs that the listener advertises. */
  readonly served: readonly ApiName[];
  /** Returns the address that this client should use for a given broker. */
  readonly nodeOf: Naming;
  /**
   * The object through which a handler forwards this connection's requests to the partition
   * leaders. It retries writes after a leader change.
   */
  readonly retried: RetriedRequests;
  readonly writeOrder: WriteOrder;
  readonly reads: ReadAhead;
  readonly redirect: ClientRedirect;
  readonly transactions: ConnectionTransactions;
  readonly fetchSession: ClientFetchSession;
  /** The share sessions of all connections. */
  readonly shareSessions: ShareSessions;
  /** Wall clock, ms since 1970. */
  readonly now: () => number;
  /** Logs why a request was refused. */
  readonly refused: (why: Error) => void;
  /** Lets the broker's other work run. */
  readonly nextTurn: () => Promise<void> | undefined;
  /** Aborted when the client disconnects. */
  readonly gone: AbortSignal;
  /**
   * Aborted when the client disconnects or the broker shuts down, which ends any wait for records.
   */
  readonly leaving: AbortSignal;
  /** True if the client has to wait for its byte rate quota. A fetch then returns no records. */
  readonly isThrottled: boolean;
  /**
   * Opens a memory reservation for the records of one fetch. The memory available to it depends on
   * how much other responses are using. The reservation ends when this fetch's response is ready.
   */
  openReservation(): ReadBudget;
}

/**
 * Handles one Kafka API request. A handler must make its call to the broker synchronously, before
 * its first await, so that the requests of a connection reach the broker in order. Errors are
 * reported in the response. The result is undefined if there is no response (acks=0). Throw
 * `Disconnect` to close the connection, as Kafka does when a response cannot express an error.
 */
export type Handler<Name extends ApiName> = (
  request: KafkaRequest<Name>,
  at: CallContext,
) => Promise<ResponseDraft<Name> | undefined>;
